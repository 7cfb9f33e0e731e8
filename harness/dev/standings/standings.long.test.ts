import { expect, test } from 'vitest';
import { publishedStandings } from '../../../docs/learn/lab/standings.ts';
import { findBrokenSiteLinks } from '../site/links.ts';
import { buildSitePages } from '../site/pages.ts';
import { expectPointReproduces } from './repeat.ts';

// The nightly tests repeat twenty points and a row of the suite.
test('a point, with the command that the page offers for it', async () => {
  const measured = publishedStandings.results.find(({ points }) => points.length > 0);
  await expectPointReproduces(publishedStandings, measured, 0);
});

test('no link of the site leads nowhere', async () => {
  expect(
    findBrokenSiteLinks(await buildSitePages(), ['standings.csv', 'standings.json', 'guides/failovers.json']),
  ).toEqual([]);
});

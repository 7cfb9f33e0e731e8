import { test } from 'vitest';
import { publishedStandings } from '../../../docs/learn/lab/standings.ts';
import { expectPointReproduces } from './repeat.ts';

// The nightly tests repeat twenty points and a row of the suite.
test('a point, with the command that the page offers for it', async () => {
  const measured = publishedStandings.results.find(({ points }) => points.length > 0);
  await expectPointReproduces(publishedStandings, measured, 0);
});

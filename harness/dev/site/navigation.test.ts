import { expect, test } from 'vitest';
import { buildSiteHeaderLinks, parseManualSections, readManualSections } from './navigation.ts';

const entries = buildSiteHeaderLinks(readManualSections());

test('the header follows the order of the manual', () => {
  expect(entries.map(({ title, path }) => `${title}: ${path}`)).toEqual([
    'Getting started: guides/getting-started.html',
    'Concepts: guides/concepts.html',
    'Guides: guides/index.html',
    'Reference: guides/reference.html',
    'Troubleshooting: guides/troubleshooting.html',
    'Tutorial: learn/index.html',
    'Playground: index.html#playground',
    'Systems: systems/index.html',
    'Standings: standings.html',
  ]);
});

test.each([
  ['guides/concepts.html', ['Concepts']],
  ['guides/index.html', ['Guides']],
  ['guides/timeout.html', ['Guides']],
  ['guides/limits.html', ['Reference']],
  ['guides/reference-cli.html', ['Reference']],
  ['learn/3-build-it.html', ['Tutorial']],
  ['systems/etcd.html', ['Systems']],
  ['index.html', []],
])('%s marks %j as current', (path, titles) => {
  expect(entries.filter((entry) => entry.covers(path)).map(({ title }) => title)).toEqual(titles);
});

test('a section has the pages in the first column of its table', () => {
  const index = '# Manual\n\n## First\n\n| page | content |\n| [Run](run.md) | Not [CI](ci.md) |\n';
  expect(parseManualSections(index)).toEqual([
    { title: 'First', pages: [{ title: 'Run', path: 'guides/run.html' }] },
  ]);
});

test('a file that is not published stops the build', () => {
  expect(() => parseManualSections('## First\n| [Licence](../LICENSE) | |\n')).toThrow(/LICENSE/);
});

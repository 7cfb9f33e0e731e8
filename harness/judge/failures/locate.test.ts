import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { SourceLocator } from './locate.ts';

/** Maps the first generated line to line 3, column 3. */
const MAP = { version: 3, sources: ['../src/feed.ts'], names: [], mappings: 'AAEE' };
const ORIGINAL =
  'const url = "redis://user:hunter22@db";\r\nfunction start() {\r\n\t setTimeout(expire, 5);\r\n}';
const inline = (map) => `//# sourceMappingURL=data:application/json;base64,${btoa(JSON.stringify(map))}`;

/** @param sites the frames of each site, as `file:line` */
function createLocator(files, ...sites) {
  const folder = createTestFolder();
  writeTestFiles(folder, files);
  const toFrame = (place) => ({
    file: join(folder, place.split(':')[0]),
    line: Number(place.split(':')[1]),
    column: 1,
  });
  return new SourceLocator({ sites: sites.map((places) => ({ frames: places.map(toFrame) })) });
}

test.each([
  [
    'a map in a file',
    {
      'dist/feed.js': 'go();\n//# sourceMappingURL=feed.js.map\n',
      'dist/feed.js.map': JSON.stringify(MAP),
      'src/feed.ts': ORIGINAL,
    },
  ],
  [
    'an inline map with its source',
    { 'dist/feed.js': `go();\n${inline({ ...MAP, sourcesContent: [ORIGINAL] })}` },
  ],
  [
    'a map whose root is null',
    { 'dist/feed.js': `go();\n${inline({ ...MAP, sourceRoot: null, sourcesContent: [ORIGINAL] })}` },
  ],
  [
    'the map of a bundler',
    {
      'dist/feed.js': `go();\n${inline({ ...MAP, sources: ['webpack://app/./src/feed.ts'], sourcesContent: [ORIGINAL] })}`,
    },
  ],
])('follows %s, and hides secrets in the excerpt', (_, files) => {
  const location = createLocator(files, ['dist/feed.js:1']).locate({ site: 0 });
  expect(location).toEqual({
    file: expect.stringMatching(/(?<!dist)\/src\/feed\.ts$/),
    line: 3,
    column: 3,
    excerpt: [
      { line: 1, text: 'const url = "redis://user:•••@db";' },
      { line: 2, text: 'function start() {' },
      { line: 3, text: '  setTimeout(expire, 5);' },
      { line: 4, text: '}' },
    ],
  });
});

test.each([
  ['a damaged map', '//# sourceMappingURL=data:application/json;base64,e30x'],
  ['a missing map', '//# sourceMappingURL=gone.js.map'],
  ['a map without its source', inline(MAP)],
])('stays in the generated file with %s', (_, comment) => {
  const locator = createLocator({ 'dist/feed.js': `go();\n${comment}` }, ['dist/feed.js:1']);
  expect(locator.format({ site: 0 })).toMatch(/dist\/feed\.js:1$/);
});

test.each([
  ['a root that is a number', inline({ ...MAP, sourceRoot: 1 }), 1],
  ['a source on another host', inline({ ...MAP, sources: ['file://build/a%2Fb.ts'] }), 1],
  ['content that is no text', inline({ ...MAP, sourcesContent: [{}] }), 1],
  ['a map that is no JSON', '//# sourceMappingURL=data:application/json;base64,e30x', 1],
  ['a map that was not published', '//# sourceMappingURL=gone.js.map', 0],
])('uses the generated line for %s, and reports only a broken map', (_, comment, noteCount) => {
  const locator = createLocator({ 'dist/feed.js': `go();\n${comment}` }, ['dist/feed.js:1']);
  expect(locator.format({ site: 0 })).toMatch(/dist\/feed\.js:1$/);
  expect(locator.describeBrokenMaps()).toHaveLength(noteCount);
});

test('stays in the generated file if its source was edited after the build', () => {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'dist/feed.js': `go();\n${inline(MAP)}`, 'src/feed.ts': ORIGINAL });
  const file = join(folder, 'dist/feed.js');
  utimesSync(file, 1000, 1000);
  const locator = new SourceLocator({ sites: [{ frames: [{ file, line: 1, column: 1 }] }] });
  expect(locator.format({ site: 0 })).toMatch(/dist\/feed\.js:1$/);
});

test('names the library if it set the timer, but not a package of timers', () => {
  const locator = createLocator({}, [
    'node_modules/retimer/index.js:9',
    'node_modules/mq/ping.js:7',
    'app.js:2',
  ]);
  expect(locator.locate({ site: 0 })).toMatchObject({ library: 'mq', line: 7, excerpt: [] });
  expect(locator.format({ site: 0 })).toBe('mq/ping.js:7');
});

test('blames the code whose timer closed a socket, and not the transport below it', () => {
  const locator = createLocator({}, ['node_modules/ws/lib/websocket.js:480', 'app.js:64'], ['app.js:54']);
  expect(locator.format({ site: 0, decidedAt: 1 })).toMatch(/app\.js:64$/);
});

test.each([
  [['node_modules/ws/a.js:1', 'node_modules/feed/b.js:1', 'app.js:1'], 'feed/b.js:1'],
  [['node_modules/ws/a.js:1'], 'ws/a.js:1'],
])('the call with the frames %j was decided at %s', (frames, place) => {
  expect(createLocator({}, frames).format({ site: 0, skipsTransport: true })).toBe(place);
});

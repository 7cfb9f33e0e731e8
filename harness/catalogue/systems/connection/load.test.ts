import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { mayExport } from './addresses/reading.ts';
import { declaresBrowserEnvironment } from './environment.ts';
import { looksLikeConnectionFile } from './load.ts';

function writeFile(source) {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'main.ts': source, 'entry.ts': 'export function client() {}' });
  return join(folder, 'main.ts');
}

test.each(["export * from './entry';", "export default { client() { connect('wss://server.example'); } };"])(
  '%s is read in another process, and without a network',
  (source) => {
    const file = writeFile(source);
    expect([looksLikeConnectionFile(file), mayExport(file, 'server')]).toEqual([true, false]);
  },
);

test('a system with a model is no connection file', () => {
  expect(looksLikeConnectionFile(writeFile('export default { model() {}, run: { client: {} } };'))).toBe(
    false,
  );
});

test.each([
  ["\uFEFFexport const environment = 'browser';", true],
  ["/*\nexport const environment = 'browser';\n*/", false],
])('%j declares a browser: %s', (source, expected) => {
  expect(declaresBrowserEnvironment(writeFile(source))).toBe(expected);
});

test.each([
  "export { default } from './feed.js';",
  "import feed from './feed.js';\nexport default feed;",
  "module.exports = require('./feed.cjs');",
])('%j may pass on a connection system, and is read in another process', (source) => {
  expect(looksLikeConnectionFile(writeFile(source))).toBe(true);
});

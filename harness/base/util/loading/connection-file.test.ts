import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { isConnectionFile } from './connection-file.ts';

function writeFile(source: string): string {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'main.ts': source,
    'named.ts': 'export function client() {}',
    'object.cjs': 'module.exports = { server() {} };',
  });
  return join(folder, 'main.ts');
}

test.each([
  '\uFEFFexport const client = () => {};\r\n',
  "export { start as server } from 'app';",
  "export * from './named.js';",
  'export default { client() {} } satisfies object;',
  'const ends = { client() {} }; export { ends as default };',
  'export function client() {} export default client;',
  "export { default } from './object.cjs';",
  "import ends from './object.cjs'; export default { ...ends };",
  "module.exports = require('./object.cjs');",
  'exports.client = () => {};',
])('%j is a connection file', (source) => {
  expect(isConnectionFile(writeFile(source))).toBe(true);
});

test.each([
  "export default { faults: [{ node: 'client' }], nodes: { server: {} } };",
  'export const client = connect(); export default defineReporter({ render() {} });',
  "export const server = 'n1'; export default { duration: '1m' };",
  'export default { client: connect(), render() {} };',
  'export default { ...createReporter(), client: connect() };',
  "export * from './main.ts';",
  '// export function client() {}',
])('%j is imported as usual', (source) => {
  expect(isConnectionFile(writeFile(source))).toBe(false);
});

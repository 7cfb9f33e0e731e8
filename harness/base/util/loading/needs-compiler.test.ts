import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { packageRoot } from '../host.ts';
import { needsCompilerLater } from './needs-compiler.ts';
import { inspectProjectSources } from './project-sources.ts';

test.each([
  ["export const bundler = {\n  alias: { a: './b' },\n};", true],
  ["export const bundler = { name: 'vite' };\nexport const logging = { env: 'test' };", false],
  ["export const load = () => import('./missing');", true],
  ["const id = /** @type {import('./missing').Id} */ (1);", false],
  ['// import.meta.env.MODE\n/*\nimport.meta.env.MODE\n*/', false],
  ['log("import.meta.env.MODE"); // import("./missing")', false],
  ['const env = import.meta.env;', true],
])('%j needs the compiler: %s', async (source, expected) => {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'main.mjs': source });
  expect(await needsCompilerLater(inspectProjectSources(join(folder, 'main.mjs')))).toBe(expected);
});

test("flatline's own code is not inspected", () => {
  const scenario = join(packageRoot(), 'scenarios/detectors/wan-spikes.ts');
  expect(inspectProjectSources(scenario).files).toEqual([scenario]);
});

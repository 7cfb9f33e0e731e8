import { expect, test } from 'vitest';
import { findPnpRuntime, getPreloadVariables, hasUserPreloads } from './preloads.ts';

const YARN = '--require /app/.pnp.cjs --experimental-loader file:///app/.pnp.loader.mjs';

test('a child inherits options that preload nothing', () => {
  expect(getPreloadVariables('skipped', '--max-old-space-size=256 --require-module')).toEqual({});
  expect(getPreloadVariables('skipped', undefined)).toEqual({});
  expect(getPreloadVariables('kept', '--import tsx')).toEqual({});
});

test.each([
  '-r agent',
  '--require=agent/init',
  '--require "/my agent/a=b.cjs"',
  '--require="/my \\"agent\\".cjs"',
  '"--import=/my agent.mjs"',
  '--import tsx',
  '--loader ts-node/esm',
])('%s is a preload of the user', (preload) => {
  const options = `${YARN} ${preload} --no-warnings`;
  expect(hasUserPreloads(options)).toBe(true);
  expect(getPreloadVariables('kept', options)['NODE_OPTIONS']).toBe(`${preload} --no-warnings`);
  expect(getPreloadVariables('skipped', options)['NODE_OPTIONS']).toBe('--no-warnings');
});

test("Yarn's preloads are not the user's", () => {
  expect(hasUserPreloads(YARN)).toBe(false);
});

test.each([
  [YARN, '/app/.pnp.cjs'],
  ['--require="/my app/.pnp.cjs"', '/my app/.pnp.cjs'],
  ['--require "C:\\\\my app\\\\.pnp.cjs"', 'C:\\my app\\.pnp.cjs'],
  ['--require agent', undefined],
])("finds Yarn's runtime in %s", (options, path) => {
  expect(findPnpRuntime(options)).toBe(path);
});

/** Tests the inputs and the output of `flatline run` with real processes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { buildLiveScenarioYaml } from '../../dev/testing/live-runs.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test('runs a detector from a file; reports one that throws, and exits with 64', async () => {
  const contract = new URL('../../base/detector.ts', import.meta.url).href;
  const source = (body: string): string => `import { defineDetector } from ${JSON.stringify(contract)};
export default defineDetector({
  params: { timeout: 500 },
  create: ({ timeout }) => ({ heartbeat(at, seq) { ${body} return at + timeout; } }),
});\n`;
  const cwd = createTestFolder();
  // `npm init` creates a CommonJS package. The detector files below must still load as ES modules.
  writeFileSync(join(cwd, 'package.json'), '{ "type": "commonjs" }\n');
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('2s'));
  writeFileSync(join(cwd, 'mine.ts'), source(''));
  // This detector passes the short check before the run, and throws later. It tests `>=`, because a late
  // sender may skip heartbeat 22.
  writeFileSync(join(cwd, 'bad.ts'), source("if (seq >= 22) throw new Error('out of ideas');"));
  const flags = ['-d', './mine.ts:timeout=450', './bad.ts', '--reporter', 'terminal,json'];
  const { exitCode, stdout, stderr } = await spawnFlatline(['run', 'long.yaml', '-o', 'out', ...flags], {
    cwd,
  });
  expect(stderr).not.toContain('Warning');
  expect(stdout).toMatch(/^mine 450 /m);
  expect(stdout).toMatch(/bad.*out of ideas/);
  expect(stderr).toMatch(/out of ideas \(bad\.ts:4:\d+\) \[detector-failed\]/);
  expect(exitCode).toBe(64);
  const rows = readLatestResult(cwd).scenarios[0]!.rows.map(({ label, error }) => [label, error]);
  expect(rows).toEqual([
    ['mine timeout=450', undefined],
    ['bad', expect.stringMatching(/^out of ideas \(bad\.ts:/)],
  ]);
  const [sound, broken] = readLatestResult(cwd).scenarios[0]!.rows.map(
    ({ metrics }) => metrics['false_positives']!.value,
  );
  // The detector that threw gets no value, not even for the time before it threw.
  expect([typeof sound, broken]).toEqual(['number', null]);
});

test('accepts any file name for a scenario, and prints only the result with --json', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'half the #1 ünk?.yaml'), buildLiveScenarioYaml('1s'));
  const args = [
    'run',
    './half the #1 ünk?.yaml',
    '-o',
    'out',
    '--json',
    '--seed',
    '7',
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const { exitCode, stdout } = await spawnFlatline(args, { cwd });
  expect(exitCode).toBe(0);
  const printed = JSON.parse(stdout) as Result;
  expect(printed).toEqual(readLatestResult(cwd));
  expect(printed.scenarios[0]).toMatchObject({
    name: 'half the #1 ünk?',
    seed: 7,
    again: 'npx flatline run "./half the #1 ünk?.yaml" --seed 7',
  });
});

/** Tests `flatline bench`. The measurements are far too short for the timings to be meaningful. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import type { BenchResult } from '../../judge/bench/result.ts';

const MINE = `import { defineDetector, z } from '${new URL('../../index.ts', import.meta.url).href}';
export default defineDetector({
  name: 'mine', title: 'Mine', cite: 'nobody', rule: 'none',
  params: { window: z.int().min(1).default(5).describe('x.'), breaks: z.boolean().default(false).describe('x.') },
  grid: () => ({}),
  create: ({ breaks }) => ({ heartbeat: (at: number, seq: number): number => { if (breaks && seq > 50) throw new Error('gone wrong'); return at + 300; } }),
});
`;
const brief = ['--window', '10', '--time', '2ms', '--peers', '50'];

describe('flatline bench', () => {
  test('measures built-in detectors, a system and a detector file, and saves the result', async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'mine.ts'), MINE);
    const specs = ['phi:threshold=3', './mine.ts', 'system:redis-sentinel'];
    const { exitCode, stdout, stderr } = await flatline(
      ['bench', '-d', ...specs, ...brief, '-o', 'out', '--json'],
      { cwd },
    );
    expect(exitCode, stderr).toBe(0);
    const result = JSON.parse(stdout) as BenchResult;
    expect(result).toMatchObject({ schema: 'flatline-bench/1', seed: 42, time: 2, peers: 50, batch: 1000 });
    const labels = result.rows.map(({ label }) => label);
    expect(labels.slice(0, 2)).toEqual(['phi threshold=3 window=10', 'mine window=10']);
    expect(labels[2]).toMatch(/^system:redis-sentinel/);
    for (const { heartbeat, state, ratio, window } of [
      { ...result.baseline, ratio: 1, window: null },
      ...result.rows,
    ]) {
      expect(heartbeat.samples).toBeGreaterThanOrEqual(10);
      expect(heartbeat.p50).toBeGreaterThan(0);
      expect(heartbeat.p99).toBeGreaterThanOrEqual(heartbeat.p50);
      expect(ratio).toBeGreaterThan(0);
      expect(state).toMatchObject({ peers: 50, heartbeats: (window ?? 0) + 100 });
    }
    expect(result.rows.map(({ suspicion }) => suspicion !== null).slice(0, 2)).toEqual([true, false]);
    const folder = join(cwd, 'out');
    expect(readdirSync(folder).sort()).toEqual(['bench.csv', 'bench.html', 'bench.json']);
    expect(JSON.parse(readFileSync(join(folder, 'bench.json'), 'utf8'))).toEqual(result);
    expect(stderr).toMatch(/▸ the baseline[\s\S]*▸ mine window=10[\s\S]*out\/bench\.csv/);
  });

  test('--quiet prints the table only', async () => {
    const cwd = createTestFolder();
    const { stdout, stderr } = await flatline(['bench', '-d', 'fixed', ...brief, '--quiet'], { cwd });
    expect(stdout).toMatch(
      /\n +bare loop [\s\S]*\n +fixed [\s\S]*compare ratios within one run[\s\S]*seed 42/,
    );
    expect(stderr).toBe('');
    expect(readdirSync(join(cwd, '.flatline', 'bench'))).toContain('bench.html');
  });

  test('names the file of a detector that throws', async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'mine.ts'), MINE);
    const { exitCode, stderr } = await flatline(['bench', '-d', './mine.ts:breaks=true', ...brief], { cwd });
    expect(stderr).toMatch(/gone wrong \[detector-failed\]\n +at: .*mine\.ts/);
    expect(exitCode).toBe(64);
  });

  test.each([
    [['--window', '1'], /at least 2/],
    [['--time', '5'], /from 1ms to 1m/],
    [['--time', '2h'], /from 1ms to 1m/],
    [['--peers', '0'], /at least 1/],
    [['-d', 'fxed'], /unknown detector "fxed"; did you mean "fixed"\?/],
  ])('rejects flatline bench %j', async (args, says) => {
    const { exitCode, stderr } = await flatline(['bench', ...args], { cwd: createTestFolder() });
    expect(stderr).toMatch(says);
    expect(exitCode).toBe(64);
  });
});

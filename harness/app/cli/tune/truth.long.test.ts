/** Tests that `tune` counts the false positives that `run` scored on the same trials. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import type { CurveResult } from '../../../judge/tuning/result.ts';

const DETECTOR = 'fixed:timeout=350ms';

test.each([
  { truth: '{}', falsePositives: 6, longestSilence: 4000 },
  { truth: '{ partitioned: suspect }', falsePositives: 4, longestSilence: 1000 },
  { truth: '{ paused: suspect }', falsePositives: 2, longestSilence: 4000 },
  { truth: '{ partitioned: suspect, paused: suspect }', falsePositives: 0, longestSilence: 100 },
])(
  'truth: $truth leaves $falsePositives false positives',
  async ({ truth, falsePositives, longestSilence }) => {
    const cwd = createTestFolder();
    writeTestFiles(cwd, {
      'faults.yaml': `
topology: { shape: star, senders: 1 }
truth: ${truth}
warmup: 2s
phases:
  - name: faults
    for: 20s
    faults:
      - { fault: partition, kind: drop, from: n1, to: observer, at: 2s, for: 4s }
      - { fault: pause, node: n1, at: 10s, for: 1s }
      - { fault: pause, node: n1, at: 15s, for: 1s }
`,
    });
    const ran = await flatline(['run', './faults.yaml', '-d', DETECTOR, '--simulate', '--trials', '2'], {
      cwd,
    });
    expect(ran.exitCode, ran.stderr).toBe(0);
    const result = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8')) as Result;
    const { figures } = result.scenarios[0]!.rows[0]!;
    const { stdout } = await flatline(
      ['tune', 'latest', '-d', `${DETECTOR}|5s`, '--from', DETECTOR, '--json'],
      { cwd },
    );
    const tuned = (JSON.parse(stdout) as CurveResult).traces[0]!;

    expect(figures.falsePositives).toBe(falsePositives);
    expect(tuned.today[0]!.falsePositives).toBe(falsePositives);
    expect(tuned.curves[0]!.param).toBe('timeout');
    expect(tuned.curves[0]!.points.map((point) => point.falsePositives)).toEqual([falsePositives, 0]);
    // A fault begins and ends between heartbeats, which adds up to one interval of 100 ms at each end.
    expect(Math.abs(tuned.longestSilence - longestSilence)).toBeLessThan(200);
    // Each of the two trials has seven such ends: those of three faults, and that of the warm-up.
    expect(Math.abs(tuned.observedTime - figures.observedTime)).toBeLessThan(2 * 7 * 100);
  },
);

test('a limit that the run failed fails, however long its warm-up was', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'warm.yaml': `
topology: { shape: star, senders: 2 }
heartbeat: { interval: 1s }
warmup: 2h
trials: 4
duration: 30m
faults:
  - { fault: loss, rate: 4% }
  - { fault: pause, node: n1, at: 0s, for: 10s }
`,
  });
  await flatline(['run', './warm.yaml', '-d', 'fixed:2.5s', '--simulate'], { cwd });
  const result = JSON.parse(readFileSync(join(cwd, '.flatline/latest/result.json'), 'utf8')) as Result;
  const { figures } = result.scenarios[0]!.rows[0]!;
  const tune = async (target) => {
    const flags = ['--from', 'fixed:2.5s', '-d', 'fixed:2.5s', '--target', target, '--json'];
    return JSON.parse((await flatline(['tune', 'latest', ...flags], { cwd })).stdout);
  };
  const { rows, length } = await tune('false_positive_rate < 3/h');
  expect(rows[0]).toMatchObject({ verdict: 'fail', point: { falsePositives: figures.falsePositives } });
  expect(rows[0].point.observedTime / figures.observedTime).toBeCloseTo(1, 2);
  expect(length / (4 * 30 * 60_000)).toBeCloseTo(1, 2);
  // The rate is about 6/h on each of the two links.
  expect((await tune('false_positive_rate < 12/h')).rows[0].verdict).toBe('pass');
  expect((await tune('false_positive_rate < 6/h per cluster')).rows[0].verdict).toBe('fail');
});

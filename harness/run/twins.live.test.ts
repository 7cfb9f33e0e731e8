/** A few live seconds as a gate, through the command. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../dev/testing/projects.ts';

const MONITORS = new URL('../dev/testing/subjects/monitors.js', import.meta.url).pathname;

/** The timeout is far above the delays of a busy host. At this interval, a kill may take 25 ms. */
function createProject(trials = 1) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'gate.yaml': `heartbeat: { interval: 500ms }
topology: { shape: star, senders: 2 }
warmup: 1s
duration: 3s
faults: [{ fault: crash, node: n1, at: 2s }]
thresholds: { detection_time: p(99) < 3s, false_positive_rate: < 1/day }`,
  });
  const writeMonitor = (timeout) =>
    writeTestFiles(cwd, {
      'mine.mjs': `import { defineDetector } from 'flatline';
import { restartedTimer } from '${MONITORS}';
export default defineDetector({ monitor: (_, context) => restartedTimer({ timeout: ${timeout} }, context) });`,
    });
  const command = (...args) => flatline(args, { cwd });
  const run = (...flags) =>
    command(
      'run',
      './gate.yaml',
      '-d',
      './mine.mjs',
      '--trials',
      `${trials}`,
      '-o',
      'out',
      ...SINGLE_JOB_FLAGS,
      ...flags,
    );
  return { cwd, writeMonitor, command, run };
}

const listVerdicts = (cwd) =>
  readLatestResult(cwd).scenarios[0].checks.map(({ verdict, isSimulated }) => [verdict, isSimulated]);

test('a monitor passes by its twin, every format says so, and compare fails a timeout that is 10% longer', async () => {
  const { cwd, writeMonitor, command, run } = createProject();
  writeMonitor(2000);
  const { exitCode, stdout } = await run(
    '--update-baseline',
    '--reporter',
    'terminal,json,markdown,junit,html',
  );
  expect(exitCode, stdout).toBe(0);
  expect(listVerdicts(cwd)).toEqual([
    ['pass', true],
    ['pass', true],
  ]);
  expect(stdout).toMatch(/Proven by the simulation.*detection_time p\(99\) < 3s/s);
  const credits = {
    'summary.md': 'by the simulation',
    'junit.xml': 'simulation: ',
    'report.html': 'by the simulation',
  };
  for (const [file, credit] of Object.entries(credits))
    expect(readFileSync(join(cwd, 'out/latest', file), 'utf8'), file).toContain(credit);
  expect(readdirSync(join(cwd, 'out/latest'))).not.toContain('twin');

  writeMonitor(2200);
  expect((await run('--reporter', 'json')).exitCode).toBe(0);
  expect((await command('compare', 'out/latest', '--baseline', '--json')).exitCode).toBe(1);
});

test('merged shards are decided by the twin of the first', async () => {
  const { cwd, writeMonitor, command, run } = createProject(2);
  writeMonitor(2000);
  for (const shard of [1, 2])
    await run('--shard', `${shard}/2`, '--name', `shard${shard}`, '--reporter', 'json');
  const merged = await command(
    'merge',
    'out/runs/shard1',
    'out/runs/shard2',
    '-o',
    'out',
    '--reporter',
    'json',
  );
  expect(merged.exitCode, merged.stderr).toBe(0);
  expect(listVerdicts(cwd)).toEqual([
    ['pass', true],
    ['pass', true],
  ]);
});

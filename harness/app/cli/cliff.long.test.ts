import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test('the help shows the default durations with their units', async () => {
  const { stdout } = await flatline(['cliff', '--help']);
  expect(stdout).toMatch(/--step <time> .*\(default: 100ms\)/);
  expect(stdout).toMatch(/--up-to <time> .*\(default: 10s,/);
});

test('says which pause a timeout tolerates, and which it does not', async () => {
  const args = 'cliff pause -d fixed:timeout=5s --interval 1s --simulate'.split(' ');
  const { stdout } = await flatline(args, { cwd: createTestFolder() });
  expect(stdout.trimEnd().split('\n')).toEqual([
    'With a heartbeat every 1s (--interval):',
    'fixed timeout=5s tolerates a pause of 4s, but not 4.1s (2 false positives).',
    '',
    'A tolerated pause follows from the detector’s deadlines. False positives are counted in 10 trials.',
  ]);
});

test.each([
  ['pause', 60_000],
  ['delay', 55_000],
])('the default search for a %s reaches the timeout of a slow heartbeat', async (what, survived) => {
  const args = [
    'cliff',
    what,
    '-d',
    'fixed:90s',
    '--interval',
    '30s',
    '--step',
    '5s',
    '--simulate',
    '--json',
  ];
  const { stdout } = await flatline(args, { cwd: createTestFolder() });
  expect(JSON.parse(stdout)).toMatchObject({ upTo: 120_000, cliffs: [{ survived }] });
});

test('a pause that the trials confirm only later is still given to the step', async () => {
  const args = ['cliff', 'pause', '-d', 'fixed:90s', '--interval', '30s', '--trials', '2', '--simulate'];
  const { stdout } = await flatline(args, { cwd: createTestFolder() });
  expect(stdout).toMatch(/tolerates a pause of 60s\. .* first showed at/);
});

test('two lengths that differ by one step never look alike', async () => {
  const args = ['cliff', 'delay', '-d', 'fixed:5m', '--interval', '30s', '--trials', '1', '--simulate'];
  const { stdout } = await flatline(args, { cwd: createTestFolder() });
  expect(stdout).toContain('tolerates a delay of 269.9s, but not 270s');
});

test('names the heartbeats that each configuration had, and what a model assumes', async () => {
  const model = `system:${fileURLToPath(new URL('../../dev/testing/subjects/declared-system.ts', import.meta.url))}`;
  const args = [
    'cliff',
    'pause',
    '-d',
    'fixed:1s',
    `${model}:pings=1`,
    '--simulate',
    '--step',
    '400ms',
    '--trials',
    '2',
  ];
  const { stdout } = await flatline(args, { cwd: createTestFolder() });
  expect(stdout).toMatch(/^With a heartbeat every 100ms \(--interval\):\nfixed .* pause of 800ms/);
  expect(stdout).toMatch(/With a ping every 2s \(the model’s own\):\n.* pause of 12.8s.* the client is idle/);
});

/** Checks that no flag silently ignores part of a `name=value,…` list. */
import { expect, test } from 'vitest';
import { parseDetectorFlag } from '../../candidates/loading/parse.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

const run = (line: string) => flatline(line.split(' '), { cwd: createTestFolder() });

test.each([
  ['run crash --simulate 1m -d fixed:timeout=1s=2s', '1s=2s'],
  ['run crash --simulate 1m -d fixed:timeout=1s,timeout=2s', 'set twice'],
  ['tune --system kafka:session.timeout.ms=10s=20s', 'session.timeout.ms must be'],
  ['trace generate --count 9 -o a.fltrace --delay exponential:mean=1ms=2ms', '1ms=2ms'],
  ['trace generate --count 9 -o a.fltrace --delay exponential:mean=1ms,mean=2ms', 'set twice'],
  ['compare a b --margin time=5%=6%', 'invalid margin'],
  ['compare a b --margin tme=5%', 'invalid margin'],
  ['compare a b --margin time=5% time=6%', 'warning: time is set more than once'],
])('%s', async (line, message) => {
  expect(await run(line)).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(message) });
});

test('a repeated setting of a system keeps its last value, with one warning', async () => {
  const twice = await run('tune --json --system kafka:session.timeout.ms=10s,session.timeout.ms=20s');
  expect(twice.exitCode).toBe(0);
  expect(JSON.parse(twice.stdout).today['session.timeout.ms']).toBe(20_000);
  expect(twice.stderr.match(/warning: session.timeout.ms is set more than once/g)).toHaveLength(1);
  const once = await run('tune --system kafka:session.timeout.ms=10s,heartbeat.interval.ms=2s');
  expect([once.exitCode, once.stderr.includes('more than once')]).toEqual([0, false]);
});

test('a parameter of your own detector may contain =', () => {
  expect(parseDetectorFlag('./mine.ts:key=YQ==,k=2').with).toEqual({ key: 'YQ==', k: 2 });
});

test('a second --system adds a column to the table of tune, and replaces the first on a trace', async () => {
  const cwd = createTestFolder();
  const flags = ['--system', 'kafka:heartbeat.interval.ms=5s', '--system', 'kafka:session.timeout.ms=20s'];
  const table = await flatline(['tune', ...flags, '--json'], { cwd });
  expect(table.stderr).not.toContain('more than once');
  expect(JSON.parse(table.stdout).settings).toMatchObject([
    { interval: 5000, detection: { worst: 45_000 } },
    { interval: 3000, detection: { worst: 20_000 } },
  ]);

  await flatline('trace generate --model lan --interval 1s --for 10m -o lan.fltrace'.split(' '), { cwd });
  const { stderr, stdout } = await flatline(['tune', 'lan.fltrace', ...flags, '--json', '--jobs', '1'], {
    cwd,
  });
  expect(stderr).toContain('--system is given more than once');
  expect(JSON.parse(stdout).today).toMatchObject({
    'session.timeout.ms': 20_000,
    'heartbeat.interval.ms': 3000,
  });
});

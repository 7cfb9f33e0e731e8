import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { readTrace } from '../../../trace/read.ts';
import { countHeartbeats } from '../../../trace/trace.ts';

const generate = (cwd: string, ...args: string[]) => flatline(['trace', 'generate', ...args], { cwd });

test('writes into the trace how to make the same one again', async () => {
  const cwd = createTestFolder();
  const flags = ['--model', 'wan', '--count', '20000', '--stall', 'every=10m,for=1s', '--seed', '7'];
  const { exitCode, stdout } = await generate(cwd, ...flags, '-o', 'a.fltrace', '--json');
  expect(exitCode).toBe(0);
  const trace = readTrace(join(cwd, 'a.fltrace'));
  const { heard, lost } = countHeartbeats(trace);
  expect(JSON.parse(stdout)).toMatchObject({ file: 'a.fltrace', about: trace.about, heard, lost });
  expect(heard + lost).toBe(20_000);
  expect(trace.about).toMatchObject({ name: 'a', interval: 103.501, sendTimes: 'stamped', seed: 7 });
  expect(trace.trials[0]!.observations[0]!.link).toEqual({ from: 'sender', to: 'observer' });
  expect(trace.trials[0]!.truth[0]).toMatchObject({ cause: 'stall', node: 'sender' });
  const [, again] = /trace generate ([^;]*);/.exec(trace.about.origin)!;
  await generate(cwd, ...again!.split(' '), '-o', 'b.fltrace');
  const { about, ...same } = readTrace(join(cwd, 'b.fltrace'));
  expect({ ...same, about: { ...about, name: 'a' } }).toEqual(trace);
});

test('replaces a file only with --force', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'a.fltrace'), 'mine');
  const refused = await generate(cwd, '--count', '10', '-o', 'a.fltrace');
  expect([refused.exitCode, refused.stdout]).toEqual([64, '']);
  expect(refused.stderr).toMatch(/\[file-exists\]\n {2}at: a.fltrace\n {2}fix: .*--force/);
  expect(readFileSync(join(cwd, 'a.fltrace'), 'utf8')).toBe('mine');
  const forced = await generate(cwd, '--count', '10', '-o', 'a.fltrace', '--force');
  expect([forced.exitCode, forced.stdout]).toEqual([
    0,
    'a.fltrace: 10 heartbeats received, 0 lost (0%), 1s long',
  ]);
  expect(readdirSync(cwd)).toEqual(['a.fltrace']);
});

test('rejects a wrong flag and leaves nothing behind', async () => {
  const cwd = createTestFolder();
  const { exitCode, stderr } = await generate(cwd, '--delay', 'lognorml:median=1ms', '-o', 'a.fltrace');
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/did you mean "lognormal"\?[^\n]*\n {2}at: flag --delay/);
  expect(readdirSync(cwd)).toEqual([]);
});

test('exits with 69 if the folder does not exist', async () => {
  const { exitCode, stderr } = await generate(createTestFolder(), '-o', 'nowhere/a.fltrace');
  expect(stderr).toMatch(/\[write-failed\]\n {2}at: nowhere\/a.fltrace\n {2}fix: /);
  expect(exitCode).toBe(69);
});

test('Ctrl-C leaves nothing behind', async () => {
  const cwd = createTestFolder();
  const run = spawnFlatline(['trace', 'generate', '--count', '50000000', '-o', 'a.fltrace'], { cwd });
  await expect.poll(() => existsSync(join(cwd, 'a.fltrace.part'))).toBe(true);
  run.kill('SIGINT');
  const { exitCode, stderr } = await run;
  expect(stderr).toMatch(/stopping; nothing is saved/);
  expect(exitCode).toBe(130);
  expect(readdirSync(cwd)).toEqual([]);
});

test.each([
  [[], 43.5],
  [['--model', 'outages'], 43.5],
  [['--delay', 'constant:value=2ms,shift=1ms'], 46.5],
])('between regions, a heartbeat takes half of the round trip: %j', async (flags, delay) => {
  const cwd = createTestFolder();
  await generate(cwd, '--network', 'azure:East US,westeurope', ...flags, '--count', '10', '-o', 'a.fltrace');
  const trace = readTrace(join(cwd, 'a.fltrace'));
  const { at, sentAt } = trace.trials[0]!.observations[0]!.heard;
  expect(at[5]! - sentAt[5]!).toBeCloseTo(delay, 2);
  expect(trace.about.origin).toMatch(/--network "azure:East US,westeurope" .*CC BY 4\.0/);
});

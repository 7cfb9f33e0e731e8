/** Tests the clocks of a recording, a restarted recorder, and ports that are in use. */
import { readdirSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import {
  RECORDER_INTERVAL_FLAGS,
  startRecorderProcess,
  startSenderProcess,
} from '../../../dev/testing/recorder.ts';
import { readTrace } from '../../../trace/read.ts';

test('with --clock shared, no heartbeat arrives before it is sent', async () => {
  const { run, udp, path, observation } = await startRecorderProcess('--clock', 'shared');
  expect((await startSenderProcess(udp, '--peer', 'db1', '--count', '20')).exitCode).toBe(0);
  run.kill('SIGINT');
  expect((await run).exitCode).toBe(0);
  const { heard } = observation('db1');
  expect(heard.at.length).toBeGreaterThan(10);
  heard.at.forEach((at, i) => expect(at).toBeGreaterThanOrEqual(heard.sentAt[i]! - 0.002));
  expect(readTrace(path).about.clock).toContain('one host');
  expect(readTrace(path).trials[0]!.marks).toEqual([]);
});

test('a sender reconnects to a restarted recorder', async () => {
  const one = await startRecorderProcess();
  const sender = startSenderProcess(one.tcp, '--tcp', '--peer', 'db1');
  await one.until(/receiving heartbeats from db1/);
  one.run.kill('SIGINT');
  await one.run;
  const cwd = createTestFolder();
  const tcp = ['--tcp', String(one.tcp)];
  const two = spawnFlatline(
    ['trace', 'record', '-o', 'b.fltrace', ...RECORDER_INTERVAL_FLAGS, ...tcp, '--json'],
    { cwd },
  );
  onTestFinished(() => void two.kill('SIGKILL'));
  let said = '';
  two.stderr!.on('data', (chunk: Buffer) => {
    said += String(chunk);
  });
  await expect.poll(() => said).toMatch(/receiving heartbeats from db1/);
  sender.kill('SIGINT');
  const sent = await sender;
  expect(sent.stderr).toMatch(/connected[\s\S]*connection closed; reconnecting[\s\S]*connected/);
  expect(sent.stdout).toMatch(/not sent: no connection/);
  two.kill('SIGINT');
  const { exitCode, stdout } = await two;
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    file: 'b.fltrace',
    foreign: 0,
    peers: [{ peer: 'db1', restarts: 0 }],
  });
});

test('the trace says when it began', async () => {
  const before = Date.now();
  const { run, udp, path } = await startRecorderProcess();
  expect((await startSenderProcess(udp, '--peer', 'db1', '--count', '10')).exitCode).toBe(0);
  run.kill('SIGINT');
  expect((await run).exitCode).toBe(0);
  const { startedAt } = readTrace(path).about;
  expect(startedAt).toBeGreaterThanOrEqual(before);
  expect(startedAt).toBeLessThanOrEqual(Date.now());
});

test.each([
  ['--udp', 'udp'],
  ['--tcp', 'tcp'],
] as const)('rejects a port in use (%s)', async (flag, kind) => {
  const other = await startRecorderProcess();
  const args = ['trace', 'record', '-o', 'b.fltrace', ...RECORDER_INTERVAL_FLAGS, flag, String(other[kind])];
  const cwd = createTestFolder();
  const { exitCode, stderr } = await spawnFlatline(args, { cwd });
  expect(stderr).toContain(`[network-unavailable]\n  at: flag ${flag}\n  fix: `);
  expect(exitCode).toBe(69);
  expect(readdirSync(cwd)).toEqual([]);
});

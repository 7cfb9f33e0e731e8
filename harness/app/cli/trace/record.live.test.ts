/**
 * Tests recording real heartbeats. The tests check counts and order but no durations, which depend on the
 * machine.
 */
import { createSocket } from 'node:dgram';
import { readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import {
  countRecordedHeartbeats,
  RECORDER_INTERVAL_FLAGS,
  startRecorderProcess,
  startSenderProcess,
} from '../../../dev/testing/recorder.ts';
import { readTrace } from '../../../trace/read.ts';
import { listObservations, type Observation, type Trial } from '../../../trace/trace.ts';

function inOrder({ heard, from, until }: Observation): boolean {
  return heard.at.every((at, i) => at >= (heard.at[i - 1] ?? from) && at <= until);
}

/** Counts the sequence numbers that are missing within each incarnation of the sender. */
function skipped({ heard: { seq, incarnation } }: Observation): number {
  const gaps = seq.map((own, i) =>
    i > 0 && incarnation![i] === incarnation![i - 1] ? own - seq[i - 1]! - 1 : 0,
  );
  return gaps.reduce((sum, gap) => sum + gap, 0);
}

describe('two senders, one killed and started again', () => {
  test('Ctrl-C completes the trace: both are in it, the one that restarted with two lives', async () => {
    const { run, cwd, path, udp, tcp, said, observation } = await startRecorderProcess('--flush', '100ms');
    const steady = startSenderProcess(tcp, '--tcp', '--peer', 'db1', '--bytes', '300');
    const first = startSenderProcess(udp, '--peer', 'db2');
    await expect.poll(() => countRecordedHeartbeats(path, 'db2')).toBeGreaterThan(15);
    first.kill('SIGKILL');
    await first;
    const second = startSenderProcess(udp, '--peer', 'db2', '--count', '20');
    expect((await second).exitCode).toBe(0);
    expect((await second).stdout).toMatch(/^\d+ heartbeats sent as db2 in /);
    steady.kill('SIGINT');
    const sent = await steady;
    expect(sent.exitCode).toBe(0);
    const sentAgain = Number.parseInt((await second).stdout, 10);
    const heardAgain = () =>
      listObservations(readTrace(`${path}.part`))
        .find(({ link }) => link.from === 'db2')!
        .heard.incarnation?.filter((life) => life === 1).length;
    await expect.poll(heardAgain).toBe(sentAgain);
    await expect.poll(() => countRecordedHeartbeats(path, 'db1')).toBe(Number.parseInt(sent.stdout, 10));
    run.kill('SIGINT');
    const { exitCode, stdout } = await run;
    expect(exitCode, said()).toBe(0);
    expect(readdirSync(cwd)).toEqual(['a.fltrace']);
    expect(stdout).toMatch(/^a.fltrace: \d+ heartbeats from 2 peers in .*\n/);
    const db1 = observation('db1');
    const db2 = observation('db2');
    // A sender that runs late skips sequence numbers, and only those count as lost.
    expect(stdout).toContain(`db2: ${db2.heard.at.length} received, ${skipped(db2)} lost, 1 restarts`);
    expect(inOrder(db1) && inOrder(db2)).toBe(true);
    // Over TCP, every heartbeat that was sent is received.
    expect(`${db1.heard.at.length} heartbeats`).toBe(/^\d+ heartbeats/.exec(sent.stdout)![0]);
    expect(db1.heard.incarnation).toBeUndefined();
    const lives = [...db2.heard.incarnation!];
    expect(new Set(lives)).toEqual(new Set([0, 1]));
    expect(lives).toEqual(lives.toSorted((a, b) => a - b));
    expect(readTrace(path).trials[0]!.marks.map(({ text }) => text)).toEqual(['db2 restarted']);
    expect(readTrace(path).about).toMatchObject({ interval: 50, sendTimes: 'stamped' });
  });

  test('kill -9 of the recorder leaves what it heard, which the next one does not overwrite', async () => {
    const { run, cwd, path, udp } = await startRecorderProcess('--flush', '100ms');
    void startSenderProcess(udp, '--peer', 'db1');
    await expect.poll(() => countRecordedHeartbeats(path, 'db1')).toBeGreaterThan(10);
    run.kill('SIGKILL');
    await run;
    const left = readTrace(`${path}.part`);
    expect(left.unfinished).toBe(true);
    expect(left.trials[0]!.observations[0]!.heard.at.length).toBeGreaterThan(10);
    const again = ['trace', 'record', '-o', 'a.fltrace', ...RECORDER_INTERVAL_FLAGS, '--udp', '0'];
    const { exitCode, stderr } = await spawnFlatline(again, { cwd });
    expect(stderr).toMatch(/\[file-exists\]\n {2}at: a.fltrace.part\n {2}fix: .*--force/);
    expect(exitCode).toBe(64);
    const forced = await spawnFlatline([...again, '--force', '--for', '100ms'], { cwd });
    expect(forced.stderr).toMatch(/\[nothing-recorded\]/);
    expect(forced.exitCode).toBe(1);
  });
});

test('takes any bytes: binary, 64 kB, lines in pieces or without an end; peers are who send heartbeats', async () => {
  const list = join(createTestFolder(), 'peers.txt');
  writeFileSync(list, 'db*\n127.0.0.0/8');
  const { run, udp, tcp, path, until } = await startRecorderProcess('--json', '--peers', list);
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  const datagrams = [
    Buffer.alloc(65_507, 0xff),
    Buffer.alloc(0),
    Buffer.from('db1 -1 NaN'),
    ...[5, 6, 7].map((seq) => Buffer.from(`db1 ${seq}`)),
  ];
  for (const bytes of datagrams) await new Promise((sent) => socket.send(bytes, udp, '127.0.0.1', sent));
  await until(/receiving heartbeats from db1/);
  const request = connect(tcp, '127.0.0.1');
  request.end('POST / HTTP/1.1\r\nContent-Length: 18\r\n\r\ndb9 1\ndb9 2\ndb9 3\n');
  await new Promise((closed) => request.resume().on('close', closed));
  const connection = connect(tcp, '127.0.0.1');
  for (const piece of ['d', 'b2 1', '7 30', '0\ndb2 18\ndb2 19\nhello\ndb3 ', '1\r\ndb3 2\ndb3 3\ndb3 4']) {
    await new Promise((sent) => connection.write(piece, sent));
    await new Promise((resolve) => setImmediate(resolve));
  }
  await until(/receiving heartbeats from db3/);
  connection.destroy();
  run.kill('SIGTERM');
  const { exitCode, stdout } = await run;
  expect(exitCode).toBe(0);
  const [{ observations }] = readTrace(path).trials as [Trial];
  const found = observations.map(({ link, heard }) => [link.from, heard.at.length, heard.seq[0]]);
  expect(found).toEqual([
    ['db1', 3, 5],
    ['db2', 3, 17],
    ['db3', 3, 1],
  ]);
  const { strays, notAllowed } = JSON.parse(stdout);
  expect([strays, notAllowed]).toEqual([5, 0]);
});

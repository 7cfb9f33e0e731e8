import { describe, expect, test } from 'vitest';
import { TEST_TRACE_METADATA } from '../../dev/testing/traces.ts';
import type { TimelineMark } from '../../trace/trace.ts';
import { IgnoredMessageCounter } from './ignored.ts';
import type { SenderClockMode } from './peer-log.ts';
import { parseHeartbeat } from './receiver.ts';
import { HeartbeatRecorder, type RecorderTraceWriter } from './recorder.ts';

/** Creates a recorder that writes to memory. */
function createRecorder(clock: SenderClockMode = 'own', origin = 0) {
  const output: string[] = [];
  const rows: (readonly [peer: string, seq: number, sentAt: number, at: number])[] = [];
  const marks: TimelineMark[] = [];
  const observations: { peer: string; from: number; until?: number; stalls?: number }[] = [];
  const opened: string[] = [];
  let finished = false;
  const trace: RecorderTraceWriter = {
    describe: ({ sendTimes }) => void opened.push(sendTimes),
    startObservation: ({ from: peer }, from = 0) => observations.push({ peer, from }) - 1,
    heard: (observation, seq, sentAt, at) =>
      void rows.push([observations[observation]!.peer, seq, sentAt, at]),
    lost: () => undefined,
    paused: () => undefined,
    events: (events) => void marks.push(...(events.marks ?? [])),
    ended: (observation, until, stalls = []) =>
      void Object.assign(observations[observation]!, { until, stalls: stalls.length }),
    flush: () => undefined,
    finish: () => {
      finished = true;
    },
  };
  const recorder = new HeartbeatRecorder({
    interval: 100,
    clock,
    origin,
    about: (sendTimes) => ({ ...TEST_TRACE_METADATA, sendTimes }),
    open: (about) => {
      trace.describe(about);
      return trace;
    },
    ignored: new IgnoredMessageCounter((line) => void output.push(line)),
    say: (line) => void output.push(line),
  });
  const receive = (text: string, at: number, source = '10.0.0.1:999'): void =>
    recorder.heard(parseHeartbeat(Buffer.from(text)), source, at);
  return { recorder, receive, output, rows, marks, observations, opened, finished: () => finished };
}

test('creates the trace with the first heartbeat, which shows whether send times are known', () => {
  const stamped = createRecorder();
  expect(stamped.opened).toEqual([]);
  stamped.receive('db1 0 7000', 50);
  stamped.receive('db1 1 7100', 148);
  expect(stamped.opened).toEqual(['stamped']);
  expect(stamped.rows).toEqual([
    ['db1', 0, 50, 50],
    ['db1', 1, 150, 148],
  ]);
  const unknown = createRecorder();
  unknown.receive('db1 0', 50);
  expect(unknown.opened).toEqual(['unknown']);
});

test('uses all send times, whoever starts first', () => {
  const { receive, opened, rows, output } = createRecorder();
  receive('db4 0', 50);
  receive('db1 0 7000', 60);
  receive('db4 1', 150);
  receive('db1 1 7100', 180);
  receive('db5 0', 200);
  expect(opened).toEqual(['unknown', 'stamped']);
  expect(rows.map(([peer, , sentAt, at]) => `${peer} ${at - sentAt}`)).toEqual([
    'db4 0',
    'db1 0',
    'db4 0',
    'db1 20',
    'db5 0',
  ]);
  expect(
    output.filter((line) => line.includes('does not include send times')).map((line) => line.slice(0, 3)),
  ).toEqual(['db4', 'db5']);
});

test('names peers by address if heartbeats are malformed, and warns once', () => {
  const { recorder, receive, rows, output } = createRecorder();
  receive('', 50);
  receive('\u0000\u0001 binary', 60);
  receive('also 1 2 3 4', 70, '10.0.0.2:1');
  expect(rows.map(([peer, seq]) => [peer, seq])).toEqual([
    ['10.0.0.1:999', 0],
    ['10.0.0.1:999', 1],
    ['10.0.0.2:1', 0],
  ]);
  expect(output.filter((line) => line.includes('malformed'))).toHaveLength(1);
  expect(recorder.end(100)).toMatchObject({
    foreign: 2,
    ignored: 0,
    peers: [{ heard: 2 }, { heard: 1 }],
  });
});

test('converts send times on a shared clock to the time of the recording', () => {
  const { receive, rows, output } = createRecorder('shared', 1_000_000);
  receive('db1 0 1000049.5', 50);
  receive('db2 0 5', 51);
  expect(rows.map(([, , sentAt]) => sentAt)).toEqual([49.5, 51]);
  expect(output.join()).toContain("db2 does not use the recorder's clock");
});

test('marks restarts and clock changes in the trace', () => {
  const { recorder, receive, marks } = createRecorder();
  for (let seq = 0; seq < 20; seq++) receive(`db1 ${seq} ${7000 + 100 * seq}`, 50 + 100 * seq);
  receive('db1 0 3', 2500);
  receive('db1 1 9000000000', 2600);
  recorder.flush();
  expect(marks).toEqual([
    { at: 2500, text: 'db1 restarted' },
    { at: 2600, text: expect.stringMatching(/^db1 changed its clock/) },
  ]);
  expect(recorder.end(3000)!.peers).toMatchObject([{ peer: 'db1', heard: 22, restarts: 1, clockJumps: 1 }]);
  expect(marks).toHaveLength(2);
});

describe('silence', () => {
  const recordBeats = (count: number) => {
    const all = createRecorder();
    for (let seq = 0; seq < count; seq++) all.receive(`db1 ${seq}`, 100 * seq);
    all.output.length = 0;
    return all;
  };

  test('of more than ten intervals is reported when it starts and ends', () => {
    const { recorder, receive, output } = recordBeats(20);
    recorder.reportSilence(2900);
    expect(output).toEqual([]);
    recorder.reportSilence(2901);
    recorder.reportSilence(3200);
    expect(output).toEqual(['no heartbeat from db1 for 1s']);
    expect(recorder.status()).toBe('new heartbeats: db1 20 (silent)');
    receive('db1 40', 4000);
    expect(output.slice(1)).toEqual(['db1 is back after 2.1s']);
    expect(recorder.status()).toBe('new heartbeats: db1 1');
  });

  test('is not reported after less than ten heartbeats', () => {
    const { recorder, output } = recordBeats(5);
    recorder.reportSilence(90_000);
    expect(output).toEqual([]);
  });
});

test('shortens the status line of many peers', () => {
  const { recorder, receive } = createRecorder();
  expect(recorder.status()).toBe('no heartbeats yet');
  for (let i = 0; i < 20; i++) receive(`n${i}`, i);
  expect(recorder.status()).toBe(
    'new heartbeats: n0 1, n1 1, n2 1, n3 1, n4 1, n5 1, n6 1, n7 1, and 12 more',
  );
});

test('ignores peers beyond 4096, and names ten', () => {
  const { recorder, receive, observations, output } = createRecorder();
  for (let i = 0; i < 5000; i++) receive(`n${i}`, i);
  receive('n0', 6000);
  expect(observations).toHaveLength(4096);
  expect(output.filter((line) => line.startsWith('ignores'))).toHaveLength(10);
  expect(recorder.end(9000)).toMatchObject({ ignored: 904 });
});

test('ends every observation with the recording, and adds stalls since its start', () => {
  const { recorder, receive, observations, finished } = createRecorder();
  receive('db1', 50.0004);
  receive('db2', 500);
  expect(finished()).toBe(false);
  recorder.paused(100, 200);
  recorder.end(900);
  expect(finished()).toBe(true);
  expect(observations).toEqual([
    { peer: 'db1', from: 50, until: 900, stalls: 1 },
    { peer: 'db2', from: 500, until: 900, stalls: 0 },
  ]);
});

test('creates no trace without heartbeats', () => {
  const { recorder, opened } = createRecorder();
  recorder.flush();
  recorder.reportSilence(5000);
  expect(recorder.end(9000)).toBeUndefined();
  expect(opened).toEqual([]);
});

test('ends the observation of a silent peer with its last heartbeat', () => {
  const { recorder, receive, output, observations } = createRecorder();
  receive('db1 0 0', 50);
  receive('db2 0 0', 60);
  for (let seq = 1; seq < 40; seq++) receive(`db2 ${seq} ${100 * seq}`, 60 + 100 * seq);
  recorder.end(4100);
  expect(observations).toMatchObject([
    { peer: 'db1', until: 50 },
    { peer: 'db2', until: 4100 },
  ]);
  expect(output.at(-1)).toBe('db1 sent nothing in the last 4.05s, so its trace ends at its last heartbeat');
});

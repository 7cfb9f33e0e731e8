import { expect, test } from 'vitest';
import { readLinkActivity } from './link-activity.ts';
import { readHeartbeat } from './read-heartbeat.ts';

const SILENT_FROM = 60_000;
const range = (period) => Array.from({ length: SILENT_FROM / period - 1 }, (_, i) => (i + 1) * period);
const sent = (at, node, peer) => ({ at, kind: 'sent', node, peer, connection: 1 });
const delivered = (at, node, peer) => ({ at, kind: 'delivered', node, peer, connection: 1 });
const message = (at) => [sent(at, 'client', 'server'), delivered(at + 1, 'server', 'client')];
const ping = (at) => [
  ...message(at),
  sent(at + 1, 'server', 'client'),
  delivered(at + 2, 'client', 'server'),
];
const down = (at) => ({ at, kind: 'down', node: 'client', peer: 'server' });
const up = (at) => ({ at, kind: 'up', node: 'client', peer: 'server' });
const push = (at) => [{ ...sent(at, 'server', 'client'), bytes: 9 }, delivered(at + 1, 'client', 'server')];

function readAll(events, plannedCloses = []) {
  const link = readLinkActivity({
    log: { nodes: ['server', 'client'], events: [up(0), ...events.flat(2)].sort((a, b) => a.at - b.at) },
    silentFrom: SILENT_FROM,
    end: 2 * SILENT_FROM,
    plannedCloses,
  });
  return readHeartbeat(link, { watchers: ['client'], ownEnds: ['server', 'client'] });
}

const read = (...events) => readAll(events).heartbeat;

const PINGS = range(5000).map(ping);
const GIVES_UP = { kind: 'gives-up', sender: 'client', interval: 5000, timeout: 3000 };

test('the timeout is the tolerated silence, less the interval', () => {
  expect(read(PINGS, down(63_000))).toEqual(GIVES_UP);
});

test('one trial does not decide between pings and pushed data, but keeps them apart', () => {
  const { heartbeat, rhythms } = readAll([PINGS, range(1000).map((at) => push(at - 1)), down(63_000)]);
  expect(heartbeat.kind).toBe('ambiguous');
  expect(rhythms).toMatchObject([
    { sender: 'client', kind: 'answered', interval: 5000 },
    { sender: 'server', kind: 'unanswered', interval: 1000 },
  ]);
});

test('what a server pushes is a heartbeat only if the client waits for it', () => {
  const pushes = range(5000).map(push);
  expect(read(pushes).kind).toBe('no-ping');
  expect(read(pushes, down(63_000))).toEqual({ ...GIVES_UP, sender: 'server', watcher: 'client' });
});

test('a late answer is no heartbeat of its own', () => {
  const exchanges = range(5000).map((at) => [...message(at), ...push(at + 200)]);
  expect(read(exchanges, sent(60_000, 'client', 'server'), down(63_000))).toEqual(GIVES_UP);
});

test('reconnects and their logins are no pings', () => {
  const request = (at) => ({ ...sent(at, 'client', 'server'), label: 'HTTP request' });
  const reconnects = range(5000).map((at) => [down(at), request(at + 500), up(at + 502), ...ping(at + 502)]);
  expect(readAll([reconnects])).toMatchObject({ heartbeat: { kind: 'no-ping' }, lostAfter: 5000 });
});

test('only an unplanned close is a loss', () => {
  const events = [PINGS, down(31_000), up(32_000), down(63_000)];
  expect(readAll(events).lostAfter).toBe(31_000);
  expect(readAll(events, [{ at: 31_000 }])).toMatchObject({ heartbeat: GIVES_UP, lostAfter: undefined });
});

test('what a program sends to itself is no ping', () => {
  const polls = range(500).map((at) => [
    sent(at + 100, 'server', 'server'),
    delivered(at + 100, 'server', 'server'),
  ]);
  expect(read(PINGS, polls, down(63_000))).toEqual(GIVES_UP);
});

test('with jitter, the timeout counts from the ping that got lost', () => {
  expect(read(PINGS, [sent(61_500, 'client', 'server')], down(64_500))).toEqual(GIVES_UP);
});

test('a connection that the kernel ends is not given up by the program', () => {
  const error = { at: 115_000, kind: 'socket-error', node: 'client', peer: 'server', limit: 'keepalive' };
  expect(read(PINGS, error, down(115_000))).toMatchObject({ kind: 'never-gives-up', kernelTimeout: 60_000 });
});

test('a few messages are no heartbeat', () => {
  expect(read([2000, 9000].map(ping))).toEqual({
    kind: 'no-ping',
    watchedFor: SILENT_FROM,
    lastMessageAt: 9000,
  });
});

test('a single retry after a loss is no heartbeat, but a ping before it is', () => {
  expect(read(up(5), down(10), ping(1000)).kind).toBe('no-ping');
  expect(read(ping(1000), down(1500))).toMatchObject({ kind: 'gives-up', interval: 1000, timeout: 500 });
});

import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { createTestWatchSession } from '../../../dev/testing/watch-session.ts';
import { readWatchEvents } from '../../../trace/watch/events.ts';
import { WatchMetrics } from './metrics.ts';

const SECOND = 1000;
const NOON = Date.UTC(2026, 11, 1, 12);

test('strays are never suspected and take no place; a node that comes after them is watched', async () => {
  const folder = createTestFolder();
  const metrics = new WatchMetrics(SECOND);
  const session = await createTestWatchSession(folder, NOON, [metrics]);
  const scrape = async (now: number) => {
    metrics.updateSessionMetrics(session);
    return (await metrics.text(session.watch, now)).split('\n');
  };
  for (let port = 0; port < 2000; port++)
    session.received(Buffer.from(port % 2 ? '' : `hello${port}`), `10.0.0.9:${port}`, port);
  for (let second = 2; second < 700; second++) {
    if (second < 60) session.received(Buffer.from(`db1 ${second}`), '10.0.0.1:1', second * SECOND);
    session.watch.expire(second * SECOND);
    session.gate.forgetSilent(second * SECOND);
    if (second === 100) expect(await scrape(second * SECOND)).toContain('flatline_newcomers 2000');
  }
  expect(readWatchEvents(folder).map(({ peer, what }) => `${peer} ${what}`)).toEqual([
    'flatline note',
    'db1 suspected',
  ]);
  expect(await scrape(700 * SECOND)).toEqual(
    expect.arrayContaining([
      'flatline_newcomers 0',
      'flatline_ignored_total{reason="stray"} 2000',
      'flatline_ignored_total{reason="too many peers"} 0',
      `flatline_recording{folder="${folder}"} 1`,
    ]),
  );
  session.end(700 * SECOND);
});

test('a peer of the watch before counts from its first heartbeat', async () => {
  const folder = createTestFolder();
  const first = await createTestWatchSession(folder, NOON, []);
  for (let second = 0; second < 30; second++)
    first.received(Buffer.from(`db1 ${second}`), 'a:1', second * SECOND);
  first.end(30 * SECOND);
  const second = await createTestWatchSession(folder, NOON + 40 * SECOND, []);
  const now = NOON + 40 * SECOND - second.watch.dateOf(0);
  second.received(Buffer.from('db1 40'), 'a:1', now);
  expect(second.watch.peers.get('db1')!.lastDate).toBe(NOON + 40 * SECOND);
  second.end(now);
});

test('after a restart, new senders do not take the places of peers that are late', async () => {
  const folder = createTestFolder();
  const names = Array.from({ length: 1000 }, (_, i) => `db${i}`);
  const send = (session, peers: string[], from: number) => {
    for (let second = from; second < from + 4; second++)
      for (const peer of peers)
        session.received(
          Buffer.from(`${peer} ${second}`),
          'a:1',
          NOON + second * SECOND - session.watch.dateOf(0),
        );
  };
  const first = await createTestWatchSession(folder, NOON, []);
  send(first, names, 0);
  first.end(4 * SECOND);
  const second = await createTestWatchSession(folder, NOON + 10 * SECOND, []);
  send(second, ['new', ...names.slice(1)], 10);
  send(second, ['db0'], 14);
  expect([...second.watch.peers.keys()].sort()).toEqual(names.sort());
  expect(second.watch.peers.get('db0')!.lastDate).toBe(NOON + 17 * SECOND);
  second.end(18 * SECOND);
});

test('a machine that was suspended counts as paused', async () => {
  const metrics = new WatchMetrics(SECOND);
  const session = await createTestWatchSession(createTestFolder(), NOON, [metrics]);
  session.checkSystemClock(SECOND, NOON + 301 * SECOND);
  expect(await metrics.text(session.watch, SECOND)).toContain('flatline_observer_pause_seconds_total 300\n');
});

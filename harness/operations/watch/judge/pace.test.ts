import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { createTestWatchSession } from '../../../dev/testing/watch-session.ts';
import { SenderIntervalEstimator } from './pace.ts';

/**
 * How late each heartbeat is, in ms. Three of four gaps are then 110 ms long, although the sender keeps its
 * schedule of 100 ms.
 */
const LATENESS = [0, 10, 20, 30, 0, 10, 20, 30, 0, 10, 20, 30, 0, 10, 20];

/** Feeds heartbeats with this interval and lateness to an estimator that assumes an interval of 100 ms. */
function paceOf(interval: number, lateness: readonly number[]) {
  const pace = new SenderIntervalEstimator(100, 100);
  lateness.forEach((late, seq) => pace.learn(seq, seq * interval + late));
  return pace;
}

test('late heartbeats on the assumed schedule do not change the interval', () => {
  expect(paceOf(100, LATENESS)).toMatchObject({ interval: 100, isKnown: true, isTooSlow: false });
});

test('no lateness below one interval changes the interval, or drops a heartbeat', () => {
  const random = new Rng(1, 'lateness');
  for (let sender = 0; sender < 500; sender++) {
    const worst = 100 * random.float();
    const lateness = Array.from({ length: 30 }, () => worst * random.float());
    const pace = paceOf(100, lateness);
    expect([pace.interval, pace.slotOf(29)], lateness.join(' ')).toEqual([100, 29]);
  }
});

test('six heartbeats show another interval if they are punctual, or too far off to be late', () => {
  expect(paceOf(110, [0, 0, 1, 1, 0, 0])).toMatchObject({ interval: 110, isTooSlow: true });
  expect(paceOf(200, [0, 30, 0, 0, 30, 0])).toMatchObject({ interval: 200, isTooSlow: true });
});

test('a slightly slower sender with jitter is found once it is a whole interval behind', () => {
  const lateness = [0, 0, 20, 0, 0, 0, 0, 20, 0, 0, 0];
  expect(paceOf(110, lateness.slice(0, 10)).interval).toBe(100);
  expect(paceOf(110, lateness).interval).toBe(110);
});

test('a restarted sender is measured again', () => {
  const pace = paceOf(100, LATENESS);
  pace.restart();
  for (let seq = 0; seq < 6; seq++) pace.learn(seq, 5000 + 50 * seq);
  expect(pace.interval).toBe(50);
});

test('explain accepts a running recording of 15 slightly late heartbeats', async () => {
  const folder = createTestFolder();
  const session = await createTestWatchSession(folder, Date.UTC(2026, 0, 1), []);
  LATENESS.forEach((late, seq) => {
    const at = 1000 * seq + 10 * late;
    session.received(Buffer.from(`db1 ${seq} ${at}`), '127.0.0.1', at);
  });
  session.watch.expire(30_000);
  session.save();
  const setting = ['-d', 'fixed:timeout=4s', '--interval', '1s'];
  const { exitCode, stdout, stderr } = await flatline(['explain', folder, '--peer', 'db1', ...setting]);
  session.end(30_000);
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain('db1');
});

import { expect, test } from 'vitest';
import { searchSlowestPhase } from './slowest-phase.ts';

/** The detection time of a watcher that pings every 25 s and waits 10 s, and gets its pong at `pongAt`. */
function detect(watcher, pongAt, headStart) {
  return { watcher, peer: 'peer', time: 35_000 - ((headStart - pongAt + 25_000) % 25_000) };
}

test.each([0, 100, 7300, 24_900])(
  'finds the pong at %i among ten other messages a second',
  async (pongAt) => {
    const headStarts = Array.from({ length: 250 }, (_, i) => 100 * i);
    const slowest = await searchSlowestPhase(headStarts, async (at) => [detect('client', pongAt, at)]);
    expect(slowest).toMatchObject([{ time: 35_000 }]);
  },
);

test('each watcher has a worst phase of its own', async () => {
  const slowest = await searchSlowestPhase([3000, 9000], async (at) => [
    detect('client', 3000, at),
    detect('server', 9000, at),
  ]);
  expect(slowest.map(({ time }) => time)).toEqual([35_000, 35_000]);
});

test('tries nothing without a sign of life', async () => {
  expect(await searchSlowestPhase([], () => Promise.reject(new Error('tried')))).toEqual([]);
});

import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { Rng } from '../../../base/stats/random.ts';
import { VirtualClock } from '../../../dev/testing/heartbeats.ts';
import { buildTestTcpPacket, buildTestUdpPacket } from '../../../dev/testing/packets.ts';
import { MAX_LINK_QUEUE_BYTES, MAX_QUEUED_PACKETS } from '../../cluster/packet-queue.ts';
import { ImpairedLink } from './impaired-link.ts';

/** Creates a link, and records which packets it delivers and when. */
function linkWith(impairment: LinkImpairment, seed = 1) {
  const clock = new VirtualClock();
  const arrivals: { data: string; at: Ms }[] = [];
  const link = new ImpairedLink(clock, new Rng(seed), (packet) =>
    arrivals.push({ data: packet.toString('latin1', 28), at: clock.now() }),
  );
  link.set(impairment);
  const send = (from: number, to: number, every: Ms = 1): void => {
    for (let i = from; i < to; i++) {
      link.take(buildTestUdpPacket(String(i)));
      clock.advance(clock.now() + every);
    }
  };
  return { clock, link, arrivals, send, seen: () => arrivals.map(({ data }) => Number(data)) };
}

const numbers = (count: number, from = 0): number[] => Array.from({ length: count }, (_, i) => from + i);

test('a delay is exact, and delays add up', () => {
  const { clock, arrivals, send } = linkWith({ delay: 30 });
  send(0, 2, 10);
  clock.advance(100);
  expect(arrivals).toEqual([
    { data: '0', at: 30 },
    { data: '1', at: 40 },
  ]);
});

test('jitter keeps the order, and a packet that travels alone has all of its range', () => {
  const dense = linkWith({ delay: 30, jitter: 20 });
  dense.send(0, 500);
  dense.clock.advance(1000);
  expect(dense.seen()).toEqual(numbers(500));

  const sparse = linkWith({ delay: 30, jitter: 20 });
  sparse.send(0, 2000, 100);
  const delays = sparse.arrivals.map(({ at, data }) => at - 100 * Number(data));
  expect(Math.min(...delays)).toBeGreaterThanOrEqual(10);
  expect(Math.max(...delays)).toBeLessThanOrEqual(50);
  // The mean of 2000 numbers between 10 and 50 has a standard error of 0.26.
  expect(Math.abs(delays.reduce((sum, delay) => sum + delay, 0) / delays.length - 30)).toBeLessThan(1.3);
});

test('losses have their share, and the same seed loses the same packets', () => {
  const lost = (seed: number): number[] => {
    const { send, seen } = linkWith({ loss: 0.3 }, seed);
    send(0, 2000);
    const arrived = new Set(seen());
    return numbers(2000).filter((i) => !arrived.has(i));
  };
  // The tolerance is five standard errors.
  expect(Math.abs(lost(1).length - 600)).toBeLessThan(103);
  expect(lost(1)).toEqual(lost(1));
  expect(lost(1)).not.toEqual(lost(2));
});

test('what is held back arrives afterwards, in order and at once', () => {
  const { clock, link, arrivals, send } = linkWith({ cut: 'hold' });
  send(0, 5, 10);
  expect(arrivals).toEqual([]);
  link.set({});
  expect(arrivals).toEqual(numbers(5).map((i) => ({ data: String(i), at: 50 })));
  expect(clock.now()).toBe(50);
});

test('a slow link sends one packet after another, and a faster one the rest sooner', () => {
  // A packet has 29 bytes.
  const { clock, link, arrivals, send } = linkWith({ rate: 2.9 });
  send(0, 4, 0);
  clock.advance(20);
  link.set({ rate: 29 });
  clock.advance(100);
  expect(arrivals.map(({ at }) => Math.round(at))).toEqual([10, 20, 21, 22]);
});

test('some packets take longer, and others overtake them; some arrive twice', () => {
  const reordered = linkWith({ draws: [{ adds: 'delay', share: 0.1, law: '5ms' }] });
  reordered.send(0, 1000);
  reordered.clock.advance(2000);
  expect(reordered.seen()).not.toEqual(numbers(1000));
  expect(reordered.seen().sort((a, b) => a - b)).toEqual(numbers(1000));

  const twice = linkWith({ draws: [{ adds: 'copy', share: 1, law: '5ms' }] });
  twice.send(7, 8, 10);
  expect(twice.arrivals).toEqual([
    { data: '7', at: 0 },
    { data: '7', at: 5 },
  ]);
});

test('a delay with a distribution keeps the order', () => {
  const { clock, send, seen } = linkWith({
    draws: [{ adds: 'delay', share: 1, law: 'exponential:mean=20ms' }],
  });
  send(0, 200);
  clock.advance(10_000);
  expect(seen()).toEqual(numbers(200));
});

test('a refused link loses what is on its way', () => {
  const { clock, link, seen, send } = linkWith({ delay: 30 });
  send(0, 3);
  link.set({ cut: 'refuse' });
  link.set({});
  clock.advance(100);
  expect(seen()).toEqual([]);
});

test('a reset link passes on what opens or confirms a connection, and loses datagrams', () => {
  const { link, arrivals, send } = linkWith({ reset: true });
  send(0, 3);
  expect(arrivals).toEqual([]);
  link.take(buildTestTcpPacket());
  expect(arrivals.length).toBe(1);
  link.take(buildTestTcpPacket({ data: 'beat' }));
  expect(arrivals.length).toBe(3);
});

test('queues have an end', () => {
  const held = linkWith({ cut: 'hold' });
  held.send(0, MAX_QUEUED_PACKETS + 10, 0);
  held.link.set({});
  expect(held.seen()).toEqual(numbers(MAX_QUEUED_PACKETS));

  const slow = linkWith({ rate: 1 });
  const large = 'x'.repeat(1400);
  for (let i = 0; i < 1000; i++) slow.link.take(buildTestUdpPacket(large));
  slow.link.set({});
  expect(slow.arrivals.length).toBe(Math.ceil(MAX_LINK_QUEUE_BYTES / 1428));
});

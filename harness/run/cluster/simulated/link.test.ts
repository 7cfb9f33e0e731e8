/** Tests that simulated links follow the model of a link. */
import { describe, expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { Rng } from '../../../base/stats/random.ts';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { EventQueue } from './event-queue.ts';
import { HeartbeatSender } from './heartbeat-sender.ts';
import type { SimulatedLink } from './link.ts';
import { OneShotLink } from './oneshot.ts';
import { drawUniform, PerSlotRandom } from './randomness.ts';
import { StreamLink } from './stream.ts';

const OWN: Ms = 0.5;
const BYTES = 100;

/**
 * Sends a heartbeat every `gap` ms over a link that takes half a millisecond itself, while its impairments
 * change.
 */
function trial(
  transport: 'oneshot' | 'stream',
  changes: readonly (readonly [at: Ms, impairment: LinkImpairment])[],
  more: { gap?: number; until?: Ms; last?: Ms; gone?: Ms } = {},
) {
  const { gap = 10, until = 100, last = until, gone = Number.POSITIVE_INFINITY } = more;
  const queue = new EventQueue(gap, 100);
  const [arrivals, lost, opened]: [[number, Ms][], number[], Ms[]] = [[], [], []];
  const callbacks = {
    arrived: ({ seq }: { seq: number }) => arrivals.push([seq, queue.now()]),
    lost: ({ seq }: { seq: number }) => lost.push(seq),
    opened: (at: Ms) => opened.push(at),
    willArrive: () => {
      throw new Error('nothing is certain in a common queue');
    },
    listening: () => queue.now() < gone,
  };
  const random = new Rng(1, transport);
  const randomness = {
    travel: new PerSlotRandom(random, () => OWN),
    jitter: new PerSlotRandom(random.fork('jitter'), drawUniform),
    loss: new PerSlotRandom(random.fork('loss'), drawUniform),
    draws: undefined,
    wait: undefined,
    work: undefined,
  };
  const link: SimulatedLink =
    transport === 'stream'
      ? new StreamLink(queue, callbacks, () => BYTES, random.fork('affliction'))
      : new OneShotLink(queue, callbacks);
  const sender = new HeartbeatSender(link, queue, callbacks, randomness);
  for (const [at, impairment] of changes) queue.at(at, () => link.set(impairment));
  for (let seq = 0; seq * gap <= last; seq++) queue.at(seq * gap, () => sender.send(seq, 0, seq));
  if (Number.isFinite(gone)) queue.at(gone, () => link.observerStopped());
  let over = false;
  queue.at(until, () => {
    over = true;
  });
  while (!over) queue.run(1);
  const delays = arrivals.map(([seq, at]) => Number((at - seq * gap - OWN).toFixed(3)));
  return { arrivals, seqs: arrivals.map(([seq]) => seq), delays, lost, opened };
}

describe.each(['oneshot', 'stream'] as const)('on transport %s', (transport) => {
  test('a link without impairments adds no delay and loses nothing', () => {
    const { delays, lost } = trial(transport, [], { last: 90 });
    expect(delays).toEqual(Array.from({ length: 10 }, () => 0));
    expect(lost).toEqual([]);
  });

  test('a delay is added, in whole milliseconds', () => {
    expect(new Set(trial(transport, [[0, { delay: 20.4 }]], { last: 70 }).delays.slice(1))).toEqual(
      new Set([20]),
    );
  });

  test('drop loses what is sent meanwhile; earlier heartbeats arrive', () => {
    const { seqs, lost } = trial(transport, [
      [0, { delay: 15 }],
      [35, { delay: 15, cut: 'drop' }],
      [65, { delay: 15 }],
    ]);
    expect(lost).toEqual([4, 5, 6]);
    expect(seqs.slice(0, 5)).toEqual([0, 1, 2, 3, 7]);
  });

  test('hold delivers everything afterwards, in one burst', () => {
    const { arrivals, lost } = trial(transport, [
      [15, { cut: 'hold' }],
      [75, {}],
    ]);
    expect(lost).toEqual([]);
    expect(arrivals.filter(([, at]) => at > 15.5 && at < 75)).toEqual([]);
    expect(arrivals.filter(([, at]) => at === 75.5).map(([seq]) => seq)).toEqual([2, 3, 4, 5, 6, 7]);
  });

  test('refuse also loses heartbeats that the proxy was delaying', () => {
    const { lost } = trial(transport, [
      [0, { delay: 15 }],
      [42, { delay: 15, cut: 'refuse' }],
      [75, { delay: 15 }],
    ]);
    expect(lost).toEqual([3, 4, 5, 6, 7]);
  });

  test('reset loses every heartbeat sent meanwhile', () => {
    const { lost } = trial(transport, [
      [15, { reset: true }],
      [45, {}],
    ]);
    expect(lost).toEqual([2, 3, 4]);
  });
});

describe('oneshot', () => {
  test('jitter is uniform over whole milliseconds, and lets heartbeats overtake one another', () => {
    const { delays, seqs } = trial('oneshot', [[0, { delay: 50, jitter: 30 }]], {
      gap: 2,
      until: 20_000,
      last: 19_900,
    });
    const drawn = delays.slice(10);
    expect(Math.min(...drawn)).toBe(20);
    expect(Math.max(...drawn)).toBe(79);
    expect(drawn.every((delay) => Number.isInteger(delay))).toBe(true);
    expect(drawn.reduce((a, b) => a + b, 0) / drawn.length).toBeCloseTo(49.5, 0);
    expect(seqs.some((seq, i) => i > 0 && seq < seqs[i - 1]!)).toBe(true);
  });

  test('loss is independent for each heartbeat', () => {
    const { lost } = trial('oneshot', [[0, { loss: 0.2 }]], { gap: 1, until: 20_000, last: 19_990 });
    expect(lost.length / 19_990).toBeCloseTo(0.2, 1);
    const pairs = lost.filter((seq, i) => lost[i - 1] === seq - 1).length;
    expect(pairs / lost.length).toBeCloseTo(0.2, 1);
  });

  test('a heartbeat keeps its delay when the delay falls, and later ones overtake it', () => {
    const { arrivals } = trial('oneshot', [
      [0, { delay: 40 }],
      [55, { delay: 10 }],
    ]);
    const arrivalBySeq = new Map(arrivals);
    expect([2, 3, 4, 5, 6].map((seq) => arrivalBySeq.get(seq))).toEqual([60.5, 70.5, 80.5, 90.5, 70.5]);
  });

  test('reports no lasting connections', () => {
    expect(trial('oneshot', [[0, { reset: true }]]).opened).toEqual([]);
  });
});

describe('stream', () => {
  prop.prop([
    fc.integer({ min: 0, max: 80 }),
    fc.integer({ min: 0, max: 80 }),
    fc.integer({ min: 1, max: 9 }),
  ])('keeps the order, whatever the jitter', (delay, jitter, gap) => {
    const { seqs } = trial('stream', [[0, { delay, jitter: Math.min(delay, jitter) }]], { gap });
    expect(seqs).toEqual(seqs.map((_, i) => i));
  });

  test('a late heartbeat delays those behind it', () => {
    const { arrivals } = trial('stream', [[0, { delay: 20, jitter: 10 }]], { gap: 1, until: 5000 });
    const together = arrivals.filter(([, at], i) => i > 0 && at === arrivals[i - 1]![1]).length;
    // With the real Toxiproxy, 64 of 100 heartbeats arrived together with their predecessor.
    expect(together / arrivals.length).toBeGreaterThan(0.5);
  });

  test('a heartbeat keeps its delay when the delay falls, and later ones wait for it', () => {
    const { arrivals } = trial('stream', [
      [0, { delay: 40 }],
      [55, { delay: 20 }],
    ]);
    const at = (seq: number): Ms => arrivals.find(([one]) => one === seq)![1];
    expect([2, 3, 4, 5, 6].map(at)).toEqual([60.5, 70.5, 80.5, 90.5, 90.5]);
  });

  test('reset breaks the connection at the next heartbeat, and each later one opens another', () => {
    const { opened, lost } = trial('stream', [
      [15, { reset: true }],
      [45, {}],
    ]);
    // The heartbeat at 20 ms breaks the first connection. Those at 30 and 40 break their own, and the
    // heartbeat at 50 opens a connection that lasts.
    expect(opened).toEqual([0, 30, 40, 50]);
    expect(lost).toEqual([2, 3, 4]);
  });

  test('refuse closes the connection, which is opened again afterwards', () => {
    const { opened } = trial('stream', [
      [15, { cut: 'refuse' }],
      [45, {}],
    ]);
    expect(opened).toEqual([0, 50]);
  });

  test('drop keeps the connection', () => {
    const { opened } = trial('stream', [
      [15, { cut: 'drop' }],
      [45, {}],
    ]);
    expect(opened).toEqual([0]);
  });

  test('a bandwidth limit sends one heartbeat after another', () => {
    // 100 bytes at 5 bytes per ms take 20 ms, and one is sent every 10 ms
    const { arrivals } = trial('stream', [[0, { rate: 5 }]]);
    expect(arrivals.map(([, at]) => at)).toEqual([20.5, 40.5, 60.5, 80.5]);
  });

  test('queued heartbeats arrive at once when the bandwidth limit ends', () => {
    const { arrivals } = trial('stream', [
      [5, { rate: 5 }],
      [65, {}],
    ]);
    expect(arrivals.filter(([, at]) => at === 65.5).map(([seq]) => seq)).toEqual([3, 4, 5, 6]);
  });

  test('a partial loss delays its share of the heartbeats, and loses none', () => {
    const { lost, delays } = trial('stream', [[0, { loss: 0.2 }]], {
      gap: 10_000,
      until: 20_000_000,
      last: 19_990_000,
    });
    expect(lost).toEqual([]);
    // The tolerance is five standard errors.
    expect(Math.abs(delays.filter((delay) => delay > 0).length - 400)).toBeLessThan(90);
  });

  test('a crash of the observer breaks the connection, and each heartbeat tries again', () => {
    const { opened, lost } = trial('stream', [], { gone: 35, last: 90 });
    expect(lost).toEqual([4, 5, 6, 7, 8, 9]);
    expect(opened).toEqual([0, 40, 50, 60, 70, 80, 90]);
  });
});

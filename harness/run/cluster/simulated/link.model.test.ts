/** Tests the behaviour that all simulated links share, regardless of transport. */
import { describe, expect, test } from 'vitest';
import type { LinkImpairment, RandomImpairment } from '../../../base/model.ts';
import type { VirtualTimeScheduler } from './event-queue.ts';
import {
  computeJitteredLatency,
  DuplicateMessage,
  hasDelayChanged,
  InFlightMessage,
  type LinkCallbacks,
  type LinkConditions,
  SimulatedLink,
} from './link.ts';
import { collectRandomImpairments, type RandomImpairmentSet } from './randomness.ts';

/** Records what a transport is asked to do. */
class RecordingLink extends SimulatedLink {
  readonly taken: { flight: InFlightMessage; chance: number }[] = [];
  readonly arrived: InFlightMessage[] = [];
  readonly changes: { before: LinkConditions; after: LinkConditions }[] = [];

  constructor(draws?: RandomImpairmentSet, catchUp = () => {}) {
    super({ catchUp } as VirtualTimeScheduler, {} as LinkCallbacks, draws);
  }

  senderStopped(): void {}
  observerStopped(): void {}

  arrive(flight: InFlightMessage): void {
    this.arrived.push(flight);
  }

  held(): InFlightMessage[] {
    return [];
  }

  arrivalOf(): number {
    return Number.POSITIVE_INFINITY;
  }

  protected take(flight: InFlightMessage, chance: number): void {
    this.taken.push({ flight, chance });
  }

  protected changed(before: LinkConditions): void {
    this.changes.push({ before, after: this.conditions });
  }
}

const HEALTHY = {
  refused: false,
  resets: false,
  loss: 0,
  latency: 0,
  jitter: 0,
  rate: Number.POSITIVE_INFINITY,
};

/** Heartbeat 7 of incarnation 2, sent at 700 ms over a link that takes 3 ms. */
const flightOn = (link: SimulatedLink) => new InFlightMessage(link, 7, 700, 2, 3, 0.25);

describe('conditions', () => {
  test.each<[LinkImpairment, Partial<LinkConditions>]>([
    [{}, {}],
    [
      { delay: 20.4, jitter: 4.5 },
      { latency: 20, jitter: 5 },
    ],
    [
      { delay: 20.5, jitter: 4.4 },
      { latency: 21, jitter: 4 },
    ],
    [{ loss: 0.1 }, { loss: 0.1 }],
    [{ rate: 2 }, { rate: 2 }],
    [{ reset: true }, { resets: true }],
    [{ cut: 'refuse' }, { refused: true }],
    [{ cut: 'drop', loss: 0.1 }, { loss: 1 }],
    [{ cut: 'hold', delay: 20, jitter: 5 }, { latency: Number.POSITIVE_INFINITY }],
  ])('of %j', (impairment, differences) => {
    const link = new RecordingLink();
    link.set(impairment);
    expect(link.changes).toEqual([{ before: HEALTHY, after: { ...HEALTHY, ...differences } }]);
  });

  test('an impairment replaces the last one, after what was due has been delivered', () => {
    const changesAtCatchUp: number[] = [];
    const link: RecordingLink = new RecordingLink(undefined, () =>
      changesAtCatchUp.push(link.changes.length),
    );
    link.set({ loss: 0.1 });
    link.set({ delay: 5 });
    expect(changesAtCatchUp).toEqual([0, 1]);
    expect(link.changes[1]).toEqual({ before: { ...HEALTHY, loss: 0.1 }, after: { ...HEALTHY, latency: 5 } });
  });

  test.each([
    [{ latency: 1 }, true],
    [{ jitter: 1 }, true],
    [{ loss: 0.5, rate: 1 }, false],
  ])('a change to %j reschedules heartbeats: %s', (change, expected) => {
    expect(hasDelayChanged(HEALTHY, { ...HEALTHY, ...change })).toBe(expected);
  });
});

// The expected delay is latency − jitter + ⌊chance × 2 × jitter⌋.
test.each([
  [50, 0, 0.9, 50],
  [50, 10, 0, 40],
  [50, 10, 0.049, 40],
  [50, 10, 0.05, 41],
  [50, 10, 0.5, 50],
  [50, 10, 0.999, 59],
  [5, 10, 0, 0], // −5, but no heartbeat arrives before it was sent
  [5, 10, 0.25, 0],
  [5, 10, 0.3, 1],
])('a latency of %d ± %d ms with the random number %d takes %d ms', (latency, jitter, chance, expected) => {
  expect(computeJitteredLatency({ ...HEALTHY, latency, jitter }, chance)).toBe(expected);
});

describe('random impairments', () => {
  const draws: RandomImpairment[] = [
    { adds: 'delay', share: 0.5, law: '40ms' },
    { adds: 'copy', share: 0.5, law: '10ms' },
  ];
  const BOTH_APPLY = Float64Array.of(0, 0, 0, 0);

  function carry(impairments: LinkImpairment[], numbers?: Float64Array) {
    const link = new RecordingLink(
      collectRandomImpairments(draws.map((draw) => ({ draw, faultEvent: { from: 0, until: 1 } }))),
    );
    for (const impairment of impairments) link.set(impairment);
    link.carry(flightOn(link), 0.75, numbers);
    return link.taken.map(({ flight, chance }) => [flight.travel, chance]);
  }

  test('a copy follows the delayed original, and shares its chance of loss', () => {
    // The message takes 3 + 40 ms, and its duplicate 10 ms more.
    expect(carry([{ draws }], BOTH_APPLY)).toEqual([
      [43, 0.75],
      [53, 0.75],
    ]);
  });

  test('a heartbeat is left alone without random numbers, or after the impairment has ended', () => {
    expect(carry([{ draws }])).toEqual([[3, 0.75]]);
    expect(carry([{ draws }, {}], BOTH_APPLY)).toEqual([[3, 0.75]]);
  });
});

describe('a heartbeat in flight', () => {
  test('is due when it is sent, and arrives on its link', () => {
    const link = new RecordingLink();
    const flight = flightOn(link);
    expect(flight).toMatchObject({
      seq: 7,
      sentAt: 700,
      incarnation: 2,
      travel: 3,
      chance: 0.25,
      due: 700,
      wait: 0,
    });
    expect(flight.settles).toBe(false);
    flight.happen();
    expect(link.arrived).toEqual([flight]);
  });

  test('has a copy that differs only in its travel time', () => {
    const flight = flightOn(new RecordingLink());
    flight.wait = 1.5;
    flight.work = Float64Array.of(0.5, 1);
    const copy = flight.copy(10);
    expect(copy).toBeInstanceOf(DuplicateMessage);
    expect({ ...copy }).toEqual({ ...flight, travel: 13 });
  });
});

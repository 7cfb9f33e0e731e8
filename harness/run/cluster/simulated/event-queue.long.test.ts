import { expect } from 'vitest';
import { fc, prop } from '../../../dev/testing/scenarios.ts';
import { EventQueue, QueuedEvent, SAME_TIME_EVENT_RANK } from './event-queue.ts';

class Note extends QueuedEvent {
  readonly #happened: () => void;

  constructor(happened: () => void) {
    super();
    this.#happened = happened;
  }

  happen(): void {
    this.#happened();
  }
}

const change = fc.record({
  at: fc.oneof(fc.integer({ min: 0, max: 20 }), fc.integer({ min: 0, max: 200_000 })),
  rank: fc.constantFrom(SAME_TIME_EVENT_RANK.work, SAME_TIME_EVENT_RANK.after, SAME_TIME_EVENT_RANK.harness),
  cancel: fc.nat({ max: 30 }),
  run: fc.nat({ max: 3 }),
});

prop.prop([fc.array(change, { maxLength: 40 }), fc.constantFrom(0.01, 1, 500), fc.constantFrom(1, 10, 8192)])(
  'events run in order of time, rank and scheduling, even if some are moved, cancelled or years ahead',
  (changes, gap, size) => {
    const queue = new EventQueue(gap, size);
    const waiting: { at: number; rank: number; note: Note; order: number }[] = [];
    let last: unknown;
    const next = (): void => {
      waiting.sort((a, b) => a.at - b.at || a.rank - b.rank || a.order - b.order);
      const expected = waiting.shift();
      last = undefined;
      expect(queue.run(1)).toBe(expected ? 1 : 0);
      expect(last).toBe(expected?.note);
      if (expected) expect(queue.now()).toBe(expected.at);
    };
    changes.forEach(({ at, rank, cancel, run }, order) => {
      const note: Note = new Note(() => {
        last = note;
      });
      // An event that is scheduled in the past runs at the current time.
      waiting.push({ at: Math.max(at, queue.now()), rank, note, order });
      queue.put(at, note, rank);
      const dropped = waiting[cancel];
      if (dropped && cancel % 3 === 0) {
        queue.cancel(dropped.note);
        waiting.splice(cancel, 1);
      }
      for (let i = 0; i < run; i++) next();
    });
    expect(queue.pending().length).toBe(waiting.length);
    while (waiting.length > 0) next();
    next();
  },
);

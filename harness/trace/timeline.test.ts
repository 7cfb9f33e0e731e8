import { expect, test } from 'vitest';
import { fc, prop } from '../dev/testing/scenarios.ts';
import {
  hasOverlappingSpan,
  intersectSpans,
  mergeSpans,
  OpinionTimeline,
  subtractSpans,
  type TimeSpan,
  totalSpanDuration,
} from './timeline.ts';

const grid = fc.integer({ min: 0, max: 30 });
const span = fc
  .tuple(grid, fc.integer({ min: 1, max: 8 }))
  .map(([from, length]): TimeSpan => ({ from, until: from + length }));
const spans = fc.array(span, { maxLength: 8 });
const covers = (list: readonly TimeSpan[], t: number): boolean =>
  list.some(({ from, until }) => from <= t && t < until);
const instants = Array.from({ length: 40 }, (_, t) => t + 0.5);

test('changes the opinion at the instant of a flip', () => {
  const timeline = new OpinionTimeline('suspect', [10, 20]);
  expect([9.9, 10, 19.9, 20].map((t) => timeline.at(t))).toEqual(['suspect', 'trust', 'trust', 'suspect']);
  expect(timeline.current).toBe('suspect');
});

test('cancels two flips at the same instant', () => {
  expect(new OpinionTimeline('trust', [5, 7, 7]).flips).toEqual([5]);
});

test('rejects flips that are out of order', () => {
  expect(() => new OpinionTimeline('trust', [5, 4])).toThrow('flip at 4 after one at 5');
});

prop.prop([fc.array(grid).map((flips) => [...flips].sort((a, b) => a - b)), grid, grid])(
  'spans() covers exactly the instants at which the opinion is held',
  (flips, from, until) => {
    const timeline = new OpinionTimeline('suspect', flips);
    for (const opinion of ['trust', 'suspect'] as const) {
      const held = timeline.spans(opinion, from, until);
      for (const t of instants) {
        expect(covers(held, t)).toBe(from <= t && t < until && timeline.at(t) === opinion);
      }
    }
  },
);

prop.prop([spans, spans])('union, intersection and difference match those of sets of instants', (a, b) => {
  const ua = mergeSpans(a);
  const ub = mergeSpans(b);
  for (const t of instants) {
    expect(covers(ua, t)).toBe(covers(a, t));
    expect(covers(intersectSpans(ua, ub), t)).toBe(covers(a, t) && covers(b, t));
    expect(covers(subtractSpans(ua, ub), t)).toBe(covers(a, t) && !covers(b, t));
  }
  expect(totalSpanDuration(ua)).toBe(instants.filter((t) => covers(a, t)).length);
});

test('touches() includes both ends', () => {
  expect(hasOverlappingSpan([{ from: 5, until: 7 }], 7, 9)).toBe(true);
  expect(hasOverlappingSpan([{ from: 5, until: 7 }], 2, 5)).toBe(true);
  expect(hasOverlappingSpan([{ from: 5, until: 7 }], 7.1, 9)).toBe(false);
});

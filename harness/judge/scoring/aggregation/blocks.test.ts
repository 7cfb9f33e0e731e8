import { describe, expect, test } from 'vitest';
import type { FaultEffect, FaultEvent } from '../../../base/model/fault.ts';
import {
  buildLiteralScenario,
  buildLiteralTrialPlan,
  buildPartitionEffect,
  buildTestFaultEvent,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { PairScore, PairScoringContext } from '../trial/observation.ts';
import { computeBlockLength, findLongestFaultDuration, TimeBlockGrid } from './blocks.ts';

const span = (from: number, until: number) => ({ from, until });
type Spans = ReturnType<typeof span>[];
const view = (...observedTime: Spans) => ({ time: { observedTime } }) as unknown as PairScoringContext;
const score = (suspected: Spans, suspectedReachable = suspected) =>
  ({ falsePositives: [], extraTime: [], suspected, suspectedReachable }) as unknown as PairScore;
const falsePositives = (times: number[], excused = false) =>
  ({ ...score([]), falsePositives: times.map((at) => ({ at, excused })) }) as unknown as PairScore;

describe('a span in blocks', () => {
  /** Returns an accumulator with three blocks of time, which start at 1 s, 2 s and 3 s. */
  const threeBlocks = () => new TimeBlockGrid(span(1000, 4000), 1000, [], 0).tally();

  test.each([
    [1000, [1000, 1000, 1000]],
    [1001, [1500, 1500]],
    [5000, [3000]],
  ])('of at least %d ms divides 3 s into %j', (length, blocks) => {
    expect(new TimeBlockGrid(span(1000, 4000), length, [], 1).tally().stretch().observedTime).toEqual(blocks);
  });

  test('has the observed time of all pairs, as far as it lies within', () => {
    const views = [
      view(span(0, 500), span(800, 1200), span(1900, 3300)),
      view(span(3950, 4500), span(4600, 4700)),
    ];
    // Two pairs that are observed throughout add 2000 ms to each block. The other pairs add 200 + 100, 1000
    // and 300 + 50.
    expect(new TimeBlockGrid(span(1000, 4000), 1000, views, 2).tally().stretch()).toStrictEqual({
      count: [0, 0, 0],
      observedTime: [2300, 3000, 2350],
      suspected: [0, 0, 0],
    });
  });

  test('counts a false positive at an edge in the block that begins there, and none that is excused', () => {
    const tally = threeBlocks();
    tally.add(falsePositives([999, 1000, 2000, 2999, 3000, 3500, 3999, 4000]));
    tally.add(falsePositives([1500], true));
    expect(tally.stretch().count).toEqual([1, 2, 3]);
  });

  test.each([
    // The block boundary 3 × 0.7 is 2.0999999999999996, which divided by 0.7 is below 3.
    [7, 3 * 0.7, 3],
    // The block boundary 17 × 0.1 is 1.7000000000000002, but 1.7 / 0.1 is 17.
    [2, 1.7, 16],
  ])('goes by the edges where division rounds to a neighbouring block (%d ms)', (until, at, block) => {
    const tally = new TimeBlockGrid(span(0, until), until === 7 ? 0.7 : 0.1, [], 0).tally();
    tally.add(falsePositives([at]));
    expect(tally.stretch().count.indexOf(1)).toBe(block);
  });

  test('splits time in suspicion between blocks', () => {
    const tally = threeBlocks();
    tally.add(score([span(1900, 2050)]));
    tally.add(score([span(2980, 3000), span(3000, 3007)]));
    expect(tally.stretch()).toStrictEqual({
      count: [0, 0, 0],
      observedTime: [0, 0, 0],
      suspected: [100, 70, 7],
    });
  });

  test('keeps suspicion outside partitions apart, with that of earlier and later pairs', () => {
    const tally = threeBlocks();
    tally.add(score([span(1000, 1010)]));
    tally.add(score([span(2000, 2500)], [span(2000, 2020)]));
    tally.add(score([span(2000, 2300)], [span(2000, 2001)]));
    tally.add(score([span(3000, 3030)]));
    expect(tally.stretch()).toMatchObject({ suspected: [10, 800, 30], suspectedReachable: [10, 21, 30] });
  });
});

describe('the longest fault event, with phases from 0 to 1 s and to 3 s,', () => {
  const pause = (node: string): FaultEffect => ({ kind: 'paused', node });
  const busy: FaultEffect = { kind: 'busy', cores: 1 };
  const adjacent = (first: FaultEffect, second: FaultEffect) => [
    buildTestFaultEvent(first, 1100, 1300),
    buildTestFaultEvent(second, 1300, 1600),
  ];

  test.each<[string, FaultEvent[], number]>([
    ['is 0 without faults', [], 0],
    ['is no crash', [buildTestFaultEvent({ kind: 'down', node: 'n1' }, 1100, 1900)], 0],
    ['is not one that fills its phase', [buildTestFaultEvent(pause('n1'), 1000, 3000)], 0],
    ['may begin with its phase', [buildTestFaultEvent(pause('n1'), 1000, 1400)], 400],
    ['may end with its phase', [buildTestFaultEvent(pause('n1'), 2300, 3000)], 700],
    ['is cut where the phase changes', [buildTestFaultEvent(pause('n1'), 700, 1200)], 300],
    ['is the part outside the phase that it fills', [buildTestFaultEvent(pause('n1'), 0, 1200)], 200],
    ['joins steps on one node', adjacent(pause('n1'), pause('n1')), 500],
    [
      'joins steps on one link',
      adjacent(buildPartitionEffect(N1_TO_OBSERVER_LINK), buildPartitionEffect(N1_TO_OBSERVER_LINK)),
      500,
    ],
    ['joins steps on the host', adjacent(busy, { kind: 'busy', cores: 2 }), 500],
    ['keeps nodes apart', adjacent(pause('n1'), pause('n2')), 300],
    [
      'keeps links apart',
      adjacent(buildPartitionEffect(N1_TO_OBSERVER_LINK), buildPartitionEffect(N2_TO_OBSERVER_LINK)),
      300,
    ],
    ['keeps faults apart', adjacent(pause('n1'), { kind: 'stalled', node: 'n1' }), 300],
  ])('%s', (_, faultEvents, length) => {
    expect(findLongestFaultDuration(buildLiteralTrialPlan({ faultEvents }))).toBe(length);
  });

  test('is the length of a block, unless ten intervals or a random fault last longer', () => {
    expect(
      computeBlockLength(
        buildLiteralTrialPlan({ faultEvents: [buildTestFaultEvent(pause('n1'), 1100, 2099)] }),
      ),
    ).toBe(1000);
    const faultEvents = [buildTestFaultEvent(pause('n1'), 1100, 2600)];
    expect(computeBlockLength(buildLiteralTrialPlan({ faultEvents }))).toBe(1500);
    const background = [{ fault: 'pause', every: { mean: 60_000 }, for: 1800 }] as never;
    expect(
      computeBlockLength(
        buildLiteralTrialPlan({ faultEvents, scenario: buildLiteralScenario({ background }) }),
      ),
    ).toBe(1800);
  });
});

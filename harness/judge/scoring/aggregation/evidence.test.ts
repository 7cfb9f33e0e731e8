import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import type { CrashOutcome } from '../../../base/stats/survival.ts';
import { LatenessTally } from '../overhead/lateness.ts';
import type { ScopeScore } from '../trial/scope.ts';
import { EvidenceTally } from './evidence.ts';
import { MAX_KEPT_CRASH_OUTCOMES } from './first-trials.ts';
import { ZERO_CANDIDATE_SUMS } from './sums.ts';

const BLOCKS = 6;

/** Returns a candidate's score in a trial with two crashes, each seen by two observers. */
function trial(index: number): ScopeScore {
  const random = new Rng(index, 'trial');
  const amounts = (most: number) => Array.from({ length: BLOCKS }, () => Math.floor(most * random.float()));
  const crashes = ['n1.0', 'n1.0', 'n2.0', 'n2.0'].map((crash): CrashOutcome => {
    const kind = random.float() < 0.01 ? 'missed' : 'detected';
    return { crash, kind, time: 1000 * random.float(), already: false, wavered: random.float() < 0.1 };
  });
  const observedTime = amounts(1000).map((time) => time + random.float());
  return {
    ...ZERO_CANDIDATE_SUMS,
    planned: 2,
    observedTime: 1000 * random.float(),
    suspected: random.float(),
    blocks: BLOCKS,
    crashes,
    unreachable: [[{ cut: 5, time: random.float(), seen: true }]],
    retrust: [],
    downtimes: [],
    outages: [],
    stretches: [{ count: amounts(2), observedTime, suspected: observedTime.map((time) => time / 2) }],
    maxPairsPerFault: 1,
  };
}

function evidenceOf(trials: readonly number[], planned = trials.length) {
  const tally = new EvidenceTally(planned);
  for (const index of trials) tally.add(index, trial(index));
  const extra = { lateness: new LatenessTally(), stateBytes: undefined, random: new Rng(1) };
  return tally.evidence(extra, true);
}

const indexes = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

test.each([20, 4000])('the order of %d trials does not matter', (count) => {
  const shuffled = new Rng(3, 'order').shuffled(indexes(count));
  expect(evidenceOf(shuffled)).toEqual(evidenceOf(indexes(count)));
});

test('a long run takes no more memory than a shorter one, and loses no sum', () => {
  const count = 4000;
  const { columns, stretches, crashes, firstCrashes, blocks } = evidenceOf(indexes(count));
  const { shared, own } = columns!;
  expect([crashes.count, crashes.views, blocks]).toEqual([2 * count, 4 * count, BLOCKS * count]);
  expect(firstCrashes.times).toHaveLength(MAX_KEPT_CRASH_OUTCOMES);
  expect(own.detection.flat()).toHaveLength(MAX_KEPT_CRASH_OUTCOMES);
  expect(crashes.times.detected.times.length).toBeLessThan(MAX_KEPT_CRASH_OUTCOMES);
  expect(shared.trialsPerEntry).toBe(2);
  expect(shared.observedTime).toHaveLength(count / 2);
  expect(stretches).toHaveLength(count / 2);
  const falsePositives = indexes(count).flatMap((index) => trial(index).stretches[0]!.count);
  const total = (amounts: readonly number[]): number => amounts.reduce((sum, amount) => sum + amount, 0);
  expect(total(own.falsePositives.flat())).toBe(total(falsePositives));
});

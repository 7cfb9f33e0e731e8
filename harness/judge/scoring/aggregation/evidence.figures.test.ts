import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import type { CrashOutcome } from '../../../base/stats/survival.ts';
import { LatenessTally } from '../overhead/lateness.ts';
import type { ClusterEvidence } from '../totals/cluster.ts';
import type { ScopeScore } from '../trial/scope.ts';
import { EvidenceTally, poolEvidence } from './evidence.ts';
import { MAX_KEPT_CRASH_OUTCOMES } from './first-trials.ts';
import { ZERO_CANDIDATE_SUMS } from './sums.ts';

const crash = (name: string, time: number): CrashOutcome => ({
  crash: name,
  kind: 'detected',
  time,
  already: false,
  wavered: false,
});

/** Two observers saw the first crash and the partition, and one saw the second crash. */
const FIRST: ScopeScore = {
  ...ZERO_CANDIDATE_SUMS,
  planned: 2,
  observedTime: 2000,
  suspected: 30,
  crashes: [crash('n1.0', 100), crash('n2.0', 300), crash('n1.0', 200)],
  unreachable: [
    [
      { cut: 5, time: 40, seen: true },
      { cut: 5, time: 90, seen: false },
    ],
  ],
  retrust: [[{ cut: 5, time: 15, seen: true }]],
  outages: [{ kind: 'detected', time: 700 }],
  downtimes: [{ kind: 'detected', time: 600 }],
  stretches: [{ count: [1], observedTime: [2000], suspected: [30] }],
  maxPairsPerFault: 4,
};

const SECOND: ScopeScore = {
  ...ZERO_CANDIDATE_SUMS,
  planned: 1,
  observedTime: 1000,
  crashes: [crash('n1.0', 400)],
  unreachable: [],
  retrust: [[{ cut: 7, time: 25, seen: true }]],
  outages: [],
  downtimes: [],
  stretches: [{ count: [0], observedTime: [1000], suspected: [0] }],
  maxPairsPerFault: 2,
};

const BOTH = {
  planned: 3,
  observedTime: 3000,
  suspected: 30,
  crashes: { count: 3, views: 4, last: { detected: { times: [200, 300, 400] } } },
  firstCrashes: { count: 3, times: Float64Array.of(100, 200, 300, 400), events: Uint32Array.of(0, 0, 1, 2) },
  unreachable: { count: 1, views: 2, times: { detected: { times: [40] }, censored: { times: [90] } } },
  retrust: { count: 2, times: { detected: { times: [15, 25] } } },
  outages: { count: 1, times: { detected: { times: [700] } } },
  stretches: [...FIRST.stretches, ...SECOND.stretches],
  maxPairsPerFault: 4,
};

function tallyOf(...scores: ScopeScore[]) {
  const tally = new EvidenceTally(scores.length);
  for (const [index, score] of scores.entries()) tally.add(index, score);
  return tally;
}

function extra(stateBytes = 64, late = 0) {
  const lateness = new LatenessTally();
  lateness.add(late);
  return { lateness, stateBytes, random: new Rng(1) };
}

test('trials add up, and observers of one event count as one event', () => {
  const evidence = tallyOf(FIRST, SECOND).evidence(extra(), false);
  expect(evidence).toMatchObject({ ...BOTH, stateBytes: 64 });
  expect(evidence).not.toHaveProperty('columns');
});

test('scenarios add up like trials, with the state size of the first one', () => {
  const random = new Rng(2);
  const parts = [tallyOf(FIRST).evidence(extra(64, 3), true), tallyOf(SECOND).evidence(extra(80, 5), true)];
  const pooled = poolEvidence(parts, random);
  expect(pooled).toMatchObject({ ...BOTH, stateBytes: 64 });
  expect(pooled.lateness.parts).toEqual({ onTime: 0, late: [3, 5] });
  expect(pooled.random).toBe(random);
});

test('columns keep figures by trial, and a heartbeat pattern keeps its own observed time', () => {
  const tally = tallyOf(FIRST, SECOND);
  const { shared, own } = tally.evidence(extra(), true).columns!;
  expect(own).toEqual({
    falsePositives: [[1], [0]],
    suspected: [[30], [0]],
    detection: [[100, 300, 200], [400]],
    outcomes: ['ddd', 'd'],
  });
  const cluster = {} as ClusterEvidence;
  expect(tally.evidence({ ...extra(), cluster }, true).columns!.own.observed).toEqual(shared);
});

test.each([
  [MAX_KEPT_CRASH_OUTCOMES - 1, false],
  [MAX_KEPT_CRASH_OUTCOMES, true],
])('after %d views of crashes, the first trials are complete: %s', (views, expected) => {
  expect(tallyOf({ ...SECOND, crashes: new Array(views).fill(crash('n1.0', 100)) }).hasFirst).toBe(expected);
});

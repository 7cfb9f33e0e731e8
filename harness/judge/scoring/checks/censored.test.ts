/**
 * Tests thresholds on times where some events ended before the subject reacted, using hand-written
 * measurements.
 */
import { describe, expect, test } from 'vitest';
import type { CrashOutcome, DetectionOutcome } from '../../../base/stats/survival.ts';
import {
  buildCrashEvidence,
  buildTestCrashOutcome,
  buildTestEvidence,
} from '../../../dev/testing/literal-evidence.ts';
import { buildTestClusterSystem } from '../../../dev/testing/literal-patterns.ts';
import { EventDetectionTally } from '../aggregation/events.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import { evaluateThresholds, type ThresholdRunContext } from './checks.ts';
import { readThresholds } from './thresholds.ts';

const SYSTEM = buildTestClusterSystem();

function check(metric: string, limit: string, evidence: Evidence, given: Partial<ThresholdRunContext> = {}) {
  const { thresholds, problems } = readThresholds({ [metric]: limit }, { phases: [] });
  expect(problems).toEqual([]);
  const placed = thresholds.map((threshold) => ({ ...threshold, where: 'test' }));
  const facts: ThresholdRunContext = {
    candidate: { pattern: SYSTEM },
    cluster: 'real',
    isPartial: false,
    plansCrashes: () => true,
    ...given,
  };
  return evaluateThresholds(placed, { label: 'redis', detector: 'redis' }, () => evidence, facts)[0]!;
}

const detected = (count: number): CrashOutcome[] =>
  Array.from({ length: count }, (_, i) => buildTestCrashOutcome(500 + (i % 100)));
const missed = (count: number, wait = 3000, kind: DetectionOutcome['kind'] = 'missed'): CrashOutcome[] =>
  Array.from({ length: count }, () => buildTestCrashOutcome(wait, { kind }));

/**
 * Builds measurements in which crashes, partitions, healed partitions and write outages all have the given
 * outcomes.
 */
function evidenceOf(waits: readonly CrashOutcome[]): Evidence {
  const tally = new EventDetectionTally();
  for (const wait of waits) tally.add([wait]);
  const events = tally.events();
  return buildCrashEvidence(waits, {
    unreachable: events,
    retrust: events,
    outages: events,
    downtimes: events,
  });
}

describe.each([
  'detection_time',
  'first_detection',
  'full_detection',
  'unreachable_time',
  'retrust_time',
  'convergence_time',
  'write_downtime',
  'write_outage',
])('%s', (metric) => {
  test('passes a healthy subject, although the scenario waits for less than the limit', () => {
    expect(check(metric, 'p(90) < 5s', evidenceOf(detected(40))).verdict).toBe('pass');
  });

  test.each(['missed', 'censored'] as const)('fails if all are %s, and blames short waits', (kind) => {
    expect(check(metric, 'p(90) < 5s', evidenceOf(missed(40, 3000, kind)))).toMatchObject({
      verdict: 'fail',
      why: expect.stringMatching(
        /^40 of 40 .* 3 s\); the limit is longer than the scenario ever waits.* than 5 s/,
      ),
    });
  });

  test('blames the subject if the scenario waited for longer than the limit', () => {
    const { verdict, why } = check(metric, 'p(90) < 2s', evidenceOf(missed(40)));
    expect(verdict).toBe('fail');
    expect(why).toMatch(/^40 of 40 .* 3 s\); check that the (detector|system)/);
  });

  test('stays inconclusive without any event', () => {
    expect(check(metric, 'p(90) < 5s', buildTestEvidence()).verdict).toBe('inconclusive');
  });
});

test.each([
  ['every fault was left out', { struck: 0, unscoredFaults: 2 }, 'inconclusive'],
  ['one fault counts', { struck: 1, unscoredFaults: 2 }, 'pass'],
  ['the scenario has no faults', {}, 'pass'],
])('a limit on the number of write outages if %s', (_, faults, verdict) => {
  expect(check('write_outages', '< 1', buildTestEvidence(faults)).verdict).toBe(verdict);
});

describe('the share of undetected crashes', () => {
  test.each([
    // P(X >= 5) = 0.043 and P(X >= 4) = 0.133 for X ~ Binomial(20, 0.1)
    ['p(90)', 5, 20, 'fail'],
    ['p(90)', 4, 20, 'inconclusive'],
    // P(X >= 9) = 0.011 and P(X >= 8) = 0.055 for X ~ Binomial(10, 0.5)
    ['p(50)', 9, 10, 'fail'],
    ['p(50)', 8, 10, 'inconclusive'],
    ['avg', 2, 20, 'fail'],
    // A single missed crash can be bad luck, so it does not fail the check.
    ['p(90)', 1, 5, 'inconclusive'],
    ['p(99)', 1, 4, 'inconclusive'],
    ['avg', 1, 20, 'inconclusive'],
    // A single missed crash does fail the check if no crash was detected.
    ['p(50)', 1, 1, 'fail'],
    ['avg', 1, 1, 'fail'],
  ])('%s with %d of %d: %s', (aggregate, open, all, verdict) => {
    const evidence = evidenceOf([...detected(all - open), ...missed(open)]);
    expect(check('detection_time', `${aggregate} < 5s`, evidence).verdict).toBe(verdict);
  });

  test.each([
    [2, 6, 'fail'],
    [4, 4, 'fail'],
    [40, 1, 'pass'],
  ])(
    'with %d peers that were suspected already, %d missed and no other crash: %s',
    (already, open, verdict) => {
      const suspected = Array.from({ length: already }, () => buildTestCrashOutcome(0, { already: true }));
      expect(check('detection_time', 'p(50) < 2s', evidenceOf([...suspected, ...missed(open)])).verdict).toBe(
        verdict,
      );
    },
  );

  test('is decided by the run that an inconclusive check asks for', () => {
    const checkWith = (factor: number) =>
      check('detection_time', 'p(90) < 5s', evidenceOf([...detected(16 * factor), ...missed(4 * factor)]));
    const { moreObservedTime } = checkWith(1);
    expect(moreObservedTime).toBeGreaterThan(1);
    expect(checkWith(Math.ceil(moreObservedTime!)).verdict).toBe('fail');
  });

  test('leaves out crashes that ended before a typical detection', () => {
    const evidence = evidenceOf([...missed(50, 100), ...detected(5), ...missed(1)]);
    expect(check('detection_time', 'p(90) < 5s', evidence).verdict).toBe('inconclusive');
  });

  test('counts the observers of one crash as one', () => {
    const evidence = buildCrashEvidence([detected(8), detected(8), detected(8), missed(8)]);
    expect(check('detection_time', 'p(99) < 5s', evidence).verdict).toBe('inconclusive');
  });

  test('fails full detection, but not first detection, if one observer never detects', () => {
    const evidence = buildCrashEvidence(detected(40).map((view) => [view, ...missed(1)]));
    expect(check('first_detection', 'p(90) < 5s', evidence).verdict).toBe('pass');
    expect(check('full_detection', 'p(90) < 5s', evidence).verdict).toBe('fail');
  });

  test('fails a part of a run only with enough crashes', () => {
    const verdictAfter = (crashes: number) =>
      check('detection_time', 'p(50) < 5s', evidenceOf(missed(crashes)), { isPartial: true }).verdict;
    // Five misses are significant at the 5% level, but four are not: 0.5^5 < 0.05 < 0.5^4.
    expect([4, 5].map(verdictAfter)).toEqual(['inconclusive', 'fail']);
  });
});

test('a value close to its limit stays inconclusive', () => {
  expect(check('detection_time', 'p(50) < 550ms', evidenceOf(detected(100))).verdict).toBe('inconclusive');
});

test.each([
  ['p(50) > 2s', 20, 'pass'],
  ['p(50) > 2s', 2, 'inconclusive'],
  ['p(50) > 5s', 20, 'fail'],
])('%s after %d undetected partitions of 3 s: %s', (limit, count, verdict) => {
  expect(check('unreachable_time', limit, evidenceOf(missed(count))).verdict).toBe(verdict);
});

describe.each([
  ['detection_time', 'p(50) < 5s'],
  ['missed', '<= 0'],
])('%s without a crash that counts', (metric, limit) => {
  test('fails if no observer had heard from the crashed nodes', () => {
    expect(check(metric, limit, buildTestEvidence({ planned: 8 }))).toMatchObject({
      verdict: 'fail',
      why: expect.stringContaining('none of the 8 crashes was observable'),
    });
  });

  test('is inconclusive if the only crash was discarded', () => {
    expect(check(metric, limit, buildTestEvidence({ planned: 1, discarded: 1 })).verdict).toBe(
      'inconclusive',
    );
  });

  test('has nothing to judge if only observers crash', () => {
    const { verdict } = check(metric, limit, buildTestEvidence({ planned: 8 }), {
      plansCrashes: () => false,
    });
    expect(verdict).toBe(metric === 'missed' ? 'pass' : 'inconclusive');
  });
});

describe.each([
  ['missed', 'censored'],
  ['undetected', 'missed'],
] as const)('%s <= 0', (metric, otherKind) => {
  test('fails if no crash was detected, although the other count has them all', () => {
    expect(check(metric, '<= 0', evidenceOf(missed(40, 3000, otherKind)))).toMatchObject({
      verdict: 'fail',
      why: expect.stringMatching(/^40 of 40 crashes went undetected .* check that the detector suspects/),
    });
  });

  test('leaves that verdict open in a part of a run', () => {
    const evidence = evidenceOf(missed(40, 3000, otherKind));
    expect(check(metric, '<= 0', evidence, { isPartial: true }).verdict).toBe('inconclusive');
  });

  test('passes a subject that detects crashes', () => {
    const evidence = evidenceOf([...detected(39), ...missed(1, 100, otherKind)]);
    expect(check(metric, '<= 0', evidence).verdict).toBe('pass');
  });
});

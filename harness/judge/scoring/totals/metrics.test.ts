import { describe, expect, test } from 'vitest';
import {
  buildCrashEvidence,
  buildFalsePositiveEvidence,
  buildTestCrashOutcome,
  buildTestEvidence,
} from '../../../dev/testing/literal-evidence.ts';
import { EventDetectionTally } from '../aggregation/events.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import { LatenessTally } from '../overhead/lateness.ts';
import type { ClusterEvidence } from './cluster.ts';
import type { TraceReplayMeasurements } from './metric.ts';
import { perCandidateMetrics, requireMetric, thresholdMetrics, tuneTargetMetrics } from './metrics.ts';

const estimate = (id: string, evidence: Evidence) =>
  perCandidateMetrics.find((figure) => figure.id === id)!.compute(evidence);
const allMetrics = () => Object.keys(thresholdMetrics).map(requireMetric);
const idsOf = (rows: readonly { id: string }[]) => rows.map(({ id }) => id);
const MEDIAN = { quantile: 0.5 };

/**
 * Builds detection statistics. Each argument is one event, such as a crash, with the time that each of its
 * observers took.
 */
function events(...all: number[][]) {
  const tally = new EventDetectionTally();
  for (const times of all) tally.add(times.map((time) => ({ kind: 'detected', time })));
  return tally.events();
}

const cluster: ClusterEvidence = {
  traffic: { heartbeat: { messages: 600, bytes: 48_000, wireBytes: 307_200 } },
  upSeconds: 20,
  scored: 8000,
  disagreed: 1000,
  refuted: 17,
  peakMessages: 19,
  writes: { confirmed: 900, lost: 13 },
  blind: { times: 4, length: 1800 },
  bystanders: 14,
  leadership: {
    longestOverlap: 2300,
    longestFailedElection: 0,
    longestVacancy: 0,
    longestDoubtfulOverlap: 0,
    elections: 9,
    needlessElections: 7,
    hasAnnouncement: true,
    hasStore: false,
    isBuiltIn: false,
    peerLog: 'matched',
  },
  failovers: [],
};

const lateness = new LatenessTally();
for (const late of [1.5, 2.5, 3.5]) lateness.add(late);

// The evidence has 16 observations of 5 crashes: 9 detected, 3 missed and 4 censored.
const evidence = buildCrashEvidence(
  [
    [buildTestCrashOutcome(0, { already: true }), buildTestCrashOutcome(200), buildTestCrashOutcome(500)],
    [buildTestCrashOutcome(100), buildTestCrashOutcome(300), buildTestCrashOutcome(700)],
    [
      buildTestCrashOutcome(150),
      buildTestCrashOutcome(400, { wavered: true }),
      buildTestCrashOutcome(900, { wavered: true }),
    ],
    Array.from({ length: 3 }, () => buildTestCrashOutcome(5000, { kind: 'missed' })),
    Array.from({ length: 4 }, () => buildTestCrashOutcome(5000, { kind: 'censored' })),
  ],
  {
    planned: 18,
    discarded: 6,
    falsePositives: { clean: 20, stall: 9, partition: 11, byObserver: 8 },
    excused: { clean: 1, stall: 5, partition: 15, byObserver: 2 },
    observedTime: 7_200_000,
    suspected: 72_000,
    reachable: 3_600_000,
    suspectedReachable: 7200,
    stretches: [{ count: [40], observedTime: [7_200_000], suspected: [72_000], suspectedReachable: [7200] }],
    unreachable: events([310], [320], [330]),
    retrust: events([10, 60], [20, 70], [30, 80]),
    outages: events([1100], [1200], [1300], [1400], [1500]),
    downtimes: events([600], [700], [800], [900]),
    struck: 10,
    lateness,
    stateBytes: 256,
    cluster,
  },
);

describe('each metric has its value, unit and direction', () => {
  test.each([
    // The median is the 8th of the 16 observations.
    ['detection_time_p50', 700, 'ms', 'lower'],
    // The 7 undetected observations count as 5000 ms each, so the mean is (3250 + 7 × 5000) / 16.
    ['detection_time_mean', 2390.625, 'ms', 'lower'],
    // The median is the 3rd of 5 crashes. The fastest three take 0, 100 and 150 ms for their first observer,
    // and 500, 700 and 900 ms for their last.
    ['first_detection_p50', 150, 'ms', 'lower'],
    ['full_detection_p50', 900, 'ms', 'lower'],
    ['already_suspected', 1 / 16, 'share', 'lower'],
    ['wavered', 2 / 16, 'share', 'lower'],
    ['missed', 3, 'count', 'lower'],
    ['undetected', 4, 'count', 'neither'],
    ['crashes_discarded', 6, 'count', 'lower'],
    ['crashes_unobserved', 18 - 5 - 6, 'count', 'lower'],
    ['observed_time', 2, 'h', 'neither'],
    ['false_positives', 20 + 9 + 11, 'count', 'lower'],
    ['false_positives_clean', 20, 'count', 'lower'],
    ['false_positives_stall', 9, 'count', 'lower'],
    ['false_positives_healthy', 40 - 8, 'count', 'lower'],
    ['false_positives_partition', 11, 'count', 'lower'],
    ['excused_suspicions', 1 + 5 + 15, 'count', 'neither'],
    ['false_positive_rate', 40 / 2, '1/h', 'lower'],
    ['false_positive_duration', 72_000 / 40, 'ms', 'lower'],
    // Live peers were suspected for 72 s in 2 hours, and for 7.2 s in the hour without partitions.
    ['query_accuracy', 0.99, 'share', 'higher'],
    ['query_accuracy_reachable', 0.998, 'share', 'higher'],
    ['unreachable_time_p50', 320, 'ms', 'neither'],
    // The median time to trust a peer again is the 3rd of all 6 times. Convergence uses only the slowest
    // observer of each partition.
    ['retrust_time_p50', 30, 'ms', 'lower'],
    ['convergence_time_p50', 70, 'ms', 'lower'],
    ['write_downtime_p50', 700, 'ms', 'lower'],
    ['write_downtime_p99', 900, 'ms', 'lower'],
    ['write_outage_p50', 1300, 'ms', 'lower'],
    ['write_outage_p99', 1500, 'ms', 'lower'],
    ['write_outages', 5, 'count', 'lower'],
    ['writes_lost', 13, 'count', 'lower'],
    ['blind_time', 1800 / 4, 'ms', 'lower'],
    ['bystanders', 14, 'count', 'lower'],
    ['leader_overlap', 2300, 'ms', 'lower'],
    ['needless_elections', 7, 'count', 'lower'],
    ['disagreement', 1000 / 8000, 'share', 'lower'],
    ['refuted', 17, 'count', 'lower'],
    ['messages_sent', 600 / 20, '1/s', 'lower'],
    ['bytes_sent', 48_000 / 20, 'B/s', 'lower'],
    ['peak_messages', 19, 'count', 'lower'],
    ['wire_bytes_sent', 307_200 / 20, 'B/s', 'lower'],
    ['state_bytes', 256, 'B', 'lower'],
    ['lateness_p50', 2.5, 'ms', 'lower'],
    ['lateness_p99', 3.5, 'ms', 'lower'],
  ])('%s is %d (%s, %s is better)', (id, value, unit, better) => {
    expect(perCandidateMetrics.find((figure) => figure.id === id)).toMatchObject({ unit, better });
    expect(estimate(id, evidence).value).toBeCloseTo(value, 9);
  });

  test('p90 and p99 of the detection times 1 to 100 ms are 90 and 99 ms', () => {
    const hundred = buildCrashEvidence(Array.from({ length: 100 }, (_, i) => buildTestCrashOutcome(i + 1)));
    expect(estimate('detection_time_p90', hundred).value).toBe(90);
    expect(estimate('detection_time_p99', hundred).value).toBe(99);
  });

  test('lost writes and blind time have their sample sizes', () => {
    expect(estimate('writes_lost', evidence).n).toBe(900);
    expect(estimate('blind_time', evidence).n).toBe(4);
  });
});

describe('what was not measured has no value', () => {
  const ofCluster = ['writes_lost', 'blind_time', 'bystanders', 'refuted', 'peak_messages'];

  test.each([...ofCluster, 'disagreement', 'messages_sent', 'bytes_sent', 'state_bytes'])('%s', (id) => {
    expect(estimate(id, buildTestEvidence())).toEqual({ value: null });
  });

  test.each(ofCluster)('%s in a cluster that does not report it', (id) => {
    const silent = {
      ...cluster,
      writes: undefined,
      blind: undefined,
      bystanders: undefined,
      refuted: undefined,
      peakMessages: undefined,
    };
    expect(estimate(id, buildTestEvidence({ cluster: silent }))).toEqual({ value: null });
  });

  test('blind time, if no member was ever blind', () => {
    const alert = buildTestEvidence({ cluster: { ...cluster, blind: { times: 0, length: 0 } } });
    expect(estimate('blind_time', alert)).toEqual({ value: null });
  });

  test.each([
    ['first_detection_p50', 'crashes'],
    ['unreachable_time_p50', 'partitions'],
    ['retrust_time_p50', 'partitions'],
    ['write_outage_p50', 'faults'],
  ])('the upper bound of %s, for lack of %s', (id, what) => {
    // An upper bound on the median needs 6 events, because 0.5^6 < 0.025 < 0.5^5.
    expect(estimate(id, evidence)).toMatchObject({ high: null, note: `an upper bound needs 6 ${what}` });
  });
});

describe('the table', () => {
  test('gives every figure a label of its own and a definition', () => {
    expect(new Set(perCandidateMetrics.map(({ label }) => label)).size).toBe(perCandidateMetrics.length);
    expect(
      idsOf(
        [...allMetrics(), ...perCandidateMetrics].filter(({ label, definition }) => !label || !definition),
      ),
    ).toEqual([]);
  });

  test('says why a figure cannot be replayed', () => {
    expect(idsOf(allMetrics().filter(({ notReplayed }) => notReplayed === ''))).toEqual([]);
  });

  test('offers as targets what a replay measures, except counts and figures without a direction', () => {
    expect(Object.keys(tuneTargetMetrics)).toEqual([
      'detection_time',
      'false_positive_rate',
      'false_positive_duration',
      'query_accuracy',
    ]);
  });

  test('refuses an unknown name', () => {
    expect(() => requireMetric('speed')).toThrow('unknown metric speed');
  });
});

describe('a threshold', () => {
  test.each([
    ['detection_time', {}, 700],
    ['already_suspected', {}, 1 / 16],
    ['missed', {}, 3],
    ['undetected', {}, 4],
    ['false_positives', {}, 40],
    ['false_positives', { tags: {} }, 40],
    ['false_positives', { tags: { cause: 'stall' } }, 9],
    ['false_positives', { tags: { cause: 'partition' } }, 11],
    ['false_positive_rate', {}, 20],
    ['false_positive_duration', {}, 1800],
    ['query_accuracy', {}, 0.99],
    ['unreachable_time', {}, 320],
    ['retrust_time', {}, 30],
    ['write_downtime', {}, 700],
    ['write_outage', {}, 1300],
    ['write_outages', {}, 5],
  ] as const)('on %s %j measures %d', (id, given, value) => {
    const threshold = { aggregate: MEDIAN, confidence: 0.95, ...given };
    expect(requireMetric(id).forThreshold!(evidence, threshold).value).toBeCloseTo(value, 9);
  });

  test('on the false positive rate agrees with the figure in the table', () => {
    // The evidence has 8 false positives in 8 seconds.
    const blocks = buildFalsePositiveEvidence([1, 1, 1, 1, 1, 1, 1, 1]);
    const { value } = requireMetric('false_positive_rate').forThreshold!(blocks, {
      confidence: 0.95,
    } as never);
    expect([value, estimate('false_positive_rate', blocks).value]).toEqual([3600, 3600]);
  });

  test.each([
    // An upper bound on p90 needs 29 crashes, because 0.9^29 < 0.05 < 0.9^28.
    ['detection_time', { aggregate: { quantile: 0.9 }, op: '<=' }, { of: 'crashes', least: 29 }],
    // A lower bound on p90 needs 2 crashes, because 0.1^2 < 0.05 < 0.1.
    ['detection_time', { aggregate: { quantile: 0.9 }, op: '>' }, { of: 'crashes', least: 2 }],
    ['detection_time', { aggregate: 'avg' }, { of: 'crashes', least: 10 }],
    // The Wilson bound falls below 10% after 1.645² × (1 / 0.1 − 1) = 24.3 crashes.
    ['already_suspected', { value: 0.1 }, { of: 'crashes', least: 25 }],
    ['missed', {}, { of: 'restarts' }],
    ['undetected', {}, { of: 'crashes' }],
    ['false_positives', {}, { of: 'observedTime' }],
    ['false_positives', { tags: { cause: 'clean' } }, { of: 'observedTime' }],
    ['false_positives', { tags: { cause: 'stall' } }, { of: 'stalls' }],
    ['false_positives', { tags: { cause: 'partition' } }, { of: 'partitions' }],
    // Without false positives, the upper bound is ln 20 = 2.995732 events. That is below 2 per hour after
    // 1.497866 hours.
    [
      'false_positive_rate',
      { value: 2 },
      { of: 'observedTime', least: expect.closeTo(5_392_318, 0) as number },
    ],
    ['false_positive_duration', {}, { of: 'blocks', least: 8 }],
    // Showing an accuracy of 99% needs 299 time blocks, because 0.99^299 < 0.05 < 0.99^298.
    ['query_accuracy', { value: 0.99 }, { of: 'blocks', least: 299 }],
    // Five time blocks would show an accuracy of 50%, but a confidence interval always needs at least 8.
    ['query_accuracy', { value: 0.5 }, { of: 'blocks', least: 8 }],
    // A one-sided bound on the median needs 5 partitions, because 0.5^5 < 0.05 < 0.5^4.
    ['unreachable_time', {}, { of: 'partitions', least: 5 }],
    ['retrust_time', {}, { of: 'partitions', least: 5 }],
    ['write_downtime', {}, { of: 'crashes', least: 5 }],
    ['write_outage', {}, { of: 'crashes', least: 5 }],
    ['write_outages', {}, { of: 'crashes' }],
  ])('on %s %j needs its smallest sample', (id, given, sample) => {
    const threshold = { aggregate: MEDIAN, confidence: 0.95, op: '<', tags: {}, ...given };
    expect(requireMetric(id).needs!(threshold as never)).toEqual(sample);
  });
});

describe('a replay', () => {
  const plain: TraceReplayMeasurements = {
    falsePositives: 6,
    rate: { value: 12, low: 4, high: 26 },
    observedTime: 1_800_000,
    clustering: 1,
    accuracy: 0.98,
    falsePositiveDuration: 45,
    detection: { mean: 260, p50: 250, p90: 290, p99: null, worst: 300 },
  };
  const bounded: TraceReplayMeasurements = {
    ...plain,
    bounds: {
      accuracy: { low: 0.97, high: 0.99 },
      falsePositiveDuration: { low: 30, high: 70 },
      chances: 100,
    },
    detection: { ...plain.detection, intervals: { p50: { low: 240, high: 255 } } },
  };
  const none = { low: null, high: null };

  test.each([
    ['observed_time', { value: 0.5 }, {}],
    ['false_positives', { value: 6 }, {}],
    ['false_positive_rate', { value: 12, low: 4, high: 26 }, {}],
    ['false_positive_duration', { value: 45, n: 6, ...none }, { low: 30, high: 70 }],
    ['query_accuracy', { value: 0.98, ...none }, { low: 0.97, high: 0.99 }],
  ])('gives %s, with bounds if it has them', (id, expected, bounds) => {
    expect(requireMetric(id).replayed!(plain)).toEqual(expected);
    expect(requireMetric(id).replayed!(bounded)).toEqual({ ...expected, ...bounds });
  });

  test('gives the mean detection time, or the quantile that is asked for', () => {
    const { replayed } = requireMetric('detection_time');
    expect(replayed!(plain)).toEqual({ value: 260, ...none, note: 'for a crash at every instant' });
    expect(replayed!(bounded, MEDIAN)).toMatchObject({ value: 250, low: 240, high: 255 });
    expect(replayed!(bounded, { quantile: 0.9 })).toMatchObject({ value: 290, ...none });
    expect(replayed!(bounded, { quantile: 0.75 }).value).toBeNull();
  });

  test('without false positives gives no duration', () => {
    const quiet = { ...bounded, falsePositiveDuration: null };
    expect(requireMetric('false_positive_duration').replayed!(quiet)).toEqual({ value: null });
  });

  test('counts the rate for a target anew', () => {
    const { replayedForThreshold } = requireMetric('false_positive_rate');
    // Nine false positives in half an hour are 18 per hour.
    expect(replayedForThreshold!({ ...plain, falsePositives: 9 }, { confidence: 0.95 } as never).value).toBe(
      18,
    );
  });
});

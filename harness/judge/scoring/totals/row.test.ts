import { describe, expect, test } from 'vitest';
import type { Row } from '../../../base/result/row.ts';
import {
  buildCrashEvidence,
  buildTestCrashOutcome,
  buildTestEvidence,
} from '../../../dev/testing/literal-evidence.ts';
import type { ClusterEvidence } from './cluster.ts';
import { perCandidateMetrics } from './metrics.ts';
import {
  addFiguresToRow,
  buildDetectorErrorRow,
  buildRowWithoutFigures,
  buildTraceReplayRow,
  extractFiguresFromMetrics,
} from './row.ts';

const name = {
  label: 'fixed timeout=1s',
  detector: 'fixed',
  title: 'fixed timeout',
  params: { timeout: 1000 },
};
const EMPTY = { detection: [], crashes: 0, views: 0, phases: [] };
const rowWith = (values: Record<string, number>, given: Partial<Row> = {}) => ({
  ...name,
  ...EMPTY,
  metrics: Object.fromEntries(Object.entries(values).map(([id, value]) => [id, { value }])),
  ...given,
});
const crashesOf = (...views: Parameters<typeof buildCrashEvidence>[0]) => buildCrashEvidence(views).crashes;
const missed = buildTestCrashOutcome(5000, { kind: 'missed' });

describe('a plain row', () => {
  const cluster = {
    traffic: { ping: { messages: 60, bytes: 4000 }, ack: { messages: 40, bytes: 1000 } },
    upSeconds: 20,
    failovers: [],
  } as unknown as ClusterEvidence;

  test('has the name, every metric, the detection curve and the numbers of crashes and observations', () => {
    const { metrics, ...row } = buildRowWithoutFigures(
      name,
      buildCrashEvidence([
        [buildTestCrashOutcome(100), buildTestCrashOutcome(200), missed],
        buildTestCrashOutcome(200),
      ]),
    );
    const detection = [
      { time: 100, detected: 0.25 },
      { time: 200, detected: 0.75 },
    ];
    expect(row).toStrictEqual({ ...name, phases: [], detection, crashes: 2, views: 4 });
    expect(Object.keys(metrics)).toEqual(perCandidateMetrics.map(({ id }) => id));
    expect(metrics['missed']!.value).toBe(1);
  });

  test('has the traffic per second and node, and failovers only if there were any', () => {
    const row = buildRowWithoutFigures(name, buildTestEvidence({ cluster }));
    expect(row.traffic).toEqual({ ping: { messages: 3, bytes: 200 }, ack: { messages: 2, bytes: 50 } });
    expect(row).not.toHaveProperty('failovers');
    const failovers = [{ trial: 0, at: 1500, kind: 'killed', fault: 'crash' }] as const;
    expect(
      buildRowWithoutFigures(name, buildTestEvidence({ cluster: { ...cluster, failovers } })).failovers,
    ).toEqual(failovers);
  });

  test('keeps phases, trials and whose model it is', () => {
    const phases = [{ phase: 'calm', metrics: {} }];
    const own = { falsePositives: [[1]], suspected: [[50]], detection: [], outcomes: [] };
    const columns = { own, shared: { observedTime: [], crashes: [] } };
    expect(
      buildRowWithoutFigures({ ...name, modelOf: 'etcd' }, buildTestEvidence({ columns }), phases),
    ).toMatchObject({
      phases,
      trials: own,
      modelOf: 'etcd',
    });
  });

  test('leaves out steps of the curve below 0.1 %, except the last', () => {
    // There are 2000 crashes, so each crash raises the detection curve by 0.05%.
    const detected = { times: [1, 2, 3, 4, 5, 6], counts: [1, 1, 1, 1, 1995, 1] };
    const few = buildCrashEvidence([buildTestCrashOutcome(1)]);
    const crashes = { ...few.crashes, times: { ...few.crashes.times, detected } };
    expect(buildRowWithoutFigures(name, { ...few, crashes }).detection.map(({ time }) => time)).toEqual([
      2, 4, 5, 6,
    ]);
  });
});

describe('figures', () => {
  test('come from the metrics, with times in whole microseconds', () => {
    const { metrics } = rowWith({
      detection_time_p50: 250.0004,
      detection_time_mean: 260.0006,
      false_positives: 7,
      false_positives_partition: 3,
      excused_suspicions: 2,
      observed_time: 0.5,
    });
    expect(
      extractFiguresFromMetrics({ ...metrics, false_positive_rate: { value: 14, low: 6, high: 29, n: 7 } }),
    ).toEqual({
      typical: 250,
      mean: 260.001,
      falsePositives: 7,
      suspectedWhileCut: 3,
      excused: 2,
      observedTime: 1_800_000,
      perHour: { value: 14, low: 6, high: 29 },
    });
  });

  test('of missing metrics are 0 for counts and null for the rest', () => {
    expect(addFiguresToRow(rowWith({})).figures).toStrictEqual({
      typical: null,
      p99: null,
      mean: null,
      slowest: null,
      crashes: 0,
      unnoticed: 0,
      falsePositives: 0,
      suspectedWhileCut: 0,
      excused: 0,
      observedTime: 0,
      perHour: { value: null, low: null, high: null },
      phases: [],
    });
  });

  // Of the 4 crashes, the observer survived 3 and detected 2.
  const crashes = crashesOf(
    buildTestCrashOutcome(100),
    buildTestCrashOutcome(300.0004),
    missed,
    buildTestCrashOutcome(40, { kind: 'censored', observerEnded: true }),
  );

  test('count the crashes that an observer outlived', () => {
    const { figures } = addFiguresToRow(rowWith({ crashes_unobserved: 5, detection_time_p99: 290 }), crashes);
    expect(figures).toMatchObject({ crashes: 3, unnoticed: 1, slowest: 300 });
    expect(figures).not.toHaveProperty('cluster');
    expect(figures).not.toHaveProperty('writes');
  });

  test('of a detector with traffic are not those of a cluster', () => {
    expect(addFiguresToRow(rowWith({ bytes_sent: 640 }), crashes).figures).not.toHaveProperty('cluster');
  });

  test('of a cluster count all crashes, unobserved ones too', () => {
    const row = {
      ...rowWith({ crashes_unobserved: 5, bytes_sent: 640, full_detection_p50: 410.0004 }),
      traffic: { ping: { messages: 10, bytes: 640 } },
    };
    expect(addFiguresToRow(row, crashes).figures).toMatchObject({
      crashes: 9,
      unnoticed: 7,
      cluster: { knownToAll: 410, traffic: 640 },
    });
    expect(addFiguresToRow({ ...row, modelOf: 'etcd' }, crashes).figures.cluster).toEqual({
      knownToAll: 410,
      traffic: null,
    });
    expect(addFiguresToRow(rowWith({}, { traffic: {} }), crashes).figures).toMatchObject({
      crashes: 4,
      cluster: { knownToAll: null, traffic: null },
    });
  });

  test('have a slowest detection of 0 only if there is a median', () => {
    expect(
      addFiguresToRow(rowWith({ detection_time_p50: 0 }), crashesOf(buildTestCrashOutcome(0))).figures
        .slowest,
    ).toBe(0);
    expect(
      addFiguresToRow(rowWith({}), crashesOf(buildTestCrashOutcome(0), missed, missed)).figures.slowest,
    ).toBeNull();
    expect(addFiguresToRow(rowWith({}), crashesOf(missed)).figures.slowest).toBeNull();
  });

  test('have the median of each phase with crashes', () => {
    const phases = [
      { phase: 'unmeasured', metrics: {} },
      { phase: 'calm', metrics: { detection_time_p50: { value: null } } },
      { phase: 'crashes', metrics: { detection_time_p50: { value: 210.0004, n: 3 } } },
      { phase: 'blind', metrics: { detection_time_p50: { value: null, n: 2 } } },
    ];
    expect(addFiguresToRow(rowWith({}, { phases })).figures.phases).toEqual([
      { phase: 'crashes', typical: 210 },
      { phase: 'blind', typical: null },
    ]);
  });

  test('list every write outage, with unended ones last', () => {
    const outages = crashesOf(
      buildTestCrashOutcome(700, { kind: 'censored' }),
      buildTestCrashOutcome(900),
      buildTestCrashOutcome(900),
      buildTestCrashOutcome(800.0004),
    );
    const metrics = { write_outages: { value: 4, n: 6 } };
    const writes = (given: Row['metrics']) =>
      addFiguresToRow(rowWith({}, { metrics: given }), crashes, outages).figures.writes;
    expect(writes({ ...metrics, writes_lost: { value: 11 } })).toEqual({
      failed: [800, 900, 900, 700],
      unended: [700],
      faults: 6,
      lost: 11,
    });
    expect(writes(metrics)!.lost).toBeNull();
    expect(writes({})).toBeUndefined();
    expect(addFiguresToRow(rowWith({}, { metrics }), crashes).figures.writes).toBeUndefined();
  });
});

describe('detection times', () => {
  const stored = (detected: object) => {
    const crashes = crashesOf(missed);
    return addFiguresToRow(rowWith({}), { ...crashes, times: { ...crashes.times, detected } } as never)
      .detectionTimes!.detected;
  };

  test('are stored by outcome, in whole microseconds', () => {
    const crashes = crashesOf(
      buildTestCrashOutcome(100.0001),
      buildTestCrashOutcome(100.0002),
      missed,
      missed,
      missed,
      buildTestCrashOutcome(7.0006, { kind: 'censored' }),
    );
    expect(addFiguresToRow(rowWith({}), crashes).detectionTimes).toEqual({
      detected: { times: [100], counts: [2] },
      missed: { times: [5000], counts: [3] },
      censored: { times: [7.001], counts: [1] },
    });
  });

  test('have 11 binary digits if more than 1000 differ', () => {
    const from = (length: number) => {
      const times = Array.from({ length }, (_, i) => 1024.25 + i);
      return { times, counts: times.map(() => 1) };
    };
    expect(stored(from(1000))).toEqual(from(1000));
    // Times are rounded to 11 significant bits, which gives whole numbers between 1024 and 2048.
    expect(stored(from(1001)).times.slice(0, 2)).toEqual([1024, 1025]);
  });

  test('stay marked as rounded', () => {
    expect(stored({ times: [1025.25], counts: [3], rounded: true })).toEqual({
      times: [1025],
      counts: [3],
      rounded: true,
    });
  });
});

test('the row of a replay has what a recording can provide, with p99 as the slowest detection', () => {
  const { metrics, figures, ...row } = buildTraceReplayRow(name, {
    falsePositives: 6,
    rate: { value: 12 },
    observedTime: 1_800_000,
    clustering: 1,
    accuracy: 0.98,
    falsePositiveDuration: 45,
    detection: { mean: 260, p50: 250, p90: 290, p99: 299.0004, worst: 300 },
  });
  expect(row).toStrictEqual({ ...name, ...EMPTY });
  expect(metrics).toMatchObject({ detection_time_p90: { value: 290 }, missed: { value: null } });
  expect(figures).toMatchObject({
    typical: 250,
    mean: 260,
    slowest: 299,
    falsePositives: 6,
    observedTime: 1_800_000,
  });
});

test('the row of a detector that threw has its error and no values', () => {
  const { metrics, figures, ...row } = buildDetectorErrorRow(name, 'out of range');
  expect(row).toStrictEqual({ ...name, ...EMPTY, error: 'out of range' });
  const none = { value: null, note: 'the detector threw an error' };
  expect(Object.entries(metrics)).toEqual(perCandidateMetrics.map(({ id }) => [id, none]));
  expect(figures).toMatchObject({ typical: null, crashes: 0, observedTime: 0 });
});

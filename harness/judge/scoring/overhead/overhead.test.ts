import { describe, expect, test } from 'vitest';
import { buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import {
  buildHeartbeatColumns,
  buildLiteralObservation,
  buildLiteralTrial,
  buildTestFaultEvent,
  buildTestFaultRecord,
  buildTestNodeHistory,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { buildObserverPeerPairs } from '../trial/pairs.ts';
import { LatenessTally } from './lateness.ts';
import { measureSuspicionLateness, OverheadTally, scenarioMetrics } from './overhead.ts';

const span = (from: number, until: number) => ({ from, until });

function overheadOf(...trials: RecordedTrial[]) {
  const tally = new OverheadTally();
  for (const trial of trials) tally.add(trial);
  return tally.overhead(new LatenessTally());
}

function metricsOf(overhead: ReturnType<typeof overheadOf>) {
  return Object.fromEntries(scenarioMetrics.map(({ id, compute }) => [id, compute(overhead)]));
}

test('scenario metrics keep their ids and units, and each has a label and a definition', () => {
  expect(Object.fromEntries(scenarioMetrics.map(({ id, unit }) => [id, unit]))).toEqual({
    messages_per_node: '1/s',
    bytes_per_node: 'B/s',
    sender_cpu: 'us',
    observer_cpu: 'us',
    sender_cpu_share: 'share',
    observer_cpu_share: 'share',
    sender_memory: 'MB',
    observer_memory: 'MB',
    harness_lateness_p50: 'ms',
    harness_lateness_p99: 'ms',
    fault_lateness_p50: 'ms',
    fault_lateness_p90: 'ms',
    lagging: 'share',
  });
  const text = expect.stringMatching(/\w/);
  for (const metric of scenarioMetrics) {
    expect(metric).toMatchObject({ scope: 'scenario', better: 'lower', label: text, definition: text });
  }
});

test('without trials, nothing lagged and no other metric has a value', () => {
  const { lagging, ...others } = metricsOf(overheadOf());
  expect(lagging).toEqual({ value: 0 });
  expect(Object.values(others)).toEqual(new Array(12).fill({ value: null }));
});

describe('traffic', () => {
  const given = {
    traffic: { heartbeat: { messages: 40, bytes: 2000 }, ack: { messages: 5, bytes: 250 } },
    nodes: [
      buildTestNodeHistory('n1', {
        lives: [buildTestNodeLife(0, 1000), buildTestNodeLife(2500, 3000, { incarnation: 1 })],
      }),
      buildTestNodeHistory('n2'),
      buildTestNodeHistory('observer'),
    ],
  };

  test('is divided by the time in which senders were up', () => {
    // Each trial sends 45 messages and 2250 bytes, during 1.5 s + 3 s of sender uptime.
    const overhead = overheadOf(buildLiteralTrial({}, given), buildLiteralTrial({}, given));
    expect(overhead.heartbeats).toEqual({
      traffic: { heartbeat: { messages: 90, bytes: 4500, wireBytes: 4500 + 90 * 432 } },
      upSeconds: 9,
      linkSeconds: 9,
    });
    expect(metricsOf(overhead)).toMatchObject({
      messages_per_node: { value: 10 },
      bytes_per_node: { value: 500 },
    });
  });

  test('of a heartbeat pattern is left out', () => {
    const trial = buildLiteralTrial({ pattern: buildTestProtocol('ring') }, given);
    expect(overheadOf(trial).heartbeats).toEqual({
      traffic: { heartbeat: { messages: 0, bytes: 0, wireBytes: 0 } },
      upSeconds: 0,
      linkSeconds: 0,
    });
  });
});

describe('resource usage', () => {
  const reading = (at: number, cpuUs: number, megabytes: number, incarnation = 0) => ({
    at,
    cpuUs,
    rssKb: 1024 * megabytes,
    incarnation,
  });
  const nodes = [
    buildTestNodeHistory('n1', {
      lives: [0, 1, 2, 3].map((incarnation) =>
        buildTestNodeLife(700 * incarnation, 700 * incarnation + 600, { incarnation }),
      ),
      usage: [
        reading(100, 5000, 40),
        reading(300, 5100, 48),
        reading(500, 5600, 44),
        reading(700, 1000, 30, 1),
        reading(900, 1300, 30, 1),
        // The third incarnation has only one usage sample, which gives no CPU time. The last incarnation has
        // no sample.
        reading(1500, 9000, 30, 2),
      ],
    }),
    buildTestNodeHistory('n2'),
    buildTestNodeHistory('observer', { usage: [reading(105, 2000, 64), reading(805, 3000, 60)] }),
  ];
  const observations = [
    buildLiteralObservation(N1_TO_OBSERVER_LINK, [], {
      heard: buildHeartbeatColumns([100, 200, 500, 800, 1500], 5),
      lost: buildHeartbeatColumns([300]),
    }),
    buildLiteralObservation(N2_TO_OBSERVER_LINK, [], { heard: buildHeartbeatColumns([200, 300], 5) }),
    buildLiteralObservation({ from: 'n2', to: 'n1' }, [200]),
  ];
  const unheard = [{ link: N1_TO_OBSERVER_LINK, ...buildHeartbeatColumns([400, 600, 900]) }];
  const metrics = () => metricsOf(overheadOf(buildLiteralTrial({}, { nodes, observations, unheard })));

  test('of a sender is CPU time between readings per heartbeat sent between them', () => {
    // The heartbeats at 200, 300, 400 and 500 ms cost 600 µs, and those at 800 and 900 ms cost 300 µs.
    expect(metrics()['sender_cpu']).toEqual({ value: 900 / 6, n: 6 });
  });

  test('of an observer is CPU time per heartbeat received', () => {
    // Five heartbeats count: those from n1 at 205, 505 and 805 ms, and those from n2 at 205 and 305 ms.
    expect(metrics()['observer_cpu']).toEqual({ value: 1000 / 5, n: 5 });
  });

  test('as a share of a core is CPU time per time between readings', () => {
    // The sender used 900 µs of CPU time in 400 ms + 200 ms, and the observer used 1000 µs in 700 ms.
    expect(metrics()['sender_cpu_share']!.value).toBeCloseTo(0.9 / 600, 12);
    expect(metrics()['observer_cpu_share']!.value).toBeCloseTo(1 / 700, 12);
  });

  test('has the peak memory, not the last reading', () => {
    expect(metrics()).toMatchObject({ sender_memory: { value: 48 }, observer_memory: { value: 64 } });
  });
});

describe('lagging', () => {
  const lags = [
    { at: 900, late: 100 }, // This lag is in the warm-up.
    { at: 1200, late: 100 },
    { at: 1250, late: 100 }, // This lag overlaps the previous lag: 150 ms in total.
    { at: 2200, late: 200 }, // A stall and the 50 ms after it explain all but 50 ms.
  ];
  const nodes = [
    buildTestNodeHistory('n1', { lags }),
    buildTestNodeHistory('observer', { lags, stalls: [span(2000, 2100)] }),
  ];

  test('is the share of scored time in which observers were late without a fault', () => {
    const overhead = overheadOf(buildLiteralTrial({}, { nodes }), buildLiteralTrial());
    expect(overhead).toMatchObject({ lagging: 200, watched: 4000 });
    expect(metricsOf(overhead)['lagging']).toEqual({ value: 0.05 });
  });

  test('counts only until the trial is interrupted', () => {
    const trial = buildLiteralTrial(
      {},
      { nodes, end: { end: 1500, how: 'interrupted', detectorFailures: [] } },
    );
    expect(overheadOf(trial)).toMatchObject({ lagging: 150, watched: 500 });
  });
});

describe('lateness', () => {
  test('of faults counts in scored phases, and separately for crashes', () => {
    const faultEvents = [
      buildTestFaultEvent({ kind: 'down', node: 'n1' }, 999, 1100),
      buildTestFaultEvent({ kind: 'paused', node: 'n2' }, 1000, 1100),
      buildTestFaultEvent({ kind: 'down', node: 'n1' }, 2000, 2100),
    ];
    const faultRecords = [9, 3, 7].map((late, i) => buildTestFaultRecord(i, [0, 0], [0, 0], late));
    const { faultLateness, crashLateness } = overheadOf(buildLiteralTrial({ faultEvents }, { faultRecords }));
    expect(faultLateness.parts).toEqual({ onTime: 0, late: [3, 7] });
    expect(crashLateness.parts).toEqual({ onTime: 0, late: [7] });
  });

  test('is reported as p50 and p99 of suspicions, and as p50 and p90 of faults', () => {
    const lateness = new LatenessTally();
    const faultLateness = new LatenessTally();
    for (let late = 0; late <= 100; late++) {
      lateness.add(late);
      faultLateness.add(2 * late);
    }
    expect(metricsOf({ ...overheadOf(), lateness, faultLateness })).toMatchObject({
      harness_lateness_p50: { value: 50, n: 101 },
      harness_lateness_p99: { value: 99 },
      fault_lateness_p50: { value: 100 },
      fault_lateness_p90: { value: 180 },
    });
  });

  test('of suspicions leaves out the warm-up, trust, and stalls of the observer', () => {
    const nodes = [
      buildTestNodeHistory('n1'),
      buildTestNodeHistory('n2'),
      buildTestNodeHistory('observer', { stalls: [span(2000, 2100)] }),
    ];
    const [pair] = buildObserverPeerPairs(buildLiteralTrial({}, { nodes }));
    const change = (state: 'trust' | 'suspect' | 'dead', exact: number, late: number) => ({
      state,
      exact,
      late,
      at: exact + late,
    });
    const changes = [
      change('suspect', 900, 1),
      change('suspect', 1100, 2),
      change('trust', 1200, 3),
      change('dead', 1300, 4),
      change('suspect', 1990, 9),
      change('suspect', 1990, 10),
      change('suspect', 2101, 5),
    ];
    expect(measureSuspicionLateness([span(1000, 3000)], pair!, changes)).toEqual([2, 4, 9, 5]);
  });
});

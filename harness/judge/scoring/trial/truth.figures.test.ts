import { describe, expect, test } from 'vitest';
import { buildTestClusterSystem, buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralObservation,
  buildLiteralScenario,
  buildLiteralTrial,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestFaultRecord,
  buildTestNodeHistory,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import {
  buildPairGroundTruth,
  findNodeRestartSpans,
  getActualScoredSpans,
  getPhaseSpans,
  getPlannedScoredSpans,
  getRewarmDuration,
} from './truth.ts';

const span = (from: number, until: number) => ({ from, until });
const truthOfN1 = (trial: RecordedTrial) =>
  buildPairGroundTruth(trial, buildLiteralObservation(N1_TO_OBSERVER_LINK, []));
const product = { blind: [], leaders: [] };

test('the truth of a pair has the lives of the sender, one life of the observer, and their merged stalls', () => {
  const lives = [
    buildTestNodeLife(0, 1500, { crashed: true }),
    buildTestNodeLife(1700, 3000, { incarnation: 1 }),
  ];
  const observed = buildTestNodeLife(900, 3000, { incarnation: 2 });
  const nodes = [
    buildTestNodeHistory('n1', { lives, stalls: [span(150, 300), span(100, 200)] }),
    buildTestNodeHistory('observer', {
      lives: [buildTestNodeLife(0, 800), observed],
      stalls: [span(400, 500), span(500, 600)],
    }),
  ];
  expect(
    buildPairGroundTruth(
      buildLiteralTrial({}, { nodes }),
      buildLiteralObservation(N1_TO_OBSERVER_LINK, [], { life: 2 }),
    ),
  ).toEqual({
    sender: 'n1',
    lives,
    observed,
    senderStalls: [span(100, 300)],
    observerStalls: [span(400, 600)],
    blocked: [],
    allowance: { afterFirstHeartbeat: { time: 500, heartbeats: 5 } },
  });
});

describe('a link is blocked', () => {
  test('from the request to cut it to the request to heal it', () => {
    const faultEvents = [
      buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1000, 1500),
      buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1400, 1800),
    ];
    const faultRecords = [
      buildTestFaultRecord(0, [1002, 1009], [1503, 1508]),
      buildTestFaultRecord(1, [1401, 1404], [1805, 1807]),
    ];
    expect(truthOfN1(buildLiteralTrial({ faultEvents }, { faultRecords })).blocked).toEqual([
      span(1002, 1805),
    ]);
  });

  test('neither by latency nor by a partition of another link', () => {
    const faultEvents = [
      buildTestFaultEvent(
        { kind: 'impairment', links: [N1_TO_OBSERVER_LINK], impairment: { delay: 500 } },
        1000,
        1500,
      ),
      buildTestFaultEvent(buildPartitionEffect(N2_TO_OBSERVER_LINK), 2000, 2500),
    ];
    expect(truthOfN1(buildLiteralTrial({ faultEvents })).blocked).toEqual([]);
  });

  test('by a partition of the opposite direction only in a real system', () => {
    const faultEvents = [
      buildTestFaultEvent(buildPartitionEffect({ from: 'observer', to: 'n1' }), 1000, 1500),
    ];
    const pattern = buildTestProtocol('ring');
    expect(truthOfN1(buildLiteralTrial({ faultEvents })).blocked).toEqual([]);
    expect(truthOfN1(buildLiteralTrial({ faultEvents, pattern })).blocked).toEqual([]);
    const real = buildLiteralTrial({ faultEvents, pattern: buildTestClusterSystem() });
    expect(truthOfN1(real).blocked).toEqual([span(1000, 1500)]);
  });
});

describe('a member of a real system', () => {
  const faultEvents = [
    buildTestFaultEvent({ kind: 'process', node: 'n1', process: 'agent' }, 1000, 1200),
    buildTestFaultEvent({ kind: 'process', node: 'n2', process: 'agent' }, 1500, 1700),
    buildTestFaultEvent({ kind: 'down', node: 'n1' }, 2000, 2200),
  ];
  const faultRecords = [
    buildTestFaultRecord(0, [1001, 1005], [1202, 1290]),
    buildTestFaultRecord(1, [1501, 1505], [1702, 1790]),
    buildTestFaultRecord(2, [2001, 2005], [2202, 2600]),
  ];
  const trial = buildLiteralTrial({ faultEvents }, { faultRecords, product });

  test('lacks a process from the earliest instant of the kill until it is surely back', () => {
    expect(truthOfN1(trial).lacking).toEqual([span(1001, 1290)]);
  });

  test('restarts from the end of its crash until it is ready', () => {
    expect(findNodeRestartSpans(trial)).toEqual([span(2202, 2600)]);
    expect(findNodeRestartSpans(buildLiteralTrial({ faultEvents }, { faultRecords }))).toEqual([]);
  });
});

describe('scored time', () => {
  const phases = [
    { name: 'warmup', from: 0, until: 1000, score: false },
    { name: 'first', from: 1000, until: 1500, score: true },
    { name: 'second', from: 1500, until: 2000, score: true },
    { name: 'recovery', from: 2000, until: 2400, score: false },
    { name: 'third', from: 2400, until: 3000, score: true },
  ];
  const interrupted = buildLiteralTrial(
    { phases },
    { end: { end: 2700, how: 'interrupted', detectorFailures: [] } },
  );

  test('as planned joins adjacent scored phases', () => {
    expect(getPlannedScoredSpans(interrupted)).toEqual([span(1000, 2000), span(2400, 3000)]);
    expect(getPhaseSpans(interrupted, 'second')).toEqual([span(1500, 2000)]);
  });

  test('ends when the trial is interrupted', () => {
    expect(getActualScoredSpans(interrupted)).toEqual([span(1000, 2000), span(2400, 2700)]);
  });
});

test.each([
  [undefined, 20 * 100],
  [0, 0],
  [350, 350],
])('with rewarm %s, the warm-up after a restart takes %d ms', (rewarm, expected) => {
  expect(getRewarmDuration(buildLiteralTrial({ scenario: buildLiteralScenario({ rewarm }) }))).toBe(expected);
});

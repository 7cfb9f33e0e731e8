import { describe, expect, test } from 'vitest';
import type { FaultEffect } from '../../../base/model/fault.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralScenario,
  buildLiteralTrial,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestFaultRecord,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { FalsePositive, PairScore } from './observation.ts';
import { buildObserverPeerPairs } from './pairs.ts';
import { buildScoringScope, groupObservationsByEvent, sumPairScores } from './scope.ts';

const span = (from: number, until: number) => ({ from, until });
const scope = (trial: RecordedTrial, wanted = [span(1000, 3000)]) =>
  buildScoringScope(trial, buildObserverPeerPairs(trial), wanted);
const CRASH: FaultEffect = { kind: 'down', node: 'n1' };
const PAUSE: FaultEffect = { kind: 'paused', node: 'observer' };

describe('two links with partitions, and three pairs to which nothing happened', () => {
  const faultEvents = [
    buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1200, 1500),
    buildTestFaultEvent(buildPartitionEffect(N2_TO_OBSERVER_LINK), 1400, 1600),
    buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 2200, 2300),
  ];
  const trial = buildLiteralTrial({ faultEvents }, { quietPairs: 3 });

  test('add up the scores of their pairs', () => {
    const falsePositive = (at: number, cause: FalsePositive['cause'], given = {}) => ({
      at,
      until: at + 10,
      cause,
      byObserver: false,
      excused: false,
      ...given,
    });
    const wait = (cut: number, time: number) => ({ cut, time, seen: true });
    const crash = (name: string) =>
      ({ crash: name, kind: 'detected', time: 70, already: false, wavered: false }) as const;
    const first: PairScore = {
      crashes: [crash('n1.0')],
      discarded: ['n1.1', 'n1.2'],
      falsePositives: [
        falsePositive(1100, 'clean'),
        falsePositive(1300, 'partition'),
        falsePositive(2500, 'stall', { byObserver: true }),
      ],
      observedTime: [],
      persistent: [{ since: 2400, overdue: [span(2500, 2510)], endless: true }],
      extraTime: [span(2500, 2510)],
      allowed: [span(1600, 1607)],
      readmissions: { restart: { expected: 2, seen: 1 }, heal: { expected: 3, seen: 0 } },
      suspected: [span(1300, 1550), span(2500, 2510)],
      reachable: [],
      suspectedReachable: [span(1500, 1550), span(2500, 2510)],
      unreachable: [wait(1200, 100), wait(2200, 90)],
      retrust: [wait(1200, 50)],
    };
    const second: PairScore = {
      ...first,
      crashes: [crash('n2.0')],
      discarded: ['n1.1'],
      falsePositives: [falsePositive(1700, 'clean'), falsePositive(2600, 'stall', { excused: true })],
      persistent: [{ since: 1550, overdue: [span(1600, 1620)], endless: false }],
      extraTime: [],
      suspected: [span(1580, 1620)],
      suspectedReachable: [span(1600, 1620)],
      unreachable: [wait(1400, 180)],
      retrust: [wait(1400, 20)],
    };
    expect(sumPairScores(scope(trial), [first, second])).toEqual({
      crashes: [crash('n1.0'), crash('n2.0')],
      planned: 0,
      discarded: 2,
      falsePositives: { clean: 2, partition: 1, stall: 1, byObserver: 1, repeated: 0 },
      excused: { clean: 0, partition: 0, stall: 1, byObserver: 0, repeated: 0 },
      persistent: { count: 2, endless: 1 },
      longestPersistent: 110,
      readmissions: { restart: { expected: 4, seen: 2 }, heal: { expected: 6, seen: 0 } },
      observedTime: 5 * 2000 + 10,
      uptime: 5 * 2000,
      rewarming: 0,
      suspected: 250 + 10 + 40,
      allowed: 2 * 7,
      reachable: 5 * 2000 - 300 - 200 - 100 + 10,
      suspectedReachable: 50 + 10 + 20,
      // The first two link partitions overlap in time, so they count as one partition.
      unreachable: [[wait(1200, 100), wait(1400, 180)], [wait(2200, 90)]],
      retrust: [[wait(1200, 50), wait(1400, 20)]],
      outages: [],
      downtimes: [],
      struck: 0,
      unscoredFaults: 0,
      unwatched: 0,
      stretches: [
        {
          count: [3, 1],
          observedTime: [5000, 5010],
          sharedTime: [5000, 5000],
          suspected: [290, 10],
          suspectedReachable: [70, 10],
        },
      ],
      blocks: 2,
      maxPairsPerFault: 1,
    });
  });

  test('have empty lists and no suspected time without any score', () => {
    expect(sumPairScores(scope(trial), [])).toMatchObject({
      crashes: [],
      unreachable: [],
      retrust: [],
      suspected: 0,
    });
  });

  test('are observed only until the trial is interrupted', () => {
    const interrupted = { ...trial, end: { end: 1300, how: 'interrupted', detectorFailures: [] } } as const;
    expect(scope(interrupted)).toMatchObject({ observedTime: 5 * 300, reachable: 5 * 300 - 100 });
  });
});

test.each([
  [999, 0],
  [1000, 1],
  [1999, 1],
  [2000, 0],
])('a crash planned at %d ms counts %d times in a phase from 1 s to 2 s', (at, planned) => {
  const trial = buildLiteralTrial({
    faultEvents: [buildTestFaultEvent(CRASH, at, 2900), buildTestFaultEvent(PAUSE, 1500, 1600)],
  });
  expect(sumPairScores(scope(trial, [span(1000, 2000), span(2500, 3000)]), []).planned).toBe(planned);
});

describe('the most pairs that one fault affects', () => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'observer'].map((id) => ({ id, offset: 0 }));
  const links = [
    N1_TO_OBSERVER_LINK,
    N2_TO_OBSERVER_LINK,
    { from: 'observer', to: 'n3' },
    ...['n1', 'n2', 'n3'].map((to) => ({ from: 'n4', to })),
  ];
  const most = (plan: Partial<TrialPlan>) =>
    scope(buildLiteralTrial({ nodes, links, ...plan }, { observations: [] }), [
      span(1000, 2000),
      span(2800, 3000),
    ]).maxPairsPerFault;

  test.each<[string, FaultEffect, number]>([
    ['a crash', { kind: 'down', node: 'observer' }, 1],
    ['a partition of two links', buildPartitionEffect(N1_TO_OBSERVER_LINK, N2_TO_OBSERVER_LINK), 2],
    [
      'independent faults of two links',
      { ...buildPartitionEffect(N1_TO_OBSERVER_LINK, N2_TO_OBSERVER_LINK), independent: true },
      1,
    ],
    ['a busy host', { kind: 'busy', cores: 2 }, 5 * 4],
    ['a pause of a node with three links', PAUSE, 3],
  ])('for %s', (_, effect, expected) => {
    const smallest = buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1700, 1800);
    expect(most({ faultEvents: [buildTestFaultEvent(effect, 1200, 1300), smallest] })).toBe(expected);
  });

  test('with a heartbeat pattern are both directions to each other node', () => {
    const pattern = buildTestProtocol('ring');
    expect(most({ pattern, faultEvents: [buildTestFaultEvent(PAUSE, 1200, 1300)] })).toBe(2 * 4);
  });

  test.each([
    [900, 1000, 1],
    [900, 1001, 3],
    [1999, 2100, 3],
    [2000, 2100, 1],
  ])('for a pause from %d to %d ms depend on its overlap with scored time', (from, until, expected) => {
    expect(most({ faultEvents: [buildTestFaultEvent(PAUSE, from, until)] })).toBe(expected);
  });

  test('allow for a random fault that did not come', () => {
    const background = [{ fault: 'pause', node: 'observer', at: 0, every: { mean: 60_000 } }];
    expect(most({ scenario: buildLiteralScenario({ background }) })).toBe(3);
    expect(most({})).toBe(1);
  });
});

describe('failovers of a real system', () => {
  const faultEvents = [
    buildTestFaultEvent(PAUSE, 500, 550),
    buildTestFaultEvent(CRASH, 1000, 1500),
    buildTestFaultEvent(PAUSE, 1600, 1650),
    buildTestFaultEvent(PAUSE, 2200, 2250),
    buildTestFaultEvent(PAUSE, 2500, 2550),
  ];
  // The crashed node is ready again at 1900 ms, so the pause at 1600 ms hits an incomplete cluster.
  const faultRecords = faultEvents.map(({ effect, from, until }, i) =>
    buildTestFaultRecord(i, [from, from], [until, effect === CRASH ? 1900 : until]),
  );
  const product = { blind: [], leaders: [] };
  const writes = { failed: [span(1000, 1300), span(1600, 2000)], confirmed: 100, lost: 0 };
  const wanted = [span(1000, 2500), span(2900, 3000)];

  test('count if they begin in scored time and in a complete cluster', () => {
    const scoped = scope(
      buildLiteralTrial({ faultEvents }, { faultRecords, product: { ...product, writes } }),
      wanted,
    );
    expect(scoped.failovers.map(({ at }) => at)).toEqual([1000, 1600, 2200]);
    expect(sumPairScores(scoped, [])).toMatchObject({
      struck: 2,
      unscoredFaults: 1,
      outages: [{ kind: 'detected', time: 300 }],
    });
  });

  test('do not count without a client that writes', () => {
    const scoped = scope(buildLiteralTrial({ faultEvents }, { faultRecords, product }), wanted);
    expect(sumPairScores(scoped, [])).toMatchObject({ struck: 0, outages: [] });
  });
});

test('views are grouped by event, in the order of their first appearance', () => {
  expect(groupObservationsByEvent(['b1', 'a1', 'b2'], (view) => view[0])).toEqual([['b1', 'b2'], ['a1']]);
});

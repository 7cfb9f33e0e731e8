import { describe, expect, test } from 'vitest';
import type { Detector } from '../../../base/detector.ts';
import {
  buildHeartbeatColumns,
  buildLiteralObservation,
  buildLiteralScenario,
  buildLiteralTrial,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestNodeHistory,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { LatenessTally } from '../overhead/lateness.ts';
import { buildObserverPeerPairs, buildPairScoringInput } from './pairs.ts';
import { findLateTimerProblems, findScoringSelfCheckProblem } from './validity.ts';

describe('controls', () => {
  /** Returns the times from `first` to `last`, inclusive, in steps of 100 ms. */
  const slots = (first: number, last: number) =>
    Array.from({ length: (last - first) / 100 + 1 }, (_, i) => first + 100 * i);
  const timeout = (length: number): Detector => ({ heartbeat: (at) => at + length });
  const problem = (trial: RecordedTrial, never?: Detector, always?: Detector) => {
    const views = buildObserverPeerPairs(trial).map((pair) =>
      buildPairScoringInput(trial, pair, [{ from: 1000, until: 3000 }]),
    );
    return findScoringSelfCheckProblem(trial, { views }, never, always);
  };
  const steady = buildLiteralObservation(N1_TO_OBSERVER_LINK, slots(0, 2900));
  const calm = buildLiteralTrial({}, { observations: [steady] });
  // This scenario allows suspicions during the partition from 1.5 to 2 s.
  const cut = buildLiteralTrial(
    {
      scenario: buildLiteralScenario({ truth: { paused: 'trust', partitioned: 'suspect' } }),
      faultEvents: [buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), 1500, 1800)],
    },
    {
      observations: [buildLiteralObservation(N1_TO_OBSERVER_LINK, [...slots(0, 1400), ...slots(1800, 2900)])],
    },
  );
  // The last heartbeat arrives 10 ms after the second crash.
  const lives = [
    buildTestNodeLife(0, 1500, { crashed: true }),
    buildTestNodeLife(1600, 2000, { crashed: true, incarnation: 1 }),
  ];
  const crashes = buildLiteralTrial(
    {},
    {
      nodes: [buildTestNodeHistory('n1', { lives }), buildTestNodeHistory('observer')],
      observations: [
        buildLiteralObservation(N1_TO_OBSERVER_LINK, [], {
          heard: buildHeartbeatColumns([...slots(0, 1400), ...slots(1600, 2000)], 10),
        }),
      ],
    },
  );

  test('pass with partitions and crashes, and if the first heartbeat is late or never comes', () => {
    const late = buildLiteralTrial(
      {},
      { observations: [buildLiteralObservation(N1_TO_OBSERVER_LINK, slots(1500, 2900))] },
    );
    expect([calm, cut, crashes, late, buildLiteralTrial()].map((trial) => problem(trial))).toEqual([
      undefined,
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });

  test.each([
    ['time in suspicion', calm, 0, 'got a false positive'],
    ['an excused suspicion', cut, 150, 'got a false positive'],
    ['one of two crashes detected', crashes, 350, 'detected a crash'],
  ])('fail if the one that never suspects has %s', (_, trial, length, what) => {
    expect(problem(trial, timeout(length))).toBe(
      `self-check failed in trial 1, n1 → observer: a detector that never suspects ${what}`,
    );
  });

  const trustsAt = (time: number): Detector => ({ heartbeat: (at) => (at === time ? at + 50 : at) });

  test.each([
    ['time in trust', calm, timeout(5000), 'trusted a peer'],
    ['a new suspicion in excused time', cut, trustsAt(1800), 'trusted a peer'],
    ['one of two crashes detected late', crashes, trustsAt(2010), 'detected a crash late'],
  ])('fail if the one that always suspects has %s', (_, trial, always, what) => {
    expect(problem(trial, undefined, always)).toBe(
      `self-check failed in trial 1, n1 → observer: a detector that always suspects ${what}`,
    );
  });

  test.each([
    [0, 'self-check failed in trial 1, n2 → observer'],
    [1, 'self-check failed in trial 2, n2 → observer'],
    [2, undefined],
    [3, 'self-check failed in trial 4, n2 → observer'],
  ])('run on every link in the first trial, and then in turn (index %d)', (trialIndex, where) => {
    const observations = [steady, buildLiteralObservation(N2_TO_OBSERVER_LINK, slots(0, 2000))];
    expect(problem(buildLiteralTrial({ trialIndex }, { observations }), timeout(150))?.split(':')[0]).toBe(
      where,
    );
  });
});

describe('timers, of which a quarter may be late by 10 % of 100 ms,', () => {
  const problems = (onTime: number, late: number[]) => {
    const lateness = new LatenessTally();
    lateness.join({ onTime, late });
    return findLateTimerProblems(lateness, buildLiteralScenario());
  };

  test('make a run invalid if 3 of 10 suspicions are later', () => {
    expect(problems(7, [11, 40, 90])).toEqual([
      'late timers: 25% of suspicions were at least 11 ms late (over 10% of the heartbeat interval). Use --jobs 1, an idle host or a longer interval',
    ]);
  });

  test.each([
    ['the third latest is exactly at the limit', 7, [10, 40, 90]],
    ['only 2 of 10 are late', 8, [40, 90]],
    ['there are only 9 suspicions', 6, [20, 40, 90]],
    ['there is no suspicion', 0, []],
  ])('are good enough if %s', (_, onTime, late) => {
    expect(problems(onTime, late)).toEqual([]);
  });
});

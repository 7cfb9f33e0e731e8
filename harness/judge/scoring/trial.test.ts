import { describe, expect, test } from 'vitest';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Expectation } from '../../base/model/checks.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import type { OpinionSource } from '../../candidates/replay/opinions.ts';
import { buildTestProtocol } from '../../dev/testing/literal-patterns.ts';
import {
  buildHeartbeatColumns,
  buildLiteralObservation,
  buildLiteralScenario,
  buildLiteralTrial,
  buildLiteralTrialPlan,
  buildTestFaultEvent,
  buildTestNodeHistory,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../dev/testing/literal-trials.ts';
import type { OpinionChange, RecordedTrial } from '../../trace/trace.ts';
import { buildScoringPlan, isCandidateInTrial, type ScoringPlan, TrialScorer } from './trial.ts';

const fixed = (timeout: number): Candidate => ({
  label: `fixed ${timeout}`,
  detector: 'fixed',
  params: { timeout },
});
const RING = buildTestProtocol('ring');

const N1_SUSPECTED: Expectation = {
  phase: 'crash',
  opinion: 'suspect',
  nodes: ['n1'],
  by: 'all',
  from: 2600,
  until: 3000,
  text: 'n1 suspected',
  level: 'fail',
  path: [],
};

describe('the scoring plan', () => {
  const phase = (name: string, score: boolean) => ({ name, for: 1000, score, faults: [], expect: [] });
  const checks = { thresholds: [], expectations: [{ ...N1_SUSPECTED, where: 'test.yaml:1:1' }] };
  const planOf = (given: Partial<PlannedScenario>) =>
    buildScoringPlan({
      id: 'test',
      title: 'test',
      name: 'test',
      seed: 42,
      again: 'flatline run test',
      cluster: 'live',
      scenario: buildLiteralScenario(),
      candidates: [fixed(150)],
      checks,
      trials: [0, 1, 2, 3, 4],
      planOf: (trialIndex) => buildLiteralTrialPlan({ trialIndex }),
      ...given,
    });

  test('lists scored phases only if there are several', () => {
    const phases = [phase('calm', true), phase('recovery', false), phase('crash', true)];
    expect(planOf({ scenario: buildLiteralScenario({ phases }) })).toMatchObject({
      candidates: [fixed(150)],
      expectations: checks.expectations,
      phases: ['calm', 'crash'],
    });
    expect(planOf({ scenario: buildLiteralScenario({ phases: phases.slice(1) }) }).phases).toEqual([]);
  });

  test('divides the chance of a false alarm among all live trials, or the first three simulated ones', () => {
    // Each trial has 6 statistical tests of its faults: in each of 2 phases, one for each of 2 links and one
    // for all links together.
    expect(planOf({ cluster: 'live' }).falseAlarmsPerTest).toBe(1e-4 / (5 * 6));
    expect(planOf({ cluster: 'simulated' }).falseAlarmsPerTest).toBe(1e-4 / (3 * 6));
  });
});

test('a candidate takes part only in trials of its own heartbeat pattern', () => {
  const candidates = [
    fixed(150),
    { ...fixed(150), pattern: RING },
    { ...fixed(150), pattern: { ...RING, label: 'other' } },
  ];
  expect(candidates.map((candidate) => isCandidateInTrial(buildLiteralTrial(), candidate))).toEqual([
    true,
    false,
    false,
  ]);
  expect(
    candidates.map((candidate) => isCandidateInTrial(buildLiteralTrial({ pattern: RING }), candidate)),
  ).toEqual([false, true, false]);
});

const change = (state: OpinionChange['state'], exact: number, late = 0) => ({
  state,
  exact,
  late,
  at: exact + late,
});
const slots = (count: number) => Array.from({ length: count }, (_, i) => 100 * i);

/**
 * Builds a trial in which n1 crashes at 2450 ms, after a heartbeat at 2400 ms. The heartbeats of n2 at 1300
 * and 1400 ms are lost.
 * @param opinions the opinions that each candidate formed of n1 and n2 during the live trial
 */
function crashAndLoss(
  plan: Partial<TrialPlan>,
  given: Partial<RecordedTrial>,
  opinions: { n1: OpinionChange[]; n2: OpinionChange[] }[] = [],
) {
  const lost = [1300, 1400];
  const arrived = slots(30).filter((at) => !lost.includes(at));
  return buildLiteralTrial(
    {
      phases: [
        { name: 'warmup', from: 0, until: 1000, score: false },
        { name: 'calm', from: 1000, until: 2000, score: true },
        { name: 'crash', from: 2000, until: 3000, score: true },
      ],
      faultEvents: [buildTestFaultEvent({ kind: 'down', node: 'n1' }, 2450, 3000)],
      ...plan,
    },
    {
      nodes: [
        buildTestNodeHistory('n1', { lives: [buildTestNodeLife(0, 2450, { crashed: true })] }),
        buildTestNodeHistory('n2'),
        buildTestNodeHistory('observer'),
      ],
      observations: [
        buildLiteralObservation(N1_TO_OBSERVER_LINK, slots(25), { opinions: opinions.map(({ n1 }) => n1) }),
        buildLiteralObservation(N2_TO_OBSERVER_LINK, arrived, {
          lost: buildHeartbeatColumns(lost),
          opinions: opinions.map(({ n2 }) => n2),
        }),
      ],
      ...given,
    },
  );
}

function scorer(candidates: Candidate[], sources?: OpinionSource[]) {
  const plan: ScoringPlan = {
    candidates,
    expectations: [N1_SUSPECTED],
    phases: ['calm', 'crash'],
    falseAlarmsPerTest: 1e-6,
  };
  return TrialScorer.create(plan, sources);
}

describe('a simulated trial', () => {
  const trial = crashAndLoss({}, { cluster: 'simulated' });
  const candidates = [fixed(150), fixed(350), { ...fixed(150), pattern: RING }];

  test('is scored for each candidate, as a whole and by phase', async () => {
    const [short, long, ofRing] = (await scorer(candidates)).score(trial).candidates;
    // The 150 ms timeout suspects n2 from 1350 to 1500 ms, and n1 from 2550 ms on.
    const detection = { crash: 'n1.0', kind: 'detected', time: 100 };
    expect(short).toMatchObject({
      failures: [],
      whole: {
        crashes: [detection],
        falsePositives: { clean: 1 },
        suspected: 150,
        observedTime: 1450 + 2000,
      },
      phases: [
        { crashes: [], falsePositives: { clean: 1 }, suspected: 150, observedTime: 1000 + 1000 },
        { crashes: [detection], falsePositives: { clean: 0 }, suspected: 0, observedTime: 450 + 1000 },
      ],
      expected: [{ kind: 'held' }],
      longest: { pair: 1, at: 1350, until: 1500 },
      lateness: { onTime: 2, late: [] },
      disagreement: { liveOnly: 0, replayedOnly: 0 },
      cluster: undefined,
    });
    // The 350 ms timeout suspects n1 from 2750 ms on, but the expectation requires a suspicion by 2600 ms.
    expect(long).toMatchObject({
      whole: { crashes: [{ time: 300 }], suspected: 0 },
      expected: [{ violation: expect.any(String) }],
      longest: undefined,
    });
    expect(ofRing).toBeUndefined();
  });

  test('gives the opinion of each candidate about each pair', async () => {
    const { pairs, opinionOf } = (await scorer(candidates)).opinionsIn(trial);
    const flips = (candidate: number) => pairs.map((pair) => opinionOf(candidate, pair)?.flips);
    expect(flips(0)).toEqual([
      [0, 2550],
      [0, 1350, 1500],
    ]);
    expect(flips(1)).toEqual([[0, 2750], [0]]);
    expect(flips(2)).toEqual([undefined, undefined]);
  });
});

describe('a live trial', () => {
  const n1 = [change('trust', 0), change('suspect', 2550, 7)];
  const n2 = [change('trust', 0), change('suspect', 1350, 4), change('trust', 1500)];
  const withoutFalsePositive = [{ n1, n2: n2.slice(0, 1) }];
  const failure = (candidate: string) => ({ candidate, node: 'observer', peer: 'n2', message: 'broken' });
  const endWith = (...detectorFailures: ReturnType<typeof failure>[]) =>
    ({ end: { end: 3000, how: 'complete', detectorFailures } }) as const;
  const score = async (trial: RecordedTrial, sources?: OpinionSource[]) =>
    (await scorer([fixed(150)], sources)).score(trial).candidates[0];

  test('is scored by when the observer noticed each deadline', async () => {
    expect(await score(crashAndLoss({}, {}, [{ n1, n2 }]))).toMatchObject({
      whole: { crashes: [{ time: 107 }], suspected: 146 },
      lateness: { onTime: 0, late: [7, 4] },
      disagreement: { liveOnly: 0, replayedOnly: 0 },
    });
  });

  test('counts changes of opinion that only the replay has', async () => {
    const trial = crashAndLoss({}, endWith(failure('another')), withoutFalsePositive);
    expect(await score(trial)).toMatchObject({
      failures: [],
      disagreement: { liveOnly: 0, replayedOnly: 2 },
    });
  });

  test('does not compare a failed detector with its replay', async () => {
    const trial = crashAndLoss({}, endWith(failure('fixed 150')), withoutFalsePositive);
    expect(await score(trial)).toMatchObject({
      failures: [failure('fixed 150')],
      disagreement: { liveOnly: 0, replayedOnly: 0 },
    });
  });

  test('records a detector that throws, which then never trusts that peer', async () => {
    const source: OpinionSource = {
      counts: 'suspect',
      opinionsIn: (_, { link }) => {
        if (link.from === 'n2') throw new Error('broken');
        return n1;
      },
    };
    const trial = crashAndLoss({}, {});
    expect(await score(trial, [source])).toMatchObject({
      failures: [{ ...failure('fixed 150'), message: expect.stringContaining('broken') }],
      whole: { crashes: [{ time: 107 }], suspected: 2000 },
    });
    const throwing = await scorer([fixed(150)], [source]);
    expect(throwing.changesIn(0, trial, throwing.opinionsIn(trial).pairs[1]!)).toEqual([]);
  });

  test('of a protocol counts only the opinion that the protocol acts on', async () => {
    const pattern = { ...RING, counts: 'dead' } as const;
    const trial = crashAndLoss({ pattern }, {}, [{ n1: [...n1, change('dead', 2800)], n2 }]);
    const { candidates } = (await scorer([{ label: 'ring', detector: 'ring', params: {}, pattern }])).score(
      trial,
    );
    expect(candidates[0]).toMatchObject({
      whole: { crashes: [{ time: 350 }], suspected: 0 },
      disagreement: { liveOnly: 0, replayedOnly: 0 },
      cluster: { upSeconds: 2.45 + 3 + 3, scored: 2000, refuted: 1 },
    });
  });
});

describe('self-checks', () => {
  const score = async (trial: RecordedTrial) => (await scorer([])).score(trial);

  test('report heartbeats that were lost without a fault', async () => {
    const { deliveries, controlProblem } = await score(crashAndLoss({}, {}));
    expect(deliveries.effects).toContainEqual(
      expect.objectContaining({
        phase: 'calm',
        link: 'n2-observer',
        sent: 10,
        delivered: 8,
        verdict: 'missed',
      }),
    );
    expect(controlProblem).toBeUndefined();
  });

  test('run only in the first three simulated trials', async () => {
    // A heartbeat that arrives after its observation has ended makes the self-check of the scoring code fail.
    const observations = [
      buildLiteralObservation(N1_TO_OBSERVER_LINK, [1500], {
        until: 1200,
        lost: buildHeartbeatColumns([1100, 1200, 1300]),
      }),
    ];
    const damaged = (trialIndex: number) =>
      buildLiteralTrial(
        { ...crashAndLoss({}, {}).plan, trialIndex, links: [N1_TO_OBSERVER_LINK], faultEvents: [] },
        { cluster: 'simulated', observations },
      );
    expect(await score(damaged(2))).toMatchObject({
      deliveries: { effects: [{ verdict: 'missed' }] },
      controlProblem: expect.stringContaining('n1'),
    });
    expect(await score(damaged(3))).toMatchObject({ deliveries: { effects: [] }, controlProblem: undefined });
  });
});

import { expect, test } from 'vitest';
import type { Candidate } from '../../../base/model/candidate.ts';
import { toPlannedTrials } from '../../../base/model/trial-plan.ts';
import { Rng } from '../../../base/stats/random.ts';
import { parseYamlSource } from '../../../base/util/source-file.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { buildOpinionTimeline } from '../../../candidates/replay/opinions.ts';
import { buildTestClusterSystem, buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import { buildTestScenario, planTestTrials } from '../../../dev/testing/scenarios.ts';
import { replayCandidateOpinions, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { EvidenceTally } from '../aggregation/evidence.ts';
import { LatenessTally } from '../overhead/lateness.ts';
import { scoreObservation } from '../trial/observation.ts';
import { buildObserverPeerPairs } from '../trial/pairs.ts';
import { buildScoringScope, sumPairScores } from '../trial/scope.ts';
import { getPhaseSpans, getPlannedScoredSpans } from '../trial/truth.ts';
import { readScenarioChecks } from './checks.ts';
import { estimatePlannedSampleSize } from './planned-sample.ts';
import { findUndecidableChecks } from './sample-size.ts';

type PhaseInput = NonNullable<ScenarioInput['phases']>[number];

const trouble: Partial<ScenarioInput> = {
  warmup: '2s',
  trials: 4,
  phases: [
    { name: 'calm', for: '8s' },
    {
      name: 'trouble',
      for: '30s',
      faults: [
        { fault: 'crash', node: 'n1', every: '10s', for: '3s' },
        { fault: 'partition', kind: 'drop', from: 'n2', at: '2s', every: '9s', for: '2s' },
        { fault: 'pause', node: 'n3', at: '5s', every: { mean: '8s' }, for: '1s' },
      ],
    },
    { name: 'after', for: '5s', score: false, faults: [{ fault: 'crash', node: 'n2', at: '1s' }] },
  ],
};

test.each([
  ['a star', {}],
  ['all to all with crashed observers', { topology: { shape: 'all-to-all', nodes: 4 } }],
  [
    'partitions and pauses that the truth policy allows',
    { truth: { partitioned: 'suspect', paused: 'suspect' } },
  ],
] as const)('predicts what trials provide: %s', async (_, given) => {
  const { plans } = planTestTrials({ ...trouble, ...given });
  const { candidates } = await resolveCandidates([{ use: 'fixed', with: {}, grid: {} }], 100, '.');
  const trials = await Promise.all(plans.map(simulateTestTrial));
  const opinions = await Promise.all(trials.map((trial) => replayCandidateOpinions(trial, candidates)));
  for (const phase of [undefined, 'calm', 'trouble']) {
    const tally = new EvidenceTally(trials.length);
    trials.forEach((trial, i) => {
      const scored = phase ? getPhaseSpans(trial, phase) : getPlannedScoredSpans(trial);
      const timelines = opinions[i]!.map(([changes]) => buildOpinionTimeline(changes!, trial.end.end));
      const scope = buildScoringScope(trial, buildObserverPeerPairs(trial), scored);
      tally.add(
        i,
        sumPairScores(
          scope,
          scope.views.map((view, pair) => scoreObservation(view, timelines[pair]!)),
        ),
      );
    });
    const evidence = tally.evidence(
      { lateness: new LatenessTally(), stateBytes: undefined, random: new Rng(1) },
      false,
    );
    const sample = estimatePlannedSampleSize(toPlannedTrials(plans), phase);
    expect(sample.observedTime / evidence.observedTime).toBeCloseTo(1, 1.5);
    expect(sample.crashes).toBe(evidence.crashes.count);
    expect(sample.partitions).toBe(evidence.unreachable.count);
    expect(sample.blocks).toBe(evidence.stretches.flatMap(({ count }) => count).length);
  }
});

test('counts restarts and stalls', () => {
  const singleTrial = toPlannedTrials(planTestTrials({ ...trouble, trials: 1 }).plans);
  expect(estimatePlannedSampleSize(singleTrial)).toMatchObject({ crashes: 3, restarts: 3, partitions: 3 });
  expect(estimatePlannedSampleSize(singleTrial).stalls).toBeGreaterThan(0);
  expect(estimatePlannedSampleSize(singleTrial, 'calm')).toMatchObject({
    crashes: 0,
    restarts: 0,
    partitions: 0,
    stalls: 0,
  });
});

test('extrapolates from some of the trials if there are very many', () => {
  const few = toPlannedTrials(planTestTrials({ ...trouble, trials: 10 }).plans);
  const many = toPlannedTrials(planTestTrials({ ...trouble, trials: 1000 }).plans);
  expect(
    estimatePlannedSampleSize(many).observedTime / estimatePlannedSampleSize(few).observedTime,
  ).toBeCloseTo(100, 0);
  expect(estimatePlannedSampleSize(many).crashes).toBe(3000);
});

const DETECTOR = { label: 'fixed', detector: 'fixed', params: {} };

/** A configuration whose false-positive rate has no formula, and must be counted. */
const PHI = { label: 'phi', detector: 'phi', params: {} };

function messagesFor(given: Partial<ScenarioInput>, candidates: readonly Candidate[] = []): string[] {
  const { plans } = planTestTrials({ assumeCrashes: false, ...given });
  const source = parseYamlSource('test.yaml', JSON.stringify(given, undefined, 1));
  const { checks, problems } = readScenarioChecks(buildTestScenario(given), candidates, source);
  expect(problems).toEqual([]);
  return findUndecidableChecks({ ...toPlannedTrials(plans), candidates, cluster: 'simulated', checks }).map(
    ({ message }) => message,
  );
}

const crashes = [
  { name: 'calm', for: '10s' },
  { name: 'crashes', for: '20s', faults: [{ fault: 'crash', node: 'senders', every: '5s', for: '2s' }] },
] satisfies ScenarioInput['phases'];

test.each([
  [
    'false_positive_rate',
    '< 1/h',
    /^false_positive_rate < 1\/h needs 3 link-hours without .*; this run has 30 link-seconds, so it cannot pass\. Run it with --simulate 1h\.$/,
  ],
  ['false_positive_rate', '< 1/400d', /would take more than 1000000 trials, so make the phases longer/],
  [
    'detection_time',
    'p(99) < 1s',
    /^detection_time p\(99\) < 1s cannot be decided: no node crashes in scored time\. Add a crash, or remove the threshold\.$/,
  ],
  ['unreachable_time', 'p(50) < 1s', /cannot be decided: no link is partitioned/],
  ['already_suspected', '< 5%', /cannot be decided: no node crashes/],
  ['missed', '<= 0', /has nothing to count: no crashed node restarts/],
  ['undetected', '<= 0', /has nothing to count: no node crashes/],
  ['false_positives{cause:partition}', '<= 0', /has nothing to count: no link is partitioned/],
  ['query_accuracy', '> 99%', /needs 299 independent time blocks; this run has 10,/],
  ['query_accuracy', '> 70%', undefined],
  ['false_positives', '<= 3', undefined],
  ['false_positive_rate', '< 500/h', undefined],
] as const)('10 s without faults: %s %s', (metric, limit, message) => {
  const messages = messagesFor({ thresholds: { [metric]: limit } }, [PHI]);
  expect(messages).toEqual(message ? [expect.stringMatching(message)] : []);
});

test('counts crashes in the phase that the tag selects', () => {
  const thresholds = { detection_time: 'p(99) < 1s' };
  expect(messagesFor({ phases: crashes, thresholds })).toEqual([
    expect.stringMatching(
      /needs 299 crashes; this run has 12, so it cannot pass\. Run it with --simulate 13m\.$/,
    ),
  ]);
  expect(messagesFor({ phases: crashes, trials: 25, thresholds })).toEqual([]);
  expect(messagesFor({ phases: crashes, thresholds: { already_suspected: '< 5%' } })).toEqual([
    expect.stringMatching(/needs 52 crashes; this run has 12,/),
  ]);
  expect(
    messagesFor({ phases: crashes, thresholds: { 'detection_time{phase:calm}': 'p(50) < 1s' } }),
  ).toEqual([expect.stringMatching(/no node crashes in phase calm/)]);
  expect(messagesFor({ phases: crashes, thresholds: { missed: '<= 0' } })).toEqual([]);
});

test.each([
  [
    'detection_time',
    'p(50) < 131s',
    /allows more time than the crashes last \(at most 2 s\), .* crashes last longer than/,
  ],
  ['full_detection', 'p(50) < 5m', /allows more time than the crashes last/],
  // Up to the ceiling, the detector's deadline gives a short crash its time.
  ['detection_time', 'p(50) < 130s', undefined],
])('crashes of 2 s and %s %s', (metric, limit, message) => {
  const messages = messagesFor({ phases: crashes, thresholds: { [metric]: limit } }, [DETECTOR]);
  expect(messages).toEqual(message ? [expect.stringMatching(message)] : []);
});

test.each([
  ['10s', /--simulate \S+ The crashes last at most 2 s\. .* make faults last longer than 10 s/],
  ['1s', /--simulate \S+$/],
])('crashes of 2 s, too few for write_downtime p(99) < %s', (limit, message) => {
  const thresholds = { write_downtime: `p(99) < ${limit}` };
  expect(messagesFor({ phases: crashes, thresholds })).toEqual([expect.stringMatching(message)]);
});

test('a crash without a restart lasts until the trial ends, and so does a partition', () => {
  const phases = [
    { name: 'cut', for: '10s', faults: [{ fault: 'partition', for: '3s' }] },
    { name: 'dead', for: '4s', faults: [{ fault: 'crash', node: 'senders' }] },
  ] satisfies ScenarioInput['phases'];
  const thresholds = { detection_time: 'p(50) < 5m', unreachable_time: 'p(50) < 5s' };
  expect(messagesFor({ phases, trials: 10, thresholds }, [DETECTOR])).toEqual([
    expect.stringMatching(/crashes last \(at most (4|3\.9\d*) s/),
    expect.stringMatching(/partitions last \(at most 3 s/),
  ]);
});

test('finds thresholds on what this kind of run never measures', () => {
  const phi = { label: 'phi', detector: 'phi', params: {} };
  const model = { label: 'model', detector: 'fixed', params: {}, modelOf: 'redis' };
  const thresholds = { write_outages: '<= 0', 'missed{detector:model}': '<= 0', bytes_sent: '< 1kB/s' };
  expect(messagesFor({ thresholds }, [phi, model])).toEqual([
    expect.stringMatching(/^write_outages <= 0 will fail for phi: .*--system/),
    expect.stringMatching(/^missed.* checks nothing: .*model/),
  ]);
});

test('finds expectations that cannot pass', () => {
  const [calm, dead] = crashes as [PhaseInput, PhaseInput];
  const expectIn = (phase: typeof calm, ...expected: NonNullable<typeof calm.expect>) => ({
    ...phase,
    expect: expected,
  });
  expect(messagesFor({ phases: [expectIn(calm, { suspected: { nodes: 'n1' } }), dead] })).toEqual([
    expect.stringMatching(/expects a false positive: no fault affects n1/),
  ]);
  const crash = { ...dead, faults: [{ fault: 'crash', node: 'n1' } as const] };
  const phases = [
    calm,
    expectIn(crash, { suspected: { nodes: 'n1' } }, { trusted: { nodes: ['n2', 'n1'], within: '1s' } }),
  ];
  expect(messagesFor({ phases })).toEqual([expect.stringMatching(/n1 is down for that entire period/)]);
});

test('points to the threshold in the file', () => {
  const given = { thresholds: { false_positive_rate: '< 1/h' } };
  const source = parseYamlSource('test.yaml', 'thresholds:\n  false_positive_rate: "< 1/h"\n');
  const { checks } = readScenarioChecks(buildTestScenario(given), [], source);
  expect(
    findUndecidableChecks({
      ...toPlannedTrials(planTestTrials(given).plans),
      candidates: [PHI],
      cluster: 'simulated',
      checks,
    })[0]!.where,
  ).toBe('test.yaml:2:24');
});

test('the planned observed time of a real system counts only pairs that watch each other', () => {
  const [plan] = planTestTrials({
    topology: { shape: 'all-to-all', nodes: 4 },
    phases: [{ name: 'a', for: '10s' }],
  }).plans;
  const model = buildTestProtocol('push', { label: 'model' });
  const patterns = [model, buildTestClusterSystem({ label: 'server', roles: ['controller'] })];
  const limit = {
    metric: 'false_positive_rate',
    op: '<',
    value: 1,
    confidence: 0.95,
    tags: {},
    text: 'rate',
  };
  const [problem] = findUndecidableChecks({
    checks: { thresholds: [limit], expectations: [] } as never,
    candidates: patterns.map((pattern) => ({ label: pattern.label, detector: 'p', params: {}, pattern })),
    cluster: 'real',
    trials: [0, 1],
    planOf: (index) => ({ ...plan!, pattern: patterns[index]! }),
  });
  expect(problem!.message).toContain('this run has 30 link-seconds');
  expect(problem!.shortfall).toMatch(/this run has 30 link-seconds, so it cannot pass\.$/);
});

/**
 * Tests that a live observer and a replay of its heartbeats reach exactly the same opinions, for every
 * detector.
 */
import { describe, expect, test } from 'vitest';
import { detectors } from '../../../../detectors/index.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import { linkName } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { buildOpinionTimeline } from '../../../candidates/replay/opinions.ts';
import { fc, planTestTrials, prop, scenarioArbitrary } from '../../../dev/testing/scenarios.ts';
import { replayCandidateOpinions, simulateWithLiveDetectors } from '../../../dev/testing/simulated.ts';
import type { OpinionChange } from '../../../trace/trace.ts';
import type { FaultInput, ScenarioInput } from '../../scenario/schema.ts';

const INTERVAL = 100;
const uses = [
  ...Object.keys(detectors).map((use) => ({ use, with: {}, grid: {} })),
  // These short timeouts cause many false positives.
  { use: 'fixed', with: {}, grid: { timeout: ['90ms', '130ms'] } },
  { use: 'chen', with: { alpha: '5ms' }, grid: {} },
  { use: 'fixed', with: { timeout: '150ms', pauseGuard: '50ms' }, grid: {} },
  { use: 'phi', with: { threshold: 1, check: '70ms' }, grid: {} },
  { use: 'akka', with: { pause: '0ms', samples: 'skip-if-suspected' }, grid: {} },
];
const { candidates } = await resolveCandidates(uses, INTERVAL, '.');

async function expectAgreement(plan: TrialPlan, judged: readonly Candidate[] = candidates): Promise<void> {
  const { trial, said } = await simulateWithLiveDetectors(plan, judged);
  const opinions = await replayCandidateOpinions(trial, judged);
  expect(said.length).toBe(trial.observations.length);
  trial.observations.forEach((observation, row) => {
    const own = said.find(
      ({ link, incarnation }) =>
        linkName(link) === linkName(observation.link) && incarnation === observation.life,
    )!;
    judged.forEach(({ label }, i) => {
      const where = `${label}, ${observation.link.from} → ${observation.link.to}`;
      // An opinion at the very end does not count.
      const { end } = trial.end;
      const flips = (changes: readonly OpinionChange[]) =>
        buildOpinionTimeline(changes, end).flips.filter((at) => at < end);
      expect(flips(opinions[row]![i]!), where).toEqual(flips(own.voices[i]!));
      const overdue = (changes: readonly OpinionChange[]) =>
        changes.filter(({ state, late, at }) => state === 'suspect' && late > 0 && at < end);
      expect(overdue(opinions[row]![i]!), where).toEqual(overdue(own.voices[i]!));
    });
  });
}

prop.prop([scenarioArbitrary(`${INTERVAL}ms`), fc.nat({ max: 1000 })], { numRuns: 50 })(
  'opinions agree in random scenarios',
  async (given, seed) => {
    const { plans, problems } = planTestTrials(given, seed);
    // Some faults cannot be combined.
    fc.pre(problems.length === 0);
    await expectAgreement(plans[0]!);
  },
);

test('opinions agree if the observer is paused, stalled, or both', async () => {
  const faults: FaultInput[] = [
    { fault: 'pause', node: 'observer', at: '1s', for: '700ms' },
    { fault: 'stall', node: 'observer', at: '3s', for: '700ms' },
    { fault: 'pause', node: 'observer', at: '5s', for: '400ms' },
    { fault: 'stall', node: 'observer', at: '5200ms', for: '400ms' },
    { fault: 'crash', node: 'n1', at: '6s' },
    { fault: 'pause', node: 'observer', at: '8s', for: '700ms' },
    { fault: 'stall', node: 'observer', at: '9500ms' },
  ];
  const { plans, problems } = planTestTrials({ phases: [{ name: 'a', for: '10s', faults }] });
  expect(problems).toEqual([]);
  await expectAgreement(plans[0]!);
});

test('an observer has opinions between two stalls that touch', async () => {
  const faults: FaultInput[] = [
    { fault: 'stall', node: 'observer', at: '1020ms', for: '50ms' },
    { fault: 'stall', node: 'observer', at: '840ms', for: '180ms' },
  ];
  await expectAgreement(planTestTrials({ phases: [{ name: 'a', for: '5s', faults }] }, 0).plans[0]!);
});

test('opinions agree if a detector with a pause guard is paused twice in a row', async () => {
  const faults: FaultInput[] = [
    { fault: 'pause', node: 'observer', at: '1s', for: '50ms' },
    { fault: 'pause', node: 'observer', at: '1050ms', for: '50ms' },
  ];
  const guarded = [{ use: 'fixed', with: { timeout: '60ms', pauseGuard: '1s' }, grid: {} }];
  const guardedCandidates = (await resolveCandidates(guarded, INTERVAL, '.')).candidates;
  const given: Partial<ScenarioInput> = {
    topology: { shape: 'star', senders: 1 },
    phases: [{ name: 'a', for: '5s', faults }],
  };
  for (let seed = 0; seed < 30; seed++)
    await expectAgreement(planTestTrials(given, seed).plans[0]!, guardedCandidates);
});

test('stalls of a paused process follow one another when it resumes', async () => {
  const faults: FaultInput[] = [
    { fault: 'pause', node: 'n1', at: '0ms', for: '3s' },
    { fault: 'stall', node: 'n1', at: '0ms', for: '50ms' },
    { fault: 'stall', node: 'n1', at: '50ms', for: '100ms' },
  ];
  const given: Partial<ScenarioInput> = {
    topology: { shape: 'all-to-all', nodes: 2 },
    warmup: '1s',
    simulated: { delay: '0ms' },
    phases: [{ name: 'a', for: '6s', faults }],
  };
  for (let seed = 0; seed < 10; seed++) {
    const {
      plans: [plan],
      problems,
    } = planTestTrials(given, seed);
    expect(problems.map(({ message }) => message)).toEqual([]);
    await expectAgreement(plan!);
    const { trial } = await simulateWithLiveDetectors(plan!, candidates.slice(0, 1));
    const blocked = trial.faultRecords.filter(
      ({ faultEvent }) => plan!.faultEvents[faultEvent]!.effect.kind === 'stalled',
    );
    // The stalls run one after another, each for its full length.
    expect(blocked.map(({ began, ended }) => [began[1], ended[1]].map((at) => Math.round(at)))).toEqual([
      [4000, 4050],
      [4050, 4150],
    ]);
  }
});

describe('nodes that resume at the same instant, over links without delay', () => {
  const both: ScenarioInput['topology'] = { shape: 'all-to-all', nodes: 2 };
  const given = (heartbeat: ScenarioInput['heartbeat'], faults: FaultInput[]): Partial<ScenarioInput> => ({
    topology: both,
    heartbeat,
    warmup: '1s',
    simulated: { delay: '0ms' },
    phases: [{ name: 'a', for: '6s', faults }],
  });

  test('a heartbeat sent then has not waited', async () => {
    const pause: FaultInput = { fault: 'pause', node: 'all', at: '1s', for: '330ms' };
    await expectAgreement(planTestTrials(given({ interval: '100ms' }, [pause]), 1).plans[0]!);
  });

  test('opinions agree with wrong clocks and repeated pauses', async () => {
    const faults: FaultInput[] = [
      { fault: 'clock-jump', node: 'n1', by: '516ms', at: '238ms', for: '87ms' },
      { fault: 'latency', delay: '392ms', jitter: '5ms', at: '3337ms', for: '2564ms' },
      { fault: 'pause', node: 'all', at: '158ms', for: '788ms', every: '3593ms' },
    ];
    await expectAgreement(
      planTestTrials(given({ interval: '100ms', transport: 'stream' }, faults), 351).plans[0]!,
    );
  });

  test.each(['pause', 'stall'] as const)(
    'opinions agree if a hold ends together with a %s',
    async (fault) => {
      const when = { at: '1s', for: '400ms' };
      const faults: FaultInput[] = [
        { fault: 'partition', kind: 'hold', ...when },
        { fault, node: 'n2', ...when },
        { fault: 'pause', node: 'n2', at: '3s', for: '400ms' },
        { fault: 'partition', kind: 'hold', at: '3s', for: '400ms' },
      ];
      await expectAgreement(planTestTrials(given({ interval: '100ms' }, faults), 1).plans[0]!);
    },
  );

  test('opinions agree if the observer is paused again at once', async () => {
    const faults: FaultInput[] = [
      { fault: 'pause', node: 'n2', at: '1s', for: '250ms' },
      { fault: 'pause', node: 'n2', at: '1250ms', for: '300ms' },
      { fault: 'stall', node: 'n2', at: '1550ms', for: '300ms' },
      { fault: 'stall', node: 'n1', at: '3s', for: '410ms' },
      { fault: 'pause', node: 'n2', at: '3s', for: '410ms' },
    ];
    await expectAgreement(planTestTrials(given({ interval: '100ms' }, faults), 1).plans[0]!);
  });
});

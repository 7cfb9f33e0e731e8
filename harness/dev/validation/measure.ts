/** Runs a detector experiment and compares its measurements with the formulas. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { dropFamilyIfWrapped } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { ScenarioChecks } from '../../base/model/checks.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { Scenario } from '../../base/model/scenario.ts';
import type { ScenarioIdentity } from '../../base/model/scenario-identity.ts';
import { buildAllTrialPlans, type TrialPlan, toPlannedTrials } from '../../base/model/trial-plan.ts';
import { silentProgress } from '../../base/progress.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { Rng } from '../../base/stats/random.ts';
import type { RemoteWorkers } from '../../base/workers/work.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { resolveCandidates } from '../../candidates/loading/resolve.ts';
import { dropStaleHeartbeats, splitByIncarnation } from '../../candidates/replay/fresh.ts';
import { type IncarnationHeartbeats, Replay } from '../../candidates/replay/replay.ts';
import type { Evidence } from '../../judge/scoring/aggregation/evidence.ts';
import { toReplayableLife } from '../../judge/scoring/margins/heartbeats.ts';
import { scoreScenario } from '../../judge/scoring/score.ts';
import { scoreObservation } from '../../judge/scoring/trial/observation.ts';
import { buildScoringScope } from '../../judge/scoring/trial/scope.ts';
import { getPlannedScoredSpans } from '../../judge/scoring/trial/truth.ts';
import { buildScoringPlan, type ScoringPlan, TrialScorer } from '../../judge/scoring/trial.ts';
import { TradeoffCurveAccumulator } from '../../judge/tuning/curve.ts';
import { type ReplayTask, sumReplayObservedTime } from '../../judge/tuning/replay-input.ts';
import { runReplayTask } from '../../judge/tuning/task.ts';
import { SIMULATED_CAPABILITIES } from '../../run/cluster/capabilities.ts';
import { runSimulatedTrials } from '../../run/cluster/simulated/run-trials.ts';
import { SIMULATOR_ENGINE_INFO } from '../../run/cluster/simulated/trial.ts';
import { resolveTrialCount } from '../../run/scenario/adapt.ts';
import { planTrials } from '../../run/scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from '../../run/scenario/schema.ts';
import { buildModelFromFlags } from '../../trace/generate/flags.ts';
import { generateHeartbeats } from '../../trace/generate/generate.ts';
import { meanHeartbeatInterval } from '../../trace/generate/models.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import {
  compareSamplesWithFormula,
  compareValueWithFormula,
  type DetectorExperiment,
  estimateMeanWithError,
  estimateSystematicSampleMean,
  type FormulaComparison,
  type FormulaValidationCase,
  listExpectedValues,
  type MeasurementMethod,
  type SenderTrialMeasurements,
} from './agreement.ts';

export interface DetectorExperimentResult {
  readonly comparisons: readonly FormulaComparison[];
  readonly heartbeats: number;
}

interface Options {
  readonly seed: number;
  /** The number of trials to run in parallel (default: the number of cores). Does not affect the results. */
  readonly jobs: number | undefined;
  /** The remote workers that simulate the trials. If absent, threads of this process simulate them. */
  readonly workers?: RemoteWorkers | undefined;
  readonly stop: AbortSignal;
}

/**
 * Runs an experiment with its measurement method. Rejects with an AbortError if `options.stop` is aborted.
 */
export async function runDetectorExperiment(
  experiment: DetectorExperiment,
  options: Options,
): Promise<DetectorExperimentResult> {
  const { method } = experiment;
  switch (method.kind) {
    case 'simulated':
      return simulateAndReplay(experiment, method.scenario, options);
    case 'scored':
      return simulateAndScore(experiment, method.scenario, options);
    case 'replayed':
      return generateAndReplay(experiment, method, options);
  }
}

/** The number of trials held in memory at a time, which bounds memory use. */
const TRIALS_PER_BATCH = 4;

async function simulateAndReplay(
  experiment: DetectorExperiment,
  input: ScenarioInput,
  options: Options,
): Promise<DetectorExperimentResult> {
  const passes = await planReplayPasses(experiment);
  const samples: SamplesById = new Map();
  let heartbeats = 0;
  const { plans } = planScenario(experiment.id, input, options.seed);
  for (let first = 0; first < plans.length; first += TRIALS_PER_BATCH) {
    const batch = plans.slice(first, first + TRIALS_PER_BATCH);
    for (const { observations } of await runTrials(batch, [], options)) {
      const lives = observations.flatMap((observation) =>
        splitByIncarnation(observation.link, dropStaleHeartbeats(observation), observation.until),
      );
      heartbeats += sumBy(lives, ({ at }) => at.length);
      await replayAll(passes, lives, experiment, samples);
      await throwIfStopped(options);
    }
  }
  return { comparisons: compareAll(experiment, samples), heartbeats };
}

/** Generates and replays heartbeats sender by sender, so that only one sender's heartbeats are in memory. */
async function generateAndReplay(
  experiment: DetectorExperiment,
  { model: flags, senders }: Extract<MeasurementMethod, { kind: 'replayed' }>,
  options: Options,
): Promise<DetectorExperimentResult> {
  const { model, count } = buildModelFromFlags(flags);
  // The tolerance is needed because a normal distribution truncated at zero has a slightly larger mean.
  if (Math.abs(meanHeartbeatInterval(model) - experiment.interval) > 1e-6 * experiment.interval) {
    throw new Error(`${experiment.id}: the mean interval is ${meanHeartbeatInterval(model)} ms`);
  }
  const passes = await planReplayPasses(experiment);
  const samples: SamplesById = new Map();
  const at = new Float64Array(count);
  const seq = new Uint32Array(count);
  for (let sender = 1; sender <= senders; sender++) {
    const link = { from: `n${sender}`, to: 'observer' };
    const random = new Rng(options.seed, experiment.id, link.from);
    let row = 0;
    const heard = (slot: number, _: Ms, arrival: Ms): void => {
      at[row] = arrival;
      seq[row++] = slot;
    };
    for (const _ of generateHeartbeats(model, count, link, random, { heard, lost: () => undefined })) {
      await throwIfStopped(options);
    }
    const life = { link, at, seq, sentAt: at, until: at[count - 1]!, stalls: [] };
    await replayAll(passes, [life], experiment, samples);
  }
  return { comparisons: compareAll(experiment, samples), heartbeats: senders * count };
}

async function simulateAndScore(
  experiment: DetectorExperiment,
  input: ScenarioInput,
  options: Options,
): Promise<DetectorExperimentResult> {
  const { scenario, plans } = planScenario(experiment.id, input, options.seed);
  const specs = experiment.cases.map(({ use }) => ({ ...use, grid: {} }));
  const { candidates, problems } = await resolveCandidates(specs, experiment.interval, '.');
  if (problems.length > 0) throw new Error(`${experiment.id}: ${problems[0]!.message}`);
  const trials = await runTrials(plans, candidates, options);
  const planned = {
    ...buildScenarioId(plans),
    scenario,
    ...toPlannedTrials(plans),
    candidates,
    checks: NO_CHECKS,
  };
  const scored = await scoreScenario(planned, () => ({
    run: { engine: SIMULATOR_ENGINE_INFO },
    trials: () => trials,
  }));
  const { result, evidence } = scored!;
  await throwIfStopped(options);
  const durations = await collectFalsePositiveDurations(buildScoringPlan(planned), trials);
  const comparisons = experiment.cases.flatMap((validation, i) =>
    compareEvidence(validation, evidence.get(candidates[i]!.label)!, durations[i]!),
  );
  return { comparisons, heartbeats: result.heartbeats.heard };
}

/** Returns the durations of all false positives, in one array per candidate. */
async function collectFalsePositiveDurations(
  plan: ScoringPlan,
  trials: readonly RecordedTrial[],
): Promise<Ms[][]> {
  const scorer = await TrialScorer.create(plan);
  const durations: Ms[][] = plan.candidates.map(() => []);
  for (const trial of trials) {
    const { pairs, opinionOf } = scorer.opinionsIn(trial);
    const { views } = buildScoringScope(trial, pairs, getPlannedScoredSpans(trial));
    durations.forEach((candidateDurations, candidate) => {
      for (const [i, pair] of pairs.entries()) {
        const opinion = opinionOf(candidate, pair);
        if (!opinion) continue;
        for (const { at, until } of scoreObservation(views[i]!, opinion).falsePositives)
          candidateDurations.push(until - at);
      }
    });
  }
  return durations;
}

/**
 * Compares the evidence of a scored run with the formulas. The standard errors assume that false positives
 * are independent, and that crashes are spread evenly over the heartbeat period.
 */
function compareEvidence(
  validation: FormulaValidationCase,
  { observedTime, suspected, firstCrashes }: Evidence,
  durations: readonly Ms[],
): FormulaComparison[] {
  const count = durations.length;
  const { times, events, shares } = firstCrashes;
  const detections = Array.from(times, (value, i) => ({ place: shares[events[i]!]!, value }));
  const recurrence = observedTime / count;
  const measured = {
    recurrence: { measured: recurrence, error: recurrence / Math.sqrt(count), events: count },
    duration: { ...estimateMeanWithError(durations), measured: suspected / count, events: count },
    detection: { ...estimateSystematicSampleMean(detections), events: detections.length },
  };
  return listExpectedValues(validation.expected()).flatMap(([quantity, expected]) =>
    quantity in measured
      ? [
          compareValueWithFormula(validation, {
            quantity,
            expected,
            ...measured[quantity as keyof typeof measured],
          }),
        ]
      : [],
  );
}

// The functions below plan and simulate a scenario.

/** Experiments are judged by formulas, so their scenarios have no thresholds or expectations. */
const NO_CHECKS: ScenarioChecks = { thresholds: [], expectations: [] };

function planScenario(
  name: string,
  input: ScenarioInput,
  seed: number,
): { scenario: Scenario; plans: TrialPlan[] } {
  const body = scenarioSchema.parse(input);
  const scenario = { ...body, ...resolveTrialCount(body, {}), name, file: name };
  const { problems, ...planned } = planTrials(scenario, seed, (capability) =>
    SIMULATED_CAPABILITIES.refuses(capability, scenario.heartbeat.transport),
  );
  if (problems.length > 0) throw new Error(`${name}: ${problems[0]!.message}`);
  return { scenario, plans: buildAllTrialPlans(planned) };
}

function buildScenarioId(plans: readonly TrialPlan[]): ScenarioIdentity & { readonly cluster: 'simulated' } {
  const { scenario, seed } = plans[0]!;
  const { name } = scenario;
  return { id: name, title: name, name, cluster: 'simulated', seed, again: '' };
}

/** Simulates the trials, and returns them in the order of their plans. */
async function runTrials(
  plans: readonly TrialPlan[],
  candidates: readonly Candidate[],
  { jobs, workers, stop }: Options,
): Promise<RecordedTrial[]> {
  const trials: RecordedTrial[] = [];
  const record = (trial: RecordedTrial) => {
    trials.push(trial);
    return [];
  };
  const scenarios = [{ ...buildScenarioId(plans), ...toPlannedTrials(plans), candidates, record }];
  const { failure } = await runSimulatedTrials({
    scenarios,
    jobs,
    workers,
    stop,
    progress: silentProgress,
    begin: () => undefined,
  });
  if (failure) throw failure;
  stop.throwIfAborted();
  return trials.sort((a, b) => a.plan.trialIndex - b.plan.trialIndex);
}

/** Yields to the event loop, so that signal handlers can run, and throws if the experiment was aborted. */
async function throwIfStopped({ stop }: Options): Promise<void> {
  await nextTurn();
  stop.throwIfAborted();
}

// The functions below replay heartbeats with the same loops that `flatline tune` uses.

/** The samples of each validation case, keyed by the id of the case. */
type SamplesById = Map<string, SenderTrialMeasurements[]>;

/** The configurations that a single replay of the heartbeats measures together. */
interface ReplayPass {
  readonly task: ReplayTask;
  /** The validation cases, in the same order as `task.settings`. */
  readonly cases: readonly FormulaValidationCase[];
}

/**
 * Groups the validation cases so that each group needs only one replay of the heartbeats. Configurations of a
 * detector that differ only in their margin parameter, such as the timeout, form one group.
 */
async function planReplayPasses({
  cases,
  interval,
}: Pick<DetectorExperiment, 'cases' | 'interval'>): Promise<ReplayPass[]> {
  const configurations = await Promise.all(
    cases.map(async (validation) => {
      const specs = [{ ...validation.use, grid: {} }];
      const { candidates, problems } = await resolveCandidates(specs, interval, '.');
      if (problems.length > 0) throw new Error(`${validation.id}: ${problems[0]!.message}`);
      const { detector, params, label: spec } = candidates[0]!;
      const { family } = dropFamilyIfWrapped(await loadDetector({ detector }), params, detectorWrappers);
      const margin = family?.margin({ ...params }, { interval }) ?? 0;
      const { [family?.param ?? '']: _, ...others } = params;
      const together = family !== undefined;
      const pass = JSON.stringify(together ? [detector, others] : [detector, params]);
      return { validation, pass, together, margin, setting: { detector, spec, params } };
    }),
  );
  return [...Map.groupBy(configurations, ({ pass }) => pass).values()].map((group) => {
    const sorted = group.sort((a, b) => a.margin - b.margin);
    const [{ together, setting }] = sorted as [(typeof sorted)[number]];
    return {
      cases: sorted.map(({ validation }) => validation),
      task: {
        detector: setting.detector,
        together,
        intervals: false,
        settings: sorted.map((configuration) => configuration.setting),
      },
    };
  });
}

/** Replays each uptime period of a sender, and adds one sample per period to each validation case. */
async function replayAll(
  passes: readonly ReplayPass[],
  lives: readonly IncarnationHeartbeats[],
  { interval, warmup = 0 }: Pick<DetectorExperiment, 'interval' | 'warmup'>,
  samples: SamplesById,
): Promise<void> {
  for (const life of lives) {
    const window = { leadIn: 0, warmup, from: life.at[0]!, until: life.until, blocks: 1 };
    const input = {
      lives: [toReplayableLife(life, 0)],
      interval,
      longestSilence: 0,
      window,
      shares: [0.5],
      seed: 0,
    };
    const observedTime = sumReplayObservedTime(input);
    for (const { task, cases } of passes) {
      const points = await runReplayTask(task, input, { TradeoffCurveAccumulator, Replay });
      for (const [i, { falsePositives, accuracy, detection }] of points.entries()) {
        const { id } = cases[i]!;
        const sample = {
          falsePositives,
          suspected: (1 - accuracy) * observedTime,
          observedTime,
          detection: detection.mean! * observedTime,
          crashTime: observedTime,
        };
        if (!samples.has(id)) samples.set(id, []);
        samples.get(id)!.push(sample);
      }
    }
  }
}

function compareAll({ cases, interval }: DetectorExperiment, samples: SamplesById): FormulaComparison[] {
  return cases.flatMap((validation) =>
    compareSamplesWithFormula(validation, samples.get(validation.id)!, interval),
  );
}

/**
 * The entry point for the interactive pages of the docs. It plans a scenario, simulates it and scores
 * detectors with flatline's own code, so a page shows the same numbers as `flatline run --simulate`.
 */
import chen from '../../detectors/chen.ts';
import fixed from '../../detectors/fixed.ts';
import phi from '../../detectors/phi.ts';
import { type DetectorDefinition, FamilyDetector } from '../base/detector.ts';
import type { Candidate } from '../base/model/candidate.ts';
import type { Ms } from '../base/model/cluster.ts';
import type { Scenario } from '../base/model/scenario.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { buildOpinionTimeline, replayOpinions } from '../candidates/replay/opinions.ts';
import { type FalsePositive, scoreObservation } from '../judge/scoring/trial/observation.ts';
import { buildObserverPeerPairs, type ObserverPeerPair } from '../judge/scoring/trial/pairs.ts';
import { buildScoringScope, sumPairScores, type TrialScoringScope } from '../judge/scoring/trial/scope.ts';
import { getPlannedScoredSpans } from '../judge/scoring/trial/truth.ts';
import type { TimeSpan } from '../trace/timeline.ts';
import type { RecordedTrial } from '../trace/trace.ts';
import { simulatePushTrial } from './cluster/simulated/trial.ts';
import { planTrials } from './scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from './scenario/schema.ts';

export type { Ms } from '../base/model/cluster.ts';
export type { TrialPlan } from '../base/model/trial-plan.ts';
export { Rng } from '../base/stats/random.ts';
export type { ScenarioInput } from './scenario/schema.ts';

/** A simulated trial, prepared so that any detector can be scored on it. */
export interface SimulatedLabTrial {
  readonly trial: RecordedTrial;
  readonly pairs: readonly ObserverPeerPair[];
  readonly scope: TrialScoringScope;
}

/** Plans the trial that `flatline run <name>.yaml --simulate` would run for a file with this content. */
export function planLabTrial(name: string, input: ScenarioInput, seed = 42, trialIndex = 0): TrialPlan {
  const body = scenarioSchema.parse(input);
  const scenario = { ...body, name, file: name } as Scenario;
  const { planOf, problems } = planTrials(scenario, seed, () => undefined);
  if (problems.length > 0) throw new Error(problems.map(({ message }) => message).join('\n'));
  return planOf(trialIndex);
}

/**
 * Shortens a trial's plan to its first phase. The simulated heartbeats of that phase stay the same, because
 * each link and fault has its own stream of random numbers.
 */
export function truncateToFirstPhase(whole: TrialPlan): TrialPlan {
  const phases = whole.phases.slice(0, 1);
  const end = phases[0]!.until;
  const faultEvents = whole.faultEvents.filter(({ from }) => from < end);
  return { ...whole, phases, end, faultEvents };
}

/** Simulates a trial, and prepares its heartbeats for scoring. */
export async function simulateLabTrial(plan: TrialPlan): Promise<SimulatedLabTrial> {
  const trial = await simulatePushTrial(plan, { stopped: () => false, reached: () => undefined });
  const pairs = buildObserverPeerPairs(trial);
  return { trial, pairs, scope: buildScoringScope(trial, pairs, getPlannedScoredSpans(trial)) };
}

/** The detection times and false positives of one detector in one trial. */
export interface LabDetectorScore {
  /** The detection time of each crash, in order; Infinity for a crash that was not detected. */
  readonly crashes: readonly Ms[];
  /** The median detection time, as in the summary of a run; null if too few crashes were detected. */
  readonly typical: Ms | null;
  readonly slowest: Ms | null;
  readonly unnoticed: number;
  readonly falsePositives: readonly FalsePositive[];
  /** The spans in which the sender of the first link was suspected. */
  readonly suspected: readonly TimeSpan[];
}

/** Replays a trial through a detector, and scores the detector's opinions. */
export function scoreLabDetector(
  { trial, pairs, scope }: SimulatedLabTrial,
  detector: string,
  params: Record<string, unknown>,
): LabDetectorScore {
  const definition = getDetectorDefinition(detector);
  const candidate = { label: detector, detector, params: definition.params.parse(params) } as Candidate;
  const opinions = pairs.map(({ observation, fresh }) =>
    buildOpinionTimeline(replayOpinions(trial, observation, fresh, definition, candidate), trial.end.end),
  );
  const scores = scope.views.map((view, i) => scoreObservation(view, opinions[i]!));
  const { crashes: outcomes } = sumPairScores(scope, scores);
  const crashes = outcomes.map(({ kind, time }) => (kind === 'detected' ? time : Number.POSITIVE_INFINITY));
  const detected = crashes.filter(Number.isFinite);
  const median = [...crashes].sort((a, b) => a - b)[Math.ceil(crashes.length / 2) - 1];
  return {
    crashes,
    typical: median !== undefined && Number.isFinite(median) ? median : null,
    slowest: detected.length > 0 ? Math.max(...detected) : null,
    unnoticed: crashes.length - detected.length,
    falsePositives: scores.flatMap((score) => score.falsePositives.filter(({ excused }) => !excused)),
    suspected: opinions[0]?.spans('suspect', 0, trial.end.end) ?? [],
  };
}

/**
 * The detectors that the pages show. The list is short because each entry adds to the size of the download.
 */
const detectors = { chen, fixed, phi };

function getDetectorDefinition(detector: string): DetectorDefinition {
  return (detectors as Record<string, DetectorDefinition>)[detector]!;
}

/** A heartbeat as a page draws it: when it was sent, when it arrived, and the deadline that it set. */
export interface HeartbeatWithDeadline {
  readonly sentAt: Ms;
  /** The arrival time; undefined if the heartbeat was lost. */
  readonly at: Ms | undefined;
  /** The deadline that the detector returned for this heartbeat; undefined if the heartbeat was lost. */
  readonly deadline: Ms | undefined;
}

/**
 * Returns all heartbeats of the first link in send order, each with the deadline that the detector set after
 * it.
 */
export function listHeartbeatDeadlines(
  { trial, pairs }: SimulatedLabTrial,
  detector: string,
  params: Record<string, unknown>,
): HeartbeatWithDeadline[] {
  const { observation, fresh } = pairs[0]!;
  const definition = getDetectorDefinition(detector);
  const context = { interval: trial.plan.scenario.heartbeat.interval };
  const parsed = definition.params.parse(params);
  let instance = definition.create(parsed, context);
  const starts = new Set(fresh.starts);
  const heard = Array.from(fresh.at, (at, i): HeartbeatWithDeadline => {
    if (i > 0 && starts.has(i)) instance = definition.create(parsed, context);
    const sentAt = fresh.sentAt[i]!;
    return { sentAt, at, deadline: instance.heartbeat(at, fresh.seq[i]!, sentAt) };
  });
  const lost = Array.from(
    observation.lost.sentAt,
    (sentAt): HeartbeatWithDeadline => ({ sentAt, at: undefined, deadline: undefined }),
  );
  return [...heard, ...lost].sort((a, b) => a.sentAt - b.sentAt);
}

/**
 * Lets the reader of an interactive page drag a deadline. Returns the value of the detector's main parameter,
 * such as phi's threshold, that moves the deadline after heartbeat `row` to the time `wanted`. Returns
 * undefined unless the detector is defined with `family`.
 */
export function findParameterForDeadline(
  labTrial: SimulatedLabTrial,
  detector: string,
  params: Record<string, unknown>,
  row: number,
  wanted: Ms,
): number | undefined {
  const definition = getDetectorDefinition(detector);
  const { trial, pairs } = labTrial;
  const { fresh } = pairs[0]!;
  const context = { interval: trial.plan.scenario.heartbeat.interval };
  const instance = definition.create(definition.params.parse(params), context);
  if (!(instance instanceof FamilyDetector)) return undefined;
  const start = fresh.starts.findLast((firstRow) => firstRow <= row) ?? 0;
  for (let i = start; i <= row; i++) instance.state.heartbeat(fresh.at[i]!, fresh.seq[i]!, fresh.sentAt[i]!);
  const margin = (wanted - instance.state.centre) / instance.state.spread;
  return detector === 'phi' ? instance.suspicion?.(wanted) : margin;
}

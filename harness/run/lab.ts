/**
 * The product's own code for pages: it plans a scenario, simulates it, and scores detectors on the recording. Nothing here
 * decides anything by itself, so a page shows the same numbers as `flatline run --simulate`.
 */
import { chen, fixed, phi } from '../../detectors/index.ts';
import { type DetectorDefinition, FamilyDetector } from '../base/detector.ts';
import type { Candidate, Ms, Scenario, TrialPlan } from '../base/model.ts';
import { opinionTimeline, replayOpinions } from '../judge/candidates/opinions.ts';
import { type FalsePositive, scoreObservation } from '../judge/scoring/observation.ts';
import { type Pair, pairsOf } from '../judge/scoring/pairs.ts';
import { scopeOf, scoreScope, type TrialScope } from '../judge/scoring/scope.ts';
import { scoredPhases } from '../judge/scoring/truth.ts';
import type { Span } from '../trace/timeline.ts';
import type { RecordedTrial } from '../trace/trace.ts';
import { simulatePush } from './cluster/simulated/trial.ts';
import { planTrials } from './scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from './scenario/schema.ts';

export type { Ms, TrialPlan } from '../base/model.ts';
export { Rng } from '../base/stats/random.ts';
export type { ScenarioInput } from './scenario/schema.ts';

/** A recorded trial, ready for any detector. */
export interface Recording {
  readonly trial: RecordedTrial;
  readonly pairs: readonly Pair[];
  readonly scope: TrialScope;
}

/** Plans a trial that `flatline run <name>.yaml --simulate` runs for a file with that content. */
export function plan(name: string, input: ScenarioInput, seed = 42, trialIndex = 0): TrialPlan {
  const body = scenarioSchema.parse(input);
  const scenario = { ...body, name, file: name } as Scenario;
  const { planOf, problems } = planTrials(scenario, seed, () => undefined);
  if (problems.length > 0) throw new Error(problems.map(({ message }) => message).join('\n'));
  return planOf(trialIndex);
}

/** The same trial, ended after its first phase. What happens until then is the same, because every random stream has a name. */
export function firstPhase(whole: TrialPlan): TrialPlan {
  const phases = whole.phases.slice(0, 1);
  const end = phases[0]!.until;
  const faultEvents = whole.faultEvents.filter(({ from }) => from < end);
  return { ...whole, phases, end, faultEvents };
}

export async function record(plan: TrialPlan): Promise<Recording> {
  const trial = await simulatePush(plan, { stopped: () => false, reached: () => undefined });
  const pairs = pairsOf(trial);
  return { trial, pairs, scope: scopeOf(trial, pairs, scoredPhases(trial)) };
}

export interface Judgement {
  /** Detection time of each crash, in order; Infinity if it was not noticed. */
  readonly crashes: readonly Ms[];
  /** Median and longest, as in the summary of a run; null without any. */
  readonly typical: Ms | null;
  readonly slowest: Ms | null;
  readonly unnoticed: number;
  readonly falsePositives: readonly FalsePositive[];
  /** When the sender of the first link was suspected. */
  readonly suspected: readonly Span[];
}

/** What a detector thinks of a recording, and how right it is. */
export function judge(
  { trial, pairs, scope }: Recording,
  detector: string,
  params: Record<string, unknown>,
): Judgement {
  const definition = definitionOf(detector);
  const candidate = { label: detector, detector, params: definition.params.parse(params) } as Candidate;
  const opinions = pairs.map(({ observation, fresh }) =>
    opinionTimeline(replayOpinions(trial, observation, fresh, definition, candidate), trial.end.end),
  );
  const scores = scope.views.map((view, i) => scoreObservation(view, opinions[i]!));
  const { crashes: seen } = scoreScope(scope, scores);
  const crashes = seen.map(({ kind, time }) => (kind === 'detected' ? time : Number.POSITIVE_INFINITY));
  const noticed = crashes.filter(Number.isFinite);
  const middle = [...crashes].sort((a, b) => a - b)[Math.ceil(crashes.length / 2) - 1];
  return {
    crashes,
    typical: middle !== undefined && Number.isFinite(middle) ? middle : null,
    slowest: noticed.length > 0 ? Math.max(...noticed) : null,
    unnoticed: crashes.length - noticed.length,
    falsePositives: scores.flatMap((score) => score.falsePositives.filter(({ excused }) => !excused)),
    suspected: opinions[0]?.spans('suspect', 0, trial.end.end) ?? [],
  };
}

/** Only those that pages show: each one adds to what a reader loads. */
const detectors = { chen, fixed, phi };

function definitionOf(detector: string): DetectorDefinition {
  return (detectors as Record<string, DetectorDefinition>)[detector]!;
}

export interface SeenBeat {
  readonly sentAt: Ms;
  /** undefined if it was lost. */
  readonly at: Ms | undefined;
  /** Until when the detector is patient after it. */
  readonly deadline: Ms | undefined;
}

/** All heartbeats of the first link, with the deadline that each one leads to. */
export function beats(
  { trial, pairs }: Recording,
  detector: string,
  params: Record<string, unknown>,
): SeenBeat[] {
  const { observation, fresh } = pairs[0]!;
  const definition = definitionOf(detector);
  const context = { interval: trial.plan.scenario.heartbeat.interval };
  const parsed = definition.params.parse(params);
  let judged = definition.create(parsed, context);
  const starts = new Set(fresh.starts);
  const heard = Array.from(fresh.at, (at, i): SeenBeat => {
    if (i > 0 && starts.has(i)) judged = definition.create(parsed, context);
    const sentAt = fresh.sentAt[i]!;
    return { sentAt, at, deadline: judged.heartbeat(at, fresh.seq[i]!, sentAt) };
  });
  const lost = Array.from(
    observation.lost.sentAt,
    (sentAt): SeenBeat => ({ sentAt, at: undefined, deadline: undefined }),
  );
  return [...heard, ...lost].sort((a, b) => a.sentAt - b.sentAt);
}

/** The value of the detector's main parameter with which its deadline after a heartbeat is `wanted`: what a reader drags. */
export function settingFor(
  recording: Recording,
  detector: string,
  params: Record<string, unknown>,
  row: number,
  wanted: Ms,
): number | undefined {
  const definition = definitionOf(detector);
  const { trial, pairs } = recording;
  const { fresh } = pairs[0]!;
  const context = { interval: trial.plan.scenario.heartbeat.interval };
  const made = definition.create(definition.params.parse(params), context);
  if (!(made instanceof FamilyDetector)) return undefined;
  const start = fresh.starts.findLast((one) => one <= row) ?? 0;
  for (let i = start; i <= row; i++) made.state.heartbeat(fresh.at[i]!, fresh.seq[i]!, fresh.sentAt[i]!);
  const margin = (wanted - made.state.centre) / made.state.spread;
  return detector === 'phi' ? made.suspicion?.(wanted) : margin;
}

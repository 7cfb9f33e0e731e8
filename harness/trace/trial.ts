/**
 * Derives what happened in a trial (when nodes were up, and when faults were active), and converts trials to
 * and from their description in a trace file.
 */

import {
  changesClock,
  getCrashedNode,
  getPartitionedLinks,
  getStalledNode,
  targetsHost,
  targetsLinks,
} from '../base/effects.ts';
import { applyPatternHeartbeat, selectClusterForPattern } from '../base/model/candidate.ts';
import { type ClusterKind, linkName, type Ms, type NodeId } from '../base/model/cluster.ts';
import { listLinksCrossing } from '../base/model/exchange.ts';
import type { FaultEffect, FaultEvent } from '../base/model/fault.ts';
import { getOwnScenario } from '../base/model/parts.ts';
import type { PlannedTrials, TrialPlan } from '../base/model/trial-plan.ts';
import { isInVirtualTime, isRealSystem } from '../base/subject.ts';
import { type StoredPingDelays, toStoredPingDelays } from './ping-delays.ts';
import { restoreCandidate, type StoredCandidate, toStoredCandidate } from './stored-candidate.ts';
import { type WithStoredPattern, withRestoredPattern, withStoredPattern } from './stored-pattern.ts';
import type { TimeSpan } from './timeline.ts';
import type {
  ActualFaultTiming,
  FaultStartOrEnd,
  GroundTruthEvent,
  LinkMessages,
  NodeHistory,
  NodeIncarnation,
  Observation,
  RecordedTrial,
  TimelineMark,
  TracedScenarioRun,
  TraceMetadata,
  Trial,
} from './trace.ts';

/**
 * Pairs the recorded starts and ends of faults. A fault without a recorded end lasts until the end of the
 * trial.
 */
export function buildFaultRecords(
  changes: readonly FaultStartOrEnd[],
  faultEvents: readonly FaultEvent[],
  end: Ms,
): ActualFaultTiming[] {
  const ends = new Map(
    changes.filter(({ change }) => change === 'ended').map((change) => [change.faultEvent, change]),
  );
  return changes
    .filter(({ change }) => change === 'began')
    .map(({ faultEvent, before, after }) => {
      const { from, until } = faultEvents[faultEvent]!;
      const ended = ends.get(faultEvent);
      return {
        faultEvent,
        began: [before, after],
        ended: ended ? [ended.before, ended.after] : [end, end],
        faultLateness: { began: after - from, ended: ended && ended.after - until },
      };
    });
}

/**
 * In this many first trials, flatline also checks itself: that faults took effect and that scoring works. All
 * trials run the same code, so a bug would show in the first few. Trials on a `live` cluster are always
 * checked.
 */
const SELF_CHECKED_TRIALS = 3;

/** Returns whether flatline verifies its own fault injection and scoring in this trial. */
export function isSelfCheckedTrial(
  { trialIndex, repetition = trialIndex }: TrialPlan,
  cluster: ClusterKind,
): boolean {
  return cluster === 'live' || repetition < SELF_CHECKED_TRIALS;
}

/**
 * A crash of a real system is scored only if its time is known to within this limit. A judgement call: real
 * systems take seconds to detect a crash, so this much uncertainty is negligible.
 */
export const MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS: Ms = 50;

interface CrashInstant {
  /** The time by which the kill signal had certainly been sent. */
  readonly at: Ms;
  /** The uncertainty of `at`: the signal may have been sent up to this much earlier. */
  readonly bracket: Ms;
}

/** Returns the crash times of each node, in order. A node's k-th crash ends its k-th incarnation. */
export function findCrashTimes(
  { plan }: Pick<RecordedTrial, 'plan'>,
  records: readonly ActualFaultTiming[],
): Map<NodeId, CrashInstant[]> {
  const crashes = new Map<NodeId, CrashInstant[]>();
  for (const { faultEvent, began } of records) {
    const node = getCrashedNode(plan.faultEvents[faultEvent]!.effect);
    if (node === undefined) continue;
    crashes.set(
      node,
      [...(crashes.get(node) ?? []), { at: began[1], bracket: began[1] - began[0] }].sort(
        (a, b) => a.at - b.at,
      ),
    );
  }
  return crashes;
}

/**
 * Returns the periods in which faults paused a node or blocked its event loop, including faults that were cut
 * short.
 */
export function findInjectedStalls(
  { plan }: Pick<RecordedTrial, 'plan'>,
  records: readonly ActualFaultTiming[],
  node: NodeId,
): TimeSpan[] {
  return records
    .filter(({ faultEvent }) => getStalledNode(plan.faultEvents[faultEvent]!.effect) === node)
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] }));
}

/**
 * Builds the histories of simulated nodes, which start at time 0, restart exactly when a crash ends, and
 * never lag.
 */
export function buildSimulatedNodeHistories(
  header: Pick<RecordedTrial, 'plan'>,
  records: readonly ActualFaultTiming[],
  end: Ms,
): NodeHistory[] {
  const crashes = findCrashTimes(header, records);
  const restarts = new Map<string, Ms[]>();
  for (const { faultEvent, ended, faultLateness } of records) {
    const node = getCrashedNode(header.plan.faultEvents[faultEvent]!.effect);
    if (node === undefined || faultLateness.ended === undefined) continue;
    restarts.set(
      node,
      [...(restarts.get(node) ?? []), ended[1]].sort((a, b) => a - b),
    );
  }
  // Filter once for all nodes, because a large cluster has many fault records.
  const stallRecords = records.filter(
    ({ faultEvent }) => getStalledNode(header.plan.faultEvents[faultEvent]!.effect) !== undefined,
  );
  return header.plan.nodes.map(({ id }) => {
    const lives = [0, ...(restarts.get(id) ?? [])].map((from, incarnation): NodeIncarnation => {
      const crash = crashes.get(id)?.[incarnation];
      return { incarnation, from, until: crash?.at ?? end, crashed: crash !== undefined, bracket: 0 };
    });
    return { id, lives, stalls: findInjectedStalls(header, stallRecords, id), lags: [], usage: [] };
  });
}

/**
 * Only this many first trials are searched for clock faults. A scenario with clock faults is assumed to have
 * at least one among them.
 */
const MAX_SEARCHED_TRIALS = 1000;

/** Builds the metadata for the trace of a scenario. */
export function buildRunTraceMetadata(
  { cluster, scenario, candidates, engine }: TracedScenarioRun,
  { trials, planOf }: PlannedTrials,
): TraceMetadata {
  const { seed } = planOf(trials[0]!);
  const description = `scenario ${scenario.name}, seed ${seed}`;
  const live = cluster !== 'simulated' && !candidates.some(({ pattern }) => isInVirtualTime(pattern));
  // No fault shifts the monotonic clock of a program, and planning the trials of a search takes time.
  const clocksOff =
    !candidates.every(({ pattern }) => isRealSystem(pattern)) &&
    trials
      .slice(0, MAX_SEARCHED_TRIALS)
      .some((index) => planOf(index).faultEvents.some(({ effect }) => changesClock(effect)));
  return {
    name: scenario.name,
    interval: scenario.heartbeat.interval,
    sendTimes: 'stamped',
    clock: live
      ? 'monotonic clock of one host, shared by senders and observers; 0 is the start of the warm-up'
      : `simulated time${clocksOff ? ', without the clock faults of individual nodes' : ''}; 0 is the start of the warm-up`,
    ...(clocksOff && { clocksOff }),
    origin: live
      ? `recorded by flatline: ${description}, through ${engine.name}`
      : `simulated by flatline: ${description}`,
    seed,
  };
}

// How a trace file stores a run and its trials, apart from their heartbeats.

export interface StoredScenarioRun extends Omit<TracedScenarioRun, 'candidates'> {
  readonly candidates: readonly StoredCandidate[];
}

export function toStoredScenarioRun(run: TracedScenarioRun): StoredScenarioRun {
  return { ...run, candidates: run.candidates.map(toStoredCandidate) };
}

export function restoreScenarioRun(stored: StoredScenarioRun): TracedScenarioRun {
  return { ...stored, candidates: stored.candidates.map(restoreCandidate) };
}

/**
 * The stored form of a trial. It holds only what differs between trials, and omits nodes to which nothing
 * happened.
 */
export interface StoredTrialDescription {
  readonly trial?: Pick<
    RecordedTrial,
    | 'end'
    | 'faultRecords'
    | 'nodes'
    | 'harnessLags'
    | 'traffic'
    | 'opened'
    | 'quietPairs'
    | 'silentPairs'
    | 'undeclaredBytes'
    | 'peakMessages'
    | 'product'
  > & {
    readonly plan: Pick<
      WithStoredPattern<TrialPlan>,
      'trialIndex' | 'seed' | 'nodes' | 'faultEvents' | 'pattern' | 'repetition' | 'interval' | 'chaos'
    > &
      Partial<
        Pick<TrialPlan, 'headStart' | 'uncounted' | 'part' | 'hasOwnTimes' | 'scenario' | 'phases' | 'end'>
      >;
  };
  /**
   * The ground truth and time-axis labels of a trial that does not come from a scenario. Set only if the
   * trial was written all at once. A trace that is recorded heartbeat by heartbeat stores them in `events`
   * sections instead.
   */
  readonly events?: Pick<Trial, 'truth' | 'marks'>;
  /** The observer's stalls, for each observation. Absent if there were none. */
  readonly stalls?: readonly (readonly TimeSpan[])[];
  /** For each observation of round trips. */
  readonly pingDelays?: readonly StoredPingDelays[];
}

export function toStoredTrialDescription(trial: Trial): StoredTrialDescription {
  const { observations, truth, marks } = trial;
  return {
    ...(isRecordedTrial(trial) ? { trial: describeRecorded(trial) } : { events: { truth, marks } }),
    ...(observations.some(({ stalls }) => stalls.length > 0) && {
      stalls: observations.map(({ stalls }) => stalls),
    }),
    ...(observations[0]?.pingDelays && {
      pingDelays: observations.map(({ pingDelays }) => toStoredPingDelays(pingDelays!)),
    }),
  };
}

function describeRecorded(trial: RecordedTrial): Required<StoredTrialDescription>['trial'] {
  const { plan, end, faultRecords, nodes, harnessLags, traffic, opened, ...optionalFields } = trial;
  const { quietPairs, silentPairs, undeclaredBytes, peakMessages, product } = optionalFields;
  const { trialIndex, seed, nodes: schedule, faultEvents, pattern, repetition, hasOwnTimes } = plan;
  return {
    plan: withStoredPattern({
      trialIndex,
      seed,
      nodes: schedule,
      faultEvents,
      ...(pattern && { pattern }),
      ...(repetition !== undefined && { repetition }),
      ...(plan.interval !== undefined && { interval: plan.interval }),
      ...(plan.headStart !== undefined && { headStart: plan.headStart }),
      ...(plan.uncounted && { uncounted: plan.uncounted }),
      ...(plan.chaos && { chaos: plan.chaos }),
      ...(hasOwnTimes && { hasOwnTimes, phases: plan.phases, end: plan.end }),
      // The header of the trace has the scenario of each part.
      ...(plan.part === undefined ? hasOwnTimes && { scenario: plan.scenario } : { part: plan.part }),
    }),
    end,
    faultRecords,
    nodes: nodes.filter((node) => !isUneventful(node, end.end)),
    harnessLags,
    traffic,
    opened,
    ...(quietPairs !== undefined && { quietPairs }),
    ...(silentPairs && { silentPairs }),
    ...(undeclaredBytes !== undefined && { undeclaredBytes }),
    ...(peakMessages !== undefined && { peakMessages }),
    ...(product && { product }),
  };
}

/** Rebuilds a trial from its stored description and its decoded heartbeats. */
export function restoreTrial(
  { trial, events }: StoredTrialDescription,
  run: TracedScenarioRun | undefined,
  observations: readonly Observation[],
  others: readonly LinkMessages[],
): Trial | RecordedTrial {
  if (!trial || !run)
    return { observations, truth: restoreGroundTruth(events?.truth ?? []), marks: events?.marks ?? [] };
  const { plan: storedPlan, nodes, end, ...rest } = trial;
  const plan = withRestoredPattern(storedPlan);
  const storedNodes = new Map(nodes.map((node) => [node.id, node]));
  // A fault that lasts for the whole trial ends at Infinity, which JSON stores as null.
  const faultEvents = plan.faultEvents.map((event) => ({
    ...event,
    until: event.until ?? Number.POSITIVE_INFINITY,
  }));
  const { phases = run.phases, end: length = run.length } = plan;
  const scenario = plan.scenario ?? applyPatternHeartbeat(getOwnScenario(run.scenario, plan), plan.pattern);
  const logsMessages = plan.pattern !== undefined || scenario.heartbeat.roundTrip;
  const recorded: RecordedTrial = {
    ...rest,
    cluster: selectClusterForPattern(run.cluster, plan.pattern),
    plan: { ...plan, faultEvents, scenario, links: run.links, phases, end: length },
    end,
    nodes: plan.nodes.map(({ id }) => storedNodes.get(id) ?? createUneventfulHistory(id, end.end)),
    observations,
    ...(logsMessages && others.length > 0 && { messages: others }),
    unheard: logsMessages ? [] : others.map(({ link, lost }) => ({ link, ...lost })),
    truth: [],
    marks: [],
  };
  return recorded;
}

/** Restores open-ended events after parsing, because JSON stores an end time of Infinity as null. */
export function restoreGroundTruth(truth: readonly GroundTruthEvent[]): GroundTruthEvent[] {
  return truth.map((event) => ({ ...event, until: event.until ?? Number.POSITIVE_INFINITY }));
}

function createUneventfulHistory(id: NodeId, end: Ms): NodeHistory {
  const life: NodeIncarnation = { incarnation: 0, from: 0, until: end, crashed: false, bracket: 0 };
  return { id, lives: [life], stalls: [], lags: [], usage: [] };
}

function isUneventful({ lives, stalls, lags, usage }: NodeHistory, end: Ms): boolean {
  const [life] = lives;
  return (
    lives.length === 1 &&
    stalls.length + lags.length + usage.length === 0 &&
    life!.from === 0 &&
    life!.until === end &&
    !life!.crashed
  );
}

// Ground truth and time-axis labels, in the same form for every kind of trial.

export function isRecordedTrial(trial: Trial): trial is RecordedTrial {
  return 'plan' in trial;
}

/** Returns the crashes, stalls and partitions of a trial, sorted by start time. */
export function getGroundTruth(trial: Trial): readonly GroundTruthEvent[] {
  if (!isRecordedTrial(trial)) return trial.truth;
  const { plan, faultRecords, nodes, end } = trial;
  const nodeEvents = nodes.flatMap(({ id: node, lives, stalls }) => [
    ...lives.flatMap(({ crashed, until }, i): GroundTruthEvent[] =>
      crashed ? [{ cause: 'crash', node, from: until, until: lives[i + 1]?.from ?? end.end }] : [],
    ),
    ...stalls.map((stall): GroundTruthEvent => ({ cause: 'stall', node, ...stall })),
  ]);
  const partitions = faultRecords.flatMap(({ faultEvent, began, ended }) =>
    listLinksCrossing(plan, getPartitionedLinks(plan.faultEvents[faultEvent]!.effect)).map(
      (link): GroundTruthEvent => ({ cause: 'partition', link, from: began[0], until: ended[0] }),
    ),
  );
  return [...nodeEvents, ...partitions].sort((a, b) => a.from - b.from);
}

/** Returns the labels for a trial's time axis, such as phases and faults, sorted by time. */
export function getTimelineMarks(trial: Trial): readonly TimelineMark[] {
  if (!isRecordedTrial(trial)) return trial.marks;
  const { plan, faultRecords, end } = trial;
  const phases = plan.phases.map(({ name, from }) => ({ at: from, text: `phase ${name}` }));
  const faults = faultRecords.flatMap(({ faultEvent, began, ended, faultLateness }) => {
    const { fault, effect } = plan.faultEvents[faultEvent]!;
    const text = `${fault}, ${formatTarget(effect)}`;
    const hasEnded = faultLateness.ended !== undefined;
    return [{ at: began[0], text }, ...(hasEnded ? [{ at: ended[1], text: `end of ${text}` }] : [])];
  });
  return [...phases, ...faults].filter(({ at }) => at <= end.end).sort((a, b) => a.at - b.at);
}

const MAX_NAMED_LINKS = 3;

function formatTarget(effect: FaultEffect): string {
  if (targetsHost(effect)) return 'the whole host';
  if (!targetsLinks(effect)) return effect.node;
  const names = effect.links.map(linkName);
  const more = names.length - MAX_NAMED_LINKS;
  return `${names.slice(0, MAX_NAMED_LINKS).join(' ')}${more > 0 ? ` and ${more} more` : ''}`;
}

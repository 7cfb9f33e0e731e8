/** Describes a scenario and its trials for reports, including the timelines of the most affected links. */

import { createHash } from 'node:crypto';
import type { Candidate } from '../../../base/model/candidate.ts';
import { linkName, type Ms, type Opinion } from '../../../base/model/cluster.ts';
import { pickExchange } from '../../../base/model/exchange.ts';
import type { FaultSpec, Scenario } from '../../../base/model/scenario.ts';
import type { AcceptedStepFailure } from '../../../base/result/checks.ts';
import {
  describeLatestRowRevision,
  getSubjectKind,
  MEASUREMENT_REVISIONS,
} from '../../../base/result/revision.ts';
import type { LinkTimeline, TruthSpan } from '../../../base/result/timeline.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { findLastStartedSpanIndex, lowerBound } from '../../../base/stats/arrays.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import { isDetector } from '../../../base/subject.ts';
import { formatTrialName } from '../../../base/trial-number.ts';
import { pluralize } from '../../../base/util/text.ts';
import { resolvePartitionKind } from '../../../catalogue/faults/partition.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import { mergeSpans, type OpinionTimeline, type TimeSpan } from '../../../trace/timeline.ts';
import type { Observation, RecordedTrial, StrayDatagrams } from '../../../trace/trace.ts';
import { computeObservedTime } from '../trial/observation.ts';
import { buildPairScoringInput, type ObserverPeerPair, type TrialPairOpinions } from '../trial/pairs.ts';
import { getActualScoredSpans, getRewarmDuration } from '../trial/truth.ts';

const createEmptyCounts = () => ({
  /** The number of trials that ran to their end. */
  complete: 0,
  failed: 0,
  interrupted: 0,
  heard: 0,
  excluded: 0,
  opened: 0,
  lives: 0,
  hasShiftedTrials: undefined as true | undefined,
  waitsForClose: undefined as true | undefined,
  worstDetections: [] as NonNullable<ScenarioResult['worstDetections']>[number][],
  failures: [] as string[],
  repeatReasons: [] as string[],
  simulationWarnings: [] as string[],
  cutTimes: [] as number[],
  strayDatagrams: [] as StrayDatagrams[],
  acceptedAtSteps: [] as AcceptedStepFailure[],
});

/**
 * Accumulates the counts that describe a scenario over all its trials: trial outcomes, heartbeats and
 * connections.
 */
export class ScenarioDescriptionTally extends CompositeTally<ReturnType<typeof createEmptyCounts>> {
  #first: RecordedTrial | undefined;

  constructor() {
    super(createEmptyCounts());
  }

  /** One error message for each failed trial. */
  get failures(): readonly string[] {
    return this.all.failures;
  }

  /** One reason for each trial that completed only when it was repeated. */
  get repeatReasons(): readonly string[] {
    return this.all.repeatReasons;
  }

  /** What programs in virtual time did that the simulation cannot imitate. */
  get simulationWarnings(): readonly string[] {
    return [...new Set(this.all.simulationWarnings)];
  }

  /** The end of each trial that reached the simulation's limit on messages. */
  get cutTimes(): readonly number[] {
    return this.all.cutTimes;
  }

  /** One entry for each trial and port. */
  get strayDatagrams(): readonly StrayDatagrams[] {
    return this.all.strayDatagrams;
  }

  add(trial: RecordedTrial): void {
    this.#first ??= trial;
    const { all: counts } = this;
    const { plan, end, observations, opened, nodes } = trial;
    counts[end.how]++;
    if (plan.headStart !== undefined) counts.hasShiftedTrials = true;
    if (plan.pattern?.kind === 'connection') counts.waitsForClose ??= plan.pattern.setup?.waitsForClose;
    for (const detection of end.worstDetections ?? [])
      counts.worstDetections.push({ row: plan.pattern!.label, ...detection });
    if (end.how === 'failed') counts.failures.push(`${formatTrialName(plan)} failed: ${end.failure}`);
    if (end.how === 'complete' && end.repeatedBecause) counts.repeatReasons.push(end.repeatedBecause);
    counts.simulationWarnings.push(...(end.simulationWarnings ?? []));
    if (end.early?.kind === 'messages') counts.cutTimes.push(end.end);
    counts.strayDatagrams.push(...(end.strayDatagrams ?? []));
    counts.acceptedAtSteps.push(...(end.steps?.accepted ?? []));
    const scoringBegins = Math.min(...getActualScoredSpans(this.#first).map(({ from }) => from));
    for (const { heard } of observations) {
      counts.heard += heard.at.length;
      counts.excluded += lowerBound(heard.at, scoringBegins);
    }
    if (plan.scenario.heartbeat.transport !== 'stream') return;
    // A sender opens one connection per link each time it starts, so any extra connection means that a
    // connection broke. After the end of a live trial, a sender also reconnects if its observer stops first.
    for (const link of plan.links) {
      counts.opened += opened[linkName(link)]?.filter((at) => at <= end.end).length ?? 0;
      counts.lives += nodes.find(({ id }) => id === link.from)!.lives.length;
    }
  }

  describe(scenario: Scenario) {
    const { plan, cluster } = this.#first!;
    const { heartbeat, topology } = scenario;
    const { writtenWarmup: warmup = scenario.warmup, timesWithoutLimits, writtenFaults } = scenario;
    const identity = { ...scenario, warmup, ...timesWithoutLimits, ...writtenFaults };
    const hasSettlingPhase = scenario.phases.length > identity.phases.length;
    const faults = [...scenario.background, ...scenario.phases.flatMap((phase) => phase.faults)];
    const { complete, failed, interrupted, heard, excluded, opened, lives, acceptedAtSteps } = this.all;
    const subject = getSubjectKind({
      cluster,
      ...(!isDetector(plan.pattern) && { nodes: plan.nodes.length }),
      ...(plan.pattern?.kind === 'connection' && { testsConnections: true }),
    });
    return {
      revision: MEASUREMENT_REVISIONS[subject],
      ...describeLatestRowRevision(),
      description: scenario.description,
      ...(scenario.hint !== undefined && { hint: scenario.hint }),
      ...(scenario.advice && { isAdvice: true as const }),
      ...(scenario.buildsOn && { buildsOn: scenario.buildsOn }),
      ...(scenario.isBuiltIn && { isBuiltIn: scenario.isBuiltIn }),
      ...(scenario.chaos === undefined && { faults }),
      ...(this.all.hasShiftedTrials && { hasShiftedTrials: true as const }),
      ...(plan.pattern?.kind === 'connection' &&
        plan.pattern.setup?.measured && { hasMeasuredSettings: true as const }),
      ...(this.all.waitsForClose && { waitsForClose: true as const }),
      ...(this.all.worstDetections.length > 0 && { worstDetections: this.all.worstDetections }),
      ...(hasSettlingPhase && { hasSettlingPhase: true as const }),
      ...(scenario.replaysTrace && { replaysTrace: true as const }),
      ...(acceptedAtSteps.length > 0 && { acceptedAtSteps }),
      ...(scenario.addedForRecovery && { addedForRecovery: scenario.addedForRecovery }),
      file: scenario.file,
      interval: heartbeat.interval,
      transport: heartbeat.transport,
      ...pickExchange(heartbeat),
      ...(cluster !== 'real' && { heartbeatBytes: heartbeat.bytes }),
      pattern: heartbeat.pattern.join(', ') || 'push',
      topology: !isDetector(plan.pattern)
        ? `${plan.nodes.length} nodes`
        : topology.shape === 'star'
          ? `${pluralize(topology.senders, 'sender')} → 1 observer`
          : `${topology.nodes} nodes, all to all`,
      ...(!isDetector(plan.pattern) && { nodes: plan.nodes.length }),
      truth: scenario.truth,
      warmup: plan.scenario.warmup,
      rewarm: getRewarmDuration(this.#first!),
      length: plan.end,
      trialCount: { planned: scenario.trials, completed: complete },
      phases: plan.phases,
      heartbeats: { heard, excluded },
      content: hashContent(identity),
      state:
        failed > 0 ? ('failed' as const) : interrupted > 0 ? ('interrupted' as const) : ('complete' as const),
      connections: heartbeat.transport === 'stream' ? { opened, lives } : null,
    };
  }
}

/** The scenario fields that determine what happens in a trial and which opinions are correct. */
const CONTENT_FIELDS = [
  'topology',
  'groups',
  'heartbeat',
  'truth',
  'warmup',
  'rewarm',
  'background',
  'phases',
  'simulated',
] as const satisfies readonly (keyof Scenario)[];

function hashContent(scenario: Scenario): ScenarioResult['content'] {
  const resolve = (faults: readonly FaultSpec[]): FaultSpec[] =>
    faults.map((fault) => withResolvedKind(fault, scenario.heartbeat));
  const content = {
    ...scenario,
    // The hash leaves out `sample`, so that a run of some senders can be compared with a run of all senders
    // of the same cluster.
    topology: { ...scenario.topology, sample: undefined },
    background: resolve(scenario.background),
    phases: scenario.phases.map((phase) => ({ ...phase, faults: resolve(phase.faults) })),
  };
  return {
    ...Object.fromEntries(CONTENT_FIELDS.map((field) => [field, hashField(content[field])])),
    ...(scenario.recording && { background: hashField([content.background, scenario.recording.hash]) }),
    ...(scenario.pace !== undefined && { pace: hashField(scenario.pace) }),
  };
}

/** Replaces a partition's kind `auto`, so that equal hashes mean equal effects on the heartbeats. */
function withResolvedKind(spec: FaultSpec, heartbeat: Scenario['heartbeat']): FaultSpec {
  const hasKind = spec.fault === 'partition' || spec.fault === 'flapping';
  return hasKind && spec['kind'] === 'auto'
    ? { ...spec, kind: resolvePartitionKind('auto', heartbeat) }
    : spec;
}

/** Returns a short hash of a scenario field, used to tell whether two results come from the same scenario. */
function hashField(value: unknown): string {
  return createHash('sha256')
    .update(JSON.stringify(value ?? null))
    .digest('hex')
    .slice(0, 12);
}

/** The timeline charts of a scenario show at most this many links. More would be unreadable. */
const MAX_DRAWN_LINKS = 6;
/** The timeline chart of a link shows at most this many suspicions, over all configurations. */
const MAX_DRAWN_SUSPICIONS_PER_LINK = 4000;

/**
 * Builds the timeline data for the links that faults affected most: the true node states, the faults, and
 * each candidate's suspicions.
 */
export function buildLinkTimelines(
  trial: RecordedTrial,
  { pairs, opinionOf }: TrialPairOpinions,
  candidates: readonly Candidate[],
): Pick<ScenarioResult, 'links' | 'linksLeftOut'> {
  const ordered = sortByFaultCount(trial, pairs);
  const links = ordered.slice(0, MAX_DRAWN_LINKS).map((pair) => {
    const { observedTime } = computeObservedTime(
      buildPairScoringInput(trial, pair, getActualScoredSpans(trial)),
    );
    const pairOpinions = candidates.flatMap(({ label }, i) => {
      const timeline = opinionOf(i, pair);
      return timeline ? [{ label, timeline }] : [];
    });
    return buildLinkTimeline(trial, pair, observedTime, pairOpinions);
  });
  return { links, linksLeftOut: ordered.length - links.length };
}

export function sortByFaultCount(
  trial: RecordedTrial,
  pairs: readonly ObserverPeerPair[],
): ObserverPeerPair[] {
  return pairs
    .filter(({ observation, truth }) => observation.life === 0 && truth.watched?.length !== 0)
    .map((pair) => ({ pair, faults: findFaultSpans(trial, pair.observation).length }))
    .sort((a, b) => b.faults - a.faults)
    .map(({ pair }) => pair);
}

function buildLinkTimeline(
  trial: RecordedTrial,
  { observation, truth }: ObserverPeerPair,
  observedTime: readonly TimeSpan[],
  opinions: readonly { label: string; timeline: OpinionTimeline }[],
): LinkTimeline {
  const until = trial.end.end;
  const spans = opinions.map(({ label, timeline }) => ({
    label,
    spans: timeline
      .spans('suspect' satisfies Opinion, 0, until)
      .map(({ from, until: to }) => [from, to] as const),
  }));
  let remaining = MAX_DRAWN_SUSPICIONS_PER_LINK;
  const suspected = spans.map(({ label, spans: allSpans }) => {
    const drawn = allSpans.slice(0, Math.max(0, remaining));
    remaining -= allSpans.length;
    return { label, spans: drawn };
  });
  return {
    link: linkName(observation.link),
    from: observation.link.from,
    to: observation.link.to,
    end: until,
    // Where states overlap, a crash takes precedence over a stall, and a stall over a partition.
    truth: flattenStates(until, [
      { state: 'up', spans: truth.lives },
      { state: 'stalled', spans: truth.senderStalls },
      { state: 'cut', spans: truth.blocked },
    ]),
    // The chart covers only the observer's first incarnation.
    observer: flattenStates(until, [
      { state: 'up', spans: [{ from: 0, until: truth.observed.until }] },
      { state: 'stalled', spans: truth.observerStalls },
    ]),
    observedTime: observedTime.map(({ from, until: to }) => [from, to] as const),
    faults: findFaultSpans(trial, observation),
    suspected,
    cut: remaining < 0,
  };
}

/**
 * Flattens overlapping states into one timeline. The state is `down` outside the spans of `up`. Inside them,
 * it is the first of the other states that applies, or else `up`.
 */
export function flattenStates(
  end: Ms,
  [up, ...others]: readonly { state: TruthSpan['state']; spans: readonly TimeSpan[] }[],
): TruthSpan[] {
  const edges = [up!, ...others].flatMap(({ spans }) => spans.flatMap(({ from, until }) => [from, until]));
  const inside = edges.filter((at) => at > 0 && at < end);
  const sorted = [...new Set([0, ...inside, end])].sort((a, b) => a - b);
  const result: TruthSpan[] = [];
  for (let i = 0; i + 1 < sorted.length; i++) {
    const from = sorted[i]!;
    const until = sorted[i + 1]!;
    const middle = (from + until) / 2;
    const holds = ({ spans }: { spans: readonly TimeSpan[] }): boolean =>
      (spans[findLastStartedSpanIndex(spans, middle)]?.until ?? 0) > middle;
    const state = holds(up!) ? (others.find(holds)?.state ?? 'up') : 'down';
    const last = result.at(-1);
    if (last?.state === state) result[result.length - 1] = { ...last, until };
    else result.push({ state, from, until });
  }
  return result;
}

/**
 * Fault events at most this far apart are drawn as one span, because the steps of a ramp follow each other
 * within a few milliseconds.
 */
export const MAX_MERGED_GAP_MS: Ms = 15;

/**
 * Returns the spans of the faults that affected a link or either of its nodes. Adjacent events of the same
 * fault are merged.
 */
function findFaultSpans(trial: RecordedTrial, { link }: Observation): LinkTimeline['faults'] {
  const byFault = new Map<string, { from: Ms; until: Ms }[]>();
  for (const { faultEvent, began, ended } of getTrialLookups(trial).affecting(link)) {
    const { fault } = trial.plan.faultEvents[faultEvent]!;
    const spans = byFault.get(fault) ?? [];
    byFault.set(fault, spans);
    spans.push({ from: began[0] - MAX_MERGED_GAP_MS, until: ended[1] });
  }
  return [...byFault].flatMap(([fault, spans]) =>
    mergeSpans(spans).map(({ from, until }) => ({ fault, from: from + MAX_MERGED_GAP_MS, until })),
  );
}

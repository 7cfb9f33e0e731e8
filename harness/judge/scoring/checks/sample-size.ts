/** Finds, before a run starts, the checks that cannot fail, cannot pass or need a longer run. */
import {
  linksCutBy,
  nodeCrashedBy,
  nodeStalledBy,
  strikesHost,
  strikesLinks,
} from '../../../base/effects.ts';
import {
  type Candidate,
  type ClusterKind,
  type Expectation,
  linkName,
  type Ms,
  type NodeId,
  type Placed,
  type PlannedScenario,
  type PlannedTrials,
  type Threshold,
  type TrialPlan,
} from '../../../base/model.ts';
import { scoredTime } from '../../../base/result/values.ts';
import { greatest, lastStartedIndex, sumBy } from '../../../base/stats/arrays.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';
import { round } from '../../../base/util/units.ts';
import { difference, intersection, type Span, total, union } from '../../../trace/timeline.ts';
import { blockLength } from '../aggregation/blocks.ts';
import type { PlannedSample } from '../metric.ts';
import { metricNamed } from '../metrics.ts';
import { showLinkTime } from '../prose.ts';
import { watchingPairs } from '../real-systems/watchers.ts';
import { appliesTo, hasNothingToJudge, whyUnmeasured } from './checks.ts';

export interface UndecidableCheck {
  /** The location of the check: `file:line:column`, or `file, key` for a JavaScript or TypeScript module. */
  readonly where: string;
  readonly message: string;
}

export function undecidableChecks({
  checks,
  candidates,
  cluster,
  trials,
  planOf,
}: Pick<PlannedScenario, 'checks' | 'candidates' | 'cluster' | 'trials' | 'planOf'>): UndecidableCheck[] {
  if (trials.length === 0) return [];
  // Each protocol runs its own trials, so the sample consists of the trials of a single protocol.
  const patterns = Math.max(1, new Set(candidates.map(({ pattern }) => pattern?.label)).size);
  // Thresholds apply to a real system and not to its model, so the real system's trials are preferred.
  const systemIndex = trials.slice(0, patterns).findIndex((index) => planOf(index).pattern?.isProduct);
  const planned = { trials: trials.filter((_, i) => i % patterns === Math.max(0, systemIndex)), planOf };
  const samples = new Map<string | undefined, PlannedSample>();
  const getSample = (phase: string | undefined): PlannedSample => {
    const sample = samples.get(phase) ?? plannedSample(planned, phase);
    samples.set(phase, sample);
    return sample;
  };
  const collectProblems = <T extends Placed>(
    list: readonly T[],
    problemWith: (check: T) => string | undefined,
  ): UndecidableCheck[] =>
    list.flatMap((check) => {
      const message = problemWith(check);
      return message === undefined ? [] : [{ where: check.where, message }];
    });
  const thresholds = checks.thresholds.filter(
    (limit) => !limit.shared || candidates.some((candidate) => appliesTo(limit, candidate)),
  );
  return [
    ...collectProblems(
      thresholds,
      (limit) =>
        describeUnmeasuredThreshold(limit, candidates, cluster) ??
        describeTooSmallSample(limit, getSample(limit.tags.phase), planned),
    ),
    ...collectProblems(thresholds, (limit) => describeTooShortFaults(limit, planned)),
    ...collectProblems(checks.expectations, (expectation) =>
      describeExpectationProblem(expectation, planned),
    ),
  ];
}

function describeUnmeasuredThreshold(
  limit: Threshold,
  candidates: readonly Candidate[],
  cluster: ClusterKind,
): string | undefined {
  const selected = candidates.filter((candidate) => appliesTo(limit, candidate));
  const judged = selected.filter(({ modelOf }) => modelOf === undefined);
  if (selected.length > 0 && judged.length === 0)
    return `${limit.text} checks nothing: thresholds never apply to a system’s model. Name the real system in the tag.`;
  for (const candidate of judged) {
    if (hasNothingToJudge(limit, { candidate, cluster })) continue;
    const why = whyUnmeasured(limit, { candidate, cluster });
    if (why !== undefined) return `${limit.text} will fail for ${candidate.label}: ${why}.`;
  }
  return undefined;
}

/**
 * Warns if the faults end before a time limit does. A subject that needs longer than the faults last then
 * fails, even if it would have met the limit.
 */
function describeTooShortFaults(limit: Threshold, planned: PlannedTrials): string | undefined {
  const words = metricNamed(limit.metric).timed?.words;
  const kind = words?.lastAsLongAs;
  if (!words || !kind) return undefined;
  const lengths = samplePlans(planned).flatMap((plan) =>
    findScoredFaults(plan, limit.tags.phase)[kind].map(({ from, until }) => until - from),
  );
  if (lengths.length === 0 || greatest(lengths) >= limit.value) return undefined;
  const longest = formatDurationAbbreviated(greatest(lengths));
  const wanted = formatDurationAbbreviated(limit.value);
  return `${limit.text} allows more time than the ${kind} last (at most ${longest}), so a detector that needs more than ${longest} cannot pass. To test the limit itself, ${words.lengthen(wanted)}.`;
}

/** The wording for each kind of sample: its unit, what an empty sample means, and how to get a sample. */
const SAMPLE_WORDING: Readonly<Record<keyof PlannedSample, { unit: string; none: string; fix: string }>> = {
  observedTime: {
    unit: 'without a false positive',
    none: 'no live node is observed',
    fix: 'Score a phase in which nodes are up',
  },
  crashes: { unit: 'crashes', none: 'no node crashes', fix: 'Add a crash' },
  restarts: {
    unit: 'restarts',
    none: 'no crashed node restarts',
    fix: 'Add a threshold on `undetected`, set `for` on a crash',
  },
  partitions: { unit: 'partitions', none: 'no link is partitioned', fix: 'Add a partition' },
  stalls: { unit: 'stalls', none: 'no node pauses or stalls', fix: 'Add a pause or a stall' },
  blocks: { unit: 'independent time blocks', none: 'no time is scored', fix: 'Score a phase' },
};

function describeTooSmallSample(
  limit: Threshold & Placed,
  sample: PlannedSample,
  { trials: planned, planOf }: PlannedTrials,
): string | undefined {
  const needs = metricNamed(limit.metric).needs?.(limit);
  if (!needs) return undefined;
  const { of, least } = needs;
  const amountPlanned = sample[of];
  if (amountPlanned >= (least ?? 1)) return undefined;
  const { unit, none, fix } = SAMPLE_WORDING[of];
  if (amountPlanned === 0) {
    const what = least === undefined ? 'has nothing to count' : 'cannot be decided';
    const where = limit.tags.phase === undefined ? 'in scored time' : `in phase ${limit.tags.phase}`;
    return `${limit.text} ${what}: ${none} ${where}. ${fix}, or remove the threshold.`;
  }
  if (least === undefined) return undefined;
  const amount = of === 'observedTime' ? showLinkTime : round;
  const trials = Math.ceil((planned.length * least) / amountPlanned - 1e-9);
  const more =
    trials > MAX_TRIALS
      ? `That would take more than ${MAX_TRIALS} trials, so make the phases longer.`
      : `Run it with --observe ${formatScoredTime(trials, scoredTime(planOf(planned[0]!).phases))}.`;
  return `${limit.text} needs ${amount(Math.ceil(least))} ${unit}; this run has ${amount(Math.floor(amountPlanned))}. ${more}`;
}

/** The largest number of trials that one scenario may run. */
export const MAX_TRIALS = 1_000_000;

const UNITS = [
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
  ['ms', 1],
] as const;

/** Formats the scored time of a number of trials, rounded up to two significant digits. */
function formatScoredTime(trials: number, scored: Ms): string {
  const wanted = trials * scored;
  const [unit, size] = UNITS.find((candidateUnit) => wanted >= candidateUnit[1]) ?? UNITS.at(-1)!;
  const inUnit = wanted / size;
  const step = 10 ** Math.max(-1, Math.floor(Math.log10(inUnit)) - 1);
  return `${Number((Math.ceil(inUnit / step - 1e-9) * step).toPrecision(6))}${unit}`;
}

function describeExpectationProblem(
  expectation: Expectation & Placed,
  { trials, planOf }: PlannedTrials,
): string | undefined {
  const { opinion, nodes, text } = expectation;
  const isInSome = (test: (plan: TrialPlan) => boolean): boolean =>
    trials.slice(0, MAX_SEARCHED_PLANS).some((index) => test(planOf(index)));
  if (opinion === 'suspect') {
    const healthy = nodes.find((node) => !isInSome((plan) => isAffected(plan, node, expectation.until)));
    if (healthy === undefined) return undefined;
    return `"${text}" expects a false positive: no fault affects ${healthy} by then. Add a crash, pause or partition.`;
  }
  const dead = nodes.find((node) => isInSome((plan) => isDown(plan, node, expectation)));
  if (dead === undefined) return undefined;
  return `"${text}" cannot pass: ${dead} is down for that entire period. Shorten its crash, or remove it from \`nodes\`.`;
}

/** Returns whether a fault that begins before `until` affects a node, its links or its observers. */
function isAffected({ faultEvents, links }: TrialPlan, node: NodeId, until: number): boolean {
  const outgoing = links.filter(({ from }) => from === node);
  const names = new Set(outgoing.map(linkName));
  return faultEvents.some(({ effect, from }) => {
    if (from >= until) return false;
    if (strikesLinks(effect)) return effect.links.some((link) => names.has(linkName(link)));
    return strikesHost(effect) || effect.node === node || outgoing.some(({ to }) => to === effect.node);
  });
}

function isDown({ faultEvents }: TrialPlan, node: NodeId, { from: due, until: over }: Expectation): boolean {
  return faultEvents.some(
    ({ effect, from, until }) => nodeCrashedBy(effect) === node && from <= due && until >= over,
  );
}

/** The number of trial plans that are sampled. Plans differ only by chance, so a sample is enough. */
const MAX_SAMPLED_PLANS = 100;
/**
 * The number of trial plans that are searched for a fault. It is higher, because a random fault may occur in
 * few plans.
 */
const MAX_SEARCHED_PLANS = 1000;
/**
 * The number of heartbeat intervals after an excused pause or partition that are not counted as observed
 * time.
 */
const GRACE_INTERVALS = 2;

/**
 * Estimates how much data the planned trials will yield: observed time, crashes, partitions and so on.
 * @param phase Restricts the estimate to one phase. By default, all scored phases count.
 */
export function plannedSample(planned: PlannedTrials, phase?: string): PlannedSample {
  const { trials } = planned;
  const parts = samplePlans(planned).map((plan) => measurePlannedTrial(plan, phase));
  const extrapolate = (of: keyof PlannedSample): number =>
    (sumBy(parts, (part) => part[of]) * trials.length) / parts.length;
  return {
    observedTime: extrapolate('observedTime'),
    crashes: extrapolate('crashes'),
    restarts: extrapolate('restarts'),
    partitions: extrapolate('partitions'),
    stalls: extrapolate('stalls'),
    blocks: extrapolate('blocks'),
  };
}

function samplePlans({ trials, planOf }: PlannedTrials): TrialPlan[] {
  const step = Math.max(1, trials.length / MAX_SAMPLED_PLANS);
  return Array.from({ length: Math.min(trials.length, MAX_SAMPLED_PLANS) }, (_, i) =>
    planOf(trials[Math.floor(i * step)]!),
  );
}

function findScoredSpans(plan: TrialPlan, phase: string | undefined): Span[] {
  return union(
    plan.phases
      .filter(({ name, score }) => score && (phase === undefined || name === phase))
      .map(({ from, until }) => ({ from, until })),
  );
}

/**
 * Returns the faults that begin in scored time: the crashes that an observer can detect, and the partitions
 * of each link.
 */
function findScoredFaults(
  plan: TrialPlan,
  phase: string | undefined,
): Record<'crashes' | 'partitions', Span[]> {
  const scored = findScoredSpans(plan, phase);
  const isScored = (at: Ms): boolean => scored.some(({ from, until }) => from <= at && at < until);
  const downs = findDownSpans(plan);
  const isUp = (node: NodeId, at: Ms): boolean =>
    !(downs.get(node) ?? []).some(({ from, until }) => from <= at && at < until);
  const crashes = [...downs].flatMap(([node, spans]) => {
    const watchers = plan.links.filter((link) => link.from === node);
    return spans.filter(({ from }) => isScored(from) && watchers.some(({ to }) => isUp(to, from)));
  });
  return {
    crashes,
    partitions: [...findPartitionSpans(plan).values()].flat().filter(({ from }) => isScored(from)),
  };
}

function measurePlannedTrial(plan: TrialPlan, phase: string | undefined): PlannedSample {
  const scored = findScoredSpans(plan, phase);
  const { crashes, partitions: scoredPartitions } = findScoredFaults(plan, phase);
  const downs = findDownSpans(plan);
  const partitionsByLink = findPartitionSpans(plan);
  // Overlapping partitions of several links count as a single partition.
  const partitions = union([...partitionsByLink.values()].flat());
  const stalls = plan.faultEvents.filter(
    ({ effect }) => strikesHost(effect) || nodeStalledBy(effect) !== undefined,
  );
  const length = blockLength(plan);
  const observedOnLinks = sumBy(plan.links, (link) =>
    total(
      intersection(findObservedSpans(plan, link, downs, partitionsByLink.get(linkName(link)) ?? []), scored),
    ),
  );
  // The leader is not known before the run, so the time is scaled by the fraction of links that are
  // monitored.
  const pairs = watchingPairs(plan);
  return {
    observedTime: pairs === undefined ? observedOnLinks : (observedOnLinks * pairs) / plan.links.length,
    crashes: crashes.length,
    restarts: crashes.filter(({ until }) => until < plan.end).length,
    partitions: new Set(scoredPartitions.map(({ from }) => lastStartedIndex(partitions, from))).size,
    stalls: stalls.filter(({ from, until }) => scored.some((span) => from < span.until && until > span.from))
      .length,
    blocks: sumBy(scored, ({ from, until }) => Math.max(1, Math.floor((until - from) / length))),
  };
}

/** Returns the spans in which each node is down. */
function findDownSpans({ faultEvents, end }: TrialPlan): Map<NodeId, Span[]> {
  const downs = new Map<NodeId, Span[]>();
  for (const { effect, from, until } of faultEvents) {
    const node = nodeCrashedBy(effect);
    if (node === undefined) continue;
    downs.set(node, [...(downs.get(node) ?? []), { from, until: Math.min(until, end) }]);
  }
  return downs;
}

/** Returns the spans in which each link is partitioned, by link name. */
function findPartitionSpans({ faultEvents, end }: TrialPlan): Map<string, Span[]> {
  const partitions = new Map<string, Span[]>();
  for (const { effect, from, until } of faultEvents) {
    for (const name of linksCutBy(effect).map(linkName)) {
      const spans = partitions.get(name) ?? [];
      partitions.set(name, spans);
      spans.push({ from, until: Math.min(until, end) });
    }
  }
  return new Map([...partitions].map(([name, spans]) => [name, union(spans)]));
}

/**
 * Returns the spans in which a suspicion on a link would be a false positive: both nodes are up and warmed
 * up, and the `truth` policy expects trust.
 */
function findObservedSpans(
  { scenario, faultEvents, end }: TrialPlan,
  { from: sender, to: observer }: { readonly from: NodeId; readonly to: NodeId },
  downs: ReadonlyMap<NodeId, readonly Span[]>,
  partitions: readonly Span[],
): Span[] {
  const { heartbeat, truth, rewarm = 20 * heartbeat.interval } = scenario;
  const extend = (spans: readonly Span[], by: Ms): Span[] =>
    spans.map(({ from, until }) => ({ from, until: until + by }));
  // On average, a restarted node sends its first heartbeat after half an interval.
  const senderDown = extend(downs.get(sender) ?? [], rewarm + heartbeat.interval / 2);
  const observerDown = extend(downs.get(observer) ?? [], rewarm);
  const stalls = faultEvents.flatMap(({ effect, from, until }) =>
    nodeStalledBy(effect) === sender ? { from, until } : [],
  );
  const excused = [
    ...(truth.partitioned === 'suspect' ? partitions : []),
    ...(truth.paused === 'suspect' ? stalls : []),
  ];
  const excluded = union([
    ...senderDown,
    ...observerDown,
    ...extend(excused, GRACE_INTERVALS * heartbeat.interval),
  ]);
  return difference([{ from: 0, until: end }], excluded);
}

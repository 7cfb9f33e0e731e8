/** Cuts the timeline that reports draw out of a trial. */
import { getCrashedNode, getStalledNode, targetsLinks } from '../../../../base/effects.ts';
import type { Candidate } from '../../../../base/model/candidate.ts';
import { linkName, type Ms } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import type {
  CheckMoment,
  TimelineFault,
  TimelineLane,
  TrialTimeline,
} from '../../../../base/result/timeline.ts';
import { unique } from '../../../../base/stats/arrays.ts';
import { getTrialNumber } from '../../../../base/trial-number.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { formatPercent, roundToMicroseconds } from '../../../../base/util/units.ts';
import { getTrialLookups } from '../../../../trace/lookups.ts';
import { mergeSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { listCountedFalsePositives } from '../../trial/counted-false-positives.ts';
import type { ObserverPeerPair } from '../../trial/pairs.ts';
import { isCandidateInTrial } from '../../trial.ts';
import { flattenStates, MAX_MERGED_GAP_MS, sortByFaultCount } from '../description.ts';
import type { ScoredPairs } from './scored-pairs.ts';
import { awaitsFirstHeartbeat, classifySuspicion, isFaulty } from './suspicions.ts';

/** How many lanes a timeline has at most, and up to how many heartbeats in each it has the whole trial. */
const LIMITS = {
  live: { lanes: 12, heartbeats: 3000 },
  simulated: { lanes: 6, heartbeats: 200 },
} as const;
/** A part of a trial has this many heartbeat intervals before its event, and after it. */
const MARGIN_INTERVALS = 30;
/** A timeline has only the start of a longer event, such as a suspicion that never ends. */
const MAX_EVENT_INTERVALS = 300;

function getLimits({ cluster }: RecordedTrial) {
  return cluster === 'live' ? LIMITS.live : LIMITS.simulated;
}

export function isDrawnWhole(trial: RecordedTrial): boolean {
  return trial.end.end / trial.plan.scenario.heartbeat.interval <= getLimits(trial).heartbeats;
}

/**
 * Builds a timeline around the first of the moments. Without one, it shows the first crash, or else the first
 * false positive.
 * @param moments all of one configuration, which is then the only one that is drawn
 */
export function buildTrialTimeline(
  scored: ScoredPairs,
  candidates: readonly Candidate[],
  moments: readonly CheckMoment[],
): TrialTimeline {
  const { trial } = scored;
  const rows = [...candidates.entries()].filter(
    ([, candidate]) =>
      isCandidateInTrial(trial, candidate) && moments.every(({ row }) => row === candidate.label),
  );
  const pairsByLink = Map.groupBy(scored.pairs, ({ observation }) => linkName(observation.link));
  const links = unique([
    ...moments.map(({ peer, observer }) => linkName({ from: peer, to: observer })),
    ...sortByFaultCount(trial, scored.pairs).map(({ observation }) => linkName(observation.link)),
  ])
    .slice(0, getLimits(trial).lanes)
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .map((link) => pairsByLink.get(link)!);
  const lanes = links.map((pairs) => buildLane(scored, pairs, rows));
  const period = choosePeriod(trial, moments[0] ?? findFirstEvent(lanes, trial.plan.scenario.warmup));
  const isInPeriod = ({ from, until }: TimeSpan): boolean => from <= period.until && until >= period.from;
  const selectTimes = (times: Float64Array): Ms[] =>
    Array.from(
      times.filter((at) => at >= period.from && at <= period.until),
      roundToMicroseconds,
    );
  return {
    trial: getTrialNumber(trial.plan),
    warmup: trial.plan.scenario.warmup,
    length: trial.end.end,
    ...period,
    rows: rows.map(([, { label }]) => label),
    lanes: lanes.map((lane, i) => ({
      ...lane,
      peerStates: lane.peerStates.filter(isInPeriod),
      observerStates: lane.observerStates.filter(isInPeriod),
      suspicions: lane.suspicions.filter(isInPeriod),
      arrived: links[i]!.flatMap(({ observation }) => selectTimes(observation.heard.at)),
      lost: links[i]!.flatMap(({ observation }) => selectTimes(observation.lost.sentAt)),
    })),
    lanesLeftOut: pairsByLink.size + (trial.quietPairs ?? 0) - lanes.length,
    faults: listFaults(trial, lanes, period),
    moments,
  };
}

type LaneEvents = Omit<TimelineLane, 'arrived' | 'lost'>;

/** @param pairs the pairs of one link: one for each life of its observer */
function buildLane(
  { trial, scoreOf }: ScoredPairs,
  pairs: readonly ObserverPeerPair[],
  rows: readonly (readonly [index: number, Candidate])[],
): LaneEvents {
  const { observation, truth } = pairs[0]!;
  const { end } = trial.end;
  const peerStates = flattenStates(end, [
    { state: 'up', spans: truth.lives },
    { state: 'stalled', spans: truth.senderStalls },
    { state: 'cut', spans: truth.blocked },
  ]).filter(isFaulty);
  const stalls = [...truth.observerStalls, ...pairs.flatMap((pair) => pair.observation.stalls)];
  const observerStates = flattenStates(end, [
    { state: 'up', spans: getTrialLookups(trial).node(observation.link.to).lives },
    { state: 'stalled', spans: mergeSpans(stalls) },
  ]).filter(isFaulty);
  const suspicions = rows.flatMap(([index, { label }]) =>
    pairs.flatMap((pair) => {
      const { opinion, score } = scoreOf(index, pair)!;
      const falsePositives = listCountedFalsePositives(score).map(({ at, until }) => ({ from: at, until }));
      return opinion
        .spans('suspect', pair.observation.from, Math.min(end, pair.observation.until))
        .flatMap((span) => classifySuspicion(label, span, peerStates, falsePositives))
        .filter((suspicion) => !awaitsFirstHeartbeat(suspicion, pair.observation.from));
    }),
  );
  return {
    peer: observation.link.from,
    observer: observation.link.to,
    peerStates,
    observerStates,
    suspicions,
  };
}

function findFirstEvent(lanes: readonly LaneEvents[], warmup: Ms): TimeSpan {
  const findFirst = (spans: readonly TimeSpan[]): Ms | undefined =>
    spans
      .map(({ from }) => from)
      .filter((from) => from >= warmup)
      .sort((a, b) => a - b)[0];
  const from =
    findFirst(lanes.flatMap(({ peerStates }) => peerStates.filter(({ state }) => state === 'down'))) ??
    findFirst(
      lanes.flatMap(({ suspicions }) => suspicions.filter(({ kind }) => kind === 'false positive')),
    ) ??
    warmup;
  const detections = lanes.flatMap(({ suspicions }) =>
    suspicions.filter((suspicion) => suspicion.kind === 'detection' && suspicion.crashedAt === from),
  );
  return { from, until: Math.max(from, ...detections.map((detection) => detection.from)) };
}

function choosePeriod(trial: RecordedTrial, event: TimeSpan): TimeSpan {
  const { end } = trial.end;
  if (isDrawnWhole(trial)) return { from: 0, until: end };
  const { interval } = trial.plan.scenario.heartbeat;
  const eventEnd = Math.min(event.until, event.from + MAX_EVENT_INTERVALS * interval);
  return {
    from: Math.max(0, Math.floor(event.from - MARGIN_INTERVALS * interval)),
    until: Math.min(end, Math.ceil(eventEnd + MARGIN_INTERVALS * interval)),
  };
}

/** A fault that meets several lanes at once is listed once. */
function listFaults(trial: RecordedTrial, lanes: readonly LaneEvents[], period: TimeSpan): TimelineFault[] {
  const faults = lanes.flatMap((lane) => listLaneFaults(trial, lane, period));
  const same = Map.groupBy(faults, ({ name, strength, plannedFrom }) => `${name} ${strength} ${plannedFrom}`);
  return [...same.values()]
    .map((group) => {
      const { name, strength, from, until } = group[0]!;
      return { name, strength, peers: unique(group.map(({ peer }) => peer)), from, until };
    })
    .sort((a, b) => a.from - b.from);
}

interface LaneFault extends Omit<TimelineFault, 'peers'> {
  readonly peer: string;
  readonly plannedFrom: Ms;
}

/** Joins the events of a fault that follow each other, such as the steps of a ramp. */
function listLaneFaults(trial: RecordedTrial, { peer, observer }: LaneEvents, period: TimeSpan): LaneFault[] {
  const faults: LaneFault[] = [];
  for (const { faultEvent, began, ended } of getTrialLookups(trial).affecting({ from: peer, to: observer })) {
    const { fault: name, effect, from: plannedFrom } = trial.plan.faultEvents[faultEvent]!;
    const [from] = began;
    const [, until] = ended;
    const isState = getCrashedNode(effect) !== undefined || getStalledNode(effect) !== undefined;
    if (isState || from > period.until || until < period.from) continue;
    const strength = describeStrength(effect);
    const index = faults.findLastIndex(
      (other) => other.name === name && Math.abs(from - other.until) <= MAX_MERGED_GAP_MS,
    );
    const before = faults[index];
    if (before) faults[index] = { ...before, strength: before.strength === strength ? strength : '', until };
    else faults.push({ name, strength, peer, plannedFrom, from, until });
  }
  return faults;
}

function describeStrength(effect: FaultEffect): string {
  if (!targetsLinks(effect)) return '';
  const { loss, delay, jitter, rate } = effect.impairment;
  return [
    ...(loss ? [formatPercent(loss)] : []),
    ...(delay ? [formatDurationSpaced(delay)] : []),
    ...(jitter ? [`± ${formatDurationSpaced(jitter)}`] : []),
    ...(rate ? [`${rate} kB/s`] : []),
  ].join(' ');
}

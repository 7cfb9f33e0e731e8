/**
 * Defines the tolerated pause: how long a sender may pause just before a heartbeat, without being suspected.
 * It is the time from that heartbeat's arrival to the deadline, with the delay and the jitter that it had.
 */

import { causesRetransmissions, targetsLinks } from '../../../base/effects.ts';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { listLegs } from '../../../base/model/exchange.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { findLastStartedSpanIndex, sumBy, unique } from '../../../base/stats/arrays.ts';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import type { FreshHeartbeats } from '../../../candidates/replay/fresh.ts';
import { limitSilenceOfPause, type Watcher } from '../../../catalogue/systems/model/watcher.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { buildImpairmentHistory, getSimulatedBaseDelay } from '../delivery/expected.ts';

export const TOLERATED_PAUSE_QUANTILE = 0.01;

/** The smallest change in a heartbeat's delay that is not noise. Timers count whole milliseconds. */
const TIMER_RESOLUTION_MS: Ms = 1;
/** The longest delay that a live link is assumed to have without faults. A judgement call. */
const MAX_LIVE_BASE_DELAY_MS: Ms = 20;
/**
 * The standard deviations above the median up to which a random latency counts as ordinary. One delay in
 * 1,000 is longer, which is too few to move the 1st percentile of the tolerated pause.
 */
const MAX_DELAY_DEVIATIONS = 3.1;

/** The longest delay that a link's latency explains, for the heartbeats that are sent at or after `from`. */
export interface OrdinaryDelayLimit {
  readonly from: Ms;
  readonly maxDelay: Ms;
}

/**
 * Returns the limits on the delay, above which a heartbeat must have been retransmitted, held, reordered or
 * left waiting by a paused node. The list is empty if none of that can happen on the link.
 */
export function listOrdinaryDelayLimits(trial: RecordedTrial, link: Link): OrdinaryDelayLimit[] {
  const legs = listLegs(trial.plan.scenario.heartbeat, link);
  if (!legs.some((leg) => canMessagesWait(trial, leg))) return [];
  const baseDelay = getSimulatedBaseDelay(trial)?.most ?? MAX_LIVE_BASE_DELAY_MS;
  const stagesByLeg = legs.map((leg) => buildImpairmentHistory(trial, leg).stages);
  const starts = unique(stagesByLeg.flat().map(({ from }) => from)).sort((a, b) => a - b);
  return starts.map((from) => ({
    from,
    maxDelay: sumBy(
      stagesByLeg,
      (stages) => baseDelay + findMaxLatency(stages[findLastStartedSpanIndex(stages, from)]!.impairment),
    ),
  }));
}

function canMessagesWait(trial: RecordedTrial, link: Link): boolean {
  const { faultEvents, scenario } = trial.plan;
  const { transport } = scenario.heartbeat;
  const lookups = getTrialLookups(trial);
  const canMakeWait = (impairment: LinkImpairment): boolean =>
    // On a stream, any impairment counts, because a heartbeat also waits behind one whose delay was longer.
    transport === 'stream' ||
    impairment.cut === 'hold' ||
    causesRetransmissions(impairment, transport) ||
    (impairment.draws ?? []).some(({ adds, share }) => adds === 'delay' && share < 1);
  const hasWaits = lookups.impairment(link).some(({ faultEvent }) => {
    const { effect } = faultEvents[faultEvent]!;
    return targetsLinks(effect) && canMakeWait(effect.impairment);
  });
  return hasWaits || lookups.node(link.to).stalls.length > 0;
}

function findMaxLatency({ cut, delay = 0, jitter = 0, rate, draws = [] }: LinkImpairment): Ms {
  if (rate !== undefined && cut === undefined) return Number.POSITIVE_INFINITY;
  const laws = draws.filter(({ adds, share }) => adds === 'delay' && share === 1);
  return delay + jitter + sumBy(laws, ({ law }) => parseDistribution(law).ofNormal(MAX_DELAY_DEVIATIONS));
}

type Heartbeats = Pick<FreshHeartbeats, 'at' | 'seq' | 'sentAt' | 'overtaken'>;

interface Transit {
  readonly sentAt: Ms;
  readonly at: Ms;
}

/**
 * Returns a function that gives the *punctual arrival* after each heartbeat: when the next one would have
 * arrived if it had been sent on time. That is NaN if it was lost or had to wait, because the metric assumes
 * that nothing else goes wrong during a pause.
 * @param interval the longest time between two heartbeats that are sent on time
 */
export function createPunctualArrivalFinder(
  heartbeats: Heartbeats,
  interval: Ms,
  limits: readonly OrdinaryDelayLimit[],
): (row: number) => Ms {
  const { at, seq, sentAt } = heartbeats;
  const overtakenBySeq = indexOvertakenHeartbeats(heartbeats);
  const findNext = (row: number): Transit | undefined => {
    if (row + 1 >= seq.length) return undefined;
    if (seq[row + 1] === seq[row]! + 1) return { sentAt: sentAt[row + 1]!, at: at[row + 1]! };
    // Match the overtaken heartbeat by its send time too, because a restarted sender reuses its sequence
    // numbers.
    const isBetween = (late: Transit): boolean =>
      sentAt[row]! < late.sentAt && late.sentAt < sentAt[row + 1]!;
    return overtakenBySeq.get(seq[row]! + 1)?.find(isBetween);
  };
  return (row) => {
    const next = findNext(row);
    if (!next) return Number.NaN;
    const delay = next.at - next.sentAt;
    const limit = limits[findLastStartedSpanIndex(limits, next.sentAt)];
    if (limit && delay > limit.maxDelay) return Number.NaN;
    const arrival = Math.min(next.sentAt, sentAt[row]! + interval) + delay;
    const steadyArrival = at[row]! + interval;
    return Math.abs(arrival - steadyArrival) < TIMER_RESOLUTION_MS ? steadyArrival : arrival;
  };
}

/**
 * Returns the send and arrival times of overtaken heartbeats, by sequence number. Jitter alone can let a
 * heartbeat overtake the one before it, whose delay still counts.
 */
function indexOvertakenHeartbeats({ at, sentAt, overtaken }: Heartbeats): Map<number, Transit[]> {
  const bySeq = new Map<number, Transit[]>();
  overtaken?.seq.forEach((seq, i) => {
    const row = overtaken.before[i]!;
    const transit = {
      sentAt: sentAt[row]! - overtaken.sentEarlier[i]!,
      at: at[row]! - overtaken.arrivedEarlier[i]!,
    };
    bySeq.set(seq, [...(bySeq.get(seq) ?? []), transit]);
  });
  return bySeq;
}

/** Returns by when a paused peer must resume, given its last reply and the deadline after it. */
export function limitPauseDeadline(
  watcher: Pick<Watcher, 'params' | 'interval' | 'roundTrip'>,
  { at, sentAt }: Transit,
  deadline: Ms,
): Ms {
  const timeout = deadline - at;
  const limited = limitSilenceOfPause(watcher, timeout, at - sentAt);
  return limited < timeout ? at + limited : deadline;
}

/**
 * Returns how long the sender can pause before its next heartbeat, without being suspected.
 * @param punctualArrival when that heartbeat would arrive if sent on time
 */
export function computeToleratedPause(deadline: Ms, punctualArrival: Ms): Ms {
  return Math.max(0, deadline - punctualArrival);
}

/**
 * The allowance: how long a subject may keep suspecting a peer that is up and reachable again. No single
 * constant fits all subjects. A detector can trust a peer as soon as heartbeats arrive, whereas SWIM waits
 * for its next reconnect.
 */

import { targetsLinks } from '../../../base/effects.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { lowerBound } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { hidesHeartbeats } from '../../../base/subject.ts';
import type { FreshHeartbeats } from '../../../candidates/replay/fresh.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

/**
 * The time that a subject has to trust a recovered peer again. An allowance can have two limits: one counts
 * from the peer's recovery, and the other from its first heartbeat. The earlier limit applies.
 */
export interface Allowance {
  /**
   * The limit that counts from the first heartbeat that arrives after the peer recovered. The limit is
   * reached when `time` has passed and `heartbeats` more heartbeats have arrived.
   */
  readonly afterFirstHeartbeat?: { readonly time: Ms; readonly heartbeats: number };
  /** A time limit that starts when the peer is up and reachable again. */
  readonly afterRecovery?: Ms;
  /**
   * Set if flatline has only estimated `afterRecovery`, which may be too short. A suspicion that outlasts the
   * estimate then counts as a false positive only if it never ends, or outlasts this limit too.
   */
  readonly estimateLimit?: Ms;
}

/** A protocol that declares no allowance may take this many times the estimated one. A judgement call. */
export const ESTIMATE_FACTOR = 5;

/**
 * A detector must trust a recovered peer again within this many heartbeats after its probation. A judgement
 * call, which leaves room for a probation that a loss restarts.
 */
const DETECTOR_ALLOWANCE_HEARTBEATS = 5;

/**
 * Returns how long a detector may keep suspecting a recovered peer after its first heartbeat, both as a time and
 * in heartbeats.
 * @param probation the result of `measureProbation`
 */
export function defaultDetectorAllowance(
  interval: Ms,
  probation = 0,
): Required<Allowance>['afterFirstHeartbeat'] {
  const heartbeats = DETECTOR_ALLOWANCE_HEARTBEATS + probation;
  return { time: heartbeats * interval, heartbeats };
}

/** Returns a pair's context with the allowance of a detector that has a probation, unless the scenario sets one. */
export function allowProbation<
  View extends { readonly truth: { readonly allowance?: Allowance | undefined }; readonly interval: Ms },
>(view: View, probation: number): View {
  const { truth, interval } = view;
  if (probation === 0 || !truth.allowance?.afterFirstHeartbeat?.heartbeats) return view;
  const allowance = {
    ...truth.allowance,
    afterFirstHeartbeat: defaultDetectorAllowance(interval, probation),
  };
  return { ...view, truth: { ...truth, allowance } };
}

/**
 * The allowance of a protocol or system grows by this many times the longest delay that a fault adds to a
 * link. A judgement call: trusting a peer again may take this many one-way messages, for connecting, a
 * handshake and several hops of gossip.
 */
const READMISSION_TRIPS = 20;

/**
 * Returns the allowance for the subject of a trial, or undefined if the time that the subject needs to trust
 * a peer again is unknown.
 */
export const resolveAllowance: (plan: TrialPlan) => Allowance | undefined = memoizeWeak((plan: TrialPlan) => {
  const { scenario, pattern } = plan;
  const override = scenario.truth.allowance ?? scenario.recoveryLimit;
  const patternAllowance =
    pattern?.allowance === undefined
      ? undefined
      : pattern.allowance.duration + READMISSION_TRIPS * findLongestFaultDelay(plan);
  // The estimate for a real system rests on no knowledge of its timers, so it gives no limit.
  const factor = pattern?.kind === 'protocol' ? ESTIMATE_FACTOR : Number.POSITIVE_INFINITY;
  const withLimit = (afterRecovery: Ms): Allowance => ({
    afterRecovery,
    ...(pattern?.allowance?.isEstimate && { estimateLimit: factor * afterRecovery }),
  });
  // A protocol or system that makes its own decisions does not report which heartbeats it received, so only a
  // time limit can apply.
  if (hidesHeartbeats(pattern)) {
    if (override !== undefined) return { afterRecovery: override };
    return patternAllowance === undefined ? undefined : withLimit(patternAllowance);
  }
  const afterFirstHeartbeat =
    override === undefined
      ? defaultDetectorAllowance(scenario.heartbeat.interval)
      : { time: override, heartbeats: 0 };
  if (patternAllowance === undefined) return { afterFirstHeartbeat };
  // A broken protocol may never deliver a first heartbeat, so the allowance also needs a limit that counts
  // from the peer's recovery.
  return { afterFirstHeartbeat, ...withLimit(patternAllowance + afterFirstHeartbeat.time) };
});

/** Returns the longest one-way delay, including jitter, that any fault adds to a link. */
function findLongestFaultDelay({ faultEvents }: TrialPlan): Ms {
  let longest = 0;
  for (const { effect } of faultEvents) {
    if (!targetsLinks(effect)) continue;
    const { delay = 0, jitter = 0 } = effect.impairment;
    longest = Math.max(longest, delay + jitter);
  }
  return longest;
}

/** Returns the time at which an allowance that starts at `recoveredAt` ends, or Infinity if it never ends. */
export function computeAllowanceEnd(
  { afterFirstHeartbeat, afterRecovery = Number.POSITIVE_INFINITY }: Allowance,
  { at, sentAt }: Pick<FreshHeartbeats, 'at' | 'sentAt'>,
  recoveredAt: Ms,
): Ms {
  if (!afterFirstHeartbeat) return recoveredAt + afterRecovery;
  // Skip heartbeats that were sent before the recovery: a backlog says nothing about the peer's current
  // state.
  const first = Math.max(lowerBound(at, recoveredAt), lowerBound(sentAt, recoveredAt));
  const lastArrival = at[first + afterFirstHeartbeat.heartbeats];
  if (lastArrival === undefined) return recoveredAt + afterRecovery;
  return Math.min(recoveredAt + afterRecovery, Math.max(at[first]! + afterFirstHeartbeat.time, lastArrival));
}

/** The limit if neither a model nor a setting suggests an allowance. A judgement call. */
export const FALLBACK_LIMIT_MS: Ms = 30_000;

/** Returns the allowance that the system's timing suggests, or else that of the scenario. */
export function getSystemAllowance({ plan: { pattern, scenario } }: RecordedTrial): Ms {
  return pattern?.allowance?.duration ?? scenario.truth.allowance ?? FALLBACK_LIMIT_MS;
}

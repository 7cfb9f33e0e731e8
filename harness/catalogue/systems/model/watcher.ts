/** Finds the timeouts that a detector sets after regular heartbeats, be it a plain one or part of a model. */

import { findRetryDelay } from '../../../../detectors/missed.ts';
import { WITHOUT_CHANCE } from '../../../../detectors/wrappers/index.ts';
import { parseFirstProbes, parseReplyWait } from '../../../../detectors/wrappers/slow-link.ts';
import type { Detector, DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { type HeartbeatExchange, pickExchange } from '../../../base/model/exchange.ts';
import { type DelayQuantiles, delayAt } from '../../../base/stats/delays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { probeLastTimeout } from '../../../base/timeout-probe.ts';
import type { ModelledDetectorSpec, SystemDetectorModel } from './define.ts';
import { getModelDetectorDefinition, MAX_WINDOW_HEARTBEATS, parseModelParams } from './modelled-detector.ts';
import type { RandomSource } from './random-timing.ts';

/** A detector, and the heartbeats that it gets. */
export interface Watcher extends HeartbeatExchange {
  readonly interval: Ms;
  readonly definition: DetectorDefinition;
  /** The parsed parameters, with those of its wrappers. */
  readonly params: Record<string, unknown>;
  /** The number of heartbeats after which its timeout has settled. */
  readonly settlesAfter: number;
}

/** @param spec the model's observer, or its lease holder */
export function toWatcher(
  model: SystemDetectorModel,
  spec: ModelledDetectorSpec & { readonly interval: Ms } = model,
): Watcher {
  return {
    interval: spec.interval,
    ...pickExchange(model),
    definition: getModelDetectorDefinition(spec),
    params: parseModelParams(spec),
    settlesAfter: MAX_WINDOW_HEARTBEATS,
  };
}

/**
 * Some detectors count periods without a heartbeat, so their timeout depends on when a period starts. These
 * are the start offsets to try, as fractions of a period.
 */
const PHASES = [...Array.from({ length: 8 }, (_, i) => i / 8), 1 - 1e-6];

const PHASE_BISECTION_STEPS = 12;

/**
 * Returns the phases to try, which must include both extremes. The timeout of a detector with a periodic check of its
 * own jumps from one to the other at some phase.
 */
const listPhases = memoizeWeak((watcher: Watcher): readonly number[] => {
  if (isStateless(watcher)) return PHASES;
  const probe = (phase: number): Ms => probeTimeout(watcher, phase % 1, 0);
  const steps = PHASES.slice(0, -1);
  const timeouts = steps.map(probe);
  const jumps = timeouts.map((timeout, i) => Math.abs(timeouts[(i + 1) % steps.length]! - timeout));
  const largest = Math.max(...jumps);
  if (!(largest > 0)) return [0];
  const index = jumps.indexOf(largest);
  let before = steps[index]!;
  let after = before + 1 / steps.length;
  for (let step = 0; step < PHASE_BISECTION_STEPS; step++) {
    const middle = (before + after) / 2;
    if (Math.abs(probe(middle) - timeouts[index]!) < largest / 2) before = middle;
    else after = middle;
  }
  return [...steps.map((step) => (after + step) % 1), before];
});

/** Whether the first heartbeat shows the timeout. A user's detector can have one of these names too. */
function isStateless({ definition, settlesAfter }: Watcher): boolean {
  return (
    ['fixed', 'missed'].includes(definition.name) &&
    settlesAfter <= MAX_WINDOW_HEARTBEATS &&
    !definition.isPolled
  );
}

/** The wrappers that need more than one heartbeat to show their effect, which is therefore calculated. */
const WITHOUT_SLOW_LINK = {
  replyWait: undefined,
  firstProbes: undefined,
  backdate: undefined,
  maxRoundTrip: undefined,
};

interface CalculatedParams {
  readonly check?: Ms;
  readonly keptDelay?: Ms;
  readonly randomDelay?: DelayQuantiles;
  readonly replyWait?: string;
  readonly firstProbes?: string;
  readonly backdate?: number;
  readonly minTimeout?: Ms;
}

/**
 * Returns a function that samples the silence that the detector tolerates after the arrival of a heartbeat. The
 * samples vary with how the detector's periods and checks are aligned with the heartbeats. Replies count however
 * late they are.
 */
export function createTimeoutSampler(watcher: Watcher, roundTrip: Ms = 0): (random: RandomSource) => Ms {
  const params: CalculatedParams = watcher.params;
  const { check, keptDelay, randomDelay, replyWait, firstProbes, backdate = 0, minTimeout } = params;
  const measured = watcher.roundTrip ? roundTrip : 0;
  const addedGap =
    (replyWait ? parseReplyWait(replyWait, watcher.interval)(measured) : 0) +
    (firstProbes ? parseFirstProbes(firstProbes)(measured) : 0);
  const timeouts = listPhases(watcher)
    .map((phase) => probeTimeout(watcher, phase, roundTrip))
    .sort((a, b) => a - b);
  const dependsOnPhase = timeouts.at(-1)! > timeouts[0]!;
  const byPhase = timeouts.map((delay, i) => ({ quantile: i / (timeouts.length - 1), delay }));
  return (random) => {
    const timeout = dependsOnPhase ? delayAt(byPhase, random()) : timeouts[0]!;
    const drawUpTo = (longest: Ms = 0): Ms => (longest > 0 ? random() * longest : 0);
    const shortened = timeout - backdate * measured - drawUpTo(addedGap);
    const lateness =
      drawUpTo(check) + (randomDelay ? delayAt(randomDelay, random()) : 0) + drawUpTo(keptDelay);
    return Math.max(shortened, Math.min(timeout, minTimeout ?? Number.NEGATIVE_INFINITY)) + lateness;
  };
}

export function withoutSlowLink(watcher: Watcher): Watcher {
  const params: Watcher['params'] = { ...watcher.params, ...WITHOUT_SLOW_LINK };
  // The sleeps after pings that time out need no slow link, so they stay in the timeout.
  const sleeps = getRetryDelay(watcher) * (Number(params['misses'] ?? 1) - 1);
  if (sleeps > 0) params['grace'] = Number(params['grace']) + sleeps;
  return { ...watcher, params };
}

/** Whether the timeout after a heartbeat may depend on how late that one, or an earlier one, was. */
export function canNoticeLateness(watcher: Watcher): boolean {
  return !isStateless(watcher) || Object.keys(WITHOUT_SLOW_LINK).some((name) => watcher.params[name]);
}

/** Creates the detector for heartbeats that all count. */
export function createDetectorWithoutChance(watcher: Watcher, phase: number): Detector {
  const { definition, interval, params, roundTrip } = watcher;
  // A sender that sleeps after a timeout needs it for its schedule.
  const answerTimeout = getRetryDelay(watcher) > 0 ? params['answerTimeout'] : undefined;
  const certain = { ...params, ...WITHOUT_CHANCE, answerTimeout, cutoff: undefined };
  return definition.create(certain, { interval, phase, roundTrip });
}

/** Creates the detector without the wrappers whose effect the sampler calculates. */
export function createBareDetector(watcher: Watcher, phase: number): Detector {
  return createDetectorWithoutChance(withoutSlowLink(watcher), phase);
}

/** Returns the timeout of the bare detector after regular heartbeats. */
export function probeTimeout(watcher: Watcher, phase: number, roundTrip: Ms): Ms {
  const { interval, settlesAfter } = watcher;
  const delay = watcher.roundTrip ? roundTrip : roundTrip / 2;
  // The phase of `missed` is that of the first heartbeat, and later ones have other phases unless the period equals
  // the interval, so they would miss the extremes.
  const isFirst = isStateless(watcher);
  const probed = isFirst ? { ...watcher, params: { ...watcher.params, rise: undefined } } : watcher;
  return probeLastTimeout(createBareDetector(probed, phase), {
    count: isFirst ? 1 : settlesAfter + 1,
    interval,
    arrivalOf: (seq) => seq * interval + delay,
  });
}

/** Returns the longest time that a heartbeat may take before a wrapper ignores it. */
export function getLongestAcceptedDelay(params: Watcher['params']): Ms {
  const { answerTimeout = Infinity, cutoff = Infinity }: { answerTimeout?: Ms; cutoff?: Ms } = params;
  return Math.min(answerTimeout, cutoff);
}

/**
 * Returns how many further heartbeats can arrive before the timeout. A heartbeat exactly at the deadline is
 * too late.
 */
export function countHeartbeatsWithin(silence: Ms, interval: Ms): number {
  return Math.ceil(silence / interval - 1e-9) - 1;
}

/** Returns how much later than on schedule a ping follows one that was lost. */
export function getRetryDelay(watcher: Watcher): Ms {
  return watcher.definition.name === 'missed' ? findRetryDelay(watcher.params, watcher) : 0;
}

/** Like `countHeartbeatsWithin`, for heartbeats that are all lost. */
export function countAttemptsWithin(silence: Ms, watcher: Watcher): number {
  const retryDelay = getRetryDelay(watcher);
  return countHeartbeatsWithin(silence + retryDelay, watcher.interval + retryDelay);
}

/**
 * Returns by when heartbeats that are held up must flow again, counted from the arrival of the last one. The last
 * heartbeat before the deadline must be in time, because all earlier ones are even later.
 * @param roundTrip that of the link
 */
export function limitSilenceOfBacklog(
  { params, interval, roundTrip: isPinged }: Pick<Watcher, 'params' | 'interval' | 'roundTrip'>,
  timeout: Ms,
  roundTrip: Ms,
): Ms {
  if (!Number.isFinite(timeout)) return timeout;
  const lastSent = countHeartbeatsWithin(timeout, interval) * interval;
  return Math.min(timeout, lastSent + getLongestAcceptedDelay(params) - roundTrip / (isPinged ? 1 : 2));
}

/** Pings queue up at a paused peer, whereas a one-way heartbeat is sent afresh when the pause ends. */
export const limitSilenceOfPause: typeof limitSilenceOfBacklog = (watcher, timeout, roundTrip) =>
  watcher.roundTrip ? limitSilenceOfBacklog(watcher, timeout, roundTrip) : timeout;

/** Likely causes of false positives: what triggered them, and where most of them happened. */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, median, sum } from '../../../base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import {
  type FailedCheckCause,
  type FailedCheckContext,
  type FalsePositiveInContext,
  MIN_FRACTION_EXPLAINED_BY_CAUSE,
} from './context.ts';

/**
 * The false positives that a failed check covers. To tell whether a cause explains most of them, they are
 * weighted by count or, for a check on query accuracy, by duration.
 */
export class WeightedFalsePositiveSet {
  readonly all: readonly FalsePositiveInContext[];
  readonly context: FailedCheckContext;
  readonly #byDuration: boolean;

  constructor(all: readonly FalsePositiveInContext[], context: FailedCheckContext, byDuration: boolean) {
    this.all = all;
    this.context = context;
    this.#byDuration = byDuration;
  }

  share(matching: readonly FalsePositiveInContext[]): number {
    return this.#weight(matching) / this.#weight(this.all);
  }

  /** Formats the size of a subset, as in "9 of 12 false positives". */
  countOf(matching: readonly FalsePositiveInContext[]): string {
    const count =
      this.all.length === 1
        ? 'the only false positive'
        : `${matching.length} of ${this.context.omitsTrials ? 'the first ' : ''}${this.all.length} false positives`;
    if (!this.#byDuration) return count;
    return `${count} (${formatDurationSpaced(this.#weight(matching))} of ${formatDurationSpaced(this.#weight(this.all))} in total)`;
  }

  /**
   * Returns the false positives that match, or undefined if they make up less than two thirds of the set. A
   * suspicion that counts only because it outlasted its allowance never matches, because no gap triggered it.
   */
  most(
    matches: (falsePositive: FalsePositiveInContext) => boolean,
  ): readonly FalsePositiveInContext[] | undefined {
    const matching = this.all.filter((falsePositive) => !falsePositive.persisted && matches(falsePositive));
    return matching.length > 0 && this.share(matching) >= MIN_FRACTION_EXPLAINED_BY_CAUSE
      ? matching
      : undefined;
  }

  #weight(matching: readonly FalsePositiveInContext[]): number {
    return this.#byDuration ? matching.reduce((sum, { at, until }) => sum + until - at, 0) : matching.length;
  }
}

/**
 * Explains a failed check by suspicions that outlasted their allowance. This cause is reported even if it
 * explains few of the false positives, because it points to a bug in the detector that no timeout can fix.
 */
export const persistentSuspicionCause: FailedCheckCause<WeightedFalsePositiveSet> = {
  id: 'not-trusted-again',
  sentence: (falsePositives) => {
    const matching = falsePositives.all.filter(({ isPersistent }) => isPersistent);
    if (matching.length === 0) return undefined;
    const longest = findMax(matching.map(({ at, until }) => until - at));
    return `in ${falsePositives.countOf(matching)}, a reachable peer stayed suspected past the allowance (for up to ${formatDurationSpaced(longest)})`;
  },
};

/**
 * The possible triggers of false positives. The first trigger that explains most of the false positives is
 * reported.
 */
export const falsePositiveTriggerCauses: readonly FailedCheckCause<WeightedFalsePositiveSet>[] = [
  {
    id: 'observer-stalled',
    sentence: (falsePositives) => {
      const matching = falsePositives.most(({ byObserver }) => byObserver);
      return (
        matching &&
        `${falsePositives.countOf(matching)} followed a pause of the observer itself, during which it received no heartbeats (wrapping the detector in pauseGuard prevents this)`
      );
    },
  },
  {
    id: 'peer-stalled',
    sentence: (falsePositives) => {
      const matching = falsePositives.most(({ cause, byObserver }) => cause === 'stall' && !byObserver);
      return (
        matching &&
        `${falsePositives.countOf(matching)} occurred while the peer was paused and silent beyond the timeout (median ${formatMedianTimeout(matching)})`
      );
    },
  },
  {
    id: 'after-partition',
    sentence: (falsePositives) => {
      const matching = falsePositives.most(
        ({ cause, cut, at }) => cause === 'partition' && !!cut && cut.until <= at,
      );
      if (!matching) return undefined;
      const after = findMax(matching.map(({ at, cut }) => at - cut!.until));
      return `${falsePositives.countOf(matching)} occurred within ${formatDurationSpaced(after)} after a partition healed`;
    },
  },
  {
    id: 'partition',
    sentence: (falsePositives) => {
      if (falsePositives.context.allowsPartitions) return undefined;
      const matching = falsePositives.most(({ cause }) => cause === 'partition');
      return (
        matching &&
        `${falsePositives.countOf(matching)} occurred during a partition that outlasted the timeout (median ${formatMedianTimeout(matching)}). To allow them, set \`truth: { partitioned: suspect }\``
      );
    },
  },
  {
    id: 'late-timers',
    sentence: (falsePositives) => {
      const matching = falsePositives.most(({ lag, at, until }) => lag > 0 && lag >= until - at);
      if (!matching) return undefined;
      const lag = findMax(matching.map((falsePositive) => falsePositive.lag));
      return `a busy host caused ${falsePositives.countOf(matching)}: they were no longer than the observer’s event-loop lag (up to ${formatDurationSpaced(lag)})`;
    },
  },
  {
    id: 'warming-up',
    sentence: (falsePositives) => {
      const { memory, warmingUp } = falsePositives.context;
      if (!memory || !Number.isFinite(memory) || warmingUp > 0.5) return undefined;
      const matching = falsePositives.most(({ heard }) => heard < memory);
      if (!matching) return undefined;
      const heard = findMax(matching.map((falsePositive) => falsePositive.heard));
      return `${falsePositives.countOf(matching)} occurred within ${heard} heartbeats of a node starting, before the detector had filled its ${memory}-heartbeat window`;
    },
  },
  {
    id: 'timeout-too-short',
    sentence: (falsePositives) => {
      const { interval } = falsePositives.context;
      const matching = falsePositives.most(({ cause, timeout }) => cause === 'clean' && timeout < interval);
      return (
        matching &&
        `${falsePositives.countOf(matching)} occurred because the timeout (median ${formatMedianTimeout(matching)}) was shorter than the ${formatDurationSpaced(interval)} heartbeat interval`
      );
    },
  },
  {
    id: 'lost-in-a-row',
    sentence: (falsePositives) => {
      const { interval } = falsePositives.context;
      const matching = falsePositives.most(
        ({ cause, lost, timeout }) => cause === 'clean' && lost > 0 && (lost + 1) * interval >= timeout,
      );
      if (!matching) return undefined;
      const minLost = -findMax(matching.map(({ lost }) => -lost));
      const losses = minLost === 1 ? 'a lost heartbeat' : `${minLost} or more consecutive lost heartbeats`;
      return `${falsePositives.countOf(matching)} followed ${losses}. With a heartbeat every ${formatDurationSpaced(interval)}, the resulting gap outlasts the timeout (median ${formatMedianTimeout(matching)})`;
    },
  },
  {
    id: 'delayed',
    sentence: (falsePositives) => {
      const matching = falsePositives.most(
        ({ cause, lost, next }) => cause === 'clean' && lost === 0 && next?.sentBefore === true,
      );
      if (!matching) return undefined;
      const delay = median(matching.map(({ next }) => next!.delay))!;
      return `${falsePositives.countOf(matching)} occurred because the next heartbeat was delayed in transit (median ${formatDurationSpaced(delay)})`;
    },
  },
  {
    id: 'not-sent',
    sentence: (falsePositives) => {
      const { interval } = falsePositives.context;
      const matching = falsePositives.most(
        ({ cause, lost, next, timeout }) =>
          cause === 'clean' && lost === 0 && next?.sentBefore === false && timeout > interval,
      );
      return (
        matching &&
        `${falsePositives.countOf(matching)} occurred because the peer sent no heartbeat for ${formatMedianTimeout(matching)} (median), although the interval is ${formatDurationSpaced(interval)}`
      );
    },
  },
];

/**
 * A burst, phase or node is blamed only for at least this many false positives, because fewer could be
 * concentrated there by chance. The limit is a judgement call.
 */
const MIN_CONCENTRATED_FALSE_POSITIVES = 4;
/**
 * False positives form one burst if they all begin within this fraction of a link's observed time. The
 * fraction is a judgement call.
 */
const BURST_WINDOW_FRACTION = 0.02;

/**
 * Causes that say where false positives were concentrated: in one burst, one phase, one peer or one observer.
 * A phase is not blamed if it covers most of the observed time.
 */
export const falsePositiveConcentrationCauses: readonly FailedCheckCause<WeightedFalsePositiveSet>[] = [
  {
    id: 'burst',
    sentence: (falsePositives) => {
      const { context } = falsePositives;
      const triggered = falsePositives.all.filter(({ persisted }) => !persisted);
      const observedTime = sum(context.observedTime.values());
      const windowMs = Math.max(
        BURST_WINDOW_FRACTION * (observedTime / (context.senders * context.observers)),
        2 * context.interval,
      );
      const largestBurst = [...Map.groupBy(triggered, ({ trial }) => trial).values()]
        .map((inTrial) => findLargestBurst(inTrial, windowMs))
        .reduce((best, burst) => (burst.length > best.length ? burst : best), []);
      if (
        largestBurst.length < MIN_CONCENTRATED_FALSE_POSITIVES ||
        falsePositives.share(largestBurst) < MIN_FRACTION_EXPLAINED_BY_CAUSE
      )
        return undefined;
      const span = largestBurst.at(-1)!.at - largestBurst[0]!.at;
      return `${falsePositives.countOf(largestBurst)} occurred in a single ${formatDurationSpaced(span)} burst in trial ${largestBurst[0]!.trial}`;
    },
  },
  {
    id: 'phase',
    sentence: (falsePositives) => {
      const { observedTime } = falsePositives.context;
      const whole = sum(observedTime.values());
      for (const [phase, time] of observedTime) {
        const matching = falsePositives.most((falsePositive) => falsePositive.phase === phase);
        if (!matching || matching.length < MIN_CONCENTRATED_FALSE_POSITIVES || time > whole / 2) continue;
        return `${falsePositives.countOf(matching)} occurred in phase "${phase}", which covers ${Math.round((100 * time) / whole)}% of the observed time`;
      }
      return undefined;
    },
  },
  ...(['sender', 'observer'] as const).map(
    (role): FailedCheckCause<WeightedFalsePositiveSet> => ({
      id: role === 'sender' ? 'one-peer' : 'one-observer',
      sentence: (falsePositives) => {
        const { senders, observers } = falsePositives.context;
        if ((role === 'sender' ? senders : observers) < 3) return undefined;
        for (const name of new Set(falsePositives.all.map((falsePositive) => falsePositive[role]))) {
          const matching = falsePositives.most((falsePositive) => falsePositive[role] === name);
          if (!matching || matching.length < MIN_CONCENTRATED_FALSE_POSITIVES) continue;
          return `${falsePositives.countOf(matching)} ${role === 'sender' ? `were suspicions of ${name}, one of ${senders} monitored peers` : `came from ${name}, one of ${observers} observers`}`;
        }
        return undefined;
      },
    }),
  ),
];

/**
 * Returns the largest set of false positives that all begin within a window of the given length, in
 * chronological order.
 */
function findLargestBurst(
  inTrial: readonly FalsePositiveInContext[],
  windowMs: Ms,
): readonly FalsePositiveInContext[] {
  const sorted = inTrial.toSorted((a, b) => a.at - b.at);
  let from = 0;
  let until = 0;
  let first = 0;
  for (let last = 0; last < sorted.length; last++) {
    while (sorted[last]!.at - sorted[first]!.at >= windowMs) first++;
    if (last + 1 - first > until - from) {
      from = first;
      until = last + 1;
    }
  }
  return sorted.slice(from, until);
}

function formatMedianTimeout(matching: readonly FalsePositiveInContext[]): string {
  return formatDurationSpaced(median(matching.map(({ timeout }) => timeout))!);
}

/** Likely causes of false positives: what triggered them, and where most of them happened. */
import type { Ms } from '../../../base/model.ts';
import { greatest, median, sum } from '../../../base/stats/arrays.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';
import { type Cause, type FailureContext, type FalsePositiveInContext, MOST } from './context.ts';

/** The false positives that a check is about, weighted by number or by duration. */
export class FalsePositives {
  readonly all: readonly FalsePositiveInContext[];
  readonly context: FailureContext;
  readonly #byDuration: boolean;

  constructor(all: readonly FalsePositiveInContext[], context: FailureContext, byDuration: boolean) {
    this.all = all;
    this.context = context;
    this.#byDuration = byDuration;
  }

  share(some: readonly FalsePositiveInContext[]): number {
    return this.#weight(some) / this.#weight(this.all);
  }

  /** `9 of 12 false positives`. */
  countOf(some: readonly FalsePositiveInContext[]): string {
    const count =
      this.all.length === 1
        ? 'the only false positive'
        : `${some.length} of ${this.all.length} false positives`;
    if (!this.#byDuration) return count;
    return `${count} (${formatDurationAbbreviated(this.#weight(some))} of ${formatDurationAbbreviated(this.#weight(this.all))} in total)`;
  }

  /** The false positives that fit, if they are most of them. One that only persisted has no trigger, so it never fits. */
  most(
    fits: (falsePositive: FalsePositiveInContext) => boolean,
  ): readonly FalsePositiveInContext[] | undefined {
    const some = this.all.filter((falsePositive) => !falsePositive.persisted && fits(falsePositive));
    return some.length > 0 && this.share(some) >= MOST ? some : undefined;
  }

  #weight(some: readonly FalsePositiveInContext[]): number {
    return this.#byDuration ? some.reduce((sum, { at, until }) => sum + until - at, 0) : some.length;
  }
}

/** Shown even if they are few: each is a bug of the detector, which no timeout cures. */
export const persistence: Cause<FalsePositives> = {
  id: 'not-trusted-again',
  sentence: (falsePositives) => {
    const some = falsePositives.all.filter(({ isPersistent }) => isPersistent);
    if (some.length === 0) return undefined;
    const longest = greatest(some.map(({ at, until }) => until - at));
    return `in ${falsePositives.countOf(some)}, a reachable peer stayed suspected past the allowance (for up to ${formatDurationAbbreviated(longest)})`;
  },
};

/** What triggered them. The first one that explains most of them is shown. */
export const mechanisms: readonly Cause<FalsePositives>[] = [
  {
    id: 'observer-stalled',
    sentence: (falsePositives) => {
      const some = falsePositives.most(({ byObserver }) => byObserver);
      return (
        some &&
        `${falsePositives.countOf(some)} followed a pause of the observer itself, during which it received no heartbeats (wrapping the detector in pauseGuard prevents this)`
      );
    },
  },
  {
    id: 'peer-stalled',
    sentence: (falsePositives) => {
      const some = falsePositives.most(({ cause, byObserver }) => cause === 'stall' && !byObserver);
      return (
        some &&
        `${falsePositives.countOf(some)} occurred while the peer was paused for longer than the timeout (median ${timeoutOf(some)})`
      );
    },
  },
  {
    id: 'after-partition',
    sentence: (falsePositives) => {
      const some = falsePositives.most(
        ({ cause, cut, at }) => cause === 'partition' && !!cut && cut.until <= at,
      );
      if (!some) return undefined;
      const after = greatest(some.map(({ at, cut }) => at - cut!.until));
      return `${falsePositives.countOf(some)} occurred within ${formatDurationAbbreviated(after)} after a partition healed`;
    },
  },
  {
    id: 'partition',
    sentence: (falsePositives) => {
      const some = falsePositives.most(({ cause }) => cause === 'partition');
      return (
        some &&
        `${falsePositives.countOf(some)} occurred during a partition that outlasted the timeout (median ${timeoutOf(some)}). To allow them, set \`truth: { partitioned: suspect }\``
      );
    },
  },
  {
    id: 'late-timers',
    sentence: (falsePositives) => {
      const some = falsePositives.most(({ lag, at, until }) => lag > 0 && lag >= until - at);
      if (!some) return undefined;
      const lag = greatest(some.map((falsePositive) => falsePositive.lag));
      return `a busy host caused ${falsePositives.countOf(some)}: they were no longer than the observer’s event-loop lag (up to ${formatDurationAbbreviated(lag)})`;
    },
  },
  {
    id: 'warming-up',
    sentence: (falsePositives) => {
      const { memory, warmingUp } = falsePositives.context;
      if (!memory || !Number.isFinite(memory) || warmingUp > 0.5) return undefined;
      const some = falsePositives.most(({ heard }) => heard < memory);
      if (!some) return undefined;
      const heard = greatest(some.map((falsePositive) => falsePositive.heard));
      return `${falsePositives.countOf(some)} occurred within ${heard} heartbeats of a node starting, before the detector had filled its ${memory}-heartbeat window`;
    },
  },
  {
    id: 'timeout-too-short',
    sentence: (falsePositives) => {
      const { interval } = falsePositives.context;
      const some = falsePositives.most(({ cause, timeout }) => cause === 'clean' && timeout < interval);
      return (
        some &&
        `${falsePositives.countOf(some)} occurred because the timeout (median ${timeoutOf(some)}) was shorter than the ${formatDurationAbbreviated(interval)} heartbeat interval`
      );
    },
  },
  {
    id: 'lost-in-a-row',
    sentence: (falsePositives) => {
      const { interval } = falsePositives.context;
      const some = falsePositives.most(
        ({ cause, lost, timeout }) => cause === 'clean' && lost > 0 && (lost + 1) * interval >= timeout,
      );
      if (!some) return undefined;
      const fewest = -greatest(some.map(({ lost }) => -lost));
      const losses = fewest === 1 ? 'a lost heartbeat' : `${fewest} or more consecutive lost heartbeats`;
      return `${falsePositives.countOf(some)} followed ${losses}. With a heartbeat every ${formatDurationAbbreviated(interval)}, the resulting gap outlasts the timeout (median ${timeoutOf(some)})`;
    },
  },
  {
    id: 'delayed',
    sentence: (falsePositives) => {
      const some = falsePositives.most(
        ({ cause, lost, next }) => cause === 'clean' && lost === 0 && next?.sentBefore === true,
      );
      if (!some) return undefined;
      const delay = median(some.map(({ next }) => next!.delay))!;
      return `${falsePositives.countOf(some)} occurred because the next heartbeat was delayed in transit (median ${formatDurationAbbreviated(delay)})`;
    },
  },
  {
    id: 'not-sent',
    sentence: (falsePositives) => {
      const { interval } = falsePositives.context;
      const some = falsePositives.most(
        ({ cause, lost, next, timeout }) =>
          cause === 'clean' && lost === 0 && next?.sentBefore === false && timeout > interval,
      );
      return (
        some &&
        `${falsePositives.countOf(some)} occurred because the peer sent no heartbeat for ${timeoutOf(some)} (median), although the interval is ${formatDurationAbbreviated(interval)}`
      );
    },
  },
];

/** Fewer may be in one place by chance. */
const FEWEST = 4;
/** False positives within this share of the time are one burst. */
const BURST = 0.02;

/** Where most of them happened, unless most of the time was spent there. */
export const places: readonly Cause<FalsePositives>[] = [
  {
    id: 'burst',
    sentence: (falsePositives) => {
      const { context } = falsePositives;
      const all = falsePositives.all.filter(({ persisted }) => !persisted);
      const observedTime = sum(context.observedTime.values());
      const within = Math.max(
        BURST * (observedTime / (context.senders * context.observers)),
        2 * context.interval,
      );
      const most = [...Map.groupBy(all, ({ trial }) => trial).values()]
        .map((inTrial) => densest(inTrial, within))
        .reduce((best, one) => (one.length > best.length ? one : best), []);
      if (most.length < FEWEST || falsePositives.share(most) < MOST) return undefined;
      const span = most.at(-1)!.at - most[0]!.at;
      return `${falsePositives.countOf(most)} occurred in a single ${formatDurationAbbreviated(span)} burst in trial ${most[0]!.trial + 1}`;
    },
  },
  {
    id: 'phase',
    sentence: (falsePositives) => {
      const { observedTime } = falsePositives.context;
      const whole = sum(observedTime.values());
      for (const [phase, time] of observedTime) {
        const some = falsePositives.most((falsePositive) => falsePositive.phase === phase);
        if (!some || some.length < FEWEST || time > whole / 2) continue;
        return `${falsePositives.countOf(some)} occurred in phase "${phase}", which covers ${Math.round((100 * time) / whole)}% of the observed time`;
      }
      return undefined;
    },
  },
  ...(['sender', 'observer'] as const).map(
    (role): Cause<FalsePositives> => ({
      id: role === 'sender' ? 'one-peer' : 'one-observer',
      sentence: (falsePositives) => {
        const { senders, observers } = falsePositives.context;
        if ((role === 'sender' ? senders : observers) < 3) return undefined;
        for (const name of new Set(falsePositives.all.map((falsePositive) => falsePositive[role]))) {
          const some = falsePositives.most((falsePositive) => falsePositive[role] === name);
          if (!some || some.length < FEWEST) continue;
          return `${falsePositives.countOf(some)} ${role === 'sender' ? `were suspicions of ${name}, one of ${senders} monitored peers` : `came from ${name}, one of ${observers} observers`}`;
        }
        return undefined;
      },
    }),
  ),
];

/** The largest group that begins within the given time, in order. */
function densest(inTrial: readonly FalsePositiveInContext[], within: Ms): readonly FalsePositiveInContext[] {
  const sorted = inTrial.toSorted((a, b) => a.at - b.at);
  let from = 0;
  let until = 0;
  let first = 0;
  for (let last = 0; last < sorted.length; last++) {
    while (sorted[last]!.at - sorted[first]!.at >= within) first++;
    if (last + 1 - first > until - from) {
      from = first;
      until = last + 1;
    }
  }
  return sorted.slice(from, until);
}

function timeoutOf(some: readonly FalsePositiveInContext[]): string {
  return formatDurationAbbreviated(median(some.map(({ timeout }) => timeout))!);
}

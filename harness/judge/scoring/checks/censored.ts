/**
 * Thresholds on times that are censored: the node restarted, or the trial ended, before the subject reacted.
 *
 * If too many events are censored, a quantile has no upper bound. More trials do not change that, so the check fails instead of
 * staying inconclusive.
 */
import type { Expression, Ms } from '../../../base/model.ts';
import { greatest, sum } from '../../../base/stats/arrays.ts';
import { shareBounds } from '../../../base/stats/intervals.ts';
import { detectionQuantile, medianOf } from '../../../base/stats/survival.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { curveIn, type Events, worthOf } from '../aggregation/events.ts';
import { keeps, type ThresholdEstimate, verdictOf } from './verdict.ts';

/** A mean has an upper bound only if less than this share of the events outlasts the longest wait. */
export const NEGLIGIBLE_SHARE = 0.001;

/** How messages speak of the events that a metric times. */
export interface TimedEvents {
  /** The planned faults whose length ends the wait, if plans tell it. */
  readonly lastAsLongAs?: 'crashes' | 'partitions';
  readonly plural: string;
  /** What happened to a censored event. */
  readonly outcome: string;
  /** What ended the wait. */
  readonly cutoff: string;
  /** How to change a scenario so that it waits for longer than the limit. */
  lengthen(limit: string): string;
  /** What to do if the scenario has waited long enough. */
  readonly fix: string;
}

export const CRASH_WAITS: TimedEvents = {
  lastAsLongAs: 'crashes',
  plural: 'crashes',
  outcome: 'went undetected',
  cutoff: 'the node restarted or the trial ended',
  lengthen: (limit) => `make crashes last longer than ${limit} (raise \`for\` on the fault and its phase)`,
  fix: 'check that the detector suspects silent peers, and shorten its timeout',
};

export const PARTITION_WAITS: TimedEvents = {
  lastAsLongAs: 'partitions',
  plural: 'partitions',
  outcome: 'went undetected',
  cutoff: 'the partition healed or the trial ended',
  lengthen: (limit) => `make partitions last longer than ${limit} (raise \`for\` on the fault and its phase)`,
  fix: CRASH_WAITS.fix,
};

export const HEAL_WAITS: TimedEvents = {
  plural: 'healed partitions',
  outcome: 'left a live peer suspected',
  cutoff: 'the next fault or the end of the trial',
  lengthen: (limit) => `leave more than ${limit} after each partition`,
  fix: 'check that the detector trusts a peer again when its heartbeats resume',
};

export const OUTAGE_WAITS: TimedEvents = {
  plural: 'write outages',
  outcome: 'lasted',
  cutoff: 'the fault was repaired or the trial ended',
  lengthen: (limit) => `make faults last longer than ${limit} (raise \`for\` on the fault and its phase)`,
  fix: 'check that the system fails over',
};

/** Settles the verdict of an estimate whose aggregate lies beyond the longest wait. Returns other estimates unchanged. */
export function settleIfCensored(
  estimate: ThresholdEstimate,
  events: Events,
  limit: Expression,
  words: TimedEvents,
): ThresholdEstimate {
  const quantile = typeof limit.aggregate === 'object' ? limit.aggregate.quantile : 1 - NEGLIGIBLE_SHARE;
  if (events.count === 0) return estimate;
  const isBlind = neverReacted(events);
  if (!isBlind && detectionQuantile(curveIn(events), quantile) !== undefined) return estimate;

  const censoring = censoringOf(events);
  const seen = describe(events, censoring.longestWait, words);
  const plain = verdictOf(limit, estimate);
  if (plain.verdict === 'pass') return estimate;
  if (plain.verdict === 'fail')
    return { ...estimate, settled: { verdict: 'fail', why: `${seen}; ${words.fix}` } };

  const isUpperLimit = limit.op.startsWith('<');
  const isTooShort = keeps(limit, censoring.longestWait) === isUpperLimit;
  // waits that outlast a lower limit will prove it
  if (!isUpperLimit && !isTooShort) return estimate;

  const shownLimit = formatDurationAbbreviated(limit.value);
  const remedy = isTooShort
    ? `the limit is longer than the scenario ever waits, so more trials will not help: ${words.lengthen(shownLimit)}, or lower the limit`
    : words.fix;
  const failed = {
    verdict: 'fail',
    why: `${seen}; ${remedy}`,
    ...(isTooShort && { undecidable: true as const }),
  } as const;
  const { isTooMany, moreObservedTime } = judgeShare(censoring, 1 - quantile, limit.confidence);
  if (isTooMany) return { ...estimate, settled: failed };
  // too few events for a bound, but the run has no evidence that the subject ever reacts
  if (isBlind) return { ...estimate, settled: { ...failed, needsAllTrials: true } };
  const why = `${seen}; the sample is too small to tell whether that share exceeds ${formatPercent(1 - quantile)}`;
  return {
    ...estimate,
    settled: { verdict: 'inconclusive', why, ...(moreObservedTime !== undefined && { moreObservedTime }) },
  };
}

/** A crash is `missed` or `undetected`, never both, so a subject that detects nothing would keep a limit on the other count. */
export function settleIfBlind(
  estimate: ThresholdEstimate,
  crashes: Events,
  limit: Expression,
): ThresholdEstimate {
  if (crashes.count === 0 || !neverReacted(crashes) || !keeps(limit, estimate.value!)) return estimate;
  const seen = describe(crashes, censoringOf(crashes).longestWait, CRASH_WAITS);
  const why = `${seen}; ${CRASH_WAITS.fix}, or make crashes last longer`;
  return { ...estimate, settled: { verdict: 'fail', why, needsAllTrials: true } };
}

/**
 * A time of 0 is no reaction if the peer was suspected already. Only where such times are the majority do they stand for a subject
 * that is told at once, as by a closed socket.
 */
function neverReacted({ times: { detected }, views }: Events): boolean {
  return detected.times.every((time) => time === 0) && sum(detected.counts) <= views / 2;
}

interface Censoring {
  /** Of the events that lasted long enough to tell. */
  readonly share: number;
  /** Their effective number: the observers of one event count as one. */
  readonly sampleSize: number;
  readonly longestWait: Ms;
}

/** Leaves out events that ended before the median reaction: a healthy subject misses those too. */
function censoringOf(events: Events): Censoring {
  const { detected, missed, censored } = events.times;
  const none = { times: [], counts: [] };
  const typical = medianOf({ detected, missed: none, censored: none }) ?? 0;
  const open = sum(
    [missed, censored].flatMap(({ times, counts }) => counts.filter((_, i) => times[i]! >= typical)),
  );
  const views = open + sum(detected.counts);
  return {
    share: open / views,
    sampleSize: (views * worthOf(events)) / events.views,
    longestWait: greatest([missed, censored].flatMap(({ times }) => times.slice(-1))),
  };
}

/** Whether the censored share exceeds the allowed one, by its Clopper-Pearson bound. A single event can be bad luck. */
function judgeShare(
  { share, sampleSize }: Censoring,
  allowed: number,
  confidence: number,
): { isTooMany: boolean; moreObservedTime: number | undefined } {
  const count = share * sampleSize;
  const { verdict, moreObservedTime } = verdictOf(
    { op: '<=', value: allowed, unit: 'share', confidence },
    { value: share, bounds: (factor) => shareBounds(factor * count, factor * sampleSize, confidence) },
  );
  if (verdict !== 'fail') return { isTooMany: false, moreObservedTime };
  return { isTooMany: count > 1 + 1e-9, moreObservedTime: 2 };
}

function describe({ times, count, views }: Events, longestWait: Ms, words: TimedEvents): string {
  const open = views - sum(times.detected.counts);
  const counted = views === count ? words.plural : `${words.plural} (counted once per observer)`;
  return `${open} of ${views} ${counted} ${words.outcome} until ${words.cutoff} (up to ${formatDurationAbbreviated(longestWait)})`;
}

/** Computes the write downtime and the lost writes of each try (fault injection) of `flatline outage`. */

import type { ThresholdCondition } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { MedianWriteOutage } from '../../../base/result/failovers.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import type { DetectionOutcome } from '../../../base/stats/survival.ts';
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { EventDetectionTally } from '../../../judge/scoring/aggregation/events.ts';
import { judgeThreshold, type ThresholdVerdict } from '../../../judge/scoring/checks/verdict.ts';
import { computeMedianOutage } from '../../../judge/scoring/programs/failovers.ts';
import {
  computeOutagePerFault,
  type FaultTiming,
  findLongestWriteGap,
  groupWriteGapsByFault,
} from '../../../judge/scoring/programs/write-downtime.ts';
import { estimateQuantileForThreshold } from '../../../judge/scoring/totals/estimates.ts';
import { type JournalReader, RECORD_KIND } from '../../../trace/journal.ts';
import { STUCK_WRITE_THRESHOLD_MS, summarizeClientWrites } from '../../../trace/programs/writes.ts';
import { type TimeSpan, totalSpanDuration } from '../../../trace/timeline.ts';
import type { ClientWriteSummary } from '../../../trace/trace.ts';
import {
  computeMinOutageDuration,
  type FailedRecovery,
  type FailoverLogMilestone,
  type RecordedOutageTries,
  type RecordedOutageTry,
} from '../trace/format.ts';
import {
  attributeLostWritesToTries,
  type LostWriteCounts,
  type OutageTryLosses,
  sumLostWrites,
} from './lost-writes.ts';
import { findProlongedOutages, type ProlongedOutage } from './prolonged.ts';

/**
 * The outcome of one try (fault injection). Times are measured from the last successful write before the
 * outage, or from the start of the `--break` command if there was no outage.
 */
export interface OutageTryResult {
  /** The write downtime: the longest time in which no write succeeded. 0 if there was no outage. */
  readonly failed: Ms;
  /**
   * Set if `failed` is only a lower bound: writes failed until the cluster was healed or the measurement
   * ended.
   */
  readonly isLonger?: true;
  /**
   * The measurement uncertainty of `failed`. No write is attempted at the exact moments when an outage begins
   * and ends.
   */
  readonly error: Ms;
  /** The spans in which no write succeeded. One fault can cause several outages. */
  readonly gaps: readonly TimeSpan[];
  /**
   * The outages that lasted longer than their longest gap between acknowledged writes. Absent if there were
   * none.
   */
  readonly prolonged?: readonly ProlongedOutage[];
  /**
   * The time from the start of `--break` to the last write that was acknowledged but never stored. Absent if
   * there was no such write.
   */
  readonly droppedUntil?: Ms;
  /**
   * The length of the period whose acknowledged writes were lost, before or after the fault. Null if no
   * writes were read back.
   */
  readonly forgotten: Ms | null;
  /** The acknowledged writes that this try lost. Null if no writes were read back. */
  readonly lost: LostWriteCounts | null;
  /**
   * Set if the cluster had not recovered at the time `after`. The state `stopped` means that writes were
   * still failing when the try ended, although flatline had not given up on the cluster. This happens if the
   * user interrupts the measurement.
   */
  readonly unrecovered?: { readonly state: FailedRecovery['state'] | 'stopped'; readonly after: Ms };
  /** Set if the user stopped the measurement before this try was over. */
  readonly isInterrupted?: true;
  /** The time from the first to the last failed or slow write. Other writes may have succeeded in between. */
  readonly trouble: Ms;
  /** The longest time that a client waited for the answer to one write. */
  readonly stuck: Ms;
  /** The number of writes that returned an error. */
  readonly refused: number;
  /** The number of writes that timed out. */
  readonly unanswered: number;
  /**
   * The time from the start of the `--break` command to the start of the outage. The command itself may take
   * a while.
   */
  readonly began: Ms;
  /** When the system's logs reported that the failure was detected. Absent if they did not. */
  readonly noticed?: Ms;
  /** When the system's logs reported that another node took over. Absent if they did not. */
  readonly tookOver?: Ms;
  /** When the `--heal` command began, and the longest write downtime after that. Absent without `--heal`. */
  readonly healed?: { readonly at: Ms; readonly failed: Ms };
  /**
   * The longest write downtime between the end of this try and the next fault. It reveals a cluster that
   * failed again after it seemed to have recovered.
   */
  readonly later: Ms;
  /** The shard with the longest downtime, which `failed` and `gaps` describe. Absent without an outage. */
  readonly shard?: string;
  /** The outcome for each shard. Both fields are absent unless the cluster has several shards. */
  readonly shards?: readonly OutageShardResult[];
}

interface OutageShardResult extends Pick<OutageTryResult, 'failed' | 'lost'> {
  readonly name: string;
}

/** The tries of one configuration. Each `--before` command defines a configuration. */
export interface OutageConfigurationResult {
  /** The name of the configuration. Absent if only one configuration was measured. */
  readonly name?: string;
  readonly tries: readonly OutageTryResult[];
  /** The median downtime of the tries in which writes failed. */
  readonly typical: MedianWriteOutage;
}

/** The results of all tries of an outage measurement, by configuration. */
export interface OutageMeasurementSummary extends Pick<ClientWriteSummary, 'confirmed' | 'lost'> {
  /** The total write downtime before the first fault was injected. */
  readonly before: Ms;
  readonly settings: readonly OutageConfigurationResult[];
}

/** One attempted write, from its start to its answer. */
interface WriteAttempt extends TimeSpan {
  readonly seq: number;
  /** The outcome: 0 for an error, 1 for an acknowledgement, 2 for a timeout. */
  readonly flag: number;
}

/**
 * Computes the result of every try, grouped by configuration.
 * @param names The names of the configurations.
 */
export function summarizeOutageTries(
  recorded: RecordedOutageTries,
  journal: JournalReader,
  names: readonly (string | undefined)[],
): OutageMeasurementSummary {
  const { tries, pace, end, well } = recorded;
  const shortest = computeMinOutageDuration(pace);
  const attempts = Array.from(
    journal.indexesOf(RECORD_KIND.wrote),
    (i): WriteAttempt => ({
      from: journal.other(i),
      until: journal.at(i),
      flag: journal.flag(i),
      seq: journal.seq(i),
    }),
  ).sort((a, b) => a.from - b.from);
  const writes = summarizeClientWrites(journal, end, journal, shortest);
  const failed = writes.failed.filter((gap) => isOutage(gap, attempts, pace));
  const losses = attributeLostWritesToTries(recorded, journal);
  const results = tries.map((recordedTry, i) => ({
    setting: recordedTry.setting,
    result: computeTryResult(recordedTry, tries, {
      recorded,
      tried: attempts,
      writes: { ...writes, failed },
      shortest,
      losses: losses[i]!,
    }),
  }));
  return {
    // The time that the client needs to start is not an outage, so only gaps with a failed write count.
    before: totalSpanDuration(
      failed.filter(
        ({ from, until }) =>
          until <= well + shortest &&
          attempts.some((write) => write.flag !== 1 && write.from >= from && write.from < until),
      ),
    ),
    settings: names.map((name, i) => {
      const tryResults = results.filter(({ setting }) => setting === i).map(({ result }) => result);
      return {
        ...(name !== undefined && { name }),
        tries: tryResults,
        typical: computeTypicalDowntime(tryResults),
      };
    }),
    confirmed: writes.confirmed,
    lost: sumLostWrites(results.map(({ result }) => result))?.total ?? null,
  };
}

interface TryContext {
  readonly recorded: RecordedOutageTries;
  readonly tried: readonly WriteAttempt[];
  readonly writes: ClientWriteSummary;
  readonly shortest: Ms;
  readonly losses: OutageTryLosses | null;
}

function computeTryResult(
  recordedTry: RecordedOutageTry,
  allTries: readonly RecordedOutageTry[],
  { recorded, tried: attempts, writes, shortest, losses }: TryContext,
): OutageTryResult {
  const { struck, healed = Number.POSITIVE_INFINITY, end } = recordedTry;
  const repair = Math.min(healed, end);
  const next = allTries[allTries.indexOf(recordedTry) + 1]?.struck ?? Number.POSITIVE_INFINITY;
  const strike: FaultTiming = { at: struck, healed };
  // A gap is dated from the last successful write. A gap that the repair (`--heal`) causes therefore seems to
  // start shortly before the repair.
  const hadRecovered = recordedTry.gaveUp === undefined || recordedTry.gaveUp.at > repair;
  const faultUntil = hadRecovered ? repair - shortest : repair;
  const during = writes.failed.filter(({ from, until }) => from < faultUntil && until > struck);
  const [gaps = []] = groupWriteGapsByFault([strike], during, shortest);
  const [outage] = computeOutagePerFault([strike], { failed: during }, recorded.end, shortest);
  const isLonger = outage!.end !== 'took over';
  const longest = findLongestWriteGap(gaps);
  const origin = gaps[0]?.from ?? struck;
  const longestGap = (isIncluded: (gap: TimeSpan) => boolean): Ms =>
    Math.max(0, ...writes.failed.filter(isIncluded).map(lengthOf));
  const healing = longestGap(({ from }) => from >= faultUntil && from < end - shortest);
  const unrecovered = findUnrecoveredState(recordedTry, writes.failed, shortest);
  const attemptsDuringFault = attempts.filter(({ from }) => from >= struck && from < repair);
  const failedOrSlow = attemptsDuringFault.filter(
    ({ from, until, flag }) => flag !== 1 || until - from > shortest,
  );
  const findMilestone = (what: FailoverLogMilestone['what'], from: Ms): Ms | undefined =>
    recorded.milestones.find(
      (milestone) => milestone.what === what && milestone.at >= from && milestone.at < end,
    )?.at;
  const noticed = findMilestone('noticed', struck);
  // Some leaders log their leadership repeatedly, so only a message after the failure counts as a takeover.
  const tookOver = findMilestone('took over', noticed ?? origin);
  const dropped = losses?.dropped ?? new Map<number, Ms>();
  const period = { from: struck, until: Math.min(next, recorded.end) };
  const prolonged = findProlongedOutages({
    gaps: writes.failed
      .filter(({ until }) => until > period.from && until <= period.until)
      .map((gap) => ({ ...gap, error: computeGapUncertainty(gap, attempts) })),
    acknowledgements: attempts
      .filter(({ flag, until }) => flag === 1 && until > period.from && until <= period.until)
      .map(({ seq, until }) => ({ at: until, isDropped: dropped.has(seq) }))
      .sort((a, b) => a.at - b.at),
    period,
    faultUntil,
    shortest,
    pace: recorded.pace,
  });
  return {
    failed: isLonger ? Math.min(outage!.time, repair - longest!.from) : outage!.time,
    ...(isLonger && { isLonger }),
    error: longest ? computeGapUncertainty(longest, attempts) : 0,
    gaps: gaps.map(({ from, until }) => ({ from: from - origin, until: Math.min(until, repair) - origin })),
    ...(prolonged.length > 0 && { prolonged }),
    ...(dropped.size > 0 && { droppedUntil: findMax([...dropped.values()]) - struck }),
    forgotten: losses?.forgotten ?? null,
    lost: losses?.lost ?? null,
    ...(recordedTry.isInterrupted && { isInterrupted: true }),
    ...(unrecovered && { unrecovered: { state: unrecovered.state, after: unrecovered.at - origin } }),
    trouble:
      failedOrSlow.length === 0 ? 0 : failedOrSlow.at(-1)!.from - failedOrSlow[0]!.from + recorded.pace,
    stuck: Math.max(0, findMax(attemptsDuringFault.map(lengthOf))),
    refused: attemptsDuringFault.filter(({ flag }) => flag === 0).length,
    unanswered: attemptsDuringFault.filter(({ flag }) => flag === 2).length,
    began: origin - struck,
    ...(noticed !== undefined && { noticed: Math.max(0, noticed - origin) }),
    ...(tookOver !== undefined && { tookOver: Math.max(0, tookOver - origin) }),
    ...(Number.isFinite(healed) && { healed: { at: healed - origin, failed: healing } }),
    later: longestGap(({ from, until }) => from >= Math.max(faultUntil, end - shortest) && until <= next),
  };
}

/**
 * Finds when and how a try failed to recover, if it did. The longest outage of a try may have ended while a
 * later outage has not.
 */
function findUnrecoveredState(
  { gaveUp, healed, end }: RecordedOutageTry,
  gaps: readonly TimeSpan[],
  shortest: Ms,
): { state: FailedRecovery['state'] | 'stopped'; at: Ms } | undefined {
  if (gaveUp) return gaveUp;
  const isDown = (time: Ms): boolean =>
    gaps.some(({ from, until }) => from < time - shortest && until >= time);
  const at = [healed ?? end, end].find(isDown);
  return at === undefined ? undefined : { state: 'stopped', at };
}

const lengthOf = ({ from, until }: TimeSpan): Ms => until - from;

/** Returns whether a gap between acknowledged writes is a real outage. A busy host causes gaps too. */
function isOutage(gap: TimeSpan, attempts: readonly WriteAttempt[], pace: Ms): boolean {
  // Only writes that started within the gap count, because a write left hanging by an earlier outage can end
  // at any time.
  const attemptsInGap = attempts.filter(({ from }) => from >= gap.from && from < gap.until);
  if (attemptsInGap.every(({ from, flag }) => flag === 1 && gap.until - from < STUCK_WRITE_THRESHOLD_MS))
    return false;
  // Hardly any writes are attempted while flatline's own process is stalled, so the longest such stall is
  // subtracted from the gap.
  const longestStall =
    findMax(attemptsInGap.map(({ from }, i) => from - (attemptsInGap[i - 1]?.from ?? gap.from))) - pace;
  return (
    lengthOf(gap) - longestStall >= computeMinOutageDuration(pace) &&
    computeGapUncertainty(gap, attempts) < lengthOf(gap) / 2
  );
}

/**
 * A successful write that takes longer than this counts as held up by the outage, which narrows the
 * uncertainty of the downtime. The value is a judgement call: a lower value would count ordinary slow writes
 * as part of the outage.
 */
const MAX_PROMPT_WRITE_MS: Ms = 100;

/**
 * Returns the measurement uncertainty of a gap. The outage lasted at least from the first failed write to the
 * last, and at most from the last successful write to the next.
 */
function computeGapUncertainty({ from, until }: TimeSpan, attempts: readonly WriteAttempt[]): Ms {
  const failedOrSlow = attempts.filter(
    (write) =>
      write.from > from && write.from < until && (write.flag !== 1 || lengthOf(write) > MAX_PROMPT_WRITE_MS),
  );
  const minDuration = failedOrSlow.length === 0 ? 0 : failedOrSlow.at(-1)!.from - failedOrSlow[0]!.from;
  // The cluster stored the last successful write before the client got the answer, so that write's latency is
  // uncertain too.
  const last = attempts.findLast((write) => write.flag === 1 && write.until <= from);
  return Math.max(until - from - minDuration, last ? lengthOf(last) : 0);
}

function toOutcomes(tries: readonly OutageTryResult[]): DetectionOutcome[] {
  return tries
    .filter(({ failed }) => failed > 0)
    .map(({ failed, isLonger }) => ({ kind: isLonger ? 'censored' : 'detected', time: failed }));
}

export function computeTypicalDowntime(tries: readonly OutageTryResult[]): MedianWriteOutage {
  const outcomes = toOutcomes(tries);
  const unended = outcomes.filter(({ kind }) => kind === 'censored').map(({ time }) => time);
  return computeMedianOutage({ failed: outcomes.map(({ time }) => time), unended });
}

/** Judges a statistical limit on the downtime of failovers, with these tries as the sample. */
export function judgeDowntimeThreshold(
  tries: readonly OutageTryResult[],
  limit: ThresholdCondition,
): ThresholdVerdict {
  const tally = new EventDetectionTally();
  for (const outcome of toOutcomes(tries)) tally.add([outcome]);
  return judgeThreshold(limit, estimateQuantileForThreshold(tally.events(), limit));
}

/**
 * Judges a limit on downtime that every single try must meet. The verdict is exact for these tries. A pass
 * also states what fraction of other failovers could still exceed the limit, given the number of tries.
 * @param limit 0 declares that no downtime is expected, so that a fault without any effect passes
 */
export function judgeMaxDowntime(
  tries: readonly OutageTryResult[],
  limit: Ms,
): Pick<ThresholdVerdict, 'verdict' | 'why'> {
  const longer = tries.filter(({ failed, error }) => failed - error > limit).length;
  if (longer > 0) return { verdict: 'fail', why: `${longer} of ${tries.length} trials exceeded the limit` };
  const later = findMax(tries.map(getDowntimeAfterRepair));
  if (later > limit)
    return {
      verdict: 'fail',
      why: `writes failed again for ${formatMeasuredSeconds(later, { decimals: 1 })} after a trial or its repair`,
    };
  if (tries.some(({ failed }) => failed > limit))
    return {
      verdict: 'inconclusive',
      why: 'the longest downtime is too close to the limit; write more often (--pace) for a finer measurement',
    };
  if (tries.length === 0 || tries.some(({ isLonger }) => isLonger))
    return { verdict: 'inconclusive', why: 'the measurement was stopped before writes recovered' };
  const hadNoEffect = tries.every(
    ({ trouble, noticed, lost }) => trouble === 0 && noticed === undefined && !lost?.total,
  );
  if (hadNoEffect && limit > 0)
    return {
      verdict: 'inconclusive',
      why: 'no write failed or was delayed: check that --break targets the node that accepts writes, or pass --max 0 if you expect no downtime',
    };
  // The 95% upper bound on the fraction of failovers that exceed the limit, given that none of the tries did.
  const maxExceedingFraction = 1 - 0.05 ** (1 / tries.length);
  return {
    verdict: 'pass',
    why: `0 of ${tries.length} trials exceeded the limit; up to ${formatPercent(maxExceedingFraction)} of failovers still could (95% confidence)`,
  };
}

/**
 * Returns the longest write downtime after the repair or after the try, which cannot be attributed to the
 * fault itself.
 */
export function getDowntimeAfterRepair({ later, healed }: Pick<OutageTryResult, 'later' | 'healed'>): Ms {
  return Math.max(later, healed?.failed ?? 0);
}

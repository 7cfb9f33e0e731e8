/**
 * Checks the tries (fault injections) of `flatline outage` against the user's limits on downtime and lost
 * writes.
 */

import type { ThresholdCondition } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { ThresholdVerdict } from '../../../judge/scoring/checks/verdict.ts';
import { REPLICATION_GRACE_MS } from '../../../trace/programs/writes.ts';
import type { RecordedOutageTries } from '../trace/format.ts';
import { sumLostWrites } from './lost-writes.ts';
import type { ProlongedOutage } from './prolonged.ts';
import {
  judgeDowntimeThreshold,
  judgeMaxDowntime,
  type OutageConfigurationResult,
  type OutageTryResult,
} from './tries.ts';
import type { UnfinishedOutageTry } from './unfinished.ts';
import type { OutageWriteLoss } from './write-loss.ts';

export interface OutageLimits {
  /** The longest write downtime that any single try may have. */
  readonly max?: Ms | undefined;
  /** A statistical limit on the downtime of failovers in general, such as `p(99) < 5s`. */
  readonly threshold?: { readonly text: string; readonly limit: ThresholdCondition } | undefined;
  /**
   * The number of acknowledged writes that all tries of a configuration may lose together. By default, a lost
   * write fails the check only if it was acknowledged over 1 s before the fault.
   */
  readonly maxLost?: number | undefined;
}

type Judgement = Pick<ThresholdVerdict, 'verdict' | 'why'>;

export interface OutageCheck extends Judgement {
  /** The description of the check. Programs identify a check by this text, so its wording must not change. */
  readonly text: string;
  /** The name of the checked configuration. Absent if only one configuration was measured. */
  readonly setting?: string;
}

/** Returns the longest outage that any of the time limits accepts, or 0 if there is no time limit. */
export function getLongestAcceptedOutage({ max = 0, threshold }: OutageLimits): Ms {
  return Math.max(max, threshold?.limit.value ?? 0);
}

/**
 * Checks the tries of one configuration against the limits. Returns no checks if the user set no limit.
 * @param writeLosses This configuration's tries that lost writes.
 * @param unfinished This configuration's try that was in progress when the measurement ended, if any.
 */
export function checkOutageLimits(
  { name, tries }: OutageConfigurationResult,
  recording: OutageLimits & Pick<RecordedOutageTries, 'readFailure' | 'pace'>,
  writeLosses: readonly OutageWriteLoss[],
  unfinished?: UnfinishedOutageTry,
): OutageCheck[] {
  const { max, threshold, maxLost, readFailure, pace } = recording;
  const hasTimeLimit = max !== undefined || threshold !== undefined;
  if (!hasTimeLimit && maxLost === undefined) return [];
  const recovery =
    judgeRecovery(tries, getLongestAcceptedOutage(recording)) ?? (unfinished && judgeUnfinished(unfinished));
  const losses = judgeLosses(tries, maxLost, readFailure);
  const checks: OutageCheck[] = [];
  const add = (text: string, judgements: readonly Judgement[]): void => {
    checks.push({ ...(name !== undefined && { setting: name }), text, ...combine(judgements) });
  };
  // Any limit also requires that the cluster recovers and keeps its acknowledged writes. A violation gets a
  // check of its own, so that the report does not blame the user's limit.
  if (recovery?.verdict === 'fail') add('recovery from each fault', [recovery]);
  const hasDefaultLossRule = maxLost === undefined;
  if (hasDefaultLossRule && losses.verdict === 'fail') add('durability of acknowledged writes', [losses]);
  const notes = hasDefaultLossRule && losses.verdict !== 'fail' ? [losses] : [];
  // If the cluster did not recover, the measured times are only lower bounds and cannot pass a limit.
  const unlessUnrecovered = (judgement: Judgement): Judgement => {
    if (!recovery || judgement.verdict === 'fail') return judgement;
    return recovery.verdict === 'fail' ? NOT_JUDGED : recovery;
  };
  // Time in which writes were acknowledged but not stored normally counts as downtime. With `--max-lost`,
  // only the number of lost writes is limited.
  const isDowntime = ({ kind }: ProlongedOutage): boolean => kind !== 'unstored' || hasDefaultLossRule;
  const prolonged = tries.flatMap((tryResult) => tryResult.prolonged ?? []).filter(isDowntime);
  const judged = tries.map((tryResult) => withProlongedOutages(tryResult, isDowntime));
  if (max !== undefined) {
    const judgement =
      (unfinished && failIfOverLimit(unfinished, max, pace)) ??
      explainProlonged(judgeMaxDowntime(judged, max), prolonged, max);
    add(`the limit of ${max / 1000} s for each try`, [unlessUnrecovered(judgement), ...notes]);
  }
  if (threshold) {
    const causedByFaults = prolonged.filter(({ isLater }) => !isLater);
    const judgement = explainProlonged(
      judgeDowntimeThreshold(judged, threshold.limit),
      causedByFaults,
      threshold.limit.value,
    );
    add(threshold.text, [unlessUnrecovered(judgement), ...notes]);
  }
  if (maxLost !== undefined) {
    const interruption = !hasTimeLimit && recovery?.verdict === 'inconclusive' ? [recovery] : [];
    add(`the limit of ${formatWriteCount(maxLost, 'lost')}`, [
      ...interruption,
      ...judgeOngoingLoss(writeLosses),
      losses,
    ]);
  }
  return checks;
}

/**
 * Returns the try with its downtime raised to its longest prolonged outage, such as several gaps with a few
 * successful writes between them. The time limits apply to this downtime.
 */
function withProlongedOutages(
  tryResult: OutageTryResult,
  isDowntime: (outage: ProlongedOutage) => boolean,
): OutageTryResult {
  let { failed, error, later } = tryResult;
  for (const outage of tryResult.prolonged?.filter(isDowntime) ?? []) {
    if (outage.isLater) later = Math.max(later, outage.time);
    else if (outage.time > failed) {
      // The uncertainty is capped, so that the lower bound of the downtime never falls below that of the
      // longest single gap.
      error = Math.min(outage.error, outage.time - (failed - error));
      failed = outage.time;
    }
  }
  return { ...tryResult, failed, error, later };
}

/**
 * Extends the explanation of a check that did not pass, if an outage of several gaps or of unstored writes
 * exceeded the limit. The report's table shows only single gaps, which may all be within the limit.
 */
function explainProlonged(judgement: Judgement, outages: readonly ProlongedOutage[], limit: Ms): Judgement {
  const [longest] = outages.toSorted((a, b) => b.time - a.time);
  if (judgement.verdict === 'pass' || !longest || longest.time <= limit) return judgement;
  const time = formatMeasuredSeconds(longest.time, { decimals: 1 });
  const cause =
    longest.kind === 'unstored'
      ? `no write was stored for ${time}, although some were acknowledged`
      : `one outage lasted ${time} (a recovery shorter than 1 s does not end an outage)`;
  return { verdict: judgement.verdict, why: `${judgement.why}; ${cause}` };
}

const NOT_JUDGED: Judgement = {
  verdict: 'inconclusive',
  why: 'the cluster did not recover, so the measured times are only lower bounds',
};

const WORST_FIRST = ['fail', 'inconclusive', 'pass'] as const;

/** Combines judgements into the worst verdict, and lists the reasons for that verdict first. */
function combine(judgements: readonly Judgement[]): Judgement {
  const sorted = WORST_FIRST.flatMap((verdict) =>
    judgements.filter((judgement) => judgement.verdict === verdict),
  );
  return { verdict: sorted[0]!.verdict, why: sorted.map(({ why }) => why).join('; ') };
}

const NOT_RECOVERED = {
  down: 'did not recover',
  partial: 'recovered only partly: some writes kept failing',
  discarding: 'did not recover: it kept acknowledging writes without storing them',
  relapsed: 'failed again and did not recover',
  stopped: 'had not recovered when flatline stopped waiting',
} as const;

/**
 * Judges whether the cluster recovered from each fault. Returns undefined if it always did. A try that was
 * stopped early fails only if its outage had already exceeded the limit.
 */
function judgeRecovery(tries: readonly OutageTryResult[], longestAccepted: Ms): Judgement | undefined {
  const unrecovered = tries.flatMap(({ unrecovered: outage }, i) =>
    outage ? [{ ...outage, number: i + 1 }] : [],
  );
  if (unrecovered.length === 0 && !tries.some(({ isInterrupted }) => isInterrupted)) return undefined;
  const failed = unrecovered.find(
    ({ state, after }) => state !== 'stopped' || (longestAccepted > 0 && after > longestAccepted),
  );
  if (!failed)
    return { verdict: 'inconclusive', why: 'the measurement was stopped before the cluster recovered' };
  const { healed } = tries[failed.number - 1]!;
  const when = healed === undefined ? '' : ` ${failed.after <= healed.at ? 'before' : 'after'} --heal`;
  return {
    verdict: 'fail',
    why: `in trial ${failed.number}${when}, the cluster ${NOT_RECOVERED[failed.state]}`,
  };
}

/** A timeout in CI is most likely to kill the very try that hangs, so the other tries cannot pass a limit. */
function judgeUnfinished({ number }: UnfinishedOutageTry): Judgement {
  return { verdict: 'inconclusive', why: `trial ${number} did not finish` };
}

function failIfOverLimit({ number, failed }: UnfinishedOutageTry, max: Ms, pace: Ms): Judgement | undefined {
  // Each end of an outage is uncertain by up to `pace`.
  if (failed - 2 * pace <= max) return undefined;
  const why = `trial ${number} did not finish, but its write downtime had reached ${formatMeasuredSeconds(failed, { decimals: 1 })}`;
  return { verdict: 'fail', why };
}

/** A loss that had not ended is only a lower bound, which cannot pass a limit. */
function judgeOngoingLoss(losses: readonly OutageWriteLoss[]): Judgement[] {
  const ongoing = losses.find(({ wasOngoing }) => wasOngoing);
  if (!ongoing) return [];
  const why = `writes were still being lost at the end of trial ${ongoing.trialNumber}, so increase --calm`;
  return [{ verdict: 'inconclusive', why }];
}

function judgeLosses(
  tries: readonly OutageTryResult[],
  maxLost: number | undefined,
  readFailure: string | undefined,
): Judgement {
  const lost = sumLostWrites(tries);
  const wereLost = (count: number): string =>
    `${formatWriteCount(count, 'acknowledged')} ${count === 1 ? 'was' : 'were'} lost`;
  if (lost && maxLost !== undefined && lost.total > maxLost)
    return { verdict: 'fail', why: wereLost(lost.total) };
  if (lost && maxLost === undefined && lost.old > 0) {
    const why = `${wereLost(lost.total)}, ${lost.old} of them acknowledged over 1 s before the fault (set a different limit with --max-lost)`;
    return { verdict: 'fail', why };
  }
  const isComplete = lost !== null && tries.every((tryResult) => tryResult.lost !== null);
  if (!isComplete && readFailure !== undefined) {
    const why = `lost writes were not checked, because reading them back failed (${readFailure}): pass a --read command that still works after the fault`;
    return { verdict: 'fail', why };
  }
  if (!isComplete) {
    const verdict = maxLost === undefined ? 'pass' : 'inconclusive';
    const isInterrupted = tries.length > 0 && tries.every((tryResult) => tryResult.isInterrupted);
    const reason = isInterrupted ? 'the measurement was interrupted' : 'nothing was read back (--read)';
    if (!lost) return { verdict, why: `lost writes were not checked, because ${reason}` };
    return { verdict, why: `${wereLost(lost.total)}, but the writes of the last trial were not read back` };
  }
  if (lost.total === 0) return { verdict: 'pass', why: 'no acknowledged write was lost' };
  if (maxLost !== undefined) return { verdict: 'pass', why: wereLost(lost.total) };
  const droppedUntil = findMax(tries.map((tryResult) => tryResult.droppedUntil ?? 0));
  const remark =
    droppedUntil > REPLICATION_GRACE_MS
      ? `but some up to ${formatMeasuredSeconds(droppedUntil, { decimals: 1 })} after --break started`
      : 'as is usual with asynchronous replication';
  const why = `${wereLost(lost.total)}, none acknowledged over 1 s before the fault, ${remark} (set a limit with --max-lost)`;
  return { verdict: 'pass', why };
}

function formatWriteCount(count: number, adjective: string): string {
  return pluralize(count, `${adjective} write`);
}

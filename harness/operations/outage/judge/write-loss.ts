/** Finds why a try of `flatline outage` lost acknowledged writes, as far as the recording shows it. */
import type { WriteLossCause, WriteLossMitigations } from '../../../base/loss-causes.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { WriteLoss } from '../../../base/result/write-loss.ts';
import { addLossCause } from '../../../judge/scoring/programs/write-loss.ts';
import { type JournalReader, RECORD_KIND } from '../../../trace/journal.ts';
import { WriteReadBacks } from '../../../trace/programs/readings.ts';
import { REPLICATION_GRACE_MS } from '../../../trace/programs/writes.ts';
import type { RecordedOutageTries } from '../trace/format.ts';
import { attributeLostWritesToTries } from './lost-writes.ts';
import type { OutageConfigurationResult, OutageTryResult } from './tries.ts';

/** The acknowledged writes that one try lost. Times are measured from the start of `--break`. */
export interface OutageWriteLoss extends WriteLoss {
  /** The index of the try's configuration. */
  readonly setting: number;
  /** The number of the try within its configuration, counted from 1. */
  readonly trialNumber: number;
  /** Set if no later write was found either, so that the loss may have continued after the measurement. */
  readonly wasOngoing?: true;
}

/** What is known about the cluster besides its writes. */
interface LossContext {
  /** Whether logs were followed, so that a failover would have been seen. */
  readonly hasLogs: boolean;
  readonly mitigations: WriteLossMitigations | undefined;
}

/** Returns the loss of each try that lost writes, in chronological order. */
export function findOutageWriteLosses(
  recorded: RecordedOutageTries,
  journal: JournalReader,
  configurations: readonly OutageConfigurationResult[],
  { hasLogs, mitigations }: LossContext,
): OutageWriteLoss[] {
  const acknowledgements = listAcknowledgements(journal);
  const readings = new WriteReadBacks(journal);
  const lastFound = acknowledgements.findLast(({ seq }) => readings.firstFoundAt(seq) !== undefined);
  let lostEarlier: readonly Ms[] = [];
  return attributeLostWritesToTries(recorded, journal).flatMap((losses, i) => {
    const times = losses?.acknowledgedAt ?? [];
    if (times.length === 0) return [];
    const { setting, struck } = recorded.tries[i]!;
    const position = recorded.tries.slice(0, i).filter((earlier) => earlier.setting === setting).length;
    const countBefore = (list: readonly Ms[]): number => list.filter((at) => at < struck).length;
    const measured: WriteLoss = {
      lost: times.length,
      storedBefore: countBefore(acknowledgements.map(({ at }) => at)) - countBefore(lostEarlier),
      lostBefore: countBefore(times),
      from: times[0]! - struck,
      until: times.at(-1)! - struck,
    };
    lostEarlier = [...lostEarlier, ...times];
    const cause = hasLogs ? findCause(measured, configurations[setting]!.tries[position]!) : undefined;
    const wasOngoing = measured.until > REPLICATION_GRACE_MS && (lastFound?.at ?? 0) < times.at(-1)!;
    return {
      setting,
      trialNumber: position + 1,
      ...addLossCause(measured, cause, mitigations),
      ...(wasOngoing && { wasOngoing }),
    };
  });
}

/** Counts the acknowledged writes that the last read-back found. */
export function countVerifiedWrites(journal: JournalReader, end: Ms): number {
  const readings = new WriteReadBacks(journal);
  const checkedUntil = Math.min(end, readings.last ?? Number.NEGATIVE_INFINITY);
  return listAcknowledgements(journal).filter(
    ({ seq, at }) => at <= checkedUntil && !readings.isLost(seq, at),
  ).length;
}

function listAcknowledgements(journal: JournalReader): { readonly seq: number; readonly at: Ms }[] {
  const records = journal.indexesOf(RECORD_KIND.wrote).filter((record) => journal.flag(record) === 1);
  return Array.from(records, (record) => ({ seq: journal.seq(record), at: journal.at(record) }));
}

/**
 * flatline does not know what `--break` did, so the cause follows from the lost writes, the failed writes and
 * whether a log named a new leader.
 */
function findCause(loss: WriteLoss, tryResult: OutageTryResult): WriteLossCause | undefined {
  const { from, until, storedBefore, lostBefore } = loss;
  const { began, failed, tookOver, refused, unanswered } = tryResult;
  const hasLostOldWrites = from < -REPLICATION_GRACE_MS;
  if (tookOver === undefined) {
    const hasRestarted = refused + unanswered > 0 && hasLostOldWrites && lostBefore === storedBefore;
    return hasRestarted ? 'restart-without-data' : undefined;
  }
  if (hasLostOldWrites || from > began + tookOver + REPLICATION_GRACE_MS) return undefined;
  // `began` is the time of the last acknowledgement before the outage.
  const isLastBeforeOutage = failed > 0 && from >= began - REPLICATION_GRACE_MS && until <= began + 1;
  if (isLastBeforeOutage) return 'replication-lag';
  // The old leader stayed up if no write failed, or if it acknowledged writes for longer than lag explains.
  const hasStayedUp = refused + unanswered === 0 || until - Math.max(0, from) > REPLICATION_GRACE_MS;
  return hasStayedUp ? 'split-brain' : undefined;
}

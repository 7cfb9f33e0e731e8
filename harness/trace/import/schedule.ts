/** Estimates the heartbeat interval, and adds the lost heartbeats that a log leaves out. */
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import type { ImportJob } from './define.ts';
import { type Fields, formatMicros, type Log } from './lines.ts';

/** More than four months at ten heartbeats a second: the times were misread. */
const MAX_GENERATED = 100_000_000;
/** More than eleven days of one sender at ten heartbeats a second: the numbers were misread. */
const MAX_LOST = 10_000_000;

/** The nominal interval: set by the user, or the median gap, rounded to three digits as people choose intervals. */
export function nominalInterval({
  interval,
  rows,
  log,
}: Pick<ImportJob, 'interval' | 'rows'> & { readonly log: Pick<Log, 'file'> }): Ms {
  if (rows.peers.length === 0)
    throw new FlatlineError('not-enough-data', 'the log has no heartbeats', { where: log.file });
  if (rows.peers.every(({ heard, lost }) => heard === 0 && lost > 0) && interval === undefined)
    throw new FlatlineError('not-enough-data', 'every heartbeat in the log was lost', {
      where: log.file,
      fix: 'if a status column has 0 for success, add --up 0',
    });
  if (interval !== undefined) return interval;
  const { medianGap } = rows;
  if (medianGap > 0) return Number((medianGap / 1000).toPrecision(3));
  throw unknownInterval(log);
}

export function unknownInterval({ file }: Pick<Log, 'file'>): FlatlineError {
  return new FlatlineError('missing-value', 'cannot determine the heartbeat interval from this log', {
    where: file,
    fix: 'set it with --interval',
  });
}

/**
 * For formats that generate heartbeats on a schedule of their own: limits how many.
 * @param until the latest time so far, in microseconds, as the interval is
 */
export function limitGenerated(fields: Fields, until: number, interval: number): void {
  if (until <= MAX_GENERATED * interval) return;
  throw new FlatlineError(
    'too-large',
    `${formatMicros(until)} with a heartbeat every ${formatMicros(interval)} exceeds the limit of ${MAX_GENERATED} heartbeats`,
    { where: fields.where, fix: 'check the unit of the times, or increase --interval' },
  );
}

export interface Slot {
  readonly seq: number;
  /** In microseconds. */
  readonly sent: number;
}

/** Takes heartbeats ordered by peer and sequence number, and adds missing numbers as lost. */
export class GapFiller {
  readonly #job: ImportJob;
  #previous: (Slot & { readonly peer: number }) | undefined;

  constructor(job: ImportJob) {
    this.#job = job;
  }

  heard(peer: number, seq: number, sent: number, at: number): void {
    const previous = this.#previous?.peer === peer ? this.#previous : undefined;
    if (previous) addLostBetween(this.#job, peer, previous, { seq, sent });
    this.#job.rows.heard(peer, seq, sent, at);
    this.#previous = { peer, seq, sent };
  }
}

/** Adds a lost heartbeat for each number between two slots, evenly spaced in time. */
export function addLostBetween({ rows, log }: ImportJob, peer: number, before: Slot, after: Slot): void {
  const slots = after.seq - before.seq;
  if (rows.peers[peer]!.lost + slots > MAX_LOST) {
    throw new FlatlineError(
      'invalid-file',
      `heartbeats ${before.seq + 1} to ${after.seq - 1} are missing, which is too many for an outage`,
      { where: log.file, fix: 'check the sequence number column and the interval' },
    );
  }
  for (let seq = before.seq + 1; seq < after.seq; seq++) {
    const sent = before.sent + ((after.sent - before.sent) * (seq - before.seq)) / slots;
    rows.lost(peer, seq, Math.round(sent));
  }
}

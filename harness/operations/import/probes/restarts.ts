/** Tells from the sequence numbers of a sender where it restarted, and refuses numbers that no sender wrote. */
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { REORDER_WINDOW_HEARTBEATS } from '../../record/peer-log.ts';
import type { ConversionJob } from '../define.ts';
import { formatMicros } from '../lines.ts';
import { ROUND_TRIP_HINT } from './checks.ts';
import { LOST, type ProbeColumns } from './columns.ts';

export interface RestartContext {
  readonly job: ConversionJob;
  /** The measured interval in microseconds. */
  readonly interval: number;
  /** Whether the times are exact send times, which must rise with the numbers. */
  readonly hasSendTimes: boolean;
  /** Whether the log names the sender. */
  readonly isNamed: boolean;
}

/** A heartbeat may be overtaken by this many others without being suspicious. A judgement call. */
const MAX_OVERTAKING = 4;
/** After a restart, up to this many rows must go on from the new number. A judgement call. */
const MAX_CONFIRMING_ROWS = 16;
/**
 * The numbers are not those of one sender if more than this fraction of them fall or repeat. That is so for 40%
 * to 50% of unrelated numbers, and for under 20% if a sender restarts after every six heartbeats.
 */
const MAX_DISORDER_FRACTION = 0.2;
/** Fewer falls than this may be restarts in a short log. A judgement call. */
const MIN_DISORDERED_ROWS = 3;
/** Many protocols, such as ICMP, have numbers of 16 bits. */
const SEQ_MODULUS = 65_536;
/** An export does not know the incarnation of a lost heartbeat. Steps of this size keep it between two known ones. */
const UNKNOWN_LIFE_STEP = 2 ** -20;
const SEVERAL_SENDERS_HINT =
  'if the rows are of several senders, name their column, as in --columns "host=peer"';

/**
 * Sets the incarnation of each probe, and the numbers that are missing or have wrapped around.
 * @param probes sorted by time
 * @returns a warning, if a restart that the log does not state takes the place of a gap
 */
export function findRestarts(
  probes: ProbeColumns,
  { job, interval, hasSendTimes, isNamed }: RestartContext,
): string | undefined {
  const { time, seq, incarnation, latency } = probes;
  let longestDowntime = 0;
  const hasIncarnations = incarnation.some((life) => !Number.isNaN(life));
  const lastReply = latency.findLastIndex((value) => value !== LOST);
  let life = 0;
  let newest = -1;
  let lastHeard = Number.NaN;
  let wrapped = 0;
  let disordered = 0;
  for (let row = 0; row < time.length; row++) {
    if (Number.isNaN(seq[row])) {
      seq[row] = guessNumber(seq, row);
      incarnation[row] = life;
      continue;
    }
    // A restart after the last reply changes no gap, and leaves no incarnation in an export.
    const isStated = hasIncarnations || row > lastReply;
    const elapsed = time[row]! - time[newest]!;
    const due = elapsed / interval;
    wrapped += SEQ_MODULUS * countWraps(seq[newest]! - wrapped, seq[row]!, due);
    const back = seq[newest]! - wrapped - seq[row]!;
    const isNew = isStated
      ? latency[row] === LOST && back >= 0 && elapsed > 0
      : isRestart(seq, row, back, due);
    let next = isNew ? life + (isStated ? UNKNOWN_LIFE_STEP : 1) : life;
    if (isStated && latency[row] !== LOST) next = incarnation[row]!;
    const contradictsTime = next < life || (next === life && back >= 0);
    if (contradictsTime && hasSendTimes && elapsed > 0) throw contradictionError(probes, job, row, newest);
    if (isNew && !isStated) longestDowntime = Math.max(longestDowntime, time[row]! - lastHeard || 0);
    const isRepeated = back === 0 && !(hasSendTimes && isNamed);
    if (next === life ? back > MAX_OVERTAKING || isRepeated : !isStated) disordered++;
    if (next !== life) wrapped = 0;
    seq[row]! += wrapped;
    if (next !== life || !(back >= 0)) newest = row;
    if (latency[row] !== LOST) lastHeard = time[row]!;
    life = next;
    incarnation[row] = life;
  }
  if (disordered >= MIN_DISORDERED_ROWS && disordered > MAX_DISORDER_FRACTION * time.length)
    throw repeatedNumbersError(job);
  if (!(longestDowntime > 2 * interval)) return undefined;
  return `the sequence numbers show that a sender restarted, so its downtime of ${formatDuration(longestDowntime / 1000)} counts as a crash, and not as a gap`;
}

/**
 * Returns how often numbers of 16 bits wrapped around, if that explains why a number fell.
 * @param due how many heartbeats were due since the highest number
 */
function countWraps(highest: number, number: number, due: number): number {
  const wraps = Math.max(1, Math.round((highest + due - number) / SEQ_MODULUS));
  const step = number + wraps * SEQ_MODULUS - highest;
  const mayWrap = number < highest && highest < SEQ_MODULUS;
  const startsOver = number <= 1 && step > SEQ_MODULUS - REORDER_WINDOW_HEARTBEATS;
  return mayWrap && !startsOver && Math.abs(step - due) <= MAX_OVERTAKING + due / 10 ? wraps : 0;
}

/** A row without a number follows the row before it. At the start, it precedes the first number. */
function guessNumber(seq: Float64Array, row: number): number {
  if (row > 0) return seq[row - 1]! + 1;
  const first = seq.findIndex((number) => !Number.isNaN(number));
  return first < 0 ? 0 : Math.max(0, seq[first]! - first);
}

/**
 * @param back how far the row's number is below the highest so far
 * @param due how many heartbeats were due since the highest
 */
function isRestart(seq: Float64Array, row: number, back: number, due: number): boolean {
  if (back < 0) return -back > REORDER_WINDOW_HEARTBEATS + 10 * due;
  const startsOver = seq[row]! <= 1 && back > 1;
  if (!startsOver && !(back > MAX_OVERTAKING)) return false;
  const following = seq.subarray(row + 1, row + 1 + Math.min(MAX_CONFIRMING_ROWS, Math.ceil(back / 2)));
  return !following.some((number) => number > seq[row]! + back);
}

export function repeatedNumbersError({ file }: ConversionJob): Error {
  return new FlatlineError('invalid-file', 'the sequence numbers repeat, or do not rise with the times', {
    where: file,
    fix: `${SEVERAL_SENDERS_HINT}; ${ROUND_TRIP_HINT}`,
  });
}

function contradictionError(
  { seq, time, line }: ProbeColumns,
  { file }: ConversionJob,
  a: number,
  b: number,
): Error {
  const row = line[a]! > line[b]! ? a : b;
  const other = row === a ? b : a;
  return new FlatlineError(
    'invalid-file',
    `heartbeat ${seq[row]} was sent at ${formatMicros(time[row]!)}, but heartbeat ${seq[other]} (line ${line[other]}) was sent at ${formatMicros(time[other]!)}`,
    {
      where: `${file}:${line[row]}`,
      fix: `send times must rise with sequence numbers; ${SEVERAL_SENDERS_HINT}`,
    },
  );
}

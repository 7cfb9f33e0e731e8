/** Splits the output of ping on Linux, macOS or BusyBox into runs. */
import { quoteInputLine } from '../../../base/unread.ts';
import type { ImportJob } from '../define.ts';
import type { LineFieldParser } from '../lines.ts';
import {
  ICMP_SEQ_MODULUS,
  MAX_ICMP_REORDER_DISTANCE,
  parseUnixPingLine,
  splitJoinedPingLines,
  type UnixPingLine,
  unwrapIcmpSequence,
} from './lines.ts';
import type { PingLogLine, PingRun, PingRunCollector, PingRunSummary } from './runs.ts';
import { isSummaryOfRun } from './summary.ts';

type LineOfKind<Kind> = Extract<UnixPingLine, { readonly kind: Kind }>;

/**
 * A run without a header shows that it is new by repeating a sequence number. Only numbers below this one are
 * remembered, because a run starts at 0 or 1.
 */
const MAX_REMEMBERED_SEQ = 1024;
/** A reply this many times later than an earlier run's pace predicts starts a new run. A judgement call. */
const MAX_STEP_RATIO = 10;
/** Ping's pace may change by this fraction while it gets no replies. A judgement call. */
const MAX_PACE_ERROR = 0.05;

export class UnixPingReader {
  /** The number of replies without a round-trip time. */
  untimed = 0;
  readonly #job: ImportJob;
  readonly #runs: PingRunCollector;
  /** The low sequence numbers that were answered, for the latest run of each host. */
  readonly #answered = new Map<string | undefined, { readonly run: PingRun; readonly seqs: Set<number> }>();
  /** The time between two replies in the latest finished run that had several, in microseconds. */
  #earlierStep = Number.POSITIVE_INFINITY;
  #lastRoundTrip: string | undefined;
  #hostOfSummary: string | undefined;

  constructor(job: ImportJob, runs: PingRunCollector) {
    this.#job = job;
    this.#runs = runs;
  }

  addLine(text: string, fields: LineFieldParser, ended: boolean): void {
    const line = this.#runs.read(text, fields);
    const parts = splitJoinedPingLines(line.text);
    if (parts.length === 1) this.#add(line, ended);
    else for (const part of parts) this.#add({ ...line, text: part }, ended);
  }

  #add(line: PingLogLine, ended: boolean): void {
    const parsed = parseUnixPingLine(line.text);
    const mayBeTruncated =
      parsed.kind === 'unanswered' ||
      parsed.kind === 'other' ||
      (parsed.kind === 'reply' && parsed.roundTrip === undefined);
    if (!ended && mayBeTruncated) {
      this.#job.warn(
        `ignored line ${line.source.line} because it is truncated: ${quoteInputLine(line.text)}`,
      );
      return;
    }
    const runs = this.#runs;
    switch (parsed.kind) {
      case 'header':
        this.#addHeader(parsed, line);
        break;
      case 'reply':
        this.#addReply(parsed, line);
        break;
      case 'unanswered':
        this.#addUnanswered(parsed, line);
        break;
      case 'statistics':
        this.#hostOfSummary = parsed.host;
        if (line.stamp && (!runs.current || runs.current.summary)) runs.addScriptTime(line.stamp);
        break;
      case 'summary':
        this.#addSummary(parsed, line);
        break;
      case 'round-trips':
        if (runs.current && parsed.mean) runs.current.meanRoundTrip = line.fields.time(parsed.mean, 'ms');
        break;
      case 'other':
        runs.addOtherLine(line);
        break;
    }
  }

  #addHeader({ host, address, prefix }: LineOfKind<'header'>, line: PingLogLine): void {
    const run = this.#runs.beginAtHeader(line, host, address);
    this.#runs.addPrefix(run, prefix, line);
  }

  #addReply(reply: LineOfKind<'reply'>, line: PingLogLine): void {
    const runs = this.#runs;
    const icmpSeq = line.fields.seq(reply.seq, 'icmp_seq');
    const open = runs.findOpenRun(reply.address);
    const isContinued = open !== undefined && (reply.isDuplicate || !this.#isRestart(open, icmpSeq, line));
    if (open && !isContinued) this.#noteStep(open);
    const run = isContinued ? open : runs.beginWithoutHeader(line, reply.address);
    const seq = unwrap(run, icmpSeq, line);
    if (seq < MAX_REMEMBERED_SEQ) this.#getAnswered(run).add(seq);
    runs.addPrefix(run, reply.prefix, line);
    if (reply.roundTrip === undefined) this.untimed++;
    else this.#lastRoundTrip = reply.roundTrip.replace(',', '.');
    if (this.#lastRoundTrip === undefined) runs.addRequest(run, seq);
    else runs.addReply(run, seq, line.fields.time(this.#lastRoundTrip, 'ms'), line);
  }

  /** After "no answer yet" or "Destination Host Unreachable", the request counts as sent and lost. */
  #addUnanswered({ seq }: LineOfKind<'unanswered'>, line: PingLogLine): void {
    const runs = this.#runs;
    const icmpSeq = line.fields.seq(seq, 'icmp_seq');
    const open = runs.findOpenRun(undefined);
    // Without headers, the same error for the same first request is the next run of `ping -c 1`.
    const isRepeated = open !== undefined && !open.hasHeader && icmpSeq <= 1 && open.highest >= icmpSeq;
    const run = open && !isRepeated ? open : runs.beginWithoutHeader(line, undefined);
    runs.addUnanswered(run, unwrap(run, icmpSeq, line), line);
  }

  #addSummary({ transmitted, received, total, prefix }: LineOfKind<'summary'>, line: PingLogLine): void {
    const runs = this.#runs;
    // A script that keeps only the summaries may write the host before each.
    const label = /^\W*([\w.:-]*\w)\W*$/.exec(prefix)?.[1];
    const host = this.#hostOfSummary ?? label;
    this.#hostOfSummary = undefined;
    const summary = {
      transmitted: line.fields.seq(transmitted),
      received,
      total: total === undefined ? undefined : line.fields.time(total.replace(',', '.'), 'ms') / 1000,
    };
    const named = runs.findLatest(host);
    const open = named && !named.summary ? named : runs.findOpenRun(undefined);
    const run =
      open && !isSummaryOfRun(open, summary, line.stamp)
        ? this.#beginAtStraySummary(summary, line, host ?? open.host)
        : (open ?? runs.beginWithoutHeader(line, host));
    if (!run) return;
    run.host ??= host;
    if (run.host !== label) runs.addPrefix(run, prefix, line);
    runs.addSummary(run, summary, line.fields);
  }

  /** Starts the run of a summary that does not fit the replies above it. Without a time, it is left unread. */
  #beginAtStraySummary(
    { transmitted, received, total = 0 }: PingRunSummary,
    line: PingLogLine,
    host: string | undefined,
  ): PingRun | undefined {
    const { stamp, source } = line;
    if (!stamp) {
      this.#job.unused.describeFix = () =>
        'the summary does not fit the replies above it: remove it, or write the time on each line';
      this.#job.unused.addLine(source, received < transmitted);
      return undefined;
    }
    const previous = this.#runs.current?.lastStamped?.stamp.at ?? Number.NEGATIVE_INFINITY;
    const start = Math.min(stamp.at, Math.max(previous + stamp.resolution, stamp.at - 1000 * total));
    return this.#runs.beginWithoutHeader({ ...line, stamp: { ...stamp, at: start } }, host);
  }

  /** Returns whether a reply starts a new run: its number was answered before, or is too low to be late. */
  #isRestart(run: PingRun, icmpSeq: number, line: PingLogLine): boolean {
    const seq = unwrap(run, icmpSeq, line);
    if (icmpSeq <= 1 && Number.isFinite(run.highest) && seq - run.highest > MAX_ICMP_REORDER_DISTANCE)
      return true;
    if (!run.hasHeader && seq <= run.highest && this.#runs.hasTimeAfter(run)) return true;
    if (!run.hasHeader && this.#isTooLate(run, seq, line)) return true;
    if (!run.hasHeader && run.replies === 0 && seq === run.lowest) return true;
    return seq < MAX_REMEMBERED_SEQ && this.#getAnswered(run).has(seq);
  }

  /** The end of one run and the start of the next may both be lost, and then only the time shows the change. */
  #isTooLate({ lastStamped }: PingRun, seq: number, { stamp }: PingLogLine): boolean {
    if (!stamp || !lastStamped) return false;
    const expected = this.#earlierStep * Math.max(1, seq - lastStamped.seq);
    return stamp.at - lastStamped.stamp.at > MAX_STEP_RATIO * expected;
  }

  #noteStep({ firstStamped: first, lastStamped: last }: PingRun): void {
    if (first && last && last.seq > first.seq)
      this.#earlierStep = (last.stamp.at - first.stamp.at + last.stamp.resolution) / (last.seq - first.seq);
  }

  #getAnswered(run: PingRun): Set<number> {
    if (this.#answered.get(run.host)?.run !== run) this.#answered.set(run.host, { run, seqs: new Set() });
    return this.#answered.get(run.host)!.seqs;
  }
}

/** After an outage in which the numbers wrapped around, only the time shows how often they did. */
function unwrap(run: PingRun, icmpSeq: number, { stamp }: PingLogLine): number {
  const { highest, firstStamped: first, lastStamped: last } = run;
  const seq = Number.isFinite(highest) ? unwrapIcmpSequence(icmpSeq, highest) : icmpSeq;
  // The next number shows that ping was suspended, and the first that it restarted.
  if (!stamp || !first || !last || seq === highest + 1 || icmpSeq <= 1) return seq;
  const due = ((stamp.at - last.stamp.at) * (last.seq - first.seq)) / (last.stamp.at - first.stamp.at);
  const wraps = Math.round((last.seq + due - seq) / ICMP_SEQ_MODULUS);
  const unwrapped = seq + wraps * ICMP_SEQ_MODULUS;
  return wraps > 0 && Math.abs(unwrapped - last.seq - due) < MAX_PACE_ERROR * due ? unwrapped : seq;
}

/** Writes the observations of an import as a trace, with a lost heartbeat for each missing number. */
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { TraceWriter } from '../../../trace/write.ts';
import { filterProbes, LOST, type ProbeColumns, sortProbes } from './columns.ts';
import { LongestSilenceTracker } from './silences.ts';

/** An outage that includes the start of the log, its end or both, so that its full length is unknown. */
export interface OpenEndedOutage {
  readonly peer: NodeId;
  /**
   * The edge of the log that the outage touches: `always` for both, and `break` for the start or the end of a
   * break in the recording.
   */
  readonly when: 'start' | 'end' | 'always' | 'break';
  /** The length of the part of the outage that the log covers. */
  readonly length: Ms;
}

/** A time in which one link was watched without a break. Times are in microseconds. */
export interface ImportedObservation {
  readonly link: Link;
  /** The probes, sorted by their numbers. */
  readonly probes: ProbeColumns;
  readonly startsAtBreak: boolean;
  readonly endsAtBreak: boolean;
  /** Set if the link was watched for a while before its first probe, or after its last. */
  readonly from?: number | undefined;
  readonly until?: number | undefined;
}

/** Over eleven days at ten heartbeats a second. A longer outage means that the numbers were misread. */
const MAX_LOST_HEARTBEATS = 10_000_000;

/** Writes observations, and sums up what they contain. */
export class ObservationWriter {
  heard = 0;
  lost = 0;
  readonly silences: LongestSilenceTracker = new LongestSilenceTracker();
  readonly openOutages: OpenEndedOutage[] = [];
  /** The time and the sequence numbers from the first reply to the last, in the senders' first incarnations. */
  readonly #spanned = { time: 0, numbers: 0 };
  readonly #writer: TraceWriter;
  readonly #origin: number;
  readonly #file: string;

  /** @param origin the time of the log that becomes 0, in microseconds */
  constructor(writer: TraceWriter, origin: number, file: string) {
    this.#writer = writer;
    this.#origin = origin;
    this.#file = file;
  }

  /** The mean time between heartbeats, or null if there was only one. */
  get meanInterval(): Ms | null {
    const { time, numbers } = this.#spanned;
    return numbers === 0 ? null : time / numbers / 1000;
  }

  write(observation: ImportedObservation, areMissingNumbersLost: boolean): void {
    const { link, probes } = observation;
    const replies = filterProbes(probes, (row) => probes.latency[row] !== LOST);
    const from = probes.time.reduce((min, time) => Math.min(min, time));
    const index = this.#writer.startObservation(link, this.#toTraceTime(from));
    const lastArrival = this.#writeReplies(index, link, replies);
    this.#writeLosses(index, probes, areMissingNumbersLost);
    const until = probes.time.reduce((max, time) => Math.max(max, time), observation.until ?? lastArrival);
    this.#writer.ended(index, this.#toTraceTime(until));
    this.#noteOpenOutages(observation, replies);
    const last = replies.incarnation.lastIndexOf(replies.incarnation[0]!);
    if (last <= 0) return;
    this.#spanned.time += replies.time[last]! - replies.time[0]!;
    this.#spanned.numbers += replies.seq[last]! - replies.seq[0]!;
  }

  /** Returns the time of the last arrival. */
  #writeReplies(index: number, link: Link, replies: ProbeColumns): number {
    const arrivals = replies.time.map((time, row) => time + replies.latency[row]!);
    const { time, latency, seq, incarnation } = sortProbes(replies, arrivals);
    this.silences.startPeer(link.from);
    for (let row = 0; row < time.length; row++) {
      const at = this.#toTraceTime(time[row]! + latency[row]!);
      this.#writer.heard(index, seq[row]!, this.#toTraceTime(time[row]!), at, incarnation[row]);
      this.silences.heard(seq[row]!, at, incarnation[row]!);
    }
    this.heard += time.length;
    return time.length === 0 ? Number.NEGATIVE_INFINITY : time.at(-1)! + latency.at(-1)!;
  }

  #writeLosses(
    index: number,
    { time, latency, seq, incarnation }: ProbeColumns,
    fillsNumbers: boolean,
  ): void {
    const lostBefore = this.lost;
    const lose = (number: number, sent: number): void => {
      this.#writer.lost(index, number, this.#toTraceTime(Math.round(sent)));
      this.lost++;
    };
    for (let row = 0; row < time.length; row++) {
      const steps = fillsNumbers && incarnation[row] === incarnation[row - 1] ? seq[row]! - seq[row - 1]! : 0;
      if (steps > 1 && this.lost - lostBefore + steps > MAX_LOST_HEARTBEATS)
        throw new FlatlineError(
          'invalid-file',
          `heartbeats ${seq[row - 1]! + 1} to ${seq[row]! - 1} are missing, which is too many for an outage`,
          { where: this.#file, fix: 'check the sequence number column and the interval' },
        );
      for (let step = 1; step < steps; step++)
        lose(seq[row - 1]! + step, time[row - 1]! + ((time[row]! - time[row - 1]!) * step) / steps);
      if (latency[row] === LOST) lose(seq[row]!, time[row]!);
    }
  }

  #noteOpenOutages(observation: ImportedObservation, replies: ProbeColumns): void {
    const { link, probes, startsAtBreak, endsAtBreak } = observation;
    const { from = probes.time[0]!, until: end = probes.time.at(-1)! } = observation;
    const add = (when: OpenEndedOutage['when'], length: number): void =>
      void this.openOutages.push({ peer: link.from, when, length: length / 1000 });
    if (replies.time.length === 0) {
      add(startsAtBreak || endsAtBreak ? 'break' : 'always', end - from);
      return;
    }
    if (replies.time[0]! > from) add(startsAtBreak ? 'break' : 'start', replies.time[0]! - from);
    if (replies.time.at(-1)! < end) add(endsAtBreak ? 'break' : 'end', end - replies.time.at(-1)!);
  }

  #toTraceTime(time: number): Ms {
    return (time - this.#origin) / 1000;
  }
}

/** Collects the heartbeats of a log, and writes them as a trace. */
import type { Link, Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { GroundTruthEvent, TraceMetadata } from '../../trace/trace.ts';
import { TraceWriter } from '../../trace/write.ts';
import { QuantileSampler } from './sample.ts';
import type { ScratchFile } from './scratch.ts';
import { LongestSilenceTracker, type SenderSilence } from './silences.ts';
import { ExternalRowSorter } from './sort.ts';

export const DEFAULT_SENDER_NAME = 'sender';
export const DEFAULT_OBSERVER_NAME = 'observer';

/** A log with more sender names than this probably has times or numbers in its sender column. */
const MAX_PEERS = 65_535;
/** The multiplier that packs an incarnation and a 32-bit sequence number into one sort key. */
const INCARNATION_MULTIPLIER = 2 ** 32;
/**
 * The minimum number of gaps from which a sender's interval is estimated. A judgement call: fewer gaps give
 * an unreliable mean.
 */
const MIN_GAPS_PER_SENDER = 10;

/** Collects the heartbeats of a log in any order, and sorts them on disk. Times are in microseconds. */
export class HeartbeatRowCollector {
  /** The statistics of each pair of sender and observer, by peer index. */
  readonly peers: PeerStats[] = [];
  readonly #indexes = new Map<string, number>();
  readonly #sorter: ExternalRowSorter;
  readonly #gaps = new QuantileSampler();
  #resumptions = 0;

  constructor(scratch: ScratchFile) {
    this.#sorter = new ExternalRowSorter(scratch);
  }

  /** Returns the peer index for a pair of sender and observer, and adds the pair if it is new. */
  peerIndex(name: string, observer = DEFAULT_OBSERVER_NAME): number {
    const key = observer === DEFAULT_OBSERVER_NAME ? name : `${name}\n${observer}`;
    const existing = this.#indexes.get(key);
    if (existing !== undefined) return existing;
    this.#indexes.set(key, this.peers.length);
    return this.addPeer(name, observer);
  }

  /** Adds a sender, even if its name is already in use, and returns its peer index. */
  addPeer(name: string, observer = DEFAULT_OBSERVER_NAME): number {
    if (this.peers.length - this.#resumptions === MAX_PEERS)
      throw new FlatlineError('too-large', `the log has more than ${MAX_PEERS} peers`);
    return this.peers.push(new PeerStats({ from: name, to: observer })) - 1;
  }

  /**
   * Starts a new period of observation of a peer after a break, and returns the peer index for that period.
   */
  resumePeer(index: number): number {
    const earlier = this.peers[index]!;
    const later = new PeerStats(earlier.link);
    earlier.endsAtBreak = true;
    later.startsAtBreak = true;
    this.#resumptions++;
    return this.peers.push(later) - 1;
  }

  /** Renames a sender, for formats in which names are known only at the end of the log. */
  rename(index: number, name: string): void {
    const peer = this.peers[index]!;
    peer.link = { ...peer.link, from: name };
  }

  heard(index: number, seq: number, sent: number, at: number, incarnation = 0): void {
    const peer = this.peers[index]!;
    peer.heard++;
    peer.firstHeardSent = Math.min(peer.firstHeardSent, sent);
    peer.lastHeardSent = Math.max(peer.lastHeardSent, sent);
    peer.minDelay = Math.min(peer.minDelay, at - sent);
    peer.firstHeard = Math.min(peer.firstHeard, at);
    peer.lastHeard = Math.max(peer.lastHeard, at);
    this.#add(index, peer, seq, sent, at, incarnation);
    if (incarnation === 0) this.#measureGap(peer, seq, sent);
  }

  lost(index: number, seq: number, sent: number): void {
    const peer = this.peers[index]!;
    peer.lost++;
    peer.firstLost = Math.min(peer.firstLost, sent);
    peer.lastLost = Math.max(peer.lastLost, sent);
    this.#add(index, peer, seq, sent, Number.POSITIVE_INFINITY, 0);
  }

  /**
   * The median interval between a sender's heartbeats, in microseconds. A gap that spans missing sequence
   * numbers is divided among them. NaN if there are fewer than two heartbeats.
   */
  get medianGap(): number {
    return this.#gaps.quantile(0.5);
  }

  /**
   * The mean interval between a sender's heartbeats, in microseconds, including heartbeats that were lost in
   * between. NaN if there are fewer than two heartbeats.
   */
  get meanGap(): number {
    let time = 0;
    let slots = 0;
    for (const { lowest, highest } of this.peers) {
      if (highest.seq <= lowest.seq) continue;
      time += highest.sent - lowest.sent;
      slots += highest.seq - lowest.seq;
    }
    return time / slots;
  }

  /** The mean gap of each sender with enough heartbeats, in ascending order. */
  get meanGaps(): number[] {
    return this.peers
      .filter(({ lowest, highest }) => highest.seq - lowest.seq >= MIN_GAPS_PER_SENDER)
      .map(({ lowest, highest }) => (highest.sent - lowest.sent) / (highest.seq - lowest.seq))
      .sort((a, b) => a - b);
  }

  /**
   * Calls `each` for every heartbeat, peer by peer: first the arrivals in time order, then the lost
   * heartbeats. This can be called only once.
   * @param each Receives an `at` of Infinity for a lost heartbeat.
   */
  async inOrder(
    stop: AbortSignal,
    each: (peer: number, seq: number, sent: number, at: number, incarnation: number) => void,
  ): Promise<void> {
    for await (const block of this.#sorter.blocks()) {
      stop.throwIfAborted();
      for (let i = 0; i < block.length; i += 4) {
        const slot = block[i + 2]!;
        each(
          block[i]!,
          slot % INCARNATION_MULTIPLIER,
          block[i + 3]!,
          block[i + 1]!,
          Math.floor(slot / INCARNATION_MULTIPLIER),
        );
      }
    }
  }

  #add(index: number, peer: PeerStats, seq: number, sent: number, at: number, incarnation: number): void {
    this.#sorter.push(index, at, INCARNATION_MULTIPLIER * incarnation + seq, sent);
    peer.firstSent = Math.min(peer.firstSent, sent);
    peer.lastSent = Math.max(peer.lastSent, sent);
  }

  #measureGap({ lowest, highest, previous }: PeerStats, seq: number, sent: number): void {
    if (seq > previous.seq) this.#gaps.push((sent - previous.sent) / (seq - previous.seq));
    setSlot(previous, seq, sent);
    if (seq < lowest.seq) setSlot(lowest, seq, sent);
    if (seq > highest.seq) setSlot(highest, seq, sent);
  }
}

/** Running statistics of the heartbeats from one sender to one observer. */
class PeerStats {
  link: Link;
  /** Whether this period of observation follows a break in the recording, and whether a break follows it. */
  startsAtBreak = false;
  endsAtBreak = false;
  heard = 0;
  lost = 0;
  minDelay = Number.POSITIVE_INFINITY;
  firstSent = Number.POSITIVE_INFINITY;
  lastSent = Number.NEGATIVE_INFINITY;
  firstHeard = Number.POSITIVE_INFINITY;
  lastHeard = Number.NEGATIVE_INFINITY;
  /** The send time of the first lost heartbeat. */
  firstLost = Number.POSITIVE_INFINITY;
  /** The send time of the last lost heartbeat. */
  lastLost = Number.NEGATIVE_INFINITY;
  /** The send time of the first received heartbeat. */
  firstHeardSent = Number.POSITIVE_INFINITY;
  /** The send time of the last received heartbeat. */
  lastHeardSent = Number.NEGATIVE_INFINITY;
  /** The received heartbeat with the lowest sequence number in the sender's first incarnation. */
  readonly lowest = { seq: Number.POSITIVE_INFINITY, sent: 0 };
  /** The received heartbeat with the highest sequence number in the sender's first incarnation. */
  readonly highest = { seq: Number.NEGATIVE_INFINITY, sent: 0 };
  /** The received heartbeat of the sender's first incarnation that was added last. */
  readonly previous = { seq: Number.POSITIVE_INFINITY, sent: 0 };

  constructor(link: Link) {
    this.link = link;
  }
}

function setSlot(slot: { seq: number; sent: number }, seq: number, sent: number): void {
  slot.seq = seq;
  slot.sent = sent;
}

/** The metadata that an import format returns after reading a log. */
export interface LogConversionMetadata extends Pick<TraceMetadata, 'interval' | 'sendTimes' | 'clock'> {
  /** Set if the log does not contain the interval, so that a default applies unless the user set it. */
  readonly assumesInterval?: boolean;
  /**
   * A phrase that describes how heartbeats were derived from the log. The trace stores it as part of its
   * origin.
   */
  readonly method: string;
  /** Set if the log has values that are or may be latencies, and that did not become delays. */
  readonly mayOmitLatency?: boolean;
  /** Whether to shift times so that the trace starts at 0, because the log's own zero has no meaning. */
  readonly startAtZero?: boolean;
  /**
   * The Unix time, in ms, that a row time of 0 corresponds to. The default of 0 suits rows that hold Unix
   * times.
   */
  readonly epoch?: number;
  /** Set if the timestamps have no time zone, so that a daylight saving change can look like a silence. */
  readonly hasLocalTimes?: boolean;
  /**
   * Set if senders had their own clocks. Each sender's send times are then shifted so that its fastest
   * heartbeat has zero delay.
   */
  readonly unrelatedClocks?: boolean;
  /**
   * Known faults, such as GC pauses, in blocks. Their times use the same clock as the rows, but are in ms.
   */
  readonly truth?: AsyncIterable<readonly GroundTruthEvent[]>;
}

/** The `clock` description of a trace whose senders and observer had unrelated clocks. */
export const SHIFTED_CLOCK_DESCRIPTION =
  'the observer’s clock; each sender’s times are shifted so that its fastest heartbeat has zero delay; clock drift is not corrected';

interface Source {
  readonly file: string;
  readonly rows: HeartbeatRowCollector;
  readonly conversion: LogConversionMetadata;
}

interface WrittenTrace {
  /** The trace's metadata, including its start time if the log has dates. */
  readonly about: TraceMetadata;
  readonly duration: Ms;
  /** The longest gaps between two heartbeats of a sender, longest first. */
  readonly silences: readonly SenderSilence[];
}

/** Aligns the clocks of the collected heartbeats, and writes them to a trace file. */
export async function writeImportedTrace(
  path: string,
  undated: TraceMetadata,
  source: Source,
  stop: AbortSignal,
): Promise<WrittenTrace> {
  const { rows, conversion } = source;
  const { origin, shifts, duration } = alignClocks(source);
  const about = { ...undated, ...inferStartedAt(origin / 1000 + (conversion.epoch ?? 0)) };
  const silences = new LongestSilenceTracker();
  const writer = new TraceWriter(path, about);
  try {
    let observation = -1;
    const end = (): void => {
      if (observation >= 0)
        writer.ended(
          observation,
          (getEndTime(rows.peers[observation]!, shifts[observation]!) - origin) / 1000,
        );
    };
    await rows.inOrder(stop, (peer, seq, sent, at, incarnation) => {
      if (peer !== observation) {
        end();
        const { link } = rows.peers[peer]!;
        const from = (getStartTime(rows.peers[peer]!, shifts[peer]!) - origin) / 1000;
        observation = writer.startObservation(link, from);
        silences.startPeer(link.from);
      }
      const sentAt = (sent + shifts[peer]! - origin) / 1000;
      if (at === Number.POSITIVE_INFINITY) {
        writer.lost(observation, seq, sentAt);
        return;
      }
      const heardAt = (at - origin) / 1000;
      writer.heard(observation, seq, sentAt, heardAt, incarnation);
      silences.heard(seq, heardAt, incarnation);
    });
    end();
    for await (const block of conversion.truth ?? []) {
      stop.throwIfAborted();
      const truth = block.map((fault) => ({
        ...fault,
        from: fault.from - origin / 1000,
        until: fault.until - origin / 1000,
      }));
      writer.events({ truth });
    }
    writer.finish();
    return { about, duration, silences: silences.found };
  } catch (error) {
    writer.discard();
    throw error;
  }
}

/** The longest time span of a trace, slightly over a year. A log that spans more has a clock that jumped. */
const MAX_SPAN_MICROS = 2 ** 45;

interface Alignment {
  readonly duration: Ms;
  /** The offset in microseconds that is subtracted from every time. */
  readonly origin: number;
  /** For each peer, the offset in microseconds that is added to its send times. */
  readonly shifts: readonly number[];
}

function alignClocks({ file, rows: { peers }, conversion }: Source): Alignment {
  const { unrelatedClocks, startAtZero } = conversion;
  const shifts = peers.map(({ link, heard, minDelay }) => {
    if (!unrelatedClocks) return 0;
    if (heard > 0) return minDelay;
    throw new FlatlineError(
      'not-enough-data',
      `no heartbeat of "${link.from}" arrived, so its clock cannot be aligned with the observer's`,
      { where: file, fix: `remove "${link.from}" from the log` },
    );
  });
  const ends = peers.map(
    (peer, i) => [getStartTime(peer, shifts[i]!), getEndTime(peer, shifts[i]!)] as const,
  );
  const first = ends.reduce((least, [from]) => Math.min(least, from), Number.POSITIVE_INFINITY);
  const last = ends.reduce((most, [, until]) => Math.max(most, until), Number.NEGATIVE_INFINITY);
  if (last - first > MAX_SPAN_MICROS) {
    const length = formatDuration((last - first) / 1000);
    const limit = formatDuration(MAX_SPAN_MICROS / 1000);
    throw new FlatlineError('too-large', `the log spans ${length}, but a trace can span at most ${limit}`, {
      where: file,
      fix: 'check the unit of the times; some formats accept --unit',
    });
  }
  const keepTimes = !startAtZero && first >= 0 && last <= MAX_SPAN_MICROS;
  return { origin: keepTimes ? 0 : first, shifts, duration: (last - first) / 1000 };
}

/**
 * A trace's start is taken to be a Unix time only from this date until `MAX_UNIX_TIME_MS`. Other times have
 * an arbitrary origin, such as the machine's boot.
 */
const MIN_UNIX_TIME_MS = Date.UTC(2001);
const MAX_UNIX_TIME_MS = Date.UTC(2100);

function inferStartedAt(origin: number): Pick<TraceMetadata, 'startedAt'> {
  const startedAt = Math.round(origin);
  return startedAt >= MIN_UNIX_TIME_MS && startedAt < MAX_UNIX_TIME_MS ? { startedAt } : {};
}

function getStartTime({ firstSent, firstHeard }: PeerStats, shift: number): number {
  return Math.min(firstSent + shift, firstHeard);
}

/**
 * Returns the time of a peer's last event. Lost heartbeats count too, because the observer was waiting for
 * them.
 */
function getEndTime({ lastSent, lastHeard }: PeerStats, shift: number): number {
  return Math.max(lastSent + shift, lastHeard);
}

/** Collects the heartbeats of a log, and writes them as a trace. */
import type { Link, Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { About, Truth } from '../trace.ts';
import { TraceWriter } from '../write.ts';
import { Sample } from './sample.ts';
import type { ScratchFile } from './scratch.ts';
import { LongestSilences, type SenderSilence } from './silences.ts';
import { RowSorter } from './sort.ts';

export const DEFAULT_PEER = 'sender';
export const OBSERVER = 'observer';

/** More names are probably not names, but times or numbers in the wrong column. */
const MAX_PEERS = 65_535;
const INCARNATION = 2 ** 32;
/** Fewer say little about the interval of a sender. */
const ENOUGH_GAPS = 10;

/** The heartbeats of a log, in any order. Times are in microseconds. */
export class Rows {
  /** One entry per sender and observer. */
  readonly peers: Peer[] = [];
  readonly #indexes = new Map<string, number>();
  readonly #sorter: RowSorter;
  readonly #gaps = new Sample();

  constructor(scratch: ScratchFile) {
    this.#sorter = new RowSorter(scratch);
  }

  /** Returns the index of a sender, as this observer hears it. Adds the sender if it is new. */
  peerIndex(name: string, observer = OBSERVER): number {
    const key = observer === OBSERVER ? name : `${name}\n${observer}`;
    const known = this.#indexes.get(key);
    if (known !== undefined) return known;
    this.#indexes.set(key, this.peers.length);
    return this.addPeer(name, observer);
  }

  /** Adds a sender, even if another one has this name. Returns its index. */
  addPeer(name: string, observer = OBSERVER): number {
    if (this.peers.length === MAX_PEERS)
      throw new FlatlineError('too-large', `the log has more than ${MAX_PEERS} peers`);
    return this.peers.push(new Peer({ from: name, to: observer })) - 1;
  }

  /** For names that are known only at the end of the log. */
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

  /** Median time between consecutive heartbeats, per sequence number; NaN if there are fewer than two. */
  get medianGap(): number {
    return this.#gaps.quantile(0.5);
  }

  /** Mean time between heartbeats, per sequence number; NaN if there are fewer than two. */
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
      .filter(({ lowest, highest }) => highest.seq - lowest.seq >= ENOUGH_GAPS)
      .map(({ lowest, highest }) => (highest.sent - lowest.sent) / (highest.seq - lowest.seq))
      .sort((a, b) => a - b);
  }

  /**
   * Visits one peer after another: arrivals in order, then lost heartbeats. Call this once.
   * @param each `at` is Infinity for a lost heartbeat
   */
  async inOrder(
    stop: AbortSignal,
    each: (peer: number, seq: number, sent: number, at: number, incarnation: number) => void,
  ): Promise<void> {
    for await (const block of this.#sorter.blocks()) {
      stop.throwIfAborted();
      for (let i = 0; i < block.length; i += 4) {
        const slot = block[i + 2]!;
        each(block[i]!, slot % INCARNATION, block[i + 3]!, block[i + 1]!, Math.floor(slot / INCARNATION));
      }
    }
  }

  #add(index: number, peer: Peer, seq: number, sent: number, at: number, incarnation: number): void {
    this.#sorter.push(index, at, INCARNATION * incarnation + seq, sent);
    peer.firstSent = Math.min(peer.firstSent, sent);
    peer.lastSent = Math.max(peer.lastSent, sent);
  }

  #measureGap({ lowest, highest, previous }: Peer, seq: number, sent: number): void {
    if (seq > previous.seq) this.#gaps.push((sent - previous.sent) / (seq - previous.seq));
    setSlot(previous, seq, sent);
    if (seq < lowest.seq) setSlot(lowest, seq, sent);
    if (seq > highest.seq) setSlot(highest, seq, sent);
  }
}

/** One sender, as one observer hears it. */
class Peer {
  link: Link;
  heard = 0;
  lost = 0;
  minDelay = Number.POSITIVE_INFINITY;
  firstSent = Number.POSITIVE_INFINITY;
  lastSent = Number.NEGATIVE_INFINITY;
  firstHeard = Number.POSITIVE_INFINITY;
  lastHeard = Number.NEGATIVE_INFINITY;
  /** Send times of heartbeats that were lost, and of those that arrived. */
  firstLost = Number.POSITIVE_INFINITY;
  lastLost = Number.NEGATIVE_INFINITY;
  firstHeardSent = Number.POSITIVE_INFINITY;
  lastHeardSent = Number.NEGATIVE_INFINITY;
  /** Heartbeats of the first incarnation: with the lowest and the highest number, and the one added last. */
  readonly lowest = { seq: Number.POSITIVE_INFINITY, sent: 0 };
  readonly highest = { seq: Number.NEGATIVE_INFINITY, sent: 0 };
  readonly previous = { seq: Number.POSITIVE_INFINITY, sent: 0 };

  constructor(link: Link) {
    this.link = link;
  }
}

function setSlot(slot: { seq: number; sent: number }, seq: number, sent: number): void {
  slot.seq = seq;
  slot.sent = sent;
}

/** What a format reports after reading a log. */
export interface Conversion extends Pick<About, 'interval' | 'sendTimes' | 'clock'> {
  /** The log does not contain the interval, and the user did not set it. */
  readonly assumesInterval?: boolean;
  /** How heartbeats were derived from the log, as a phrase. The trace keeps it as part of its origin. */
  readonly method: string;
  /** Shift times so that the trace starts at 0, because the log's own zero has no meaning. */
  readonly startAtZero?: boolean;
  /** Time 0 of the rows in milliseconds since 1970 (default: 0, for rows with such times). */
  readonly epoch?: number;
  /** The times have no zone, so daylight saving time can look like a silence. */
  readonly hasLocalTimes?: boolean;
  /** Senders had their own clocks: shift send times so that the fastest heartbeat of each has no delay. */
  readonly unrelatedClocks?: boolean;
  /** On the clock of the rows, but in ms. */
  readonly truth?: AsyncIterable<readonly Truth[]>;
}

/** How `clock` describes unrelated clocks. */
export const SHIFTED_CLOCK =
  'the observer’s clock; each sender’s times are shifted so that its fastest heartbeat has zero delay; clock drift is not corrected';

interface Source {
  readonly file: string;
  readonly rows: Rows;
  readonly conversion: Conversion;
}

interface Written {
  /** With the start of the trace, if the log has dates. */
  readonly about: About;
  readonly duration: Ms;
  /** The longest ones. */
  readonly silences: readonly SenderSilence[];
}

export async function writeRows(
  path: string,
  undated: About,
  source: Source,
  stop: AbortSignal,
): Promise<Written> {
  const { rows, conversion } = source;
  const { origin, shifts, duration } = alignClocks(source);
  const about = { ...undated, ...startOf(origin / 1000 + (conversion.epoch ?? 0)) };
  const silences = new LongestSilences();
  const writer = new TraceWriter(path, about);
  try {
    let observation = -1;
    const end = (): void => {
      if (observation >= 0)
        writer.ended(observation, (latest(rows.peers[observation]!, shifts[observation]!) - origin) / 1000);
    };
    await rows.inOrder(stop, (peer, seq, sent, at, incarnation) => {
      if (peer !== observation) {
        end();
        const { link } = rows.peers[peer]!;
        const from = (earliest(rows.peers[peer]!, shifts[peer]!) - origin) / 1000;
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
      const truth = block.map((one) => ({
        ...one,
        from: one.from - origin / 1000,
        until: one.until - origin / 1000,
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

/** More than a year, in microseconds. A longer log has a clock that jumped. */
const MAX_MICROS = 2 ** 45;

interface Alignment {
  readonly duration: Ms;
  /** Subtracted from every time. */
  readonly origin: number;
  /** By peer, added to its send times. */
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
  const ends = peers.map((peer, i) => [earliest(peer, shifts[i]!), latest(peer, shifts[i]!)] as const);
  const first = ends.reduce((least, [from]) => Math.min(least, from), Number.POSITIVE_INFINITY);
  const last = ends.reduce((most, [, until]) => Math.max(most, until), Number.NEGATIVE_INFINITY);
  if (last - first > MAX_MICROS) {
    const [length, limit] = [(last - first) / 1000, MAX_MICROS / 1000].map(formatDuration);
    throw new FlatlineError('too-large', `the log spans ${length}, but a trace can span at most ${limit}`, {
      where: file,
      fix: 'check the unit of the times; some formats accept --unit',
    });
  }
  const keepTimes = !startAtZero && first >= 0 && last <= MAX_MICROS;
  return { origin: keepTimes ? 0 : first, shifts, duration: (last - first) / 1000 };
}

/** Only times in this range count from 1970. Others count from any start, such as that of the computer. */
const FIRST_DATE = Date.UTC(2001);
const LAST_DATE = Date.UTC(2100);

function startOf(origin: number): Pick<About, 'startedAt'> {
  const startedAt = Math.round(origin);
  return startedAt >= FIRST_DATE && startedAt < LAST_DATE ? { startedAt } : {};
}

function earliest({ firstSent, firstHeard }: Peer, shift: number): number {
  return Math.min(firstSent + shift, firstHeard);
}

/** Includes lost heartbeats, because the observer waited for them. */
function latest({ lastSent, lastHeard }: Peer, shift: number): number {
  return Math.max(lastSent + shift, lastHeard);
}

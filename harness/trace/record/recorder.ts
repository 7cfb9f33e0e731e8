/** Turns heartbeats into a trace, without a clock or a socket of its own. */
import type { Ms, NodeId } from '../../base/model.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { Span } from '../timeline.ts';
import type { About, Mark } from '../trace.ts';
import type { TraceWriter } from '../write.ts';
import type { Ignored } from './ignored.ts';
import { type LastHeartbeat, PeerLog, type SenderClock } from './peer-log.ts';
import { type HeartbeatFields, PEER_FORM } from './receiver.ts';

export interface RecordingSummary {
  readonly until: Ms;
  readonly peers: readonly (PeerLog['counts'] & { readonly peer: NodeId; readonly from: Ms })[];
  /** Heartbeats that were malformed. Their peer is the address they came from. */
  readonly foreign: number;
  /** Heartbeats of peers beyond the maximum. */
  readonly ignored: number;
  /** Messages of senders that have sent too few heartbeats in order. */
  readonly strays: number;
  /** Heartbeats of senders that `--peers` does not allow. */
  readonly notAllowed: number;
}

const OBSERVER = 'observer';
/** Limits memory. */
const MAX_PEERS = 4096;
/** Limits the file: a sender may restart again and again. */
const MAX_MARKS = 1000;
const MAX_LISTED_PEERS = 8;
/** A peer is silent after this many intervals without a heartbeat. Reported only after as many heartbeats. */
const SILENT_INTERVALS = 10;

export type RecorderOutput = Pick<
  TraceWriter,
  'describe' | 'startObservation' | 'heard' | 'lost' | 'paused' | 'events' | 'ended' | 'flush' | 'finish'
>;

interface RecorderOptions {
  readonly interval: Ms;
  readonly clock: SenderClock;
  /** Start of the recording on the host's monotonic clock, which senders with a shared clock use. */
  readonly origin: Ms;
  about(sendTimes: 'stamped' | 'unknown'): About;
  /** Called with the first heartbeat. */
  open(about: About): RecorderOutput;
  /** The last heartbeats of an earlier recording, so that restarts since then are noticed. */
  readonly known?: ReadonlyMap<NodeId, LastHeartbeat>;
  /** Whether it takes this peer, beside so many others (default: up to 4096). */
  readonly hasRoom?: (peer: NodeId, others: number) => boolean;
  readonly ignored: Ignored;
  /** Gets what is recorded, as it arrives. */
  readonly heard?: (heartbeat: RecordedHeartbeat) => void;
  say(line: string): void;
}

export interface RecordedHeartbeat {
  readonly peer: NodeId;
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
  readonly incarnation: number;
  /** Whether the sender numbers its heartbeats. If not, a restart looks like any other silence. */
  readonly numbered: boolean;
}

interface Peer {
  readonly name: NodeId;
  readonly observation: number;
  readonly from: Ms;
  readonly log: PeerLog;
  /** Whether it sends its send times. */
  stamped: boolean;
  /** Whether its newest heartbeat has a number. */
  numbered: boolean;
  silent: boolean;
  /** Number of heartbeats at the last status line. */
  reported: number;
}

/** Turns heartbeats of any number of peers into a trace. Uses no sockets or timers itself. */
export class Recorder {
  readonly #options: RecorderOptions;
  readonly #peers = new Map<NodeId, Peer>();
  /** Marks to write with the next flush. */
  readonly #marks: Mark[] = [];
  /** When the recorder itself did not run. */
  readonly #stalls: Span[] = [];
  #markCount = 0;
  #writer: RecorderOutput | undefined;
  /** Whether any peer sends its send times. */
  #stamped = false;
  #malformed = 0;

  constructor(options: RecorderOptions) {
    this.#options = options;
  }

  has(peer: NodeId): boolean {
    return this.#peers.has(peer);
  }

  /** @param source the name of the sender, if the heartbeat has none */
  heard(heartbeat: HeartbeatFields, source: string, at: Ms): void {
    const { peer: name = source, malformed, ...fields } = heartbeat;
    const stamped = fields.sentAt !== undefined;
    this.#writer ??= this.#options.open(this.#options.about(stamped ? 'stamped' : 'unknown'));
    if (stamped && !this.#stamped) this.#startStamping(at);
    if (malformed && this.#malformed++ === 0) {
      const text = `${name} sends malformed heartbeats, which are recorded without a sequence number or send time; expected "peer seq sent_ms", with ${PEER_FORM}`;
      this.#mark(at, text);
    }
    const peer = this.#peers.get(name) ?? this.#addPeer(name, stamped, at);
    if (!peer) return;
    peer.numbered = fields.seq !== undefined;
    const { restarts, clockJumps } = peer.log.counts;
    const silence = at - (peer.log.lastAt ?? at);
    const { clock, origin } = this.#options;
    const sentAt = fields.sentAt !== undefined && clock === 'shared' ? fields.sentAt - origin : fields.sentAt;
    peer.log.heard({ ...fields, ...(sentAt !== undefined && { sentAt }) }, at);
    const { counts } = peer.log;
    if (counts.restarts > restarts) this.#mark(at, `${name} restarted`);
    if (counts.clockJumps > clockJumps) {
      const notShared = clock === 'shared' && counts.clockJumps === 1;
      const cause = notShared ? "does not use the recorder's clock" : 'changed its clock';
      this.#mark(at, `${name} ${cause}: send times were shifted so that this heartbeat has zero delay`);
    }
    if (peer.silent) this.#options.say(`${name} is back after ${formatDuration(silence)}`);
    peer.silent = false;
  }

  /** Asks again what the recording is about. */
  describe(): void {
    this.#writer?.describe(this.#options.about(this.#stamped ? 'stamped' : 'unknown'));
  }

  /** The recorder itself did not run. */
  paused(from: Ms, until: Ms): void {
    this.#stalls.push({ from, until });
    this.#writer?.paused(from, until);
  }

  /** Nobody expects heartbeats from this peer any more. */
  forget(name: NodeId): void {
    const peer = this.#peers.get(name);
    if (!peer) return;
    this.#end(peer, peer.log.lastAt!);
    this.#peers.delete(name);
  }

  /** Reports each peer that has become silent. */
  reportSilence(now: Ms): void {
    for (const peer of this.#peers.values()) {
      const silence = now - peer.log.lastAt!;
      const isNew = peer.log.counts.heard < SILENT_INTERVALS;
      if (peer.silent || isNew || silence <= SILENT_INTERVALS * this.#options.interval) continue;
      peer.silent = true;
      this.#options.say(`no heartbeat from ${peer.name} for ${formatDuration(silence)}`);
    }
  }

  /** One line with the number of heartbeats from each peer since the previous call. */
  status(): string {
    if (this.#peers.size === 0) return 'no heartbeats yet';
    const all = [...this.#peers.values()];
    const parts = all.slice(0, MAX_LISTED_PEERS).map((peer) => {
      const more = peer.log.counts.heard - peer.reported;
      return `${peer.name} ${more}${peer.silent ? ' (silent)' : ''}`;
    });
    for (const peer of all) peer.reported = peer.log.counts.heard;
    const rest = all.length > MAX_LISTED_PEERS ? `, and ${all.length - MAX_LISTED_PEERS} more` : '';
    return `new heartbeats: ${parts.join(', ')}${rest}`;
  }

  /** Writes everything received so far to disk. */
  flush(): void {
    if (this.#marks.length > 0) this.#writer?.events({ marks: this.#marks.splice(0) });
    this.#writer?.flush();
  }

  /** Completes the trace. Returns undefined if no heartbeat arrived; then there is no file. */
  end(now: Ms): RecordingSummary | undefined {
    if (!this.#writer) return undefined;
    const until = Math.ceil(1000 * now) / 1000;
    const all = [...this.#peers.values()];
    for (const peer of all) {
      const { name, log, from } = peer;
      const last = log.lastAt ?? from;
      const silent = until - last > SILENT_INTERVALS * this.#options.interval;
      if (silent) {
        const silence = formatDuration(until - last);
        this.#options.say(
          `${name} sent nothing in the last ${silence}, so its trace ends at its last heartbeat`,
        );
      }
      // it may have crashed or been stopped, so its silence must not count as that of a live peer
      this.#end(peer, silent ? last : until);
    }
    this.flush();
    this.#writer.finish();
    const peers = all.map(({ name, from, log }) => ({ peer: name, from, ...log.counts }));
    const {
      stray: strays,
      'not allowed': notAllowed,
      'too many peers': ignored,
    } = this.#options.ignored.counts;
    return { until, peers, foreign: this.#malformed, ignored, strays, notAllowed };
  }

  #end({ log, observation, from }: Peer, until: Ms): void {
    log.end();
    const stalls = this.#stalls.filter((stall) => stall.until > from && stall.from < until);
    this.#writer!.ended(observation, until, stalls);
  }

  #addPeer(name: NodeId, stamped: boolean, at: Ms): Peer | undefined {
    const { hasRoom = (_, others) => others < MAX_PEERS, ignored } = this.#options;
    if (!hasRoom(name, this.#peers.size)) {
      if (ignored.counts['too many peers'] === 0)
        this.#marks.push({ at, text: `too many peers: ignoring ${name} and any further senders` });
      ignored.add('too many peers', name, at);
      return undefined;
    }
    const writer = this.#writer!;
    // rounded down to microseconds, as in the file, so that the observation never starts after its first heartbeat
    const from = Math.floor(1000 * at) / 1000;
    const observation = writer.startObservation({ from: name, to: OBSERVER }, from);
    const { interval, clock, say, heard, known } = this.#options;
    const rows = {
      heard: (seq: number, sentAt: Ms, arrived: Ms, incarnation: number): void => {
        writer.heard(observation, seq, sentAt, arrived, incarnation);
        heard?.({ peer: name, at: arrived, seq, sentAt, incarnation, numbered: peer.numbered });
      },
      lost: writer.lost.bind(writer, observation),
    };
    const log = new PeerLog(rows, interval, clock, known?.get(name));
    const peer: Peer = {
      name,
      observation,
      from,
      log,
      stamped,
      numbered: false,
      silent: false,
      reported: 0,
    };
    this.#peers.set(name, peer);
    say(`receiving heartbeats from ${name}`);
    if (this.#stamped && !stamped) this.#markUnstamped(name, at);
    return peer;
  }

  /** The first send time: peers that started earlier may have none. */
  #startStamping(at: Ms): void {
    this.#stamped = true;
    const earlier = [...this.#peers.values()].filter((peer) => !peer.stamped);
    if (earlier.length === 0) return;
    this.describe();
    for (const { name } of earlier) this.#markUnstamped(name, at);
  }

  #markUnstamped(name: NodeId, at: Ms): void {
    this.#mark(at, `${name} does not include send times, so arrival times are used instead`);
  }

  /** Adds a mark to the trace and prints it. */
  #mark(at: Ms, text: string): void {
    if (this.#markCount++ >= MAX_MARKS) return;
    this.#marks.push({ at, text });
    this.#options.say(text);
  }
}

/** Turns received heartbeats into a trace. The caller supplies the times and owns the sockets. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { TimelineMark, TraceMetadata } from '../../trace/trace.ts';
import type { TraceWriter } from '../../trace/write.ts';
import type { IgnoredMessageCounter } from './ignored.ts';
import { type LastHeartbeat, PeerHeartbeatTracker, type SenderClockMode } from './peer-log.ts';
import { type HeartbeatFields, PEER_NAME_DESCRIPTION } from './receiver.ts';

export interface RecordingSummary {
  readonly until: Ms;
  readonly peers: readonly (PeerHeartbeatTracker['counts'] & { readonly peer: NodeId; readonly from: Ms })[];
  /** The number of malformed heartbeats. Each is recorded under the address that it came from. */
  readonly foreign: number;
  /** The number of heartbeats that were ignored because the peer limit was reached. */
  readonly ignored: number;
  /** The number of messages from senders that sent too few heartbeats in sequence. */
  readonly strays: number;
  /** The number of heartbeats from senders that `--peers` does not allow. */
  readonly notAllowed: number;
}

const OBSERVER = 'observer';
/** The default limit on the number of peers, which bounds memory. */
const MAX_PEERS = 4096;
/**
 * The most labels to put on the trace's time axis. A sender that keeps restarting adds a label each time, so
 * the file would grow without limit.
 */
const MAX_MARKS = 1000;
const MAX_LISTED_PEERS = 8;
/**
 * A peer counts as silent after more than this many intervals without a heartbeat. While recording, silence
 * is reported only for peers that have sent at least this many heartbeats. The value is a judgement call.
 */
const SILENT_INTERVALS = 10;

export type RecorderTraceWriter = Pick<
  TraceWriter,
  'describe' | 'startObservation' | 'heard' | 'lost' | 'paused' | 'events' | 'ended' | 'flush' | 'finish'
>;

interface RecorderOptions {
  readonly interval: Ms;
  readonly clock: SenderClockMode;
  /** The start of the recording on the host's monotonic clock, which senders with a shared clock also use. */
  readonly origin: Ms;
  about(sendTimes: 'stamped' | 'unknown'): TraceMetadata;
  /** Opens the trace. Called when the first heartbeat arrives. */
  open(about: TraceMetadata): RecorderTraceWriter;
  /** Each peer's last heartbeat in an earlier trace, used to detect restarts since then. */
  readonly known?: ReadonlyMap<NodeId, LastHeartbeat>;
  /**
   * Returns whether to accept a new peer, given the number of existing peers. By default, up to 4096 are
   * accepted.
   */
  readonly hasRoom?: (peer: NodeId, others: number) => boolean;
  readonly ignored: IgnoredMessageCounter;
  /** Called with each heartbeat as it is recorded. */
  readonly heard?: (heartbeat: RecordedHeartbeat) => void;
  say(line: string): void;
}

export interface RecordedHeartbeat {
  readonly peer: NodeId;
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
  readonly incarnation: number;
  /** Whether the sender numbers its heartbeats. Without numbers, a restart looks like any other silence. */
  readonly numbered: boolean;
}

interface Peer {
  readonly name: NodeId;
  readonly observation: number;
  readonly from: Ms;
  readonly log: PeerHeartbeatTracker;
  /** Whether the peer's heartbeats include send times. */
  stamped: boolean;
  /** Whether the peer's newest heartbeat has a sequence number. */
  numbered: boolean;
  silent: boolean;
  /** The peer's heartbeat count when the last status line was printed. */
  reported: number;
}

/** Writes the heartbeats of any number of peers to a trace. The class uses no sockets or timers. */
export class HeartbeatRecorder {
  readonly #options: RecorderOptions;
  readonly #peers = new Map<NodeId, Peer>();
  /** The time-axis labels to write with the next flush. */
  readonly #marks: TimelineMark[] = [];
  /** The periods in which the recorder itself was paused. */
  readonly #stalls: TimeSpan[] = [];
  #markCount = 0;
  #writer: RecorderTraceWriter | undefined;
  /** Whether any peer's heartbeats include send times. */
  #stamped = false;
  #malformed = 0;

  constructor(options: RecorderOptions) {
    this.#options = options;
  }

  has(peer: NodeId): boolean {
    return this.#peers.has(peer);
  }

  /**
   * Records a heartbeat.
   * @param source the name to use for the sender if the heartbeat has none
   */
  heard(heartbeat: HeartbeatFields, source: string, at: Ms): void {
    const { peer: name = source, malformed, ...fields } = heartbeat;
    const stamped = fields.sentAt !== undefined;
    this.#writer ??= this.#options.open(this.#options.about(stamped ? 'stamped' : 'unknown'));
    if (stamped && !this.#stamped) this.#startStamping(at);
    if (malformed && this.#malformed++ === 0) {
      const text = `${name} sends malformed heartbeats, which are recorded without a sequence number or send time; expected "peer seq sent_ms", with ${PEER_NAME_DESCRIPTION}`;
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

  /** Rebuilds the trace's metadata and writes it to the file. */
  describe(): void {
    this.#writer?.describe(this.#options.about(this.#stamped ? 'stamped' : 'unknown'));
  }

  /** Records a pause of the recorder's own process. */
  paused(from: Ms, until: Ms): void {
    this.#stalls.push({ from, until });
    this.#writer?.paused(from, until);
  }

  /** Stops expecting heartbeats from a peer, and ends its observation at its last heartbeat. */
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

  /** Returns a status line with the number of heartbeats from each peer since the previous call. */
  status(): string {
    if (this.#peers.size === 0) return 'no heartbeats yet';
    const activePeers = [...this.#peers.values()];
    const parts = activePeers.slice(0, MAX_LISTED_PEERS).map((peer) => {
      const newCount = peer.log.counts.heard - peer.reported;
      return `${peer.name} ${newCount}${peer.silent ? ' (silent)' : ''}`;
    });
    for (const peer of activePeers) peer.reported = peer.log.counts.heard;
    const rest =
      activePeers.length > MAX_LISTED_PEERS ? `, and ${activePeers.length - MAX_LISTED_PEERS} more` : '';
    return `new heartbeats: ${parts.join(', ')}${rest}`;
  }

  /** Writes everything received so far to disk. */
  flush(): void {
    if (this.#marks.length > 0) this.#writer?.events({ marks: this.#marks.splice(0) });
    this.#writer?.flush();
  }

  /** Completes the trace. Returns undefined if no heartbeat arrived, in which case no file exists. */
  end(now: Ms): RecordingSummary | undefined {
    if (!this.#writer) return undefined;
    const until = Math.ceil(1000 * now) / 1000;
    const activePeers = [...this.#peers.values()];
    for (const peer of activePeers) {
      const { name, log, from } = peer;
      const last = log.lastAt ?? from;
      const silent = until - last > SILENT_INTERVALS * this.#options.interval;
      if (silent) {
        const silence = formatDuration(until - last);
        this.#options.say(
          `${name} sent nothing in the last ${silence}, so its trace ends at its last heartbeat`,
        );
      }
      // A silent peer may have crashed or been stopped, so its final silence must not count as a live peer's
      // gap.
      this.#end(peer, silent ? last : until);
    }
    this.flush();
    this.#writer.finish();
    const peers = activePeers.map(({ name, from, log }) => ({ peer: name, from, ...log.counts }));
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
    // Round down to microseconds, as in the file, so that the observation never starts after its first
    // heartbeat.
    const from = Math.floor(1000 * at) / 1000;
    const observation = writer.startObservation({ from: name, to: OBSERVER }, from);
    const { interval, clock, say, heard, known: lastHeartbeats } = this.#options;
    const rows = {
      heard: (seq: number, sentAt: Ms, arrived: Ms, incarnation: number): void => {
        writer.heard(observation, seq, sentAt, arrived, incarnation);
        heard?.({ peer: name, at: arrived, seq, sentAt, incarnation, numbered: peer.numbered });
      },
      lost: writer.lost.bind(writer, observation),
    };
    const log = new PeerHeartbeatTracker(rows, interval, clock, lastHeartbeats?.get(name));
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

  /** Handles the first heartbeat with a send time, and flags earlier peers whose heartbeats have none. */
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

  /** Adds a label to the trace's time axis, and prints it. */
  #mark(at: Ms, text: string): void {
    if (this.#markCount++ >= MAX_MARKS) return;
    this.#marks.push({ at, text });
    this.#options.say(text);
  }
}

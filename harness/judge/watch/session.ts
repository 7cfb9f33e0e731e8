/** What `flatline watch` does with heartbeats: it judges and records them, and tells what happens. Uses no clock of its own. */
import type { Ms, NodeId } from '../../base/model.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { version } from '../../base/util/host.ts';
import { DAY } from '../../base/util/units.ts';
import type { AllowedPeers } from '../../trace/record/allowed-peers.ts';
import { Gate } from '../../trace/record/gate.ts';
import { Ignored } from '../../trace/record/ignored.ts';
import type { LastHeartbeat, SenderClock } from '../../trace/record/peer-log.ts';
import type { HeartbeatFields } from '../../trace/record/receiver.ts';
import { type RecordedHeartbeat, Recorder } from '../../trace/record/recorder.ts';
import type { About } from '../../trace/trace.ts';
import { EventLog } from './event-log.ts';
import { EVENTS_FILE } from './events.ts';
import type { WatchEvent } from './peer.ts';
import { type EarlierWatch, recall } from './recall.ts';
import { type Rolling, RollingTrace } from './rolling-trace.ts';
import { Watch, type WatchListener, type WatchSetup } from './watch.ts';

interface SessionOptions extends Omit<WatchSetup, 'startedAt'> {
  /** Which clock the senders' timestamps use. */
  readonly clock: SenderClock;
  /** Time 0 on the host's monotonic clock, which senders with a shared clock use. */
  readonly origin: Ms;
  /** Who may send to its ports (default: everybody). */
  readonly allowed?: AllowedPeers | undefined;
  /** Where it records. */
  readonly folder: string;
  /** What the recording says about the setting in use. */
  readonly setting?: About['setting'];
  /** How long traces are kept. */
  readonly keep: Ms;
  /** Bytes of all traces together. */
  readonly most: number;
  /** The clock of this one begins with it. */
  readonly earlier: EarlierWatch;
  readonly listeners: readonly WatchListener[];
}

const RECENT = 100;
/** Limits memory. */
const MOST_PEERS = 1000;
/** The recording begins when it is known how often senders send, at the latest after this time. */
const LONGEST_HOLD: Ms = 60_000;
const LOOK_EVERY: Ms = 60_000;
/** By so much, the clock of this machine can differ from that of the watch before it counts as set. */
const CLOCK_SET: Ms = 1000;

export class WatchSession {
  readonly watch: Watch;
  readonly folder: string;
  readonly ignored = new Ignored((line, at) => this.watch.note(at, line));
  readonly gate: Gate;
  readonly events: EventLog;
  /** The last events, the newest at the end. */
  readonly recent: WatchEvent[] = [];
  /** Something has happened to a peer since everything was saved, and somebody may want it explained. */
  #hasNews = false;
  #listens = false;
  /** Why heartbeats are not recorded. */
  #traceProblem: string | undefined;
  readonly #setting: About['setting'];
  readonly #recorder: Recorder;
  readonly #trace: RollingTrace;
  /** Time between heartbeats of the senders. */
  #interval: Ms;
  /** When to look at it again: at first soon, because the recording waits for it. */
  #lookAt: Ms;
  readonly #begin: Ms;

  /** @param now when it begins, on the clock of the earlier watch */
  constructor(options: SessionOptions, now: Ms) {
    const { interval, folder, keep, most, earlier, clock, origin } = options;
    const { startedAt } = earlier;
    this.folder = folder;
    this.events = new EventLog(folder);
    this.#begin = now;
    this.#setting = options.setting;
    this.#interval = earlier.interval ?? interval;
    this.#lookAt = now;
    const own: WatchListener = {
      event: (event) => this.#event(event),
      forgot: ({ name }) => {
        this.#recorder.forget(name);
        this.#trace.forgot({ peer: name, at: this.watch.judgedUntil });
      },
    };
    this.watch = new Watch({ ...options, startedAt }, [own, ...options.listeners]);
    this.#trace = new RollingTrace({
      folder,
      about: this.#about('unknown'),
      startedAt,
      most,
      keep,
      every: DAY,
      listens: { from: now, until: () => this.watch.judgedUntil },
      trouble: (at, problem) => {
        this.#traceProblem = problem?.message;
        this.watch.note(
          at,
          problem ? `stopped recording, but is still watching: ${problem.message}` : 'resumed recording',
        );
      },
    });
    this.#trace.forgot({ silentFor: options.forget ?? DAY, at: now });
    if (earlier.interval === undefined) this.#trace.hold();
    this.#recorder = new Recorder({
      interval,
      clock,
      origin,
      known: this.#recall(earlier, now),
      about: (sendTimes) => ({ name: '', ...this.#about(sendTimes) }),
      open: (about) => {
        this.#trace.describe(about);
        return this.#trace;
      },
      // peers of an earlier watch keep their places
      hasRoom: (name, recorded) =>
        this.watch.peers.has(name) || Math.max(recorded, this.watch.peers.size) < MOST_PEERS,
      heard: (heartbeat) => this.#judge(heartbeat),
      ignored: this.ignored,
      // the watch has its own words for what happens to a peer
      say: () => undefined,
    });
    const isPeer = (name: NodeId): boolean => this.#recorder.has(name) || this.watch.peers.has(name);
    this.gate = new Gate({ interval, allowed: options.allowed, ignored: this.ignored, isPeer });
  }

  /** Why heartbeats or events are not saved at the moment; undefined if they are. */
  get notRecording(): string | undefined {
    return this.#traceProblem ?? (this.events.waiting > 0 ? `cannot write ${EVENTS_FILE}` : undefined);
  }

  /** Heartbeats can be heard from now on. Peers of an earlier watch were not silent before. */
  listens(now: Ms): void {
    this.#listens = true;
    if (this.watch.judgedUntil > this.#begin) return;
    this.watch.skip({ from: this.#begin, until: now, interval: this.#interval });
    this.#trace.listensFrom(now);
  }

  /** @param bytes a datagram or a line, as `peer seq sent_ms` */
  received(bytes: Uint8Array, source: string, at: Ms): void {
    // a peer begins with the heartbeat that makes it one: the time of a watch never runs backwards
    const arrival = this.gate.received(bytes, source, at).at(-1);
    if (arrival) this.heard(arrival.heartbeat, source, at);
  }

  /** @param source the name of the peer, if the heartbeat has none */
  heard(fields: HeartbeatFields, source: string, at: Ms): void {
    // a heartbeat can come while other ports are opened
    if (!this.#listens) this.listens(at);
    this.#recorder.heard(fields, source, at);
  }

  /** This process did not run. Call it before anything else that happens after that. */
  paused(from: Ms, until: Ms): void {
    // not through the recorder, which writes nothing before its first heartbeat
    this.#trace.paused(from, until);
    this.watch.paused(from, until);
    const length = until - from;
    if (length <= this.watch.interval / 2) return;
    const at = this.watch.dateOf(until);
    this.watch.tell({ what: 'paused', peer: 'flatline', at, silence: length, left: 0, missing: 0 });
  }

  /** Tells the date from time to time, in ms since 1970: the clock of this machine can be set, and a suspended machine has none. */
  dateIs(now: Ms, date: number): void {
    const ahead = date - this.watch.dateOf(now);
    if (Math.abs(ahead) < CLOCK_SET) return;
    // a gap, as in the recording: nobody has listened on a suspended machine
    this.watch.skip({ from: now, until: now, interval: this.#interval });
    this.watch.dateIs(now, date);
    this.#trace.dateIs(date - now);
    const by = formatDuration(Math.abs(ahead));
    const text = ahead > 0 ? `set forward by ${by}, or the host was suspended` : `set back by ${by}`;
    this.watch.note(now, `detected that the system clock was ${text}`);
  }

  /** Saves everything heard so far. */
  save(): void {
    this.#hasNews = false;
    this.#recorder.flush();
    // also if no peer has sent anything
    this.#trace.flush();
    this.events.retry();
  }

  /** Saves the heartbeats around new events. */
  saveNews(): void {
    if (this.#hasNews) this.save();
  }

  end(now: Ms): void {
    this.gate.end(now);
    this.#trace.flush();
    this.#recorder.end(now);
    this.#trace.finish();
    this.events.save();
  }

  #judge(heartbeat: RecordedHeartbeat): void {
    this.watch.heartbeat(heartbeat);
    const { at } = heartbeat;
    if (at < this.#lookAt) return;
    const { sentEvery } = this.watch;
    if (sentEvery === undefined && at - this.#begin < LONGEST_HOLD) return;
    this.#lookAt = at + LOOK_EVERY;
    if (sentEvery !== undefined && sentEvery !== this.#interval) {
      this.#interval = sentEvery;
      this.#recorder.describe();
    }
    this.#trace.release();
  }

  #about(sendTimes: 'stamped' | 'unknown'): Rolling['about'] {
    return {
      interval: this.#interval,
      sendTimes,
      watched: true,
      ...(this.#setting && { setting: this.#setting }),
      clock: 'arrival times from the monotonic clock of flatline watch',
      origin: `recorded by flatline watch ${version()}`,
    };
  }

  #event(event: WatchEvent): void {
    this.#hasNews ||= event.what !== 'note';
    if (this.recent.push(event) > RECENT) this.recent.shift();
    this.events.add(event);
  }

  /** Returns the last heartbeats, by peer. */
  #recall(earlier: EarlierWatch, now: Ms): Map<NodeId, LastHeartbeat> {
    const { watch } = this;
    const { recording, suspected } = earlier;
    return watch.recall(() => {
      const known = recall(watch, earlier);
      watch.skip({ from: recording?.end ?? now, until: now, interval: this.#interval });
      for (const [peer, date] of suspected) watch.lastHeard(peer, date);
      watch.expire(now);
      return known;
    });
  }
}

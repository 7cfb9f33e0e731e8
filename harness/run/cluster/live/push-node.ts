/**
 * A live node that sends periodic heartbeats to its observers, or answers their pings. If the node is an
 * observer, it also runs all detectors.
 */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { isScoredByReplay } from '../../../candidates/loading/kinds.ts';
import { JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import { LagProbe, type LiveClock } from '../../../trace/live-clock.ts';
import { LiveDetectorRunner, type LoadedCandidate } from '../observer.ts';
import {
  createHeartbeatScheduler,
  type Heartbeat,
  type HeartbeatScheduler,
  type IntervalJitter,
  type PushSchedulerContext,
} from '../push.ts';
import { encodeFrame, type MessageFrame } from './frames.ts';
import type { PushNodeConfig } from './messages.ts';
import { RoundTripEndpoint } from './round-trip.ts';
import { createFrameSender, type FrameSender } from './transport.ts';

export async function loadLiveDetectors({ candidates, part }: PushNodeConfig): Promise<LoadedCandidate[]> {
  // A node that only sends starts in a third of the time if it skips the import below.
  if (candidates.length === 0) return [];
  const { loadDetector } = await import('../../../candidates/loading/load.ts');
  const isInTrial = (candidate: Candidate): boolean => candidate.part === part;
  return Promise.all(
    candidates.map(async (candidate) => ({
      candidate,
      // External-program detectors are replayed after the trial, because waiting for them would delay the
      // observer.
      definition:
        isScoredByReplay(candidate) || !isInTrial(candidate) ? undefined : await loadDetector(candidate),
    })),
  );
}

export class LivePushNode {
  readonly #config: PushNodeConfig;
  readonly #clock: LiveClock;
  readonly #journal: JournalWriter;
  readonly #indexByNode: ReadonlyMap<NodeId, number>;
  readonly #senders = new Map<NodeId, FrameSender>();
  readonly #observer: LiveDetectorRunner;
  readonly #lag: LagProbe;
  /** Set once the node has started, if its heartbeats are round trips. */
  #roundTrips: RoundTripEndpoint | undefined;

  /** @param failed Called when a detector throws. */
  constructor(
    config: PushNodeConfig,
    clock: LiveClock,
    candidates: readonly LoadedCandidate[],
    failed: (candidate: Candidate, peer: NodeId, error: unknown) => void,
  ) {
    this.#config = config;
    this.#clock = clock;
    this.#journal = new JournalWriter(config.journal);
    this.#indexByNode = new Map(config.nodes.map((id, i) => [id, i]));
    for (const { to, port } of config.audience) {
      const peer = this.#indexByNode.get(to)!;
      const opened = (): void => this.#journal.write({ kind: RECORD_KIND.opened, peer, at: clock.now() });
      this.#senders.set(to, createFrameSender(port, config.transport, opened));
    }
    const peers = config.hears.map(({ from: id, phase }) => ({
      index: this.#indexByNode.get(id)!,
      id,
      phase,
    }));
    const { interval } = config;
    const roundTrip = config.exchange.kind === 'round-trip' || undefined;
    this.#lag = new LagProbe(clock, this.#journal, interval, (from, until) =>
      this.#observer.stalled(from, until),
    );
    const awake = (): void => this.#lag.checkStall(clock.now());
    this.#observer = new LiveDetectorRunner(
      {
        clock,
        journal: this.#journal,
        interval,
        roundTrip,
        timeOfDay: config.timeOfDay,
        awake,
        candidates,
        failed,
      },
      peers,
    );
  }

  start(): void {
    const now = this.#clock.now();
    this.#journal.write({ kind: RECORD_KIND.began, at: now });
    // A node that listens may be idle for long, so it needs a periodic timer to detect its own stalls. Senders wake
    // up for each heartbeat anyway.
    if (this.#config.listen !== undefined) this.#lag.start();
    this.#lag.recordUsage();
    const { exchange, offset } = this.#config;
    if (exchange.kind === 'one-way') {
      this.#startSchedule(now, offset, exchange.jitter, (seq) => {
        for (const to of this.#senders.keys()) this.#send(to, seq);
      });
      return;
    }
    const roundTrips = new RoundTripEndpoint(this.#config, this.#clock, this.#journal, this.#senders, now);
    this.#roundTrips = roundTrips;
    for (const { to, offset: first, jitter } of exchange.pings)
      this.#startSchedule(now, first, jitter, (_, slot) => roundTrips.ping(to, slot));
  }

  received(frame: MessageFrame, at: Ms): void {
    const { nodes, hears, exchange } = this.#config;
    const sender = nodes[frame.from];
    if (sender === undefined) return;
    const heartbeat = exchange.kind === 'one-way' ? frame.message : this.#roundTrips?.receive(frame, at);
    if (heartbeat && hears.some(({ from }) => from === sender)) this.#heard(sender, heartbeat, at);
  }

  #startSchedule(
    now: Ms,
    offset: Ms,
    jitter: IntervalJitter | undefined,
    send: PushSchedulerContext['send'],
  ): void {
    const wake = (at: Ms): void => {
      this.#clock.at(at, () => {
        this.#lag.checkLag(at);
        scheduler.woken(this.#clock.now());
      });
    };
    const { interval } = this.#config;
    const scheduler: HeartbeatScheduler = createHeartbeatScheduler({ interval, offset, wake, send }, jitter);
    scheduler.start(now);
  }

  #heard(from: NodeId, message: Heartbeat, at: Ms): void {
    this.#lag.checkStall(at);
    const { seq, incarnation, sentAt } = message;
    const peer = this.#indexByNode.get(from)!;
    this.#journal.write({ kind: RECORD_KIND.heard, peer, seq, incarnation, at, other: sentAt });
    this.#observer.heard(peer, message, at);
  }

  #send(to: NodeId, seq: number): void {
    const { self, incarnation, frameBytes } = this.#config;
    const sentAt = this.#clock.now();
    const message = { kind: 'heartbeat', seq, sentAt, incarnation } as const;
    const frame = encodeFrame({ from: this.#indexByNode.get(self)!, message }, frameBytes);
    const peer = this.#indexByNode.get(to)!;
    this.#journal.write({ kind: RECORD_KIND.sent, peer, seq, incarnation, size: frameBytes, at: sentAt });
    this.#senders.get(to)!.send(frame);
  }
}

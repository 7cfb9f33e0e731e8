/**
 * A live node that sends periodic heartbeats to its observers. If the node is an observer, it also runs all
 * detectors.
 */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { isScoredByReplay } from '../../../judge/candidates/kinds.ts';
import { JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import { LagProbe, type LiveClock } from '../../../trace/live-clock.ts';
import { LiveDetectorRunner, type LoadedCandidate } from '../observer.ts';
import { type Heartbeat, PushHeartbeatScheduler, type PushSchedulerContext } from '../push.ts';
import { encodeFrame, type MessageFrame } from './frames.ts';
import type { PushNodeConfig } from './messages.ts';
import { createFrameSender, type FrameSender } from './transport.ts';

export async function loadLiveDetectors({
  candidates,
  interval,
}: PushNodeConfig): Promise<LoadedCandidate[]> {
  // A node that only sends starts in a third of the time if it skips the import below.
  if (candidates.length === 0) return [];
  const { loadDetector } = await import('../../../judge/candidates/load.ts');
  const isInTrial = (candidate: Candidate): boolean => (candidate.interval ?? interval) === interval;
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
  readonly #scheduler: PushHeartbeatScheduler;
  readonly #observer: LiveDetectorRunner;
  readonly #lag: LagProbe;
  #cancelWake: () => void = () => undefined;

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
    this.#lag = new LagProbe(clock, this.#journal, interval, (from, until) =>
      this.#observer.stalled(from, until),
    );
    const awake = (): void => this.#lag.checkStall(clock.now());
    this.#observer = new LiveDetectorRunner(
      { clock, journal: this.#journal, interval, awake, candidates, failed },
      peers,
    );
    this.#scheduler = new PushHeartbeatScheduler(this.#context());
  }

  start(): void {
    const now = this.#clock.now();
    this.#journal.write({ kind: RECORD_KIND.began, at: now });
    // An observer may be idle for long, so it needs a periodic timer to detect its own stalls. Senders wake
    // up for each heartbeat anyway.
    if (this.#config.listen !== undefined) this.#lag.start();
    this.#lag.recordUsage();
    this.#scheduler.start(now);
  }

  received({ from, message }: MessageFrame, at: Ms): void {
    const sender = this.#config.nodes[from];
    const isMonitored = this.#config.hears.some(({ from: id }) => id === sender);
    if (sender !== undefined && isMonitored) this.#heard(sender, message, at);
  }

  #context(): PushSchedulerContext {
    const { interval, offset } = this.#config;
    return {
      interval,
      offset,
      wake: (at) => {
        this.#cancelWake();
        this.#cancelWake = this.#clock.at(at, () => {
          this.#lag.checkLag(at);
          this.#scheduler.woken(this.#clock.now());
        });
      },
      send: (seq) => {
        for (const to of this.#senders.keys()) this.#send(to, seq);
      },
    };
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

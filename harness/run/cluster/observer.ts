import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Clock, Ms, NodeId } from '../../base/model/cluster.ts';
import type { TimedContext } from '../../candidates/clock/stand-ins.ts';
import { OpinionTracker } from '../../candidates/replay/opinion-tracker.ts';
import { type JournalWriter, OPINION_FLAG, RECORD_KIND } from '../../trace/journal.ts';
import { FreshnessFilter } from '../../trace/trace.ts';
import type { Heartbeat } from './push.ts';

export interface LoadedCandidate {
  readonly candidate: Candidate;
  /**
   * The loaded detector. Undefined for a candidate that does not run live and is only replayed after the
   * trial.
   */
  readonly definition: DetectorDefinition | undefined;
}

interface Peer {
  /** The index that identifies the peer in journal records. */
  readonly index: number;
  readonly id: NodeId;
  /**
   * When the periodic checks of this peer happen, as a fraction of their period, in [0, 1). See
   * `DetectorContext.phase`.
   */
  readonly phase: number;
}

interface ObserverContext {
  readonly clock: Clock;
  readonly journal: Pick<JournalWriter, 'write'>;
  readonly interval: Ms;
  readonly roundTrip?: true | undefined;
  /** See `TimedContext.timeOfDay`. */
  readonly timeOfDay?: Ms;
  /**
   * Called before an expired deadline is handled, so that the node can first check whether it was stalled
   * itself.
   */
  readonly awake: () => void;
  readonly candidates: readonly LoadedCandidate[];
  /** Called when a detector throws. That detector is then disabled for this peer. */
  failed(candidate: Candidate, peer: NodeId, error: unknown): void;
}

/**
 * Runs every candidate detector against every peer of one observer, using real timers. The resulting opinions
 * are the ones that an application on this node would see.
 */
export class LiveDetectorRunner {
  readonly #peers = new Map<number, { filter: FreshnessFilter; trackers: TimedTracker[] }>();

  constructor(context: ObserverContext, peers: readonly Peer[]) {
    for (const peer of peers) {
      const { index } = peer;
      const trackers = context.candidates.flatMap(({ candidate, definition }, i) =>
        definition ? [new TimedTracker(context, { candidate, definition }, i, peer)] : [],
      );
      this.#peers.set(index, { filter: new FreshnessFilter(), trackers });
    }
  }

  heard(peer: number, message: Heartbeat, at: Ms): void {
    const observation = this.#peers.get(peer);
    if (!observation) return;
    const { filter, trackers } = observation;
    const freshness = filter.judge(message.incarnation, message.seq);
    if (freshness === 'stale') {
      if (filter.isReordered) for (const tracker of trackers) tracker.overtaken(message, at);
      return;
    }
    for (const tracker of trackers) tracker.heard(message, at, freshness === 'restarted');
  }

  /**
   * Tells the detectors that this process did not run between `from` and `until`. Must be called before any
   * timer or heartbeat from that period is handled.
   */
  stalled(from: Ms, until: Ms): void {
    for (const { trackers } of this.#peers.values()) {
      for (const tracker of trackers) tracker.stalled(from, until);
    }
  }
}

/**
 * Runs one candidate detector for one peer. A heartbeat that postpones the deadline does not reset the timer.
 * Instead, a timer that fires too early is set again.
 */
class TimedTracker {
  readonly #context: ObserverContext;
  readonly #tracker: OpinionTracker;
  readonly #failed: (error: unknown) => void;
  #timer: { at: Ms; cancel: () => void } | undefined;
  #arrival: Ms = 0;
  #isHandlingTimer = false;
  #hasFailed = false;

  constructor(
    context: ObserverContext,
    { candidate, definition }: { candidate: Candidate; definition: DetectorDefinition },
    index: number,
    { index: peer, id, phase }: Peer,
  ) {
    const { clock, journal, interval, roundTrip, timeOfDay = 0 } = context;
    const link: TimedContext = { interval, phase, roundTrip, timeOfDay };
    this.#context = context;
    this.#failed = (error) => context.failed(candidate, id, error);
    this.#tracker = new OpinionTracker(
      () => definition.create(candidate.params, link),
      (exact, opinion) => {
        const flag =
          opinion === 'trust'
            ? OPINION_FLAG.trust
            : this.#isHandlingTimer
              ? OPINION_FLAG.suspect
              : OPINION_FLAG.overdue;
        const at = this.#isHandlingTimer ? clock.now() : this.#arrival;
        journal.write({ kind: RECORD_KIND.opinions, flag, peer, seq: index, at, other: exact });
      },
    );
  }

  heard(message: Heartbeat, at: Ms, isRestarted: boolean): void {
    this.#arrival = at;
    this.#run(() => {
      if (isRestarted) this.#tracker.restart();
      this.#tracker.heartbeat(at, message.seq, message.sentAt);
    });
  }

  overtaken({ seq, sentAt }: Heartbeat, at: Ms): void {
    this.#run(() => this.#tracker.overtaken(at, seq, sentAt));
  }

  stalled(from: Ms, until: Ms): void {
    // Deadlines that passed before the stall are recorded as if their timers had fired.
    this.#isHandlingTimer = true;
    this.#run(() => this.#tracker.stalled(from, until));
    this.#isHandlingTimer = false;
  }

  /** Calls into the detector and sets the timer again. A detector that has thrown is never called again. */
  #run(call: () => void): void {
    if (this.#hasFailed) return;
    try {
      call();
    } catch (error) {
      this.#hasFailed = true;
      this.#failed(error);
      return;
    }
    this.#armTimer();
  }

  #armTimer(): void {
    const { deadline, trusts } = this.#tracker;
    if (!trusts || deadline === Number.POSITIVE_INFINITY) return;
    if (this.#timer) {
      if (this.#timer.at <= deadline) return;
      this.#timer.cancel();
    }
    this.#timer = { at: deadline, cancel: this.#context.clock.at(deadline, () => this.#onTimer()) };
  }

  #onTimer(): void {
    this.#timer = undefined;
    this.#context.awake();
    this.#isHandlingTimer = true;
    this.#tracker.expire(this.#context.clock.now());
    this.#isHandlingTimer = false;
    this.#armTimer();
  }
}

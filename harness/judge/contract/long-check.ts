/** Feeds one instance of a detector the heartbeats of a long check, and counts the calls that this takes. */
import type { DeadlineSearchContext, Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { DetectorCallLimit, DetectorUnderTest } from './clause.ts';
import { DetectorSlowdownGuard } from './pace.ts';

/** One detector instance in a long check of the contract, whose calls are counted against a limit. */
export class CallLimitedDetectorRun {
  readonly #detector: Detector;
  readonly #limit: DetectorCallLimit | undefined;
  readonly #pace = new DetectorSlowdownGuard();
  #heartbeats = 0;
  #levelCalls = 0;

  constructor(subject: DetectorUnderTest, params = subject.params) {
    const context: DeadlineSearchContext = { ...subject.context, onSearchStep: () => this.#levelCalls++ };
    this.#detector = subject.definition.create(params, context);
    this.#limit = subject.callLimit;
  }

  /**
   * Feeds the detector a heartbeat, and returns its deadline. Throws if the time per heartbeat keeps growing.
   */
  heartbeat(at: Ms, seq: number, sentAt: Ms): Ms {
    const deadline = this.#detector.heartbeat(at, seq, sentAt);
    this.#heartbeats++;
    this.#pace.recordHeartbeat();
    return deadline;
  }

  /** Returns whether the check has used up its calls, and if so reports it as shortened. */
  stopAtLimit(plannedHeartbeats: number): boolean {
    const limit = this.#limit;
    if (!limit || (this.#heartbeats < limit.maxHeartbeats && this.#levelCalls < limit.maxLevelCalls))
      return false;
    limit.onShortened({ heartbeats: this.#heartbeats, plannedHeartbeats });
    return true;
  }
}

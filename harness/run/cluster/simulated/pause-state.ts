import type { Ms } from '../../../base/model/cluster.ts';
import { addRoundedDelay, QueuedEvent, type VirtualTimeScheduler } from './event-queue.ts';

/**
 * Tracks whether a node is paused or stalled. If several faults overlap, the node resumes when the last fault
 * ends.
 */
export class PauseState {
  readonly #queue: VirtualTimeScheduler;
  readonly #resumed: (since: Ms, byStall: boolean) => void;
  #pauseCount = 0;
  #stall: { readonly over: QueuedEvent; readonly ended: () => void } | undefined;
  /**
   * Stalls that were requested while the process was not running. They run one after another once it resumes.
   */
  #waitingStalls: { readonly begin: () => void; readonly drop: () => void }[] = [];
  #byStall = false;
  #frozenSince: Ms = 0;

  /**
   * @param resumed Called when the node runs again, with the time at which it stopped and whether a stall was
   * involved.
   */
  constructor(queue: VirtualTimeScheduler, resumed: (since: Ms, byStall: boolean) => void) {
    this.#queue = queue;
    this.#resumed = resumed;
  }

  get isPaused(): boolean {
    return this.#pauseCount > 0 || this.#stall !== undefined;
  }

  pause(): void {
    this.#queue.catchUp();
    this.#freeze();
    this.#pauseCount++;
  }

  resume(): void {
    this.#queue.catchUp();
    if (this.#pauseCount === 0) return;
    if (this.#pauseCount === 1 && this.#stall === undefined) this.#waitingStalls.shift()?.begin();
    this.#pauseCount--;
    this.#thaw();
  }

  /**
   * Stalls the node for `length`. If the node is already paused or stalled, the stall starts afterwards.
   * @param began Called when the stall begins.
   * @param ended Called when the stall ends.
   */
  stall(length: Ms, began: () => void, ended: () => void): void {
    const begin = (): void => {
      this.#freeze();
      this.#byStall = true;
      const over = new StallEndEvent(() => {
        ended();
        const next = this.#pauseCount === 0 ? this.#waitingStalls.shift() : undefined;
        if (next) next.begin();
        else this.#stall = undefined;
        this.#thaw();
      });
      this.#stall = { over, ended };
      this.#queue.put(addRoundedDelay(this.#queue.now(), length), over);
      began();
    };
    const drop = (): void => {
      began();
      ended();
    };
    if (this.isPaused) this.#waitingStalls.push({ begin, drop });
    else begin();
  }

  /** Ends all pauses and stalls, because the process was killed. */
  reset(): void {
    for (const { drop } of this.#waitingStalls.splice(0)) drop();
    if (this.#stall) {
      this.#queue.cancel(this.#stall.over);
      this.#stall.ended();
    }
    this.#stall = undefined;
    this.#pauseCount = 0;
    this.#byStall = false;
  }

  #freeze(): void {
    if (this.isPaused) return;
    this.#frozenSince = this.#queue.now();
  }

  #thaw(): void {
    if (this.isPaused) return;
    const byStall = this.#byStall;
    this.#byStall = false;
    this.#resumed(this.#frozenSince, byStall);
  }
}

class StallEndEvent extends QueuedEvent {
  readonly #over: () => void;

  constructor(over: () => void) {
    super();
    this.#over = over;
  }

  override get settles(): boolean {
    return true;
  }

  happen(): void {
    this.#over();
  }
}

/**
 * Finds persistent suspicions in a replay, which are those that outlast their allowance. In a trace, a sender
 * counts as up and reachable while its heartbeats arrive.
 */
import type { Ms } from '../../base/model/cluster.ts';
import type { PersistentSuspicions } from '../../base/result/row.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { HeartbeatSlidingWindow, type ReplayableSenderLife } from '../scoring/margins/heartbeats.ts';
import { type Allowance, computeAllowanceEnd } from '../scoring/trial/allowance.ts';

/**
 * The maximum number of heartbeats to search for the end of an allowance. This bounds the memory used for a
 * suspicion that lasts for days.
 */
const MAX_BACKLOG_HEARTBEATS = 100_000;

export interface ReplayedPersistentSuspicion {
  /**
   * The index of the first block of time that the suspicion overlaps. Scored time is divided into equal
   * blocks for confidence intervals.
   */
  readonly firstBlock: number;
  readonly lastBlock: number;
  readonly lasted: Ms;
  /** Whether the suspicion lasted until the sender crashed or the trace ended. */
  readonly endless: boolean;
  /**
   * Whether the suspicion began in unscored time or with the first heartbeat, in which case the replay has
   * not counted it as a false positive.
   */
  readonly isCarriedOver: boolean;
}

interface OpenSuspicion {
  readonly from: Ms;
  until: Ms;
  readonly beganUnscored: boolean;
  survivedHeartbeat: boolean;
  blocks?: { readonly first: number; last: number };
}

/**
 * Collects the persistent suspicions in one incarnation of a sender. A replay calls this class only during
 * suspicions, so it costs nothing while the detector trusts the sender.
 */
export class PersistentSuspicionFinder {
  readonly #life: ReplayableSenderLife;
  readonly #allowance: Required<Allowance>['afterFirstHeartbeat'];
  readonly #recordedFrom: Ms;
  readonly #rows: HeartbeatSlidingWindow;
  readonly #found: ReplayedPersistentSuspicion[] = [];
  #open: OpenSuspicion | undefined;

  /** @param leadIn the number of heartbeats before the first recorded one */
  constructor(
    life: ReplayableSenderLife,
    allowance: Required<Allowance>['afterFirstHeartbeat'],
    leadIn: number,
  ) {
    this.#life = life;
    this.#allowance = allowance;
    this.#rows = new HeartbeatSlidingWindow(life);
    this.#recordedFrom = this.#rows.arrival(leadIn);
  }

  /**
   * Adds a suspicion that lasts until the next heartbeat. Suspicions must be added in chronological order.
   * @param block the block of scored time, or undefined during the warm-up and in excused gaps
   */
  add(from: Ms, until: Ms, block: number | undefined): void {
    let open = this.#open;
    if (open?.until === from) {
      open.until = until;
      open.survivedHeartbeat = true;
    } else {
      this.#close();
      open = { from, until, beganUnscored: block === undefined, survivedHeartbeat: false };
      this.#open = open;
    }
    if (block === undefined) return;
    open.blocks ??= { first: block, last: block };
    open.blocks.last = block;
  }

  finish(): readonly ReplayedPersistentSuspicion[] {
    this.#close();
    return this.#found;
  }

  #close(): void {
    const open = this.#open;
    this.#open = undefined;
    if (!open?.blocks || !open.survivedHeartbeat || !this.#outlastsAllowance(open)) return;
    this.#found.push({
      firstBlock: open.blocks.first,
      lastBlock: open.blocks.last,
      lasted: open.until - Math.max(open.from, this.#recordedFrom),
      endless: open.until >= this.#life.until,
      isCarriedOver: open.beganUnscored || open.from <= this.#rows.arrival(0),
    });
  }

  #outlastsAllowance({ from, until }: OpenSuspicion): boolean {
    const afterFirstHeartbeat = this.#allowance;
    if (until - from <= afterFirstHeartbeat.time) return false;
    const first = this.#rows.indexAtOrAfter(from);
    const last = Math.min(this.#rows.indexAtOrAfter(until), first + MAX_BACKLOG_HEARTBEATS);
    const following = this.#rows.moveTo(first, last);
    return computeAllowanceEnd({ afterFirstHeartbeat }, following, from) < until;
  }
}

/**
 * Summarizes the persistent suspicions that overlap blocks `from` to `to` (exclusive). Returns undefined if
 * there are none.
 */
export function summarizePersistentSuspicions(
  persistent: readonly ReplayedPersistentSuspicion[],
  from: number,
  to: number,
): PersistentSuspicions | undefined {
  const suspicions = persistent.filter(({ firstBlock, lastBlock }) => firstBlock < to && lastBlock >= from);
  if (suspicions.length === 0) return undefined;
  return {
    count: suspicions.length,
    endless: suspicions.filter(({ endless }) => endless).length,
    longest: roundToMicroseconds(findMax(suspicions.map(({ lasted }) => lasted))),
  };
}

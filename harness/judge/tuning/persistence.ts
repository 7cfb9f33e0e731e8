/** Finds the suspicions of a replay that outlast their allowance. In a trace, a sender is up and reachable while its heartbeats arrive. */
import type { Ms } from '../../base/model.ts';
import type { PersistentSuspicions } from '../../base/result.ts';
import { greatest } from '../../base/stats/arrays.ts';
import { wholeMicroseconds } from '../../base/util/units.ts';
import { allowanceEnd, detectorAllowance } from '../scoring/allowance.ts';
import { LifeWindow, type PlacedLife } from './heartbeats.ts';

/** Heartbeats to search for the end of an allowance. It bounds the memory for a suspicion that lasts for days. */
const MAX_BACKLOG = 100_000;

export interface ReplayedSuspicion {
  /** The first and the last block of scored time that it covers. */
  readonly firstBlock: number;
  readonly lastBlock: number;
  readonly lasted: Ms;
  /** It lasted until the sender crashed or the trace ended. */
  readonly endless: boolean;
  /** It began in the warm-up or with the first heartbeat, so the replay has not counted it as a false positive. */
  readonly isCarriedOver: boolean;
}

interface OpenSuspicion {
  readonly from: Ms;
  until: Ms;
  readonly beganInWarmup: boolean;
  survivedHeartbeat: boolean;
  blocks?: { readonly first: number; last: number };
}

/** Follows one life of a sender. A replay calls it only for suspicions, so it costs nothing while the detector trusts. */
export class PersistenceFinder {
  readonly #life: PlacedLife;
  readonly #interval: Ms;
  readonly #rows: LifeWindow;
  readonly #found: ReplayedSuspicion[] = [];
  #open: OpenSuspicion | undefined;

  constructor(life: PlacedLife, interval: Ms) {
    this.#life = life;
    this.#interval = interval;
    this.#rows = new LifeWindow(life);
  }

  /**
   * Takes a suspicion until the next heartbeat, in order.
   * @param block undefined in the warm-up
   */
  add(from: Ms, until: Ms, block: number | undefined): void {
    let open = this.#open;
    if (open?.until === from) {
      open.until = until;
      open.survivedHeartbeat = true;
    } else {
      this.#close();
      open = { from, until, beganInWarmup: block === undefined, survivedHeartbeat: false };
      this.#open = open;
    }
    if (block === undefined) return;
    open.blocks ??= { first: block, last: block };
    open.blocks.last = block;
  }

  finish(): readonly ReplayedSuspicion[] {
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
      lasted: open.until - open.from,
      endless: open.until >= this.#life.until,
      isCarriedOver: open.beganInWarmup || open.from <= this.#rows.arrival(0),
    });
  }

  #outlastsAllowance({ from, until }: OpenSuspicion): boolean {
    const afterFirstHeartbeat = detectorAllowance(this.#interval);
    if (until - from <= afterFirstHeartbeat.time) return false;
    const first = this.#rows.firstFrom(from);
    const last = Math.min(this.#rows.firstFrom(until), first + MAX_BACKLOG);
    const following = this.#rows.show(first, last);
    return allowanceEnd({ afterFirstHeartbeat }, following, from) < until;
  }
}

/** Of the suspicions that cover any of the blocks `from` to `to` (exclusive); undefined without any. */
export function summarizePersistent(
  all: readonly ReplayedSuspicion[],
  from: number,
  to: number,
): PersistentSuspicions | undefined {
  const suspicions = all.filter(({ firstBlock, lastBlock }) => firstBlock < to && lastBlock >= from);
  if (suspicions.length === 0) return undefined;
  return {
    count: suspicions.length,
    endless: suspicions.filter(({ endless }) => endless).length,
    longest: wholeMicroseconds(greatest(suspicions.map(({ lasted }) => lasted))),
  };
}

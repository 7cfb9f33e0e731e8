/** What a crash leads to in a system. `tune` without a recording says when. */
import type { Ms } from '../../../base/model.ts';

export interface AfterCrash {
  /** As in "a consumer". */
  readonly who: string;
  /** As in "its partitions are reassigned". */
  readonly next: string;
  /** What it notices, as in "a hang" (default: "a crash"). */
  readonly after?: string;
  /** What the holder of a lease must reach to keep it, as in "the API server". */
  readonly needs?: string;
  /**
   * Time from the last heartbeat until then (default: until others notice the crash).
   * @param noticed the time until one of the others notices it, which is another one at each call
   * @param luck a new number from 0 to 1 at each call
   */
  takes?(noticed: () => Ms, luck: () => number, values: Readonly<Record<string, number>>): Ms;
}

/** Of three members, two are left. Each waits for a time of its own, and the first one wins. */
export function election(who: string): AfterCrash {
  return { who, next: 'a successor is elected', takes: (noticed) => Math.min(noticed(), noticed()) };
}

/** Linux's limit on the ICMP errors that a host sends to each peer (`inet_peer_xrlim_allow`). */
import type { Ms } from '../../../../base/model/cluster.ts';

/** The default of `icmp_ratelimit`, and `XRLIM_BURST_FACTOR`. */
const ERROR_INTERVAL: Ms = 1000;
const MAX_BURST_ERRORS = 6;

/** A token bucket for each peer. */
export class IcmpRateLimit {
  /** The time at which the bucket of each peer was, or would have been, empty. */
  readonly #emptyAt = new Map<string, Ms>();

  /** @returns whether an error may be sent now, which is then counted */
  take(address: string, now: Ms): boolean {
    const emptyAt = Math.max(
      this.#emptyAt.get(address) ?? -Infinity,
      now - MAX_BURST_ERRORS * ERROR_INTERVAL,
    );
    if (emptyAt + ERROR_INTERVAL > now) return false;
    this.#emptyAt.set(address, emptyAt + ERROR_INTERVAL);
    return true;
  }
}

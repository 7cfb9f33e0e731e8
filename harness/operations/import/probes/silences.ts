import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { FreshnessFilter } from '../../../trace/trace.ts';

/** A gap between two received heartbeats of a sender that did not restart in between. */
export interface SenderSilence {
  readonly peer: NodeId;
  readonly from: Ms;
  readonly length: Ms;
}

const MAX_LISTED_SILENCES = 5;

/**
 * Tracks the longest gaps between heartbeats. A detector with a shorter timeout would mistake them for
 * crashes.
 */
export class LongestSilenceTracker {
  /** The longest silences so far, longest first. */
  readonly found: SenderSilence[] = [];
  #peer: NodeId = '';
  #last: Ms = Number.POSITIVE_INFINITY;
  #filter = new FreshnessFilter();

  /** Switches to the next sender. Later heartbeats are attributed to `peer`. */
  startPeer(peer: NodeId): void {
    this.#peer = peer;
    this.#last = Number.POSITIVE_INFINITY;
    this.#filter = new FreshnessFilter();
  }

  /** Records a heartbeat of the current sender. Heartbeats must be passed in order of arrival. */
  heard(seq: number, at: Ms, incarnation: number): void {
    const freshness = this.#filter.judge(incarnation, seq);
    if (freshness === 'stale') return;
    const length = at - this.#last;
    if (freshness === 'fresh' && length > (this.found[MAX_LISTED_SILENCES - 1]?.length ?? 0)) {
      this.found.push({ peer: this.#peer, from: this.#last, length });
      this.found.sort((a, b) => b.length - a.length);
      this.found.length = Math.min(this.found.length, MAX_LISTED_SILENCES);
    }
    this.#last = at;
  }
}

import * as z from 'zod';
import { type Detector, defineWrapper } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import {
  forwardAnnouncements,
  type UpcomingHeartbeats,
  withoutHorizons,
} from '../../harness/base/upcoming-heartbeats.ts';

/**
 * Lifeguard's local health multiplier: an observer that misses heartbeats may itself be the problem, so it
 * waits longer. The score rises by 1 for each missed heartbeat, each false positive and each pause of the
 * observer, and falls by 1 for each heartbeat in time. The timeout is multiplied by score + 1. Lifeguard has
 * one score per node; here each peer has its own, because detectors share no state.
 */
export default defineWrapper<number>({
  name: 'health',
  cite: 'Dadgar, Phillips, Currey, Lifeguard: Local Health Awareness for More Accurate Failure Detection, DSN-W 2018; memberlist awareness.go (hashicorp/memberlist@1b4c746)',
  value: z
    .int()
    .min(1)
    .max(1000)
    .describe(
      'Lengthens the timeout after missed heartbeats, as Lifeguard does. Each miss adds 1 to a score, and each heartbeat on time subtracts 1. The timeout is multiplied by the score plus 1. This value is the maximum score (8 in Lifeguard). Higher: fewer false positives, but slower detection after missed heartbeats.',
    ),
  wrap: (inner, maxScore) => new LocalHealth(inner, maxScore),
});

class LocalHealth implements Detector {
  readonly #inner: Detector;
  readonly #maxScore: number;
  #score = 0;
  #lastSeq = -1;
  #last: Ms = 0;
  /** The deadline of the wrapped detector. */
  #innerDeadline: Ms = 0;
  #deadline = Number.POSITIVE_INFINITY;
  overtaken?: (at: Ms, seq: number, sentAt: Ms) => void;
  suspicion?: (now: Ms) => number;
  announceHeartbeats?: (upcoming: UpcomingHeartbeats) => void;

  constructor(inner: Detector, maxScore: number) {
    this.#inner = inner;
    this.#maxScore = maxScore;
    Object.assign(this, forwardAnnouncements(inner, withoutHorizons));
    if (inner.overtaken) this.overtaken = inner.overtaken.bind(inner);
    if (inner.suspicion) this.suspicion = (now) => inner.suspicion!(now);
  }

  heartbeat(at: Ms, seq: number, sentAt: Ms): Ms {
    const missed = this.#lastSeq < 0 ? 0 : seq - this.#lastSeq - 1;
    const problems = missed + (at >= this.#deadline ? 1 : 0);
    this.#changeScore(problems > 0 ? problems : -1);
    this.#lastSeq = seq;
    this.#last = at;
    return this.#extend(this.#inner.heartbeat(at, seq, sentAt));
  }

  stalled(from: Ms, until: Ms): Ms {
    this.#changeScore(1);
    return this.#extend(this.#inner.stalled?.(from, until) ?? this.#innerDeadline);
  }

  #changeScore(by: number): void {
    this.#score = Math.max(0, Math.min(this.#maxScore, this.#score + by));
  }

  #extend(deadline: Ms): Ms {
    this.#innerDeadline = deadline;
    const timeout = deadline - this.#last;
    this.#deadline = timeout <= 0 ? deadline : this.#last + timeout * (this.#score + 1);
    return this.#deadline;
  }
}

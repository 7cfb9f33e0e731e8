/** Stub detectors for the tests of wrappers. */
import type { Detector } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';

type Heartbeat = readonly [at: Ms, seq: number, sentAt: Ms];

/** A spy with a fixed timeout of 150 ms. Implements every optional method and records the calls. */
export class SpyDetector implements Detector {
  readonly heartbeats: Heartbeat[] = [];
  readonly overtakenHeartbeats: Heartbeat[] = [];
  readonly pauses: (readonly [from: Ms, until: Ms])[] = [];

  heartbeat(at: Ms, seq: number, sentAt: Ms): Ms {
    this.heartbeats.push([at, seq, sentAt]);
    return at + 150;
  }

  overtaken(at: Ms, seq: number, sentAt: Ms): void {
    this.overtakenHeartbeats.push([at, seq, sentAt]);
  }

  /** Returns the time since the last heartbeat, in milliseconds. */
  suspicion(now: Ms): number {
    return now - this.heartbeats.at(-1)![0];
  }

  /** Records the observer's pause, and returns a deadline 30 ms after its end. */
  stalled(from: Ms, until: Ms): Ms {
    this.pauses.push([from, until]);
    return until + 30;
  }
}

/** Creates a detector that returns the given deadlines in order and implements no optional method. */
export function scriptedDetector(deadlines: readonly Ms[]): Detector {
  let next = 0;
  return { heartbeat: () => deadlines[next++]! };
}

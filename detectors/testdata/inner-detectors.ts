/** Detectors to put inside a wrapper. */
import type { Detector } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model.ts';

type Heartbeat = readonly [at: Ms, seq: number, sentAt: Ms];

/** A timeout of 150 ms that has every optional method and records what it is given. */
export class RecordingDetector implements Detector {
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

  /** The silence in milliseconds. */
  suspicion(now: Ms): number {
    return now - this.heartbeats.at(-1)![0];
  }

  /** Suspects 30 ms after the pause. */
  stalled(from: Ms, until: Ms): Ms {
    this.pauses.push([from, until]);
    return until + 30;
  }
}

/** Returns these deadlines in order, and has no optional method. */
export function scriptedDetector(deadlines: readonly Ms[]): Detector {
  let next = 0;
  return { heartbeat: () => deadlines[next++]! };
}

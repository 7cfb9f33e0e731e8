/** Keeps what a detector's deadlines on one link say beyond its opinions. */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { DeadlineListener, IncarnationHeartbeats } from './replay.ts';

/** A replayed incarnation of the sender, and the deadline after its last heartbeat. */
interface ReplayedLife {
  readonly life: IncarnationHeartbeats;
  readonly detector: Detector;
  readonly deadline: Ms;
}

export class LinkDeadlines {
  /** The deadline after each heartbeat of `sampledRows`. */
  readonly sampled: Ms[] = [];
  readonly #sampledRows: readonly number[];
  readonly #lives: ReplayedLife[] = [];
  /** The number of heartbeats of the earlier lives. */
  #offset = 0;

  /** @param sampledRows ascending indexes into the link's fresh heartbeats */
  constructor(sampledRows: readonly number[] = []) {
    this.#sampledRows = sampledRows;
  }

  readonly sampleBatch: DeadlineListener = (deadlines, first, end) => {
    const { sampled } = this;
    while (sampled.length < this.#sampledRows.length) {
      const row = this.#sampledRows[sampled.length]! - this.#offset;
      if (row >= end) return;
      sampled.push(deadlines[row - first]!);
    }
  };

  addLife(replayed: ReplayedLife): void {
    this.#lives.push(replayed);
    this.#offset += replayed.life.at.length;
  }

  /**
   * Returns the deadline for a sender that crashed and stayed down, or undefined if no detector was replayed.
   * Call it once for each crash, because it tells the detector about later pauses.
   * @param stalls all pauses that the observer has detected
   */
  findDeadlineAfter(crashTime: Ms, stalls: readonly TimeSpan[]): Ms | undefined {
    const lives = this.#lives;
    const crashed = lives[partitionPoint(lives.length, (i) => lives[i]!.life.sentAt[0]! <= crashTime) - 1];
    if (!crashed) return undefined;
    const { life, detector } = crashed;
    let { deadline } = crashed;
    const firstUntold = partitionPoint(stalls.length, (i) => stalls[i]!.until <= life.until);
    for (let i = firstUntold; i < stalls.length && stalls[i]!.from < deadline; i++)
      deadline = detector.stalled?.(stalls[i]!.from, stalls[i]!.until) ?? deadline;
    return deadline;
  }
}

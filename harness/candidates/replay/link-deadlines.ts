/** Keeps what a detector's deadlines on one link say beyond its opinions. */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import { UNREAD } from '../../base/upcoming-heartbeats.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { DeadlineReader, IncarnationHeartbeats } from './replay.ts';

/** A replayed incarnation of the sender, and the deadline after its last heartbeat. */
interface ReplayedLife {
  readonly life: IncarnationHeartbeats;
  readonly detector: Detector;
  readonly deadline: Ms;
}

/** Collects, during a replay, the deadline that the detector sets after each of the chosen heartbeats. */
export class SampledDeadlines implements DeadlineReader {
  readonly values: Ms[] = [];
  readonly #rows: readonly number[];

  /** @param rows ascending indexes into the link's fresh heartbeats */
  constructor(rows: readonly number[]) {
    this.#rows = rows;
  }

  read(deadlines: Float64Array, first: number, end: number): void {
    const { values } = this;
    while (values.length < this.#rows.length) {
      const row = this.#rows[values.length]!;
      if (row >= end) return;
      values.push(deadlines[row - first]!);
    }
  }

  horizonOf(row: number): Ms {
    const rows = this.#rows;
    return rows[partitionPoint(rows.length, (i) => rows[i]! < row)] === row
      ? Number.POSITIVE_INFINITY
      : UNREAD;
  }
}

/** Passes deadlines on to readers, which count the fresh heartbeats of the whole link. */
export class LinkDeadlines implements DeadlineReader {
  readonly #readers: readonly DeadlineReader[];
  readonly #lives: ReplayedLife[] = [];
  /** The number of heartbeats of the earlier lives. */
  #offset = 0;

  constructor(readers: readonly DeadlineReader[]) {
    this.#readers = readers;
  }

  read(deadlines: Float64Array, first: number, end: number): void {
    for (const reader of this.#readers) reader.read(deadlines, this.#offset + first, this.#offset + end);
  }

  horizonOf(row: number): Ms {
    return this.#readers.reduce(
      (latest, reader) => Math.max(latest, reader.horizonOf(this.#offset + row)),
      UNREAD,
    );
  }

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

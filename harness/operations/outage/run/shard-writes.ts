/**
 * Writes to each shard of a cluster on its own schedule, and judges the health of all shards together. A
 * cluster without shards counts as one shard.
 */
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import { type FinishedWrite, WriteLoop } from '../../../run/programs/write-loop.ts';
import type { JournalWriter } from '../../../trace/journal.ts';
import { findShardOfWrite } from '../trace/shards.ts';
import { ClusterHealthTracker } from './health.ts';
import type { OutageWriter } from './writer.ts';

interface ShardWritesOptions {
  readonly clock: Clock;
  readonly journal: Pick<JournalWriter, 'write'>;
  readonly writer: OutageWriter;
  /** The number of the first write. */
  readonly first: number;
  /** The interval between two writes to the same shard. */
  readonly pace: Ms;
  readonly patience: Ms;
  readonly calm: Ms;
  done(write: FinishedWrite, error?: unknown): void;
}

interface Shard {
  readonly name: string | undefined;
  readonly loop: WriteLoop;
  readonly health: ClusterHealthTracker;
}

/** The members that describe health mean the same as in `ClusterHealthTracker`, for the worst shard. */
export class ShardWrites {
  readonly #shards: readonly Shard[];

  constructor({ clock, journal, writer, first, pace, patience, calm, done }: ShardWritesOptions) {
    const count = writer.shards?.length ?? 1;
    this.#shards = Array.from({ length: count }, (_, offset): Shard => {
      const loop: WriteLoop = new WriteLoop({
        clock,
        journal,
        first: first + offset,
        step: count,
        pace,
        patience,
        atOnce: writer.atOnce,
        write: (number, stop) => writer.write(number, stop),
        done: (write, error) => {
          done(write, error);
          // The tracker recognises consecutive writes by consecutive numbers.
          health.recordWrite({ ...write, seq: Math.floor(write.seq / count) }, error);
        },
      });
      const health = new ClusterHealthTracker(clock, loop, { pace, calm });
      return { name: writer.shards?.[findShardOfWrite(first + offset, count)], loop, health };
    });
  }

  start(): void {
    for (const { loop } of this.#shards) loop.start();
  }

  stop(): void {
    for (const { loop } of this.#shards) loop.stop();
  }

  restartCalmPeriod(): void {
    for (const { health } of this.#shards) health.restartCalmPeriod();
  }

  /** The start time of the oldest pending write, or undefined if no write is pending. */
  get waitingSince(): Ms | undefined {
    const times = this.#shards.flatMap(({ loop }) => loop.waitingSince ?? []);
    return times.length === 0 ? undefined : findMin(times);
  }

  get recoveredAt(): Ms {
    return findMax(this.#shards.map(({ health }) => health.recoveredAt));
  }

  get hasWritten(): boolean {
    return this.#shards.some(({ health }) => health.hasWritten);
  }

  get canWrite(): boolean {
    return this.#shards.every(({ health }) => health.canWrite);
  }

  get hasRecovered(): boolean {
    return this.#shards.every(({ health }) => health.hasRecovered);
  }

  get hasFullyRecovered(): boolean {
    return this.#shards.every(({ health }) => health.hasFullyRecovered);
  }

  get isHealthy(): boolean {
    return this.#shards.every(({ health }) => health.isHealthy);
  }

  get trouble(): string {
    const { name, health } =
      this.#shards.find((shard) => !shard.health.canWrite) ??
      this.#shards.find((shard) => !shard.health.isHealthy) ??
      this.#shards[0]!;
    return name === undefined ? health.trouble : `${name}: ${health.trouble}`;
  }

  get reasons(): Map<string, number> {
    const totals = new Map<string, number>();
    for (const { health } of this.#shards)
      for (const [why, count] of health.reasons) totals.set(why, (totals.get(why) ?? 0) + count);
    return totals;
  }
}

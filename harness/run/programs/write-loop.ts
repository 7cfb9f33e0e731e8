/**
 * The write client of `run --system` and `outage`. It writes on a fixed schedule and records each outcome in
 * a journal.
 *
 * With concurrent writes, a hung write cannot hide that later writes succeed (coordinated omission), so the
 * result shows when any client can write again. With one write at a time, the result shows how long a
 * blocking client is unable to write.
 */
import type { Clock, Ms } from '../../base/model/cluster.ts';
import { type JournalWriter, RECORD_KIND } from '../../trace/journal.ts';
import { MIN_WRITE_OUTAGE_MS } from '../../trace/programs/writes.ts';

interface WriteLoopOptions {
  readonly clock: Clock;
  readonly journal: Pick<JournalWriter, 'write'>;
  /** The sequence number of the first write. Defaults to 1. */
  readonly first?: number;
  /**
   * The increment between sequence numbers, which keeps several clients from writing the same number.
   * Defaults to 1.
   */
  readonly step?: number;
  /** The interval between writes. */
  readonly pace: Ms;
  /** The timeout of each write. By default, the loop waits until `write` itself gives up. */
  readonly patience?: Ms;
  /**
   * Maximum number of pending writes. More writes cost memory and processes without adding information. With
   * 1, each write waits for the previous response.
   */
  readonly atOnce: number;
  /** Writes a number. Resolves if the write is acknowledged, and rejects otherwise. */
  write(number: number, stop: AbortSignal): Promise<void>;
  /** Called after each write, with the error if the write failed. */
  done?(write: FinishedWrite, error?: unknown): void;
}

export interface FinishedWrite {
  readonly seq: number;
  readonly began: Ms;
  readonly at: Ms;
  readonly isStored: boolean;
}

interface PendingWrite {
  readonly began: Ms;
  giveUp(): void;
  forget(): void;
}

/**
 * The interval between writes for clients that do not start a process per write. The value is a judgement
 * call: a shorter interval measures write downtime more precisely, but puts more load on the cluster.
 */
export const WRITE_INTERVAL_MS: Ms = 20;
/**
 * How many of the oldest hung writes are never given up to make room for new writes. They show how long a
 * client with a long timeout stays blocked. The number is a judgement call.
 */
const PROTECTED_OLDEST_WRITES = 4;

export class WriteLoop {
  readonly #options: WriteLoopOptions;
  /** Pending writes by sequence number, oldest first. */
  readonly #waiting = new Map<number, PendingWrite>();
  #number: number;
  #cancel: () => void = () => undefined;

  constructor(options: WriteLoopOptions) {
    this.#options = options;
    this.#number = options.first ?? 1;
  }

  start(): void {
    this.#scheduleWrite(this.#options.clock.now());
  }

  /** The start time of the oldest pending write, or undefined if no write is pending. */
  get waitingSince(): Ms | undefined {
    return this.#waiting.values().next().value?.began;
  }

  /**
   * Stops writing. A write that has been pending for longer than `MIN_WRITE_OUTAGE_MS` counts as timed out.
   * Younger writes are discarded, because their outcome is unknown.
   */
  stop(): void {
    const { clock } = this.#options;
    for (const [seq, { began, giveUp, forget }] of this.#waiting) {
      if (clock.now() - began > MIN_WRITE_OUTAGE_MS) giveUp();
      else forget();
      this.#waiting.delete(seq);
    }
    this.#cancel();
  }

  #scheduleWrite(due: Ms): void {
    const { clock, pace, atOnce } = this.#options;
    // Writes missed while this process was stalled are skipped, because a burst would distort the schedule.
    const scheduleNextWrite = (): void => this.#scheduleWrite(Math.max(due + pace, clock.now()));
    this.#cancel = clock.at(due, () => {
      if (atOnce > 1) scheduleNextWrite();
      this.#write(atOnce > 1 ? undefined : scheduleNextWrite);
    });
  }

  #write(then?: () => void): void {
    const { clock, journal, step = 1, patience, atOnce, write, done } = this.#options;
    if (this.#waiting.size >= atOnce)
      [...this.#waiting.values()][Math.min(PROTECTED_OLDEST_WRITES, atOnce - 1)]!.giveUp();
    const seq = this.#number;
    this.#number += step;
    const began = clock.now();
    const stop = new AbortController();
    const end = (flag: 0 | 1 | 2, error?: unknown): void => {
      if (!this.#waiting.delete(seq)) return;
      cancel?.();
      const at = clock.now();
      journal.write({ kind: RECORD_KIND.wrote, flag, seq, at, other: began });
      done?.({ seq, began, at, isStored: flag === 1 }, error);
      then?.();
    };
    const giveUp = (): void => {
      end(2, new Error('the request timed out'));
      stop.abort();
    };
    const cancel = patience === undefined ? undefined : clock.at(began + patience, giveUp);
    const forget = (): void => {
      cancel?.();
      stop.abort();
    };
    this.#waiting.set(seq, { began, giveUp, forget });
    write(seq, stop.signal).then(
      () => end(1),
      (error: unknown) => end(0, error),
    );
  }
}

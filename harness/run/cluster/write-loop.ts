/**
 * The client of `run --system` and of `outage`: it writes on schedule, and journals what became of each write.
 *
 * With several writes at once, one that hangs cannot hide that others succeed again (“coordinated omission”): that tells when anybody can write.
 * With one, it is a program that waits for each answer: that tells for how long such a program cannot write.
 */
import type { Clock, Ms } from '../../base/model.ts';
import { type JournalWriter, KIND } from '../../trace/journal.ts';
import { SHORTEST_OUTAGE } from '../../trace/writes.ts';

interface WriteLoopOrder {
  readonly clock: Clock;
  readonly journal: Pick<JournalWriter, 'write'>;
  /** The number of the first write. */
  readonly first?: number;
  /** From one number to the next, so that no two clients write the same (default: 1). */
  readonly step?: number;
  /** Time from one write to the next. */
  readonly pace: Ms;
  /** How long the client waits for an answer (default: until `write` gives up). */
  readonly patience?: Ms;
  /** How many writes may hang. One more costs memory and processes, and says nothing new. With 1, the next write waits for the answer. */
  readonly atOnce: number;
  /** Resolves when the number is stored, and rejects if it is not. */
  write(number: number, stop: AbortSignal): Promise<void>;
  /** Called after each write, with the reason if it failed. */
  done?(write: FinishedWrite, why?: unknown): void;
}

export interface FinishedWrite {
  readonly seq: number;
  readonly began: Ms;
  readonly at: Ms;
  readonly isStored: boolean;
}

interface Waiting {
  readonly began: Ms;
  giveUp(): void;
  forget(): void;
}

/** Time from one write to the next, where a write needs no process of its own. */
export const PACE: Ms = 20;
/** Of the writes that hang, the first ones are kept: they tell how long a patient client is stuck. */
const KEPT = 4;

export class WriteLoop {
  readonly #order: WriteLoopOrder;
  /** By number, the oldest first. */
  readonly #waiting = new Map<number, Waiting>();
  #number: number;
  #cancel: () => void = () => undefined;

  constructor(order: WriteLoopOrder) {
    this.#order = order;
    this.#number = order.first ?? 1;
  }

  start(): void {
    this.#next(this.#order.clock.now());
  }

  /** When the oldest write began that nobody has answered yet. */
  get waitingSince(): Ms | undefined {
    return this.#waiting.values().next().value?.began;
  }

  /** What has only just begun is forgotten: nobody knows what would have become of it. */
  stop(): void {
    const { clock } = this.#order;
    for (const [seq, { began, giveUp, forget }] of this.#waiting) {
      if (clock.now() - began > SHORTEST_OUTAGE) giveUp();
      else forget();
      this.#waiting.delete(seq);
    }
    this.#cancel();
  }

  #next(due: Ms): void {
    const { clock, pace, atOnce } = this.#order;
    // a process that stood still does not catch up: a burst would be no schedule
    const goOn = (): void => this.#next(Math.max(due + pace, clock.now()));
    this.#cancel = clock.at(due, () => {
      if (atOnce > 1) goOn();
      this.#write(atOnce > 1 ? undefined : goOn);
    });
  }

  #write(then?: () => void): void {
    const { clock, journal, step = 1, patience, atOnce, write, done } = this.#order;
    if (this.#waiting.size >= atOnce) [...this.#waiting.values()][Math.min(KEPT, atOnce - 1)]!.giveUp();
    const seq = this.#number;
    this.#number += step;
    const began = clock.now();
    const stop = new AbortController();
    const end = (flag: 0 | 1 | 2, why?: unknown): void => {
      if (!this.#waiting.delete(seq)) return;
      cancel?.();
      const at = clock.now();
      journal.write({ kind: KIND.wrote, flag, seq, at, other: began });
      done?.({ seq, began, at, isStored: flag === 1 }, why);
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

/** Notices a detector that takes longer with every heartbeat. With a million of them, a check of it would never end. */
import type { Ms } from '../../../base/model.ts';
import { median } from '../../../base/stats/arrays.ts';
import { BrokenClause } from './clause.ts';

/** Heartbeats that are timed together. */
const TOGETHER = 200;
/** Medians of so many times are compared, because a collection of garbage comes now and then. */
const COMPARED = 9;
/** Whoever takes less is fast enough, ms. */
const PATIENCE = 500;
/** Since the start, and since half as many heartbeats: a window that fills makes a detector slower at first. */
const SLOWER = { sinceStart: 4, sinceHalf: 1.5 };
/** It must be slower so many times in a row, because other programs slow a machine down for a while. */
const REPEATED = 3;

/** It stands still while other programs run. */
function processorTime(): Ms {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export class Pace {
  #heartbeats = 0;
  #slower = 0;
  readonly #clock: () => Ms;
  readonly #start: Ms;
  #last: Ms;
  /** Of one heartbeat, ms. */
  readonly #times: number[] = [];
  /** With so many times it compares them again. Few looks, few false alarms. */
  #next = 2 * COMPARED;

  constructor(clock = processorTime) {
    this.#clock = clock;
    this.#start = clock();
    this.#last = this.#start;
  }

  /** Call it after each heartbeat. Throws if they take longer and longer. */
  heard(): void {
    if (++this.#heartbeats % TOGETHER !== 0) return;
    const now = this.#clock();
    const times = this.#times;
    times.push((now - this.#last) / TOGETHER);
    this.#last = now;
    if (times.length < this.#next) return;
    this.#next = Math.ceil(1.25 * times.length);
    const before = (end: number): number => median(times.slice(end - COMPARED, end))!;
    const first = before(COMPARED);
    const half = before(times.length >> 1);
    const last = before(times.length);
    const isSlower = last > SLOWER.sinceStart * first && last > SLOWER.sinceHalf * half;
    this.#slower = isSlower ? this.#slower + 1 : 0;
    if (now - this.#start < PATIENCE || this.#slower < REPEATED) return;
    const micros = (ms: number): string => `${Number((1000 * ms).toPrecision(2))} µs`;
    throw new BrokenClause(
      `the time per heartbeat keeps growing: ${micros(first)} at first, ${micros(last)} after ${this.#heartbeats} heartbeats`,
      'Do not iterate over all earlier heartbeats on each call. Use RunningWindow for the mean and deviation of recent samples. For a median, keep a sorted window and insert each new sample in order.',
    );
  }
}

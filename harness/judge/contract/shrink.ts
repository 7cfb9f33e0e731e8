/** Shrinks a sequence of heartbeats to the fewest heartbeats and the roundest gaps that still show a finding. */
import type { Ms } from '../../base/model/cluster.ts';
import type { HeartbeatArrival } from './clause.ts';

/** The arrival time of the first heartbeat. It is not 0, which many detectors take for "no heartbeat yet". */
export const FIRST_ARRIVAL_MS: Ms = 10_000;

/** Round gaps in heartbeat intervals, the simplest first. */
export const ROUND_GAPS: readonly number[] = [1, 2, 3, 5, 10, 0.5, 1.5, 0.1, 0, 20, 60, 600];

/** A heartbeat relative to the one before it, so that removing a heartbeat leaves the other gaps unchanged. */
export interface HeartbeatStep {
  readonly gap: Ms;
  /** The increase of the sequence number: 1 unless heartbeats were lost, repeated or reordered. */
  readonly advance: number;
  readonly delay: Ms;
}

/** Returns a first heartbeat at `start`, followed by one heartbeat for each step. */
export function stepsToHeartbeats(start: Ms, steps: readonly HeartbeatStep[]): HeartbeatArrival[] {
  const heartbeats = [{ at: start, seq: 0, sentAt: start }];
  for (const { gap, advance, delay } of steps) {
    const { at, seq } = heartbeats.at(-1)!;
    heartbeats.push({ at: at + gap, seq: seq + advance, sentAt: at + gap - delay });
  }
  return heartbeats;
}

export function heartbeatsToSteps(heartbeats: readonly HeartbeatArrival[]): HeartbeatStep[] {
  return heartbeats.slice(1).map(({ at, seq, sentAt }, i) => ({
    gap: at - heartbeats[i]!.at,
    advance: seq - heartbeats[i]!.seq,
    delay: at - sentAt,
  }));
}

interface HeartbeatFinding {
  /** The heartbeats up to the one that shows the finding. */
  readonly heartbeats: readonly HeartbeatArrival[];
}

interface ShrinkOptions<T> {
  readonly interval: Ms;
  /** The search stops after it has tried this many heartbeats in total. */
  readonly maxHeartbeats: number;
  /** Returns the finding that the heartbeats show, if any. */
  reproduce(heartbeats: readonly HeartbeatArrival[]): T | undefined;
}

/** Returns the finding with the simplest input that a greedy search reaches. */
export function shrinkFinding<T extends HeartbeatFinding>(finding: T, options: ShrinkOptions<T>): T {
  return finding.heartbeats.length === 0 ? finding : new HeartbeatShrinker(finding, options).shrink();
}

/** Passes repeat while they make progress. The limit only guards against rounding errors in the gaps. */
const MAX_SHRINK_PASSES = 10;

class HeartbeatShrinker<T extends HeartbeatFinding> {
  readonly #options: ShrinkOptions<T>;
  readonly #onTime: HeartbeatStep;
  #simplest: T;
  #start: Ms;
  #steps: readonly HeartbeatStep[];
  #triedHeartbeats = 0;

  constructor(finding: T, options: ShrinkOptions<T>) {
    this.#options = options;
    this.#onTime = { gap: options.interval, advance: 1, delay: 0 };
    this.#simplest = finding;
    this.#start = finding.heartbeats[0]!.at;
    this.#steps = heartbeatsToSteps(finding.heartbeats);
  }

  shrink(): T {
    if (this.#start !== FIRST_ARRIVAL_MS) this.#attempt(this.#steps, FIRST_ARRIVAL_MS);
    for (let pass = 0; pass < MAX_SHRINK_PASSES; pass++) {
      const before = this.#simplest;
      this.#replaceRuns((run) => run.map(() => this.#onTime));
      this.#replaceRuns(() => []);
      for (let i = 0; i < this.#steps.length; i++) this.#roundStep(i);
      if (this.#simplest === before) break;
    }
    return this.#simplest;
  }

  /** Tries to replace all steps, then each half, each quarter and so on. */
  #replaceRuns(replace: (run: readonly HeartbeatStep[]) => readonly HeartbeatStep[]): void {
    for (let size = this.#steps.length; size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      let lastRejected: readonly HeartbeatStep[] = [];
      for (let from = 0; from < this.#steps.length;) {
        const run = this.#steps.slice(from, from + size);
        const replacement = replace(run);
        // Removing the second of two equal runs gives the same input as removing the first.
        const isKnown =
          areSameSteps(run, replacement) || (!replacement[0] && areSameSteps(run, lastRejected));
        const isAccepted = !isKnown && this.#attempt(this.#steps.toSpliced(from, size, ...replacement));
        lastRejected = isAccepted ? [] : run;
        from += isAccepted ? replacement.length : size;
      }
    }
  }

  #roundStep(index: number): void {
    const { interval } = this.#options;
    const step = this.#steps[index]!;
    const gaps = [
      ...ROUND_GAPS.map((intervals) => intervals * interval),
      ...[1000, 100, 10, 1].map((unit) => Math.round(step.gap / unit) * unit),
    ];
    const simplestFirst = gaps.flatMap((gap) => [
      { gap, advance: 1, delay: 0 },
      { gap, advance: Math.max(1, Math.round(gap / interval)), delay: 0 },
      { gap, advance: 1, delay: Math.max(0, gap - interval) },
      { gap, advance: step.advance, delay: 0 },
      { gap, advance: step.advance, delay: step.delay },
    ]);
    for (const [i, simpler] of simplestFirst.entries()) {
      if (isSameStep(simpler, step)) return;
      const isNew = simplestFirst.findIndex((other) => isSameStep(other, simpler)) === i;
      if (isNew && this.#attempt(this.#steps.with(index, simpler))) return;
    }
  }

  /** Keeps the input if it still shows the finding, and returns whether it does. */
  #attempt(steps: readonly HeartbeatStep[], start: Ms = this.#start): boolean {
    if (this.#triedHeartbeats >= this.#options.maxHeartbeats) return false;
    this.#triedHeartbeats += steps.length + 1;
    const finding = this.#options.reproduce(stepsToHeartbeats(start, steps));
    if (!finding) return false;
    this.#simplest = finding;
    this.#start = start;
    this.#steps = steps.slice(0, Math.max(0, finding.heartbeats.length - 1));
    return true;
  }
}

function isSameStep(a: HeartbeatStep, b: HeartbeatStep): boolean {
  return a.gap === b.gap && a.advance === b.advance && a.delay === b.delay;
}

function areSameSteps(a: readonly HeartbeatStep[], b: readonly HeartbeatStep[]): boolean {
  return a.length === b.length && a.every((step, i) => isSameStep(step, b[i]!));
}

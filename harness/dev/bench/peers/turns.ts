/**
 * Compares throughput fairly on a busy machine: the implementations take turns, and the best turn of each
 * counts.
 */
import { formatThreeDigits } from '../../../base/util/units.ts';
import { printLine } from '../print.ts';
import type { SkippedBenchmark } from './program.ts';

/**
 * How often a benchmark is repeated each time that it is an implementation's turn. The first repetitions warm
 * up the JIT compiler. The Rust and Java programs use this number too.
 */
export const PASSES_PER_TURN = 10;

const TURNS = 5;

export interface BenchmarkContender {
  readonly name: string;
  /** Runs the benchmark and resolves to its throughput per second, or says why the benchmark was skipped. */
  readonly rate: ((...args: string[]) => Promise<number>) | SkippedBenchmark;
  readonly args?: readonly string[];
}

/** Calls `rate` once per pass, and returns the highest throughput. */
export function measureBestThroughput(rate: () => number): number {
  let best = 0;
  for (let pass = 0; pass < PASSES_PER_TURN; pass++) best = Math.max(best, rate());
  return best;
}

/**
 * Measures several implementations in alternation. Prints the best throughput of each, and the speed of the
 * first (flatline) relative to each other one.
 */
export async function compareThroughputInTurns(
  unit: string,
  contenders: readonly [BenchmarkContender, ...BenchmarkContender[]],
): Promise<void> {
  const best = contenders.map(() => 0);
  for (let turn = 0; turn < TURNS; turn++) {
    for (const [i, { rate, args = [] }] of contenders.entries()) {
      if (typeof rate === 'function') best[i] = Math.max(best[i]!, await rate(...args));
    }
  }
  for (const [i, { name, rate }] of contenders.entries()) {
    const cells = [name.padEnd(64)];
    if (typeof rate === 'function') {
      cells.push(`${formatThreeDigits(best[i]! / 1e6)} M ${unit}/s`.padEnd(22));
      if (i > 0) cells.push(`flatline is ${formatThreeDigits(best[0]! / best[i]!)} × as fast`);
    } else cells.push(`skipped: ${rate.skipped}`);
    printLine(cells.join('   ').trimEnd());
  }
}

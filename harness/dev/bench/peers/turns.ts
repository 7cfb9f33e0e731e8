/**
 * Compares throughput fairly on a busy machine: the implementations take turns, and the best turn of each
 * counts.
 */
import { formatThreeDigits } from '../../../base/util/units.ts';
import { printLine } from '../print.ts';
import type { SkippedBenchmark } from './program.ts';

/**
 * The number of passes in each turn. The first passes warm up the JIT compiler. The Rust and Java programs
 * make the same number of passes.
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
 * Runs the contenders in turns. Prints the best throughput of each, and how many times as fast the first
 * contender (flatline) is.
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

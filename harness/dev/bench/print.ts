/** Output helpers for the benchmarks. */
import type { Ms } from '../../base/model/cluster.ts';
import { getMachineInfo } from '../../base/util/host.ts';
import { formatThreeDigits } from '../../base/util/units.ts';

export const printLine = (text: string): void => void process.stdout.write(`${text}\n`);

/** Prints the CPU and the Node version at the top of a benchmark, because results depend on the machine. */
export function printBenchmarkHeader(about = ''): void {
  const { cores, cpu, node } = getMachineInfo();
  printLine(`${cores} × ${cpu}, Node ${node}${about && `; ${about}`}\n`);
}

export function printRow(label: string, ...cells: string[]): void {
  printLine([label.padEnd(32), ...cells].join('   '));
}

export function printGoal(goal: string, isMet: boolean): void {
  printLine(`  goal ${isMet ? 'met' : 'MISSED'}: ${goal}`);
}

/** Formats the peak resident memory of this process, as in "at most 120 MB so far". */
export const formatPeakMemory = (): string =>
  `at most ${Math.round(process.resourceUsage().maxRSS / 1024)} MB so far`;

export function formatMedianAndP99(times: readonly Ms[]): string {
  const sorted = [...times].sort((a, b) => a - b);
  const formatQuantile = (fraction: number): string =>
    formatThreeDigits(sorted[Math.floor(fraction * (sorted.length - 1))]!);
  return `${formatQuantile(0.5)} ms median, ${formatQuantile(0.99)} ms p99`;
}

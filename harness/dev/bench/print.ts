/** Output helpers for the benchmarks. */
import { getMachineInfo } from '../../base/util/host.ts';

export const print = (text: string): void => void process.stdout.write(`${text}\n`);

/** Prints the CPU and the Node version at the top of a benchmark, because results depend on the machine. */
export function printHead(about = ''): void {
  const { cores, cpu, node } = getMachineInfo();
  print(`${cores} × ${cpu}, Node ${node}${about && `; ${about}`}\n`);
}

/** Formats the peak resident memory of this process, as in "at most 120 MB so far". */
export const mostMemory = (): string =>
  `at most ${Math.round(process.resourceUsage().maxRSS / 1024)} MB so far`;

/** Measures a command of flatline together with its child processes, which needs Linux. */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import type { Ms } from '../../../base/model/cluster.ts';
import { sum } from '../../../base/stats/arrays.ts';

const BIN = fileURLToPath(new URL('../../../app/cli/bin.ts', import.meta.url));
const SOURCE_COMMAND = [process.execPath, '--conditions=flatline-source', BIN];
const SAMPLE_PERIOD_MS: Ms = 20;
/** Linux counts CPU time in hundredths of a second (USER_HZ). */
const TICKS_PER_SECOND = 100;
/** The positions of `cutime` and `cstime` among the fields that follow the name in /proc/<pid>/stat. */
const CHILD_TIME_FIELDS = [13, 14];

export interface ProcessTreeUsage {
  readonly cpuSeconds: number;
  readonly elapsedSeconds: number;
  /** The highest sum of the resident memory of all processes. */
  readonly peakMegabytes: number;
  /** The lines of standard error, each with the time at which it appeared. */
  readonly progress: readonly { readonly seconds: number; readonly line: string }[];
}

/**
 * @param launcher the command that stands for `flatline` (default: this source code)
 * @throws if the command ends with another exit code
 */
export async function measureProcessTree(
  args: readonly string[],
  cwd: string,
  launcher: readonly string[] = SOURCE_COMMAND,
  exitCode = 0,
): Promise<ProcessTreeUsage> {
  const cpuSecondsBefore = readCpuSecondsOfEndedChildren();
  const command = execa(launcher[0]!, [...launcher.slice(1), ...args], { cwd, reject: false });
  const start = performance.now();
  const progress: { seconds: number; line: string }[] = [];
  createInterface({ input: command.stderr }).on('line', (line) =>
    progress.push({ seconds: (performance.now() - start) / 1000, line }),
  );
  let peakKilobytes = 0;
  const sampling = setInterval(() => {
    peakKilobytes = Math.max(peakKilobytes, readResidentKilobytes(String(command.pid)));
  }, SAMPLE_PERIOD_MS);
  const ended = await command;
  clearInterval(sampling);
  if (ended.exitCode !== exitCode)
    throw new Error(`${ended.command} ended with exit code ${ended.exitCode}:\n${ended.stderr}`);
  return {
    cpuSeconds: readCpuSecondsOfEndedChildren() - cpuSecondsBefore,
    elapsedSeconds: ended.durationMs / 1000,
    peakMegabytes: peakKilobytes / 1024,
    progress,
  };
}

/** Includes the descendants that those children have waited for. */
function readCpuSecondsOfEndedChildren(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return sum(CHILD_TIME_FIELDS.map((index) => Number(fields[index]))) / TICKS_PER_SECOND;
}

/** Returns the memory of a process and its descendants. */
function readResidentKilobytes(pid: string): number {
  try {
    const [, own = 0] = /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
    return Number(own) + sum(children.map(readResidentKilobytes));
  } catch {
    // The process has just ended.
    return 0;
  }
}

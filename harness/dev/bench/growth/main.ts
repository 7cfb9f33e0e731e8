/**
 * Measures how the CPU time and memory of each main command grow when its input grows tenfold (`npm run
 * bench`). The growth factor of time excludes startup, so a factor of 10 means linear growth. CPU time is
 * used because other programs distort wall-clock time.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatThreeDigits } from '../../../base/util/units.ts';
import { printBenchmarkHeader, printLine } from '../print.ts';
import { type CommandUsage, measureCommandUsage } from './command-usage.ts';
import { GROWTH_JOBS, type GrowthJob } from './jobs.ts';

/**
 * A command is flagged if ten times the input multiplies its CPU time by more than this factor. Linear growth
 * gives 10, and the CPU time of identical work varies by a factor of up to two.
 */
const MAX_GROWTH_FACTOR = 20;
/**
 * A command needs more CPU time than this at its largest input, not counting startup. Otherwise, the time is
 * too short to derive a growth factor from.
 */
const MIN_WORK_SECONDS = 1;
/** How often a command is measured at the two smaller input sizes, where startup takes most of the time. */
const SMALL_SIZE_ATTEMPTS = 2;

/**
 * Runs a command several times, and returns its lowest CPU time and memory. Interference from other programs
 * can only increase both.
 */
async function measureLowestUsage(
  job: GrowthJob,
  size: number,
  folder: string,
  attempts: number,
): Promise<CommandUsage> {
  const usages: CommandUsage[] = [];
  const { makes } = job;
  const args = [...job.command(size, folder), ...(makes ? ['--name', makes] : [])];
  for (let i = 0; i < attempts; i++) {
    if (makes) rmSync(join(folder, '.flatline', 'runs', makes), { recursive: true, force: true });
    usages.push(await measureCommandUsage(args, folder));
  }
  return {
    seconds: Math.min(...usages.map(({ seconds }) => seconds)),
    megabytes: Math.min(...usages.map(({ megabytes }) => megabytes)),
  };
}

async function measureGrowth(job: GrowthJob): Promise<string[]> {
  const { name, of, sizes } = job;
  const [minimalSize, baseSize, tenfoldSize] = sizes;
  const startupUsage = await measureLowestUsage(job, minimalSize, folders.minimal, SMALL_SIZE_ATTEMPTS);
  const baseUsage = await measureLowestUsage(job, baseSize, folders.base, SMALL_SIZE_ATTEMPTS);
  const tenfoldUsage = await measureLowestUsage(job, tenfoldSize, folders.tenfold, 1);
  const secondsPerUnit = (usage: CommandUsage, size: number): number =>
    (usage.seconds - startupUsage.seconds) / (size - minimalSize);
  const factor = (10 * secondsPerUnit(tenfoldUsage, tenfoldSize)) / secondsPerUnit(baseUsage, baseSize);
  const isMeasurable = tenfoldUsage.seconds - startupUsage.seconds > MIN_WORK_SECONDS;
  return [
    name.padEnd(16),
    `${baseSize} → ${tenfoldSize} ${of}`.padEnd(34),
    `${formatThreeDigits(baseUsage.seconds)} → ${formatThreeDigits(tenfoldUsage.seconds)} s`.padEnd(15),
    (isMeasurable ? `× ${formatThreeDigits(factor)}` : 'hardly').padEnd(8),
    `${formatThreeDigits(baseUsage.megabytes)} → ${formatThreeDigits(tenfoldUsage.megabytes)} MB`.padEnd(16),
    `× ${formatThreeDigits(tenfoldUsage.megabytes / baseUsage.megabytes)}`.padEnd(7),
    isMeasurable && (factor < 0 || factor > MAX_GROWTH_FACTOR) ? 'time grows faster than the work' : '',
  ];
}

printBenchmarkHeader('CPU time and memory of each job');
const folder = mkdtempSync(join(tmpdir(), 'flatline-bench-'));
const folders = { minimal: join(folder, 'start'), base: join(folder, 'one'), tenfold: join(folder, 'ten') };
for (const sizeFolder of Object.values(folders)) mkdirSync(sizeFolder);
try {
  for (const job of GROWTH_JOBS) printLine((await measureGrowth(job)).join('   ').trimEnd());
} finally {
  rmSync(folder, { recursive: true });
}

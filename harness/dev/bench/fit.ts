/** Compares the cost of `run --fit` with the same run of the `standard` preset (`npm run bench`). */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CommandUsage, measureCommandUsage } from './growth/command-usage.ts';
import { printBenchmarkHeader, printLine } from './print.ts';

const RUNS = ['steady-loss', 'steady-loss steady-pauses mixed-links --budget 10/h'];

printBenchmarkHeader('run --fit against the standard preset, over one simulated hour');
const folder = mkdtempSync(join(tmpdir(), 'flatline-bench-'));
try {
  for (const run of RUNS) {
    const measure = (...flags: string[]): Promise<CommandUsage> =>
      measureCommandUsage(['run', ...run.split(' '), '--quiet', '--simulate', ...flags], folder);
    const preset = await measure('1h');
    const fit = await measure('1h', '--fit');
    const longFit = await measure('10h', '--fit');
    printLine(run);
    printLine(
      `  CPU time: ${(fit.seconds / preset.seconds).toFixed(1)}× the preset's (${fit.seconds.toFixed(1)} s; goal: 5×)`,
    );
    printLine(
      `  memory for 10 hours: ${(longFit.megabytes / fit.megabytes).toFixed(2)}× (${Math.round(longFit.megabytes)} MB; goal: 1.5×)`,
    );
  }
} finally {
  rmSync(folder, { recursive: true });
}

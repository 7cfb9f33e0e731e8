/** Helpers shared by the npm scripts that measure flatline, such as `npm run backtest`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withRemoteWorkers } from '../app/api/workers.ts';
import { createProcessTerminal, runInterruptibly } from '../app/cli/terminal.ts';
import { packageRoot } from '../base/util/host.ts';
import type { RemoteWorkers } from '../base/workers/work.ts';

/** The random seed with which the measurements in docs/ were made. */
export const PUBLISHED_RESULTS_SEED = 42;

export const logToStderr = (line: string): void => void process.stderr.write(`${line}\n`);

/**
 * Prints a generated page to stdout, and optionally saves it.
 * @param file the path in docs/ to overwrite, or undefined to only print the page
 */
export function printAndSavePage(page: string, file: string | undefined): void {
  process.stdout.write(page);
  if (file !== undefined) writeFileSync(join(packageRoot(), 'docs', file), page);
}

/**
 * Runs a script's measurement with a stop signal and optional remote workers. Exits the process on an error
 * or an interrupt.
 * @param address the URL of the queue that `npm run worker` listens on, or undefined to run locally
 */
export function runMeasurementScript<T>(
  address: string | undefined,
  measure: (workers: RemoteWorkers | undefined, stop: AbortSignal) => Promise<T>,
): Promise<T> {
  return runInterruptibly({ env: process.env, log: logToStderr }, 'stopping', (stop) =>
    withRemoteWorkers({ address, where: 'flag --workers', stop, say: logToStderr }, (workers) =>
      measure(workers, stop),
    ),
  ).catch((error: unknown) => process.exit(createProcessTerminal().fail(error)));
}

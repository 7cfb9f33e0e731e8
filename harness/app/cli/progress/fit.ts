/** Shows how much of a fit is done, and how long the rest will take. */
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import type { FitControl } from '../../../run/fit/fit-run.ts';
import type { Terminal } from '../terminal.ts';
import { ProgressLine } from './line.ts';

export interface FitProgressDisplay extends Omit<FitControl, 'stop'> {
  close(): void;
}

const ESTIMATE_STEP_MS: Ms = 5000;

export function createFitProgress(terminal: Terminal): FitProgressDisplay {
  if (terminal.quiet) return { log: () => undefined, close: () => undefined };
  let describe = (): string => '';
  const line = new ProgressLine(terminal, () => describe());
  return {
    log: line.log,
    readClock: () => performance.now(),
    advancing(estimateRemaining) {
      const start = performance.now();
      describe = () => describeFitProgress(performance.now() - start, estimateRemaining());
      line.start();
    },
    close: () => line.stop(),
  };
}

export function describeFitProgress(elapsed: Ms, remaining: Ms | undefined): string {
  if (remaining === undefined) return 'fitting: recording trials';
  if (remaining < 1) return 'fitting: 100% done';
  const percent = Math.floor((100 * elapsed) / (elapsed + remaining));
  const left = ESTIMATE_STEP_MS * Math.ceil(remaining / ESTIMATE_STEP_MS);
  return `fitting: ${percent}% done, about ${formatDurationCoarse(left)} left`;
}

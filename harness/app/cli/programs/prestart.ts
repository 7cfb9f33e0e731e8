/** Uses a second core while the file of a simulated system is read and measured. */
import { availableParallelism } from 'node:os';
import { ChildReserve } from '../../../run/programs/virtual/child-reserve.ts';

/** Matches a value of `--system` that names a file with code. */
const CODE_FILE = /\.[cm]?[jt]sx?(?:$|[:,@])/;

export async function prestartSimulation(
  systems: readonly string[],
  jobs: number | undefined,
): Promise<void> {
  const hasSpareCore = (jobs ?? availableParallelism()) > 1;
  if (!hasSpareCore || !systems.some((system) => CODE_FILE.test(system))) return;
  const { SimulationChild } = await import('../../../run/programs/virtual/child-handle.ts');
  const { hasUserPreloads } = await import('../../../run/programs/virtual/preloads.ts');
  if (hasUserPreloads(process.env['NODE_OPTIONS'])) return;
  ChildReserve.prestartChild((watcher) => new SimulationChild(watcher, 'skipped'), loadLaterSteps);
}

/** A module that cannot be loaded is reported by the step that needs it. */
function loadLaterSteps(): void {
  void Promise.allSettled([
    import('../../../run/run.ts'),
    import('../output.ts'),
    import('../progress/index.ts'),
    import('../../../../reports/terminal.ts'),
    import('../../../../reports/html/index.ts'),
  ]);
}

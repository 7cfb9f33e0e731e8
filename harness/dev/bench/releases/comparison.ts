/** Runs a command and its peers in turns, and prints how they compare. */
import { median } from '../../../base/stats/arrays.ts';
import { formatThreeDigits } from '../../../base/util/units.ts';
import { printGoal, printLine, printRow } from '../print.ts';
import { measureProcessTree, type ProcessTreeUsage } from '../virtual/process-tree.ts';
import { buildEarlierPackage, type Launcher } from './packages.ts';

export interface Bench {
  /** The package of this source code. */
  readonly current: Launcher;
  /** The project in which the commands run. */
  readonly folder: string;
  /** How often each command runs. */
  readonly runs: number;
}

export interface Workload {
  readonly command: string;
  /** Default: 0. */
  readonly exitCode?: number;
}

const MEASURES = {
  cpuSeconds: { name: 'CPU time', unit: 's' },
  elapsedSeconds: { name: 'wall time', unit: 's' },
  peakMegabytes: { name: 'peak memory', unit: 'MB' },
} as const;

type Measure = keyof typeof MEASURES;

/** Holds a workload against the same one in earlier packages. */
export interface ReleaseGoal extends Workload {
  readonly measure: Measure;
  /** By the commit of each package. */
  readonly maxRatios: Readonly<Record<string, number>>;
}

/** Holds a workload against a lighter one in the same package. */
export interface WorkloadGoal extends Workload {
  readonly measure: Measure;
  readonly peer: Workload & { readonly label: string };
  readonly maxRatio: number;
}

export function runWorkload(
  { current, folder }: Bench,
  { command, exitCode }: Workload,
  launcher: Launcher = current,
): Promise<ProcessTreeUsage> {
  return measureProcessTree(command.split(' '), folder, launcher, exitCode);
}

export async function compareWithReleases(bench: Bench, goal: ReleaseGoal): Promise<void> {
  const peers: Peer[] = [];
  for (const [commit, maxRatio] of Object.entries(goal.maxRatios)) {
    const launcher = await buildEarlierPackage(commit);
    if (launcher) peers.push({ label: commit, maxRatio, run: () => runWorkload(bench, goal, launcher) });
    else printLine(`not compared with ${commit}: this clone lacks the commit`);
  }
  // The first run of a package fills its caches of compiled code and detector costs.
  await runWorkload(bench, goal);
  for (const peer of peers) await peer.run();
  await compare(bench, goal, peers);
}

export function compareWorkloads(bench: Bench, goal: WorkloadGoal): Promise<void> {
  const { peer, maxRatio } = goal;
  return compare(bench, goal, [{ label: peer.label, maxRatio, run: () => runWorkload(bench, peer) }]);
}

interface Peer {
  readonly label: string;
  readonly maxRatio: number;
  run(): Promise<ProcessTreeUsage>;
}

async function compare(
  bench: Bench,
  goal: ReleaseGoal | WorkloadGoal,
  peers: readonly Peer[],
): Promise<void> {
  const { command, measure } = goal;
  const { name, unit } = MEASURES[measure];
  const [own, ...others] = await takeTurns(bench, [
    async () => (await runWorkload(bench, goal))[measure],
    ...peers.map((peer) => async () => (await peer.run())[measure]),
  ]);
  printRow(command, `${name} ${formatThreeDigits(own!)} ${unit}`);
  for (const [i, { label, maxRatio }] of peers.entries()) {
    const ratio = own! / others[i]!;
    const measured = `× ${formatThreeDigits(ratio)} of ${label} (${formatThreeDigits(others[i]!)} ${unit})`;
    printGoal(`${measured}, at most × ${maxRatio}`, ratio <= maxRatio);
  }
}

/** Returns the median of each measurement. */
export async function takeTurns(
  { runs }: Bench,
  measurements: readonly (() => Promise<number>)[],
): Promise<number[]> {
  const values = measurements.map((): number[] => []);
  for (let run = 0; run < runs; run++)
    for (const [i, measure] of measurements.entries()) values[i]!.push(await measure());
  return values.map((samples) => median(samples)!);
}

/** Everything that a run with real systems needs of this machine. It is found or installed before anything starts. */
import type { PatternUse, PlannedScenario } from '../../../base/model.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import type { TracedRun } from '../../../trace/trace.ts';
import type { InstallLog } from '../installing.ts';
import { isInterrupted } from '../terminal-signals.ts';
import { type FoundProgram, provisionPrograms, wantedBy } from './install.ts';
import { sandboxProblem } from './sandbox-problem.ts';

export interface Programs {
  /** What the products in these trials are, with their versions. */
  engineOf(patterns: readonly PatternUse[]): TracedRun['engine'];
  /** Where the members of a product find their programs. */
  foldersOf(pattern: PatternUse): readonly string[];
}

export async function provisionProducts(
  scenarios: readonly Pick<PlannedScenario, 'candidates'>[],
  log: InstallLog,
  stop: AbortSignal,
): Promise<Programs> {
  const problem = await sandboxProblem();
  if (problem) throw (await isInterrupted(stop)) ? stop.reason : problem;
  const found = new Map<string, readonly FoundProgram[]>();
  for (const { pattern } of scenarios.flatMap(({ candidates }) => candidates)) {
    if (!pattern?.isProduct || found.has(keyOf(pattern))) continue;
    const { system } = await loadSystem(pattern.file ?? pattern.name, '.');
    found.set(keyOf(pattern), await provisionPrograms(wantedBy(system, pattern.version), log, stop));
    stop.throwIfAborted();
  }
  return {
    foldersOf: (pattern) => [
      ...new Set(found.get(keyOf(pattern))!.flatMap(({ folder, others = folder }) => [folder, others])),
    ],
    engineOf(patterns) {
      const keys = new Set(patterns.filter(({ isProduct }) => isProduct).map(keyOf));
      const own = [...keys].flatMap((key) => found.get(key)!);
      const named = own.map(({ program, version }) => [program, version].filter(Boolean).join(' '));
      return {
        name: [...new Set(named)].join(', '),
        origin: [...new Set(own.map(({ origin }) => origin))].join(', '),
      };
    },
  };
}

/** Built-in systems have a name, others a file. */
function keyOf({ name, file, version = '' }: PatternUse): string {
  return `${file ?? name}@${version}`;
}

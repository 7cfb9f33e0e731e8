/**
 * Checks the sandbox and finds or installs the programs for a run with real systems, before any trial starts.
 */
import type { PatternConfiguration, PlannedScenario } from '../../../base/model.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import type { TracedRun } from '../../../trace/trace.ts';
import type { InstallLog } from '../installing.ts';
import { isInterrupted } from '../terminal-signals.ts';
import { type FoundProgram, provisionPrograms, wantedBy } from './install.ts';
import { sandboxProblem } from './sandbox-problem.ts';

export interface Programs {
  /** Returns the names, versions and paths of the programs that these systems use. */
  engineOf(patterns: readonly PatternConfiguration[]): TracedRun['engine'];
  /** Returns the directories that contain a system's executables. */
  foldersOf(pattern: PatternConfiguration): readonly string[];
}

export async function provisionProducts(
  scenarios: readonly Pick<PlannedScenario, 'candidates'>[],
  log: InstallLog,
  stop: AbortSignal,
): Promise<Programs> {
  const problem = await sandboxProblem();
  if (problem) throw (await isInterrupted(stop)) ? stop.reason : problem;
  const programsBySystem = new Map<string, readonly FoundProgram[]>();
  for (const { pattern } of scenarios.flatMap(({ candidates }) => candidates)) {
    if (!pattern?.isProduct || programsBySystem.has(formatSystemKey(pattern))) continue;
    const { system } = await loadSystem(pattern.file ?? pattern.name, '.');
    programsBySystem.set(
      formatSystemKey(pattern),
      await provisionPrograms(wantedBy(system, pattern.version), log, stop),
    );
    stop.throwIfAborted();
  }
  return {
    foldersOf: (pattern) => [
      ...new Set(
        programsBySystem
          .get(formatSystemKey(pattern))!
          .flatMap(({ folder, others = folder }) => [folder, others]),
      ),
    ],
    engineOf(patterns) {
      const keys = new Set(patterns.filter(({ isProduct }) => isProduct).map(formatSystemKey));
      const usedPrograms = [...keys].flatMap((key) => programsBySystem.get(key)!);
      const namesWithVersions = usedPrograms.map(({ program, version }) =>
        [program, version].filter(Boolean).join(' '),
      );
      return {
        name: [...new Set(namesWithVersions)].join(', '),
        origin: [...new Set(usedPrograms.map(({ origin }) => origin))].join(', '),
      };
    },
  };
}

/**
 * Returns a key that identifies a system and its version. Built-in systems are identified by name, and others
 * by file.
 */
function formatSystemKey({ name, file, version = '' }: PatternConfiguration): string {
  return `${file ?? name}@${version}`;
}

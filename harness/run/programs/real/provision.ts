/**
 * Checks the sandbox and finds or installs the programs for a run with real systems, before any trial starts.
 */
import type { ClusterSystemConfiguration, PatternConfiguration } from '../../../base/model/candidate.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import type { TracedScenarioRun } from '../../../trace/trace.ts';
import type { InstallLogger } from '../../cluster/installing.ts';
import { findOrInstallPrograms, type InstalledProgram, listRequiredPrograms } from './install.ts';
import { listNodePathFolders } from './node-path.ts';
import { requireSandboxSupport } from './sandbox-problem.ts';

export interface ProvisionedPrograms {
  /** Returns the names, versions and paths of the programs that these systems use. */
  engineOf(patterns: readonly PatternConfiguration[]): TracedScenarioRun['engine'];
  /** Returns the directories of the PATH of a system's nodes. */
  foldersOf(pattern: ClusterSystemConfiguration): readonly string[];
}

export async function provisionRealSystems(
  scenarios: readonly Pick<PlannedScenario, 'candidates'>[],
  log: InstallLogger,
  stop: AbortSignal,
): Promise<ProvisionedPrograms> {
  await requireSandboxSupport(stop);
  const programsBySystem = new Map<string, readonly InstalledProgram[]>();
  for (const { pattern } of scenarios.flatMap(({ candidates }) => candidates)) {
    if (pattern?.kind !== 'cluster' || programsBySystem.has(formatSystemKey(pattern))) continue;
    const { system } = await loadSystem(pattern.file ?? pattern.name, '.');
    programsBySystem.set(
      formatSystemKey(pattern),
      await findOrInstallPrograms(
        listRequiredPrograms(system, pattern.version, pattern.params as SettingValues),
        log,
        stop,
      ),
    );
    stop.throwIfAborted();
  }
  return {
    foldersOf: (pattern) => listNodePathFolders(programsBySystem.get(formatSystemKey(pattern))!),
    engineOf(patterns) {
      const keys = new Set(patterns.filter((pattern) => pattern.kind === 'cluster').map(formatSystemKey));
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

/** Returns a key that identifies a system, by name or by file, with its version and settings. */
function formatSystemKey({ name, file, version, params }: ClusterSystemConfiguration): string {
  return JSON.stringify([file ?? name, version, params]);
}

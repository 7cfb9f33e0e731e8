/** Installs the programs of real systems for tests. */
import { FlatlineError } from '../../base/util/errors.ts';
import {
  findInstalledProgram,
  findOrInstallPrograms,
  type InstalledProgram,
  type RequiredProgram,
  requireInstaller,
} from '../../run/programs/real/install.ts';

type InstallOutcome =
  | { readonly programs: readonly InstalledProgram[]; readonly skipReason?: never }
  | { readonly programs?: never; readonly skipReason: string };

/**
 * Returns a reason to skip the test if this machine lacks a prerequisite, such as micromamba or Java. An
 * installation that starts and fails is an error.
 */
export async function installProgramsForTest(required: readonly RequiredProgram[]): Promise<InstallOutcome> {
  try {
    for (const program of required)
      if (!(await findInstalledProgram(program))) await requireInstaller(program);
  } catch (error) {
    if (error instanceof FlatlineError) return { skipReason: error.message };
    throw error;
  }
  return { programs: await findOrInstallPrograms(required, () => undefined) };
}

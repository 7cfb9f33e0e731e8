/**
 * `flatline doctor --system`: checks whether this machine can start a real system, and shows where its
 * programs come from.
 */
import { EXIT_CODES, FlatlineError } from '../../../base/util/errors.ts';
import { docsPagePath } from '../../../base/util/host.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import { resolveStartableSystemSpec } from '../../../catalogue/systems/run/shared/startable.ts';
import type { InstalledProgram, RequiredProgram } from '../../../run/programs/real/install.ts';
import type { ProgramInstaller } from '../../../run/programs/real/installers.ts';
import { type ChecklistItem, formatChecklist } from '../checklist.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';
import { sandboxChecklistItem, sandboxStatusJson } from './doctor-sandbox.ts';

interface SystemRequest {
  readonly name: string;
  readonly install?: true | undefined;
  readonly json?: true | undefined;
}

/**
 * A program that a system needs, such as `etcd`, and whether it is available. `found` is the installed
 * program, an installer for it, or the error that explains why neither exists.
 */
interface ProgramStatus {
  readonly needed: RequiredProgram['needed'];
  readonly found: InstalledProgram | ProgramInstaller | FlatlineError;
}

export async function checkSystemPrerequisites(terminal: Terminal, request: SystemRequest): Promise<void> {
  const { findInstalledProgram, findOrInstallPrograms, requireInstaller, listRequiredPrograms } =
    await import('../../../run/programs/real/install.ts');
  const { checkSandboxSupport } = await import('../../../run/programs/real/sandbox-problem.ts');
  const spec = resolveStartableSystemSpec(request.name);
  const { name, system } = await loadSystem(spec.system, process.cwd());
  if (system.connection)
    throw new FlatlineError(
      'unsupported',
      `${system.title} is a connection system, which has no programs to check`,
      {
        where: 'flag --system',
        fix: 'run flatline doctor without --system, and test the file with flatline run --system <file>',
      },
    );
  if (!system.run)
    throw new FlatlineError('unsupported', `flatline cannot start ${system.title}`, {
      where: 'flag --system',
      fix: `use its model instead: flatline run systems-crash --simulate -d system:${name}\nTo start the real system, write a system definition: see ${docsPagePath('custom-systems.md')}`,
    });
  const statuses: ProgramStatus[] = [];
  for (const wanted of listRequiredPrograms(system, spec.version)) {
    const find = async (stop: AbortSignal): Promise<InstalledProgram | ProgramInstaller> =>
      request.install
        ? (await findOrInstallPrograms([wanted], terminal.working, stop))[0]!
        : ((await findInstalledProgram(wanted)) ?? (await requireInstaller(wanted)));
    const found = await runInterruptibly(terminal, 'stopping', find).catch(catchEnvironmentError);
    statuses.push({ needed: wanted.needed, found });
  }
  const sandbox = await checkSandboxSupport();
  if (request.json) {
    const [program, ...others] = statuses.map(programStatusJson);
    const programs = others.length > 0 ? { programs: [program, ...others] } : {};
    terminal.print(
      JSON.stringify({ system: name, program, ...programs, sandbox: sandboxStatusJson(sandbox) }),
    );
  } else
    terminal.print(
      formatChecklist([
        ...statuses.map((status) => programChecklistItem(status, request.name)),
        sandboxChecklistItem(sandbox),
      ]),
    );
  if (sandbox || statuses.some(({ found }) => found instanceof FlatlineError))
    terminal.exitCode = EXIT_CODES.environment;
}

function programStatusJson({ needed: { program, version }, found }: ProgramStatus): object {
  if (found instanceof FlatlineError) return { problem: found.message, fix: found.fix };
  return 'make' in found ? { program, version, wouldInstall: found.how, size: found.effort } : found;
}

function programChecklistItem(
  { needed: { program, version: pinned }, found }: ProgramStatus,
  system: string,
): ChecklistItem {
  if (found instanceof FlatlineError) return { name: program, text: found.message, problem: found.fix };
  if (!('make' in found))
    return { name: program, text: [found.version, found.origin].filter(Boolean).join(', ') };
  const { how, effort } = found;
  const text = `flatline will install ${pinned} (${effort}) on the first run. To install it now:\n  flatline doctor --system ${system} --install\nThis runs:\n  ${how}`;
  return { name: program, text };
}

/**
 * Returns `error` if it is a problem with this machine, such as a missing program. Rethrows any other error.
 */
function catchEnvironmentError(error: unknown): FlatlineError {
  if (error instanceof FlatlineError && error.exit === EXIT_CODES.environment) return error;
  throw error;
}

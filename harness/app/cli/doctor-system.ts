/** Says whether this machine can start a real system, and from where its programs come. */
import { EXIT, FlatlineError } from '../../base/util/errors.ts';
import { guidePath } from '../../base/util/host.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { startable } from '../../catalogue/systems/run/shared/startable.ts';
import type { FoundProgram, WantedProgram } from '../../run/cluster/real/install.ts';
import type { Installer } from '../../run/cluster/real/installers.ts';
import { type CheckedItem, checklist } from './checklist.ts';
import { sandboxField, sandboxItem } from './doctor-sandbox.ts';
import { interruptible, type Terminal } from './terminal.ts';

interface SystemRequest {
  readonly name: string;
  readonly install?: true | undefined;
  readonly json?: true | undefined;
}

/** A program that a system needs, and what is known of it. */
interface Examined {
  readonly needed: WantedProgram['needed'];
  readonly found: FoundProgram | Installer | FlatlineError;
}

export async function examineSystem(terminal: Terminal, request: SystemRequest): Promise<void> {
  const { findProgram, provisionPrograms, requireInstaller, wantedBy } = await import(
    '../../run/cluster/real/install.ts'
  );
  const { sandboxProblem } = await import('../../run/cluster/real/sandbox-problem.ts');
  const written = startable(request.name);
  const { name, system } = await loadSystem(written.system, process.cwd());
  if (!system.run)
    throw new FlatlineError('unsupported', `flatline cannot start ${system.title}`, {
      where: 'flag --system',
      fix: `use its model instead: flatline run crash -d system:${name}\nTo start the real system, write a system definition: see ${guidePath('custom-systems.md')}`,
    });
  const all: Examined[] = [];
  for (const wanted of wantedBy(system, written.version)) {
    const find = async (stop: AbortSignal): Promise<FoundProgram | Installer> =>
      request.install
        ? (await provisionPrograms([wanted], terminal.working, stop))[0]!
        : ((await findProgram(wanted)) ?? (await requireInstaller(wanted)));
    const found = await interruptible(terminal, 'stopping', find).catch(asMissing);
    all.push({ needed: wanted.needed, found });
  }
  const sandbox = await sandboxProblem();
  if (request.json) {
    const [program, ...others] = all.map(fieldOf);
    const programs = others.length > 0 ? { programs: [program, ...others] } : {};
    terminal.print(JSON.stringify({ system: name, program, ...programs, sandbox: sandboxField(sandbox) }));
  } else terminal.print(checklist([...all.map((one) => itemOf(one, request.name)), sandboxItem(sandbox)]));
  if (sandbox || all.some(({ found }) => found instanceof FlatlineError))
    terminal.exitCode = EXIT.environment;
}

function fieldOf({ needed: { program, version }, found }: Examined): object {
  if (found instanceof FlatlineError) return { problem: found.message, fix: found.fix };
  return 'make' in found ? { program, version, wouldInstall: found.how, size: found.effort } : found;
}

function itemOf({ needed: { program, version: pinned }, found }: Examined, system: string): CheckedItem {
  if (found instanceof FlatlineError) return { name: program, text: found.message, problem: found.fix };
  if (!('make' in found))
    return { name: program, text: [found.version, found.origin].filter(Boolean).join(', ') };
  const { how, effort } = found;
  const text = `flatline will install ${pinned} (${effort}) on the first run. To install it now:\n  flatline doctor --system ${system} --install\nThis runs:\n  ${how}`;
  return { name: program, text };
}

function asMissing(error: unknown): FlatlineError {
  if (error instanceof FlatlineError && error.exit === EXIT.environment) return error;
  throw error;
}

/** Runs the build steps of commands, once before the first trial. */

import { dirname } from 'node:path';
import { execa } from 'execa';
import { GROUP_LEADER_OPTIONS, signalProcessGroup } from '../../../../base/platform/signals.ts';
import { cleanProgramOutput } from '../../../../base/secrets/clean-text.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { formatDuration } from '../../../../base/util/format-time.ts';
import { INSTALL_TIMEOUT_MS } from '../../../../base/util/install-folder.ts';
import type { ConnectionCommand } from '../../../../catalogue/systems/connection/define.ts';
import { loadConnectionSystem } from '../../../../catalogue/systems/connection/load.ts';
import type { InstallLogger } from '../../../cluster/installing.ts';
import { type OrphanProcessReaper, startOrphanReaper } from '../../../cluster/live/reaper.ts';
import { appendQuote, cleanDropReason } from '../role-errors.ts';
import { describeExit } from './supervisor.ts';

const MAX_QUOTED_LINES = 15;
const MAX_OUTPUT_BYTES = 100_000_000;

interface BuildStep {
  readonly file: string;
  readonly command: NonNullable<ConnectionCommand['build']>;
}

/** Ends that have the same step in the same directory share it. */
export async function runBuildSteps(
  files: readonly string[],
  log: InstallLogger,
  stop: AbortSignal,
): Promise<void> {
  const steps = new Map<string, BuildStep>();
  for (const file of new Set(files)) {
    const system = await loadConnectionSystem(file);
    for (const { build: command } of Object.values(system!.connection!.roles)) {
      if (command) steps.set(JSON.stringify([dirname(file), command]), { file, command });
    }
  }
  if (steps.size === 0) return;
  const reaper = await startOrphanReaper();
  try {
    for (const step of steps.values()) {
      const built = runBuildStep(step, reaper, stop);
      log(`building: ${formatStep(step)}`, built);
      await built;
    }
  } finally {
    await reaper.close();
  }
}

async function runBuildStep(step: BuildStep, reaper: OrphanProcessReaper, stop: AbortSignal): Promise<void> {
  const { file, command } = step;
  const [program = '', ...programArguments] = [command].flat();
  const child = execa(program, programArguments, {
    cwd: dirname(file),
    shell: typeof command === 'string',
    stdin: 'ignore',
    all: true,
    maxBuffer: MAX_OUTPUT_BYTES,
    reject: false,
    ...GROUP_LEADER_OPTIONS,
  });
  const { pid } = child;
  const ended = AbortSignal.any([stop, AbortSignal.timeout(INSTALL_TIMEOUT_MS)]);
  const kill = (): void => {
    if (pid !== undefined) signalProcessGroup(pid, 'SIGKILL');
  };
  if (pid !== undefined) reaper.watch(-pid);
  ended.addEventListener('abort', kill);
  const { failed, exitCode, signal, all = '' } = await child;
  ended.removeEventListener('abort', kill);
  stop.throwIfAborted();
  if (pid !== undefined) reaper.forget(-pid);
  if (!failed) return;

  let problem = `ended with ${describeExit({ code: exitCode, signal })}`;
  if (pid === undefined) problem = `cannot start, because the program "${program}" was not found`;
  else if (ended.aborted) problem = `did not end within ${formatDuration(INSTALL_TIMEOUT_MS)}`;
  const lastLines = all.trim().split('\n').slice(-MAX_QUOTED_LINES).join('\n');
  const output = cleanProgramOutput(lastLines, [[command].flat().join(' ')]);
  const message = appendQuote(`the build step "${formatStep(step)}" ${problem}`, output);
  throw new FlatlineError('detector-failed', message, {
    where: file,
    fix: `run it by hand in ${dirname(file)}`,
  });
}

function formatStep({ command }: BuildStep): string {
  return cleanDropReason([command].flat().join(' '));
}

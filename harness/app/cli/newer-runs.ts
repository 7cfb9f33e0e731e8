/** Warns if a command reads the latest run although a newer run has not finished. */
import { basename, dirname } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { Liveness } from '../../base/platform/liveness.ts';
import type { Terminal } from './terminal.ts';

const STATE_TEXTS: Readonly<Record<Liveness, string>> = {
  alive: 'is still in progress',
  dead: 'did not finish',
  unknown: 'was killed or is still in progress',
};

/** Warns if a command reads an outdated `latest`. Skips `report`, which can show the newer run instead. */
export async function warnIfLatestIsOutdated(command: CommandUnknownOpts, terminal: Terminal): Promise<void> {
  if (command.name() === 'report') return;
  const name = listRunArguments(command).find((argument) => basename(argument) === 'latest');
  if (name === undefined) return;
  const { loadConfigFromFlag, resolveRunsFolder } = await import('./options.ts');
  const config = await loadConfigFromFlag(command.getOptionValue('config') as string | boolean | undefined);
  await warnOfNewerRuns(name, resolveRunsFolder(config), terminal);
}

function listRunArguments(command: CommandUnknownOpts): readonly string[] {
  switch (command.name()) {
    case 'run':
      return command.getOptionValue('lastFailed') ? ['latest'] : [];
    case 'compare':
      return command.args.length === 0 && command.getOptionValue('baseline') ? ['latest'] : command.args;
    case 'completion':
      return [];
    default:
      return command.args;
  }
}

/** @param name the run that is read. Only `latest` and a path such as `.flatline/latest` can be outdated. */
export async function warnOfNewerRuns(name: string, out: string, terminal: Terminal): Promise<void> {
  if (basename(name) !== 'latest') return;
  const { formatReportCommand } = await import('../../trace/run-folder.ts');
  const { listNewerUnfinishedRuns } = await import('../../trace/unfinished-runs.ts');
  for (const { id, folder, liveness } of listNewerUnfinishedRuns(name === 'latest' ? out : dirname(name))) {
    const command = `${formatReportCommand(folder)}${liveness === 'alive' ? ' --serve' : ''}`;
    terminal.warn({
      message: `latest is the last finished run, but the newer run ${id} ${STATE_TEXTS[liveness]}. To see its results so far, run: ${command}`,
      where: folder,
    });
  }
}

/** Finds the code that the commands of a user's system run. */
import { dirname, sep } from 'node:path';
import type { RealSystemConfiguration } from '../../base/model/candidate.ts';
import { listCommandPaths } from '../../base/programs/command-files.ts';
import { listConnectionCommands } from '../../catalogue/systems/connection/load.ts';
import { getDefaultSettingValues, type SettingValues } from '../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { buildAllNodeProcesses } from '../../catalogue/systems/run/shared/processes.ts';

/** Other files that a command names may be its output. */
const SOURCE_FILE = /\.(?:[cm]?[jt]sx?|py|rb|php|go|java|jar|dll|exs|sh)$/;

/** Lists the source files that the commands name, and their programs if those lie beside the system's file. */
export async function listCommandSources(file: string, system: RealSystemConfiguration): Promise<string[]> {
  const folder = dirname(file);
  const commands =
    system.kind === 'connection' ? await listConnectionCommands(file) : await listNodeCommands(file, system);
  return commands.flatMap((command) => {
    const [program] = typeof command === 'string' ? command.trim().split(/\s/) : command;
    return listCommandPaths(command, folder)
      .filter(({ path, isFolder }) => !isFolder && !path.includes(`${sep}node_modules${sep}`))
      .filter(
        ({ word, path }) => SOURCE_FILE.test(path) || (word === program && path.startsWith(folder + sep)),
      )
      .map(({ path }) => path);
  });
}

async function listNodeCommands(
  file: string,
  { params }: RealSystemConfiguration,
): Promise<(readonly string[])[]> {
  const { system } = await loadSystem(file, '.');
  const values = { ...getDefaultSettingValues(system), ...params } as SettingValues;
  return buildAllNodeProcesses(system, values)
    .flat()
    .map(({ command }) => command);
}

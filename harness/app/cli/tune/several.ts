/** `flatline tune --settings deployment.yaml` without `--system`: an answer for each system that the file is about, and for each file of several. */
import { join } from 'node:path';
import { EXIT, type Exit, FlatlineError } from '../../../base/util/errors.ts';
import { version } from '../../../base/util/host.ts';
import { Terminal } from '../terminal.ts';
import type { TuneOutput } from './output.ts';

/** One document for all. Each result is the same as with `--system`, or says why there is none. */
const SCHEMA = 'flatline-systems/1';

/**
 * Sets the exit code to the worst one.
 * @param system the only one to answer for (default: all)
 * @param answer shows the result of one system
 */
export async function forEachSystem(
  files: readonly string[],
  system: string | undefined,
  output: TuneOutput,
  answer: (asked: { system: string; settings: string }, output: TuneOutput) => Promise<void>,
): Promise<void> {
  const { systemsInFile } = await import('../../../catalogue/systems/settings/current.ts');
  const { systems } = await import('../../../catalogue/systems/index.ts');
  const found = files.flatMap((settings) =>
    (system === undefined ? systemsInFile(settings) : [[system]]).map((names) => ({ settings, names })),
  );
  const [only] = found;
  if (only?.names.length === 1 && found.length === 1)
    return answer({ system: only.names[0]!, settings: only.settings }, output);
  const { terminal, json, log } = output;
  const results: unknown[] = [];
  const exits: Exit[] = [];
  const folders = new Set<string>();
  for (const { settings, names } of found) {
    const printed: string[] = [];
    const stdout = json ? { write: (text: string) => printed.push(text) } : terminal.stdout;
    const ownTerminal = new Terminal({ ...terminal, stdout });
    ownTerminal.verbose = terminal.verbose;
    const titles = names.map((name) => systems[name]?.title ?? name).join(' or ');
    const from = files.length > 1 ? `, ${settings}` : '';
    if (!json) terminal.print(`${exits.length > 0 ? '\n' : ''}${titles}${from}\n`);
    const name = names[0]!.replaceAll(/[^\w.-]/g, '-');
    const folder = folders.has(name) ? `${name}-${folders.size + 1}` : name;
    folders.add(folder);
    try {
      if (names.length > 1) throw ambiguous(names, settings);
      const own = { ...output, folder: join(output.folder, folder), terminal: ownTerminal };
      await answer({ system: names[0]!, settings }, own);
      if (json) results.push(JSON.parse(printed.join('')));
      exits.push(ownTerminal.exitCode);
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      if (json) results.push({ system: names.join(' or '), error: error.details });
      exits.push(terminal.fail(error));
    }
  }
  if (json)
    terminal.print(
      JSON.stringify({
        schema: SCHEMA,
        flatline: version(),
        settings: files.join(', '),
        systems: results,
      }),
    );
  else if (system === undefined)
    log(`\nto select one system: --system ${[...new Set(found.map(({ names }) => names[0]))].join(', ')}`);
  terminal.exitCode = exits.reduce((worst, exit) => (exit > worst ? exit : worst), EXIT.ok);
}

function ambiguous(names: readonly string[], where: string): FlatlineError {
  return new FlatlineError('missing-value', 'the settings in this file match several systems', {
    where,
    fix: `use ${names.map((name) => `--system ${name}`).join(' or ')}`,
  });
}

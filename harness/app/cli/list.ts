import { existsSync, readFileSync } from 'node:fs';
import { Argument, Command } from '@commander-js/extra-typings';
import { printable } from '../../base/util/escape.ts';
import type { Kind } from './catalogue.ts';
import type { Terminal } from './terminal.ts';

export async function listCommand(terminal: Terminal) {
  const all = await readCatalogue();
  return new Command('list')
    .addArgument(
      new Argument('[kind]', 'what to list (default: everything)').choices(all.map(({ name }) => name)),
    )
    .option('--json', 'print the list as JSON')
    .action((kind, options) => {
      const wanted = kind === undefined ? all : all.filter(({ name }) => name === kind);
      if (options.json) {
        terminal.print(JSON.stringify(Object.fromEntries(wanted.map(({ name, items }) => [name, items]))));
        return;
      }
      for (const kind of wanted) {
        const [head, ...rows] = linesOf(kind);
        terminal.print(head!);
        for (const row of rows) terminal.print(printable(row));
        terminal.print('');
      }
    });
}

function linesOf({ name: kind, items, columns = [] }: Kind): string[] {
  const rows = items.map(({ name, description, facts = {} }) => [
    `  ${name}`,
    ...columns.map((column) => facts[column]!),
    description,
  ]);
  const widths = [kind, ...columns].map((head, i) =>
    Math.max(head.length, ...rows.map((row) => row[i]!.length)),
  );
  return [[kind, ...columns], ...rows].map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

/** `npm run build` saves the catalogue in the package, because loading all definitions takes long. */
export async function readCatalogue(): Promise<readonly Kind[]> {
  const saved = new URL('./catalogue.json', import.meta.url);
  if (existsSync(saved)) return JSON.parse(readFileSync(saved, 'utf8')) as Kind[];
  return (await import('./catalogue.ts')).catalogue();
}

/** Checks that the generated reference lists and describes every flag, scenario key and export. */
import { expect, test } from 'vitest';
import * as api from '../../index.ts';
import { scenarioSchema } from '../../run/scenario/schema.ts';
import { flatline } from '../testing/cli.ts';
import { readGuideText } from '../testing/guides.ts';
import { splitDefaultFromDescription } from './defaults.ts';
import { listPublicExports } from './exports.ts';

/** Returns the cells of all Markdown table rows that start with a name in a code span. */
function parseTableRows(markdown: string): string[][] {
  return markdown
    .split('\n')
    .filter((line) => /^\| \[?`/.test(line))
    .map((line) => line.split(/(?<!\\)\|/).map((cell) => cell.trim()))
    .map((cells) => cells.slice(1, -1));
}

function sectionOf(page: string, heading: string): string {
  return page.split(/^## /m).find((section) => section.startsWith(`${heading}\n`)) ?? '';
}

/** Returns the flags that `--help` prints for a command and for each of its subcommands. */
async function flagsInHelp(words: readonly string[]): Promise<[command: string, flags: string[]][]> {
  const { stdout } = await flatline([...words, '--help']);
  const [usage = ''] = stdout.split('\n');
  const flags = stdout.match(/(?<=^ {2}(?:-\w, )?)--[\w-]+/gm)!.filter((flag) => flag !== '--help');
  const subcommands = usage.includes('[command]') ? stdout.match(/(?<=^ {2})[a-z]+(?=.* {2}[A-Z])/gm)! : [];
  const found: [string, string[]][] = words.length > 0 ? [[`flatline ${words.join(' ')}`, flags]] : [];
  for (const name of subcommands.filter((subcommand) => subcommand !== 'help' && subcommand !== 'flatline'))
    found.push(...(await flagsInHelp([...words, name])));
  return found;
}

test('cli.md lists every command and flag of the help', async () => {
  const page = readGuideText('docs/reference/cli.md');
  const commands = await flagsInHelp([]);
  expect(commands.map(([name]) => name)).toEqual(page.match(/(?<=^## ).*/gm));
  for (const [name, flags] of commands) {
    const listed = parseTableRows(sectionOf(page, name)).flatMap(([term]) => term!.match(/--[\w-]+/) ?? []);
    expect(new Set(listed), name).toEqual(new Set(flags));
  }
});

test('cli.md describes every command, argument and flag', () => {
  const rows = parseTableRows(readGuideText('docs/reference/cli.md'));
  expect(rows.length).toBeGreaterThan(150);
  expect(rows.filter(([, description]) => !description)).toEqual([]);
});

test('scenario-keys.md lists and describes every key, including nested keys', () => {
  const rows = parseTableRows(readGuideText('docs/reference/scenario-keys.md'));
  const keys = rows.map(([key]) => /`(.*?)`/.exec(key!)![1]);
  const nested = ['heartbeat.interval', 'topology.nodes', 'phases[].expect[].trusted.by', 'every.mean'];
  expect(keys).toEqual(expect.arrayContaining([...Object.keys(scenarioSchema.in.shape), ...nested]));
  expect(rows.filter(([, type, , description]) => !type || !description).map(([key]) => key)).toEqual([]);
});

test('api.md has a section for every exported value and type', () => {
  const sections = readGuideText('docs/reference/api.md').match(/(?<=^### \w+ )\w+$/gm)!;
  const types = readGuideText('harness/index.ts')
    .match(/^export (type )?\{[^}]*\}/gm)!
    .flatMap((statement) => statement.match(/\b[A-Z]\w+/g) ?? []);
  expect(new Set(sections)).toEqual(new Set([...Object.keys(api), ...types]));
});

test('every export and every field of an export has a doc comment', () => {
  const undocumented = listPublicExports().flatMap(({ name, docComments, fields }) => [
    ...(docComments.includes('') ? [name] : []),
    ...fields.filter(({ docComment }) => docComment === '').map((field) => `${name}.${field.name}`),
  ]);
  expect(undocumented).toEqual([]);
});

test('a default moves from the description to its own column', () => {
  expect(splitDefaultFromDescription('Limit (default: p(99) of a run). Optional.')).toEqual({
    text: 'Limit. Optional.',
    byDefault: 'p(99) of a run',
  });
});

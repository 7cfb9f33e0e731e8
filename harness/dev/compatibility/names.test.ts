/** Checks that the flags, built-in names, exports and types of every released version still exist. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { loadAllCommands } from '../reference/cli.ts';
import { flatline } from '../testing/cli.ts';
import { listFullKits, listRepositoryKits, type ReleaseKit } from './kits.ts';

/** The full kits took their flags from `--help`, whose examples once had these flags of other programs. */
const FORMER_EXAMPLE_FLAGS =
  /^flag (trace import -(n|tt|w)|watch -[nw]|worker --(simulate|workers)|outage (--since|-[cf]))$/;

const commands = (await loadAllCommands()).map(({ name, command }) => ({
  name: name.replace('flatline ', ''),
  flags: ['-h', '--help', ...command.options.flatMap(({ short, long }) => [short, long])],
}));
const builtIns: Record<string, { name: string }[]> = JSON.parse((await flatline(['list', '--json'])).stdout);
const index = readFileSync(join(packageRoot(), 'harness/index.ts'), 'utf8');
const exportStatements = index.match(/^export (?:(?:type )?\{[^}]*\}|.*\(\n[^{]*|.*)/gm)!.join('\n');
const present = new Set([
  ...commands.flatMap(({ name, flags }) => flags.map((flag) => `flag ${name} ${flag}`)),
  ...Object.entries(builtIns).flatMap(([kind, all]) => all.map(({ name }) => `name ${kind} ${name}`)),
  ...Object.keys(await import('flatline')).map((name) => `export ${name}`),
  ...exportStatements.match(/\b[A-Z]\w+/g)!.map((name) => `type ${name}`),
]);

function listMissing({ expected }: ReleaseKit): string[] {
  return expected.filter((line) => !line.includes(': exit ') && !present.has(line));
}

async function isExampleFlag(line: string): Promise<boolean> {
  const [kind, ...words] = line.split(' ');
  if (kind !== 'flag') return false;
  if (FORMER_EXAMPLE_FLAGS.test(line)) return true;
  const flag = words.pop()!;
  const { stdout } = await flatline([...words, '--help']);
  return stdout.match(/(?<=^|[ ,])--?[a-z][a-z-]*/gm)?.includes(flag) ?? false;
}

test.each(listRepositoryKits())('all names of $name still exist', (kit) => {
  expect(listMissing(kit)).toEqual([]);
});

const fullKits = listFullKits();
if (fullKits.length > 0)
  test('all names of the full kits still exist', async () => {
    for (const line of new Set(fullKits.flatMap(listMissing)))
      expect.soft(await isExampleFlag(line), line).toBe(true);
  });

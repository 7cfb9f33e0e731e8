/** Finds scenarios and suites by name or path, and reads their files. */
import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import { FlatlineError } from '../../base/util/errors.ts';
import { oneLine } from '../../base/util/escape.ts';
import { decoded, readText } from '../../base/util/files.ts';
import { importDefault } from '../../base/util/modules.ts';
import { explain } from '../../base/util/problems.ts';
import { isYaml, moduleSource, problemsError, type Source, yamlSource } from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { positiveRate } from '../../base/util/units.ts';
import { intervalsInFile } from './interval-option.ts';
import type { ScenarioInput } from './schema.ts';

const builtInFolder = fileURLToPath(new URL('../../../scenarios/', import.meta.url));
/** As a path: the scenario is read from standard input. */
const STANDARD_INPUT = '-';
const EXTENSION = /\.(ya?ml|json|[cm]?[tj]s)$/i;

/** Names of all built-in scenarios, sorted. */
export async function builtInScenarios(): Promise<string[]> {
  const files = await readdir(builtInFolder);
  return files
    .filter((file) => /\.(yaml|ts|js)$/.test(file) && !/\.(d|test)\.ts$|^suites\.yaml$/.test(file))
    .map((file) => file.replace(EXTENSION, ''))
    .sort();
}

/** The name that a scenario gives itself, or that of its file. An object without a name is called `scenario`. */
export async function scenarioName(scenario: string | ScenarioInput): Promise<string> {
  if (typeof scenario !== 'string') return oneLine(String(scenario.name ?? 'scenario'));
  // loadScenario reports a file that cannot be read
  const source = await readSource(scenario).catch(() => undefined);
  return nameIn(source?.value, scenario);
}

function nameIn(scenario: unknown, path: string): string {
  const { name } = Object(scenario) as { name?: unknown };
  if (typeof name === 'string') return oneLine(name);
  return path === STANDARD_INPUT ? 'stdin' : oneLine(basename(path).replace(EXTENSION, ''));
}

interface ScenarioSource extends Source {
  readonly name: string;
  /** The folder that its paths are relative to. */
  readonly folder: string;
}

/** @param scenario a name, a path or an object */
export async function readScenario(scenario: string | ScenarioInput): Promise<ScenarioSource> {
  if (typeof scenario !== 'string') {
    const name = await scenarioName(scenario);
    return { ...moduleSource(`scenario "${name}"`, scenario), name, folder: process.cwd() };
  }
  const path = await findScenario(scenario);
  const source = await readSource(path);
  return { ...source, name: nameIn(source.value, path), folder: dirname(path) };
}

/** Whether this is a path, not a name. */
export function isScenarioPath(name: string): boolean {
  return EXTENSION.test(name) || /[/\\]/.test(name);
}

/**
 * Resolves a path, or searches a name in the built-in scenarios and then in the folder `scenarios`.
 * @param from the folder that paths are relative to
 * @param where the place of the name, for the error
 */
export async function findScenario(name: string, from = '.', where?: string): Promise<string> {
  if (name === STANDARD_INPUT) return name;
  if (isScenarioPath(name)) return resolve(from, name);
  for (const folder of [builtInFolder, resolve(from, 'scenarios')]) {
    const files = await readdir(folder).catch(() => []);
    const found = files.find(
      (file) => EXTENSION.test(file) && !file.endsWith('.d.ts') && file.replace(EXTENSION, '') === name,
    );
    if (found) return join(folder, found);
  }
  const known = await builtInScenarios();
  throw new FlatlineError('unknown-name', `unknown scenario "${name}"${didYouMean(name, known)}`, {
    where,
    fix: `run \`flatline list scenarios\` to see the built-in scenarios, or pass the path of a file: ./${name}.yaml`,
  });
}

let input: Promise<Buffer> | undefined;

async function readSource(path: string): Promise<Source> {
  if (path === STANDARD_INPUT) {
    // it can be read only once
    input ??= buffer(process.stdin);
    return yamlSource('stdin', decoded(await input, 'stdin', 'scenario').text);
  }
  const shown = relative(process.cwd(), path);
  const file = shown.startsWith('..') ? path : shown;
  if (isYaml(path)) return yamlSource(file, readText(file, 'scenario').text);
  return moduleSource(file, await importDefault(path, file, 'scenario', 'defineScenario'));
}

const suitesFile = fileURLToPath(new URL('../../../scenarios/suites.yaml', import.meta.url));

const suitesSchema = z.record(
  z.string(),
  z.strictObject({
    description: z.string(),
    scenarios: z.array(z.string()).min(1),
    /** Written as for `-d` (default: those of each scenario). */
    detectors: z.array(z.string()).min(1).optional(),
    /** Written as for `--interval` (default: that of each scenario). */
    interval: intervalsInFile.optional(),
    /** Written as for `--budget`. */
    budget: positiveRate.optional(),
    /** Simulates so many trials of each scenario before it runs live. */
    simulate: z.int().min(1).optional(),
  }),
);

export type ScenarioSuite = z.output<typeof suitesSchema>[string];

/** Whether it says more than which scenarios run. */
export function saysHow({ detectors, interval, budget, simulate }: ScenarioSuite): boolean {
  return [detectors, interval, budget, simulate].some((option) => option !== undefined);
}

/** All named lists of scenarios. */
export async function suites(): Promise<Readonly<Record<string, ScenarioSuite>>> {
  const source = yamlSource(suitesFile, await readFile(suitesFile, 'utf8'));
  const parsed = suitesSchema.safeParse(source.value);
  if (parsed.success) return parsed.data;
  throw problemsError(source, explain(parsed.error.issues, suitesSchema, source.value));
}

export async function findSuite(name: string): Promise<ScenarioSuite> {
  const all = await suites();
  const suite = Object.hasOwn(all, name) ? all[name] : undefined;
  if (suite) return suite;
  const known = Object.keys(all);
  throw new FlatlineError('unknown-name', `unknown suite "${name}"${didYouMean(name, known)}`, {
    where: 'flag --suite',
    fix: `choose from: ${known.join(', ')}`,
  });
}

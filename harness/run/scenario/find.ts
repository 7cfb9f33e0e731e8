/** Finds scenarios and suites by name or path, and reads their files. */

import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import { type ErrorDetails, FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { loadOncePerRun } from '../../base/util/loading/loading-scope.ts';
import { importDefaultExport } from '../../base/util/modules.ts';
import { explainSchemaIssues } from '../../base/util/problems.ts';
import { positiveRateSchema } from '../../base/util/rate.ts';
import {
  combineProblemsIntoError,
  createModuleSource,
  isYamlOrJsonPath,
  type ParsedSourceFile,
  parseYamlSource,
} from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { decodeTextFile, readTextFile } from '../../base/util/text-files.ts';
import { positiveDuration } from '../../base/util/unit-schemas.ts';
import type { GivenScenario } from './given.ts';
import { isFromFlags } from './given.ts';
import { fileIntervalsSchema } from './interval-option.ts';

const builtInFolder = fileURLToPath(new URL('../../../scenarios/', import.meta.url));
/** The path that means "read the scenario from standard input". */
const STANDARD_INPUT = '-';
const EXTENSION = /\.(ya?ml|json|[cm]?[tj]s)$/i;

/** Returns the path of each built-in scenario by its name. The directories only sort them by subject. */
function findBuiltInScenarioFiles(): Promise<ReadonlyMap<string, string>> {
  return loadOncePerRun(['built-in scenarios'], async () => {
    const files = await readdir(builtInFolder, { recursive: true });
    const scenarios = files.filter(
      (file) => /\.(yaml|ts|js)$/.test(file) && !/\.(d|test)\.ts$|^suites\.yaml$/.test(file),
    );
    return new Map(
      scenarios.map((file) => [basename(file).replace(EXTENSION, ''), join(builtInFolder, file)]),
    );
  });
}

/** Returns the names of all built-in scenarios, sorted. */
export async function listBuiltInScenarios(): Promise<string[]> {
  return [...(await findBuiltInScenarioFiles()).keys()].sort();
}

/**
 * Returns a scenario's `name`, or else its file name without the extension. An object without a name is
 * called `scenario`.
 */
export async function readScenarioName(scenario: GivenScenario): Promise<string> {
  if (typeof scenario !== 'string') return escapeToSingleLine(String(scenario.name ?? 'scenario'));
  // Ignore an unreadable file here, because `loadScenario` reports it.
  const source = await readSource(scenario).catch(() => undefined);
  return resolveName(source?.value, scenario);
}

function resolveName(scenario: unknown, path: string): string {
  const { name } = Object(scenario) as { name?: unknown };
  if (typeof name === 'string') return escapeToSingleLine(name);
  return path === STANDARD_INPUT ? 'stdin' : escapeToSingleLine(basename(path).replace(EXTENSION, ''));
}

interface ScenarioSource extends ParsedSourceFile {
  readonly name: string;
  /** The directory against which the scenario's relative paths are resolved. */
  readonly folder: string;
}

/**
 * Reads a scenario without validating it.
 * @param scenario a name, a path or an object
 */
export async function readScenario(scenario: GivenScenario): Promise<ScenarioSource> {
  if (isFromFlags(scenario)) return { ...scenario.source, name: scenario.name, folder: process.cwd() };
  if (typeof scenario !== 'string') {
    const name = await readScenarioName(scenario);
    return { ...createModuleSource(`scenario "${name}"`, scenario), name, folder: process.cwd() };
  }
  const path = await resolveScenarioPath(scenario);
  const source = await readSource(path);
  return { ...source, name: resolveName(source.value, path), folder: dirname(path) };
}

/** Says that a name selects no scenario. */
export class UnknownScenarioError extends FlatlineError {
  readonly #scenario: string;

  constructor(scenario: string, message: string, details: Pick<ErrorDetails, 'where' | 'fix'>) {
    super('unknown-name', message, details);
    this.#scenario = scenario;
  }

  get scenario(): string {
    return this.#scenario;
  }
}

export function isBuiltInScenarioFile(path: string): boolean {
  return resolve(path).startsWith(builtInFolder);
}

/** Whether the argument is a file path rather than the name of a scenario. */
export function isScenarioPath(name: string): boolean {
  return EXTENSION.test(name) || /[/\\]/.test(name);
}

/**
 * Returns the path of a scenario. A name is looked up in the directory `scenarios`, then among the built-in
 * scenarios.
 * @param from the directory against which relative paths are resolved
 * @param where the flag or file that gave the name, for the error message
 */
export async function resolveScenarioPath(name: string, from = '.', where?: string): Promise<string> {
  if (name === STANDARD_INPUT) return name;
  if (isScenarioPath(name)) return resolve(from, name);
  const own = await findScenarioFile(resolve(from, 'scenarios'), name);
  const path = own ?? (await findBuiltInScenarioFile(name));
  if (path !== undefined) return path;
  if (Object.hasOwn(await loadBuiltInSuites(), name))
    throw new UnknownScenarioError(name, `"${name}" is a suite, not a scenario`, {
      where,
      fix: `use --suite ${name} (in a config file or run(): suite: '${name}')`,
    });
  const names = await listBuiltInScenarios();
  throw new UnknownScenarioError(name, `unknown scenario "${name}"${didYouMean(name, names)}`, {
    where,
    fix: `run \`flatline list scenarios\` to see the built-in scenarios, or pass the path of a file: ./${name}.yaml`,
  });
}

/**
 * Returns what to pass to the loader for a built-in scenario: its name, or its path if a file of the user has
 * that name.
 */
export async function referToBuiltInScenario(name: string): Promise<string> {
  const path = await findBuiltInScenarioFile(name);
  return path === undefined || path === (await resolveScenarioPath(name)) ? name : path;
}

/** Returns the path of a built-in scenario, even if a file of the user has that name. */
export async function findBuiltInScenarioFile(name: string): Promise<string | undefined> {
  return (await findBuiltInScenarioFiles()).get(name);
}

export async function findScenarioFile(folder: string, name: string): Promise<string | undefined> {
  const files = await readdir(folder).catch(() => []);
  const match = files.find(
    (file) => EXTENSION.test(file) && !file.endsWith('.d.ts') && file.replace(EXTENSION, '') === name,
  );
  return match === undefined ? undefined : join(folder, match);
}

let stdinContent: Promise<Buffer> | undefined;

async function readSource(path: string): Promise<ParsedSourceFile> {
  if (path === STANDARD_INPUT) {
    // Standard input can be read only once, so cache its content.
    stdinContent ??= buffer(process.stdin);
    return parseYamlSource('stdin', decodeTextFile(await stdinContent, 'stdin', 'scenario'));
  }
  const relativePath = relative(process.cwd(), path);
  const file = relativePath.startsWith('..') ? path : relativePath;
  if (!isYamlOrJsonPath(path))
    return createModuleSource(file, await importDefaultExport(path, file, 'scenario', 'defineScenario'));
  const text = readTextFile(file, 'scenario');
  // A run reads a scenario for its name, and again for each plan.
  const source = await loadOncePerRun(['scenario', file, text], () =>
    Promise.resolve(parseYamlSource(file, text)),
  );
  return { ...source, value: structuredClone(source.value) };
}

const suitesFile = fileURLToPath(new URL('../../../scenarios/suites.yaml', import.meta.url));

const suitesSchema = z.record(
  z.string(),
  z.strictObject({
    description: z.string(),
    scenarios: z.array(z.string()).min(1),
    /** The cluster on which `--suite` runs, unless a flag or a project selects one. */
    cluster: z.literal('simulated').optional(),
    /** The detectors, in the syntax of `-d` (default: each scenario's own detectors). */
    detectors: z.array(z.string()).min(1).optional(),
    /** The heartbeat intervals, in the syntax of `--interval` (default: each scenario's own interval). */
    interval: fileIntervalsSchema.optional(),
    /** The false-positive budget, in the syntax of `--budget`. */
    budget: positiveRateSchema.optional(),
    /** The pause that a fitted setting and the winner must tolerate. Unlike a threshold, it fails no run. */
    toleratedPause: positiveDuration.optional(),
    /** The number of trials of each scenario to simulate before it runs live. */
    simulate: z.int().min(1).optional(),
    /** With `simulate`: shorter scenarios to run live instead. They are compared with their own simulation. */
    live: z
      .strictObject({
        scenarios: z.array(z.string()).min(1),
        /**
         * Whether the live scenarios have worse faults than the ranked ones, so that the budget does not
         * apply.
         */
        harsher: z.boolean().optional(),
        /** With `fit`: further settings that run only in these scenarios. */
        references: z.array(z.string()).min(1).optional(),
      })
      .optional(),
    /** Whether to fit the detectors, as `--fit` does. */
    fit: z.boolean().optional(),
    /** With `fit`: settings that are ranked as they are, at each scenario's own interval. */
    references: z.array(z.string()).min(1).optional(),
  }),
);

export type ScenarioSuite = z.output<typeof suitesSchema>[string];

/** Whether a suite sets any run option, such as detectors or an interval, besides listing its scenarios. */
export function suiteHasRunOptions({ detectors, interval, budget, simulate, fit }: ScenarioSuite): boolean {
  return [detectors, interval, budget, simulate, fit].some((option) => option !== undefined);
}

/** Reads the built-in suites, keyed by name. */
export async function loadBuiltInSuites(): Promise<Readonly<Record<string, ScenarioSuite>>> {
  const source = parseYamlSource(suitesFile, await readFile(suitesFile, 'utf8'));
  const parsed = suitesSchema.safeParse(source.value);
  if (parsed.success) return parsed.data;
  throw combineProblemsIntoError(
    source,
    explainSchemaIssues(parsed.error.issues, suitesSchema, source.value),
  );
}

export async function findSuite(name: string): Promise<ScenarioSuite> {
  const suitesByName = await loadBuiltInSuites();
  const suite = Object.hasOwn(suitesByName, name) ? suitesByName[name] : undefined;
  if (suite) return suite;
  const names = Object.keys(suitesByName);
  throw new FlatlineError('unknown-name', `unknown suite "${name}"${didYouMean(name, names)}`, {
    where: 'flag --suite',
    fix: `choose from: ${names.join(', ')}`,
  });
}

/**
 * Finds, loads and validates flatline.config.ts, which defines the projects to run and what to do with their
 * results.
 */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import * as z from 'zod';
import { isReporterPath, validateReporterName } from '../../../reports/index.ts';
import type { HeartbeatOrigin } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { importDefaultExport } from '../../base/util/modules.ts';
import { explainSchemaIssues, type ValidationProblem } from '../../base/util/problems.ts';
import {
  combineProblemsIntoError,
  createModuleSource,
  isYamlOrJsonPath,
  type ParsedSourceFile,
  parseYamlSource,
} from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { readTextFile } from '../../base/util/text-files.ts';
import { duration } from '../../base/util/unit-schemas.ts';
import { thresholdsSchema } from '../../judge/scoring/checks/thresholds.ts';
import { loadBuiltInSuites, type ScenarioSuite, suiteHasRunOptions } from '../../run/scenario/find.ts';
import { fileIntervalsSchema } from '../../run/scenario/interval-option.ts';
import {
  DEFAULT_INCONCLUSIVE_POLICY,
  inconclusivePolicySchema,
  runOptionDefinitions,
} from './run-options.ts';

const PROJECT_NAME_PATTERN = /^[A-Za-z][A-Za-z0-9_-]{0,39}$/;
/** Matches a system that is a file: its extension comes before any settings. */
const SYSTEM_FILE_PATTERN = /^[^=]*\.[cm]?[jt]sx?(:|$)/;
const optionalStringList = z.array(z.string().min(1)).min(1).optional();

const situationsSchema = z.strictObject({
  detectors: z.array(z.string().min(1)).min(1).describe('Detectors to record, in the same syntax as `-d`.'),
  interval: fileIntervalsSchema.describe('Their heartbeat interval.'),
  timeout: duration
    .refine((ms) => ms > 0, { error: 'must be longer than 0' })
    .describe(
      'About the longest time that they take to detect a crash. It gives the lengths of all faults, so keep it when you edit a detector.',
    ),
});

export const projectSchema = z
  .strictObject({
    name: z
      .string()
      .regex(PROJECT_NAME_PATTERN, {
        error: 'expected a letter, then letters, digits, - or _ (at most 40 characters)',
      })
      .describe('Unique name, used by `--project` and in reports.'),
    cluster: z
      .enum(['live', 'simulated'])
      .optional()
      .describe(
        '`live` runs the scenarios with real processes, and `simulated` runs them in the simulator. With `system`, `simulated` runs your Node.js programs in virtual time (default: live, unless flatline supplies the server or the client).',
      ),
    scenarios: optionalStringList.describe(
      'Scenario names, paths or globs. Paths are relative to the config file.',
    ),
    system: runOptionDefinitions.system.project,
    settings: runOptionDefinitions.settings.project,
    kernelNetwork: runOptionDefinitions.kernelNetwork.project,
    network: runOptionDefinitions.network.project,
    suite: runOptionDefinitions.suite.project,
    situations: situationsSchema
      .optional()
      .describe(
        'Also simulates the suite `situations`, which `compare` judges. No other key of the project, and no threshold of the file, applies to it.',
      ),
    traces: optionalStringList.describe(
      'Traces to replay instead of scenarios. Each entry is a path or glob that matches .fltrace files, trials or runs, relative to the config file.',
    ),
    detectors: runOptionDefinitions.detectors.project,
    interval: runOptionDefinitions.interval.project,
    budget: runOptionDefinitions.budget.project,
    fit: runOptionDefinitions.fit.project,
    steadyState: runOptionDefinitions.steadyState.project,
    seed: runOptionDefinitions.seed.project,
    trials: runOptionDefinitions.trials.project,
    observe: runOptionDefinitions.observe.project,
    jobs: runOptionDefinitions.jobs.project,
    knownFailures: runOptionDefinitions.knownFailures.project,
    failOnWarnings: runOptionDefinitions.failOnWarnings.project,
    thresholds: thresholdsSchema,
  })
  .refine(({ scenarios, suite, situations, traces }) => scenarios ?? suite ?? situations ?? traces, {
    error: 'nothing to run: add `scenarios`, a `suite` or `traces`',
  });

export const configFileSchema = z.strictObject({
  projects: z
    .array(projectSchema)
    .min(1)
    .optional()
    .describe('Groups of scenarios that `flatline run` runs, each with its own options.'),
  reporters: optionalStringList.describe(
    'Reporters to use unless `--reporter` is given: built-in names, or paths relative to the config file.',
  ),
  out: z
    .string()
    .min(1)
    .optional()
    .describe('Directory to save runs in, relative to the config file (default: .flatline).'),
  keep: z
    .union([z.int().min(1), z.literal('all', { error: 'expected a whole number or "all"' })])
    .optional()
    .describe(
      'Number of runs to keep, or `all` (default: 20 live and 20 simulated). Older runs are deleted after each run, unless they were given a `--name`.',
    ),
  inconclusive: inconclusivePolicySchema
    .default(DEFAULT_INCONCLUSIVE_POLICY)
    .describe('How to treat inconclusive checks (default: fail).'),
  thresholds: thresholdsSchema,
});

type ConfigBody = z.output<typeof configFileSchema>;
type ProjectInput = z.output<typeof projectSchema>;
/** The contents of `flatline.config.ts`. */
export interface ConfigInput extends z.input<typeof configFileSchema> {}

export interface ProjectConfig extends Omit<ProjectInput, 'cluster'> {
  readonly cluster: HeartbeatOrigin;
  /** Set if the project asks for a live run of its system. */
  readonly live?: true;
}

/** A config file that has been loaded and validated. */
export interface LoadedConfig extends Omit<ConfigBody, 'projects'> {
  readonly projects?: readonly ProjectConfig[];
  /** The path of the config file, as shown to the user. */
  readonly file: string;
  readonly source: ParsedSourceFile;
  /** The absolute path of the config file's directory. Paths in the config file are relative to it. */
  readonly folder: string;
  /**
   * The flags that a command needs to find this config file again. Empty if it was found from the working
   * directory.
   */
  readonly flags: readonly string[];
}

const FILE_NAMES = ['ts', 'mts', 'mjs', 'js', 'yaml', 'yml', 'json'].map(
  (extension) => `flatline.config.${extension}`,
);

/**
 * Loads the config file, or returns undefined if there is none.
 * @param named the value of `--config`. If undefined, `from` and its parent directories are searched.
 */
export async function findAndLoadConfig(
  named: string | undefined,
  from: string,
): Promise<LoadedConfig | undefined> {
  const path = named === undefined ? findNearestConfig(resolve(from)) : resolve(from, named);
  if (path === undefined) return undefined;
  if (!existsSync(path))
    throw new FlatlineError('file-not-found', `config file ${escapeToSingleLine(named ?? path)} not found`, {
      where: 'flag --config',
    });
  const file = relative(from, path);
  const source = await readSource(path, file);
  const { value } = source;
  const parsed = configFileSchema.safeParse(value);
  const problems = parsed.success
    ? await findConfigProblems(parsed.data)
    : explainSchemaIssues(parsed.error.issues, configFileSchema, value);
  if (!parsed.success || problems.length > 0) throw combineProblemsIntoError(source, problems);
  const { projects, reporters, ...rest } = parsed.data;
  const folder = dirname(path);
  return {
    ...rest,
    ...(reporters && {
      reporters: reporters.map((name) => (isReporterPath(name) ? resolve(folder, name) : name)),
    }),
    ...(projects && {
      projects: projects.map((project) => ({
        ...project,
        cluster: projectOrigin(project),
        ...(project.system && project.cluster === 'live' && { live: true as const }),
      })),
    }),
    file,
    source,
    folder,
    flags: named === undefined ? [] : ['--config', named],
  };
}

async function readSource(path: string, file: string): Promise<ParsedSourceFile> {
  if (isYamlOrJsonPath(path))
    return parseYamlSource(file, readTextFile(path, 'config file'), 'invalid-config');
  return createModuleSource(
    file,
    await importDefaultExport(path, file, 'config file', 'defineConfig'),
    'invalid-config',
  );
}

export function findConfigIn(folder: string): string | undefined {
  return FILE_NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));
}

function findNearestConfig(folder: string): string | undefined {
  const existing = findConfigIn(folder);
  if (existing) return existing;
  const parent = dirname(folder);
  return parent === folder ? undefined : findNearestConfig(parent);
}

function projectOrigin({ cluster, traces, system }: ProjectInput): HeartbeatOrigin {
  if (traces) return 'recorded';
  return system && cluster !== 'simulated' ? 'real' : (cluster ?? 'live');
}

/**
 * Finds the problems that the schema cannot detect: unknown names, duplicate names, and keys that have no
 * effect.
 */
async function findConfigProblems({
  projects = [],
  reporters = [],
}: ConfigBody): Promise<ValidationProblem[]> {
  const suitesByName = await loadBuiltInSuites();
  const knownSuites = Object.keys(suitesByName);
  const firstIndexByName = new Map(projects.map(({ name }, i) => [name, i] as const).reverse());
  const unknown = (kind: string, name: string, known: readonly string[]): string =>
    `unknown ${kind} "${name}"${didYouMean(name, known)} (known: ${known.join(', ')})`;
  return [
    ...projects.flatMap(findUnusedKeys),
    ...projects.flatMap(({ name, suite }, i): ValidationProblem[] => [
      ...(firstIndexByName.get(name)! < i
        ? [{ path: ['projects', i, 'name'], message: `duplicate project name "${name}"` }]
        : []),
      ...(suite !== undefined && !knownSuites.includes(suite)
        ? [{ path: ['projects', i, 'suite'], message: unknown('suite', suite, knownSuites) }]
        : []),
      ...(suite !== undefined && knownSuites.includes(suite) && suiteHasRunOptions(suitesByName[suite]!)
        ? [{ path: ['projects', i, 'suite'], message: suiteNeedsFlagMessage(suite, suitesByName[suite]!) }]
        : []),
    ]),
    ...reporters.flatMap((written, i): ValidationProblem[] => {
      const message = validateReporterName(written);
      return message === undefined ? [] : [{ path: ['reporters', i], message }];
    }),
  ];
}

/**
 * Returns the error message for a project that uses a suite with its own run options, such as detectors. Such
 * a suite is not allowed, because a project chooses those options itself.
 */
function suiteNeedsFlagMessage(name: string, { scenarios }: ScenarioSuite): string {
  return `the suite ${name} sets its own run options, so it only works with \`flatline run --suite ${name}\`; in a project, list its scenarios instead (${scenarios.join(', ')})`;
}

function findUnusedKeys(project: ProjectInput, i: number): ValidationProblem[] {
  const problems = (keys: readonly (keyof ProjectInput)[], other: string): ValidationProblem[] =>
    keys
      .filter((key) => project[key] !== undefined)
      .map((key) => ({
        path: ['projects', i, key],
        message: `cannot be combined with \`${other}\`: remove it, or use a second project`,
      }));
  if (project.traces)
    return problems(
      [
        'scenarios',
        'suite',
        'situations',
        'cluster',
        'system',
        'settings',
        'kernelNetwork',
        'network',
        'interval',
        'fit',
        'steadyState',
        'seed',
        'trials',
        'observe',
      ],
      'traces',
    );
  if (project.system) {
    // Real systems have their own failure detection, and the built-in ones run only in real time.
    const isOwnCode = [project.system].flat().every((spec) => SYSTEM_FILE_PATTERN.test(spec));
    return problems(
      [...(isOwnCode ? [] : (['cluster'] as const)), 'detectors', 'interval', 'fit', 'steadyState'],
      'system',
    );
  }
  if (project.kernelNetwork)
    return [
      {
        path: ['projects', i, 'kernelNetwork'],
        message: 'needs `system`, with the file of a server and a client',
      },
    ];
  return project.settings === undefined
    ? []
    : [
        {
          path: ['projects', i, 'settings'],
          message: 'needs `system`, to name the system that the settings belong to',
        },
      ];
}

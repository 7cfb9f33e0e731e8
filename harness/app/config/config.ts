/** flatline.config.ts: which scenarios run in which clusters, and what happens with their results. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import * as z from 'zod';
import { namesReporterFile, reporterProblem } from '../../../reports/index.ts';
import type { Origin } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { oneLine } from '../../base/util/escape.ts';
import { readText } from '../../base/util/files.ts';
import { importDefault } from '../../base/util/modules.ts';
import { explain, type Problem } from '../../base/util/problems.ts';
import { isYaml, moduleSource, problemsError, type Source, yamlSource } from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { thresholdsSchema } from '../../judge/scoring/checks/thresholds.ts';
import { type ScenarioSuite, saysHow, suites } from '../../run/scenario/find.ts';
import { policy, runOptions } from './run-options.ts';

const NAME = /^[A-Za-z][A-Za-z0-9_-]{0,39}$/;
const texts = z.array(z.string().min(1)).min(1).optional();

export const projectSchema = z
  .strictObject({
    name: z
      .string()
      .regex(NAME, { error: 'expected a letter, then letters, digits, - or _ (at most 40 characters)' })
      .describe('Unique name, used by `--project` and in reports.'),
    cluster: z
      .enum(['live', 'simulated'])
      .optional()
      .describe(
        '`live` runs the scenarios with real processes, and `simulated` runs them in the simulator (default: live).',
      ),
    scenarios: texts.describe('Scenario names, paths or globs. Paths are relative to the config file.'),
    system: runOptions.system.project,
    settings: runOptions.settings.project,
    network: runOptions.network.project,
    suite: runOptions.suite.project,
    traces: texts.describe(
      'Traces to replay instead of scenarios. Each entry is a path or glob that matches .fltrace files, trials or runs, relative to the config file.',
    ),
    detectors: runOptions.detectors.project,
    interval: runOptions.interval.project,
    budget: runOptions.budget.project,
    seed: runOptions.seed.project,
    trials: runOptions.trials.project,
    observe: runOptions.observe.project,
    jobs: runOptions.jobs.project,
    thresholds: thresholdsSchema,
  })
  .refine(({ scenarios, suite, traces }) => scenarios ?? suite ?? traces, {
    error: 'nothing to run: add `scenarios`, a `suite` or `traces`',
  });

export const configSchema = z.strictObject({
  projects: z
    .array(projectSchema)
    .min(1)
    .optional()
    .describe('Groups of scenarios that `flatline run` runs, each with its own options.'),
  reporters: texts.describe(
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
  inconclusive: policy.default('warn').describe('How to treat inconclusive checks (default: warn).'),
  thresholds: thresholdsSchema,
});

type ConfigBody = z.output<typeof configSchema>;
type ProjectInput = z.output<typeof projectSchema>;
/** The contents of `flatline.config.ts`. */
export interface ConfigInput extends z.input<typeof configSchema> {}

export interface ProjectBody extends Omit<ProjectInput, 'cluster'> {
  readonly cluster: Origin;
}

/** A valid configuration file. */
export interface Config extends Omit<ConfigBody, 'projects'> {
  readonly projects?: readonly ProjectBody[];
  /** Its path, as shown to the user. */
  readonly file: string;
  readonly source: Source;
  /** Absolute. Paths in the configuration are relative to it. */
  readonly folder: string;
  /** Flags that make a command find it again; none if it was found from the working directory. */
  readonly flags: readonly string[];
}

const FILE_NAMES = ['ts', 'mts', 'mjs', 'js', 'yaml', 'yml', 'json'].map(
  (extension) => `flatline.config.${extension}`,
);

/**
 * Reads the configuration file, or returns undefined if there is none.
 * @param named the value of `--config`; if undefined, the file is searched in `from` and all folders above
 */
export async function findConfig(named: string | undefined, from: string): Promise<Config | undefined> {
  const path = named === undefined ? nearestConfig(resolve(from)) : resolve(from, named);
  if (path === undefined) return undefined;
  if (!existsSync(path))
    throw new FlatlineError('file-not-found', `config file ${oneLine(named ?? path)} not found`, {
      where: 'flag --config',
    });
  const file = relative(from, path);
  const source = await readSource(path, file);
  const { value } = source;
  const parsed = configSchema.safeParse(value);
  const problems = parsed.success
    ? await problemsOf(parsed.data)
    : explain(parsed.error.issues, configSchema, value);
  if (!parsed.success || problems.length > 0) throw problemsError(source, problems);
  const { projects, reporters, ...rest } = parsed.data;
  const folder = dirname(path);
  return {
    ...rest,
    ...(reporters && {
      reporters: reporters.map((name) => (namesReporterFile(name) ? resolve(folder, name) : name)),
    }),
    ...(projects && { projects: projects.map((project) => ({ ...project, cluster: originOf(project) })) }),
    file,
    source,
    folder,
    flags: named === undefined ? [] : ['--config', named],
  };
}

async function readSource(path: string, file: string): Promise<Source> {
  if (isYaml(path)) return yamlSource(file, readText(path, 'config file').text, 'invalid-config');
  return moduleSource(file, await importDefault(path, file, 'config file', 'defineConfig'), 'invalid-config');
}

function nearestConfig(folder: string): string | undefined {
  const found = FILE_NAMES.map((name) => join(folder, name)).find((path) => existsSync(path));
  if (found) return found;
  const parent = dirname(folder);
  return parent === folder ? undefined : nearestConfig(parent);
}

function originOf({ cluster, traces, system }: ProjectInput): Origin {
  return traces ? 'recorded' : system ? 'real' : (cluster ?? 'live');
}

/** Finds what the schema cannot: unknown names, duplicate names, and keys without effect. */
async function problemsOf({ projects = [], reporters = [] }: ConfigBody): Promise<Problem[]> {
  const all = await suites();
  const knownSuites = Object.keys(all);
  const firstWith = new Map(projects.map(({ name }, i) => [name, i] as const).reverse());
  const unknown = (kind: string, name: string, known: readonly string[]): string =>
    `unknown ${kind} "${name}"${didYouMean(name, known)} (known: ${known.join(', ')})`;
  return [
    ...projects.flatMap(unusedKeys),
    ...projects.flatMap(({ name, suite }, i): Problem[] => [
      ...(firstWith.get(name)! < i
        ? [{ path: ['projects', i, 'name'], message: `duplicate project name "${name}"` }]
        : []),
      ...(suite !== undefined && !knownSuites.includes(suite)
        ? [{ path: ['projects', i, 'suite'], message: unknown('suite', suite, knownSuites) }]
        : []),
      ...(suite !== undefined && knownSuites.includes(suite) && saysHow(all[suite]!)
        ? [{ path: ['projects', i, 'suite'], message: onlyAsFlag(suite, all[suite]!) }]
        : []),
    ]),
    ...reporters.flatMap((written, i): Problem[] => {
      const message = reporterProblem(written);
      return message === undefined ? [] : [{ path: ['reporters', i], message }];
    }),
  ];
}

/** A project says by itself where its scenarios run, and with which detectors. */
function onlyAsFlag(name: string, { scenarios }: ScenarioSuite): string {
  return `the suite ${name} sets its own run options, so it only works with \`flatline run --suite ${name}\`; in a project, list its scenarios instead (${scenarios.join(', ')})`;
}

function unusedKeys(project: ProjectInput, i: number): Problem[] {
  const problems = (keys: readonly (keyof ProjectInput)[], other: string): Problem[] =>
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
        'cluster',
        'system',
        'settings',
        'network',
        'interval',
        'seed',
        'trials',
        'observe',
      ],
      'traces',
    );
  // products run in real time, and form opinions by themselves
  if (project.system) return problems(['cluster', 'detectors', 'interval'], 'system');
  return project.settings === undefined
    ? []
    : [
        {
          path: ['projects', i, 'settings'],
          message: 'needs `system`, to name the system that the settings belong to',
        },
      ];
}

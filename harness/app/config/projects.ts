/** Finds the scenarios and traces to run: those of the projects in the configuration, or those that the user names. */
import { existsSync, globSync } from 'node:fs';
import { basename, isAbsolute, relative, resolve, sep } from 'node:path';
import type { ClusterKind, Ms, Origin } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { oneLine } from '../../base/util/escape.ts';
import { placeOf } from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { someOf } from '../../base/util/text.ts';
import { wantedSystems } from '../../judge/candidates/products.ts';
import { parseDetectors } from '../../judge/candidates/resolve.ts';
import type { SharedThresholds } from '../../judge/scoring/checks/checks.ts';
import { scenarioInterval } from '../../run/scenario/describe.ts';
import {
  findScenario,
  findSuite,
  isScenarioPath,
  type ScenarioSuite,
  saysHow,
  scenarioName,
} from '../../run/scenario/find.ts';
import { scenarioTitle } from '../../run/scenario/identity.ts';
import type { Overrides, ProjectContext } from '../../run/scenario/overrides.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { findTraces } from '../../trace/find.ts';
import type { Config, ProjectBody } from './config.ts';

/** A scenario to run or a trace to replay. Its file is not read yet. */
export interface ScenarioRef {
  readonly context: ProjectContext;
  readonly cluster: Origin;
  /** The name or path that the user wrote, or an object from code. */
  readonly written: string | ScenarioInput;
  /** Empty for an object. */
  readonly path: string;
  readonly name: string;
  /** How its suite runs it. Flags replace that. */
  readonly inSuite?: Overrides;
  /** Set if heartbeat intervals replace the scenario's own: all of the run, and the one of this reference. */
  readonly intervals?: { readonly all: readonly Ms[]; readonly current: Ms } | undefined;
}

/** The selection on the command line or in code. */
export interface WantedScenarios {
  /** Names, paths, or objects from code. */
  readonly named: readonly (string | ScenarioInput)[];
  readonly suite?: string | undefined;
  readonly cluster?: ClusterKind | undefined;
  readonly projects?: readonly string[] | undefined;
  /** Set by `--no-config`. */
  readonly configless?: boolean | undefined;
  readonly interval?: readonly Ms[] | undefined;
  readonly patterns?: readonly string[] | undefined;
  /** Matched against titles such as `project › scenario`. */
  readonly grep?: RegExp | undefined;
}

/** Everything in the projects of the configuration, or what the user names. */
export async function scenarioRefs(
  config: Config | undefined,
  given: WantedScenarios,
): Promise<ScenarioRef[]> {
  const wanted = { ...given, named: given.named.flatMap(matchingFiles) };
  const { named, suite, grep } = wanted;
  const known = suite === undefined ? undefined : await findSuite(suite);
  const inSuite = known?.scenarios ?? [];
  const found =
    known && saysHow(known) && !wanted.projects
      ? await refsOfSuite(known, wanted, config)
      : config?.projects
        ? await refsInProjects(config, inSuite, wanted)
        : await refsByName([...named, ...inSuite], wanted, config);
  const refs = (await Promise.all(found.map((ref) => atEachInterval(ref, wanted.interval)))).flat();
  // `crash$` selects a scenario at all of its intervals
  const titlesOf = (ref: ScenarioRef): string[] => [titleOf(ref), titleOf({ ...ref, intervals: undefined })];
  const matching = grep ? refs.filter((ref) => titlesOf(ref).some((title) => grep.test(title))) : refs;
  if (matching.length > 0) return matching;
  throw new FlatlineError('unknown-name', `no scenario matches ${grep}`, {
    where: 'flag --grep',
    fix: `choose from: ${someOf(refs.map(titleOf))}`,
  });
}

/**
 * One reference for each interval. A live repeat gets a single one: the scenario's own if it is listed, else the first.
 * @param flag the intervals of `--interval` or `run()`, which replace those of suites and projects
 */
async function atEachInterval(ref: ScenarioRef, flag: readonly Ms[] | undefined): Promise<ScenarioRef[]> {
  const intervals = flag ?? ref.inSuite?.interval ?? ref.context.own?.interval;
  if (intervals === undefined) return [ref];
  if (ref.cluster === 'recorded')
    throw new FlatlineError('conflicting-options', `the trace ${ref.name} has a fixed heartbeat interval`, {
      where: 'flag --interval',
      fix: 'use --project to select only projects without traces.\nTo replay a trace at a longer interval, see `flatline tune --help`.',
    });
  const at = (current: Ms): ScenarioRef => ({ ...ref, intervals: { all: intervals, current } });
  if (!ref.context.repeatsSimulated) return intervals.map(at);
  const written = await scenarioInterval(ref.written);
  return [at(intervals.includes(written) ? written : intervals[0]!)];
}

/** A shell leaves a glob as it is in quotes, and on Windows always. A file may have such a name, too. */
function matchingFiles(named: string | ScenarioInput): (string | ScenarioInput)[] {
  if (typeof named !== 'string' || !isScenarioPath(named) || !isGlob(named) || existsSync(named))
    return [named];
  return expandGlob(named, '.').map((path) => (isAbsolute(named) ? path : `.${sep}${relative('.', path)}`));
}

/** Virtual hours say which setting is best, and real processes whether that holds. */
async function refsOfSuite(
  { scenarios, detectors, interval, budget, simulate }: ScenarioSuite,
  wanted: WantedScenarios,
  config: Config | undefined,
): Promise<ScenarioRef[]> {
  const { named, cluster } = wanted;
  const own = {
    detectors: detectors && parseDetectors(detectors, '.'),
    // real systems and patterns replace how the suite sends heartbeats
    interval: cluster === 'real' || wanted.patterns ? undefined : interval,
    budget,
  };
  const refs = (await refsByName(scenarios, wanted, config)).map((ref) => ({ ...ref, inSuite: own }));
  const simulated = refs.map((ref): ScenarioRef => {
    return { ...ref, cluster: 'simulated', inSuite: { ...own, trials: simulate } };
  });
  const repeated = refs.map((ref) => ({ ...ref, context: { ...ref.context, repeatsSimulated: true } }));
  const others = named.filter((name) => !scenarios.some((one) => one === name));
  return [
    ...(others.length > 0 ? await refsByName(others, wanted, config) : []),
    ...(cluster === 'simulated'
      ? simulated
      : cluster === undefined && simulate !== undefined
        ? [...simulated, ...repeated]
        : refs),
  ];
}

/** Scenarios that no project contains run without a project, unless `--project` asks for one. */
async function refsInProjects(
  config: Config,
  inSuite: readonly string[],
  wanted: WantedScenarios,
): Promise<ScenarioRef[]> {
  const { named, projects, suite } = wanted;
  const all = await refsOfProjects(config, wanted);
  if (named.length + inSuite.length === 0) return all;
  const known = [...new Set(all.map(({ name }) => name))];
  const found = (text: string | ScenarioInput): ScenarioRef[] => {
    const refs = all.filter((ref) => isNamed(ref, text));
    // `--simulate` should not run it a second time, for a project that is live
    const meant = refs.filter(({ context }) => {
      const project = config.projects?.find(({ name }) => name === context.project);
      return project?.cluster === wanted.cluster;
    });
    return meant.length > 0 ? meant : refs;
  };
  const others = [...named, ...inSuite].filter((text) => found(text).length === 0);
  for (const name of others) {
    const hint = typeof name === 'string' ? didYouMean(name, known) : '';
    const isTypo = hint !== '' && !(await exists(name as string));
    if (!named.includes(name) || !(projects || isTypo)) continue;
    throw new FlatlineError('unknown-name', `no project contains the scenario "${String(name)}"${hint}`, {
      fix: `choose from: ${someOf(known)}`,
    });
  }
  const selected = [
    ...[...named, ...inSuite].flatMap(found),
    ...(projects || others.length === 0 ? [] : await refsByName(others, wanted, config)),
  ];
  if (selected.length > 0) return [...new Set(selected)];
  throw new FlatlineError('unknown-name', `no project contains a scenario from the suite ${suite}`, {
    where: 'flag --suite',
    fix: `choose from: ${someOf(known)}`,
  });
}

function exists(name: string): Promise<boolean> {
  return findScenario(name).then(
    () => true,
    () => false,
  );
}

export function titleOf({ name, context, cluster, intervals }: ScenarioRef): string {
  const swept = intervals && intervals.all.length > 1 ? intervals.current : undefined;
  return scenarioTitle(name, context.project, swept) + (context.repeatsSimulated ? `, ${cluster}` : '');
}

async function refsByName(
  names: readonly (string | ScenarioInput)[],
  { cluster = 'live', projects, configless }: WantedScenarios,
  config: Config | undefined,
): Promise<ScenarioRef[]> {
  if (projects && !config)
    throw new FlatlineError(
      'file-not-found',
      configless ? '--project needs a config file' : 'no config file found',
      {
        where: 'flag --project',
        fix: configless
          ? 'remove --no-config'
          : 'create one with flatline init, or pass its path with --config',
      },
    );
  if (projects)
    throw new FlatlineError('unknown-name', 'the config file has no projects', {
      where: 'flag --project',
      fix: 'add projects to flatline.config.ts, or choose another file with --config',
    });
  if (names.length === 0)
    throw new FlatlineError('missing-value', 'no scenario given', {
      fix: [
        'try `flatline run crash`, or see `flatline list scenarios`.',
        'Put scenario names before any flags.',
        'With no scenario, `run` uses the projects in flatline.config.ts.',
      ].join('\n'),
    });
  const flags = configless ? ['--no-config'] : (config?.flags ?? []);
  const own = config && { imposed: [sharedThresholds(config)] };
  return Promise.all(
    [...new Set(names)].map(async (written) => {
      const path = typeof written === 'string' ? await findScenario(written) : '';
      const context = { flags, ...(own && { own }) };
      return { context, cluster, written, path, name: await scenarioName(path || written) };
    }),
  );
}

/** Everything in the selected projects, or in all. */
async function refsOfProjects(
  config: Config,
  { projects: selected, cluster }: WantedScenarios,
): Promise<ScenarioRef[]> {
  const all = config.projects!;
  const known = all.map(({ name }) => name);
  const unknown = selected?.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new FlatlineError('unknown-name', `unknown project "${unknown}"${didYouMean(unknown, known)}`, {
      where: 'flag --project',
      fix: `choose from: ${someOf(known)}`,
    });
  const projects = all.filter(({ name }) => selected?.includes(name) ?? true);
  const lists = await Promise.all(projects.map((project) => refsOfProject(config, project)));
  return lists.flat().map((ref) => (cluster && ref.cluster !== 'recorded' ? { ...ref, cluster } : ref));
}

/** The thresholds of the configuration, which apply to all scenarios. */
function sharedThresholds({ thresholds, source }: Config): SharedThresholds {
  return { thresholds, source, at: [] };
}

async function refsOfProject(config: Config, project: ProjectBody): Promise<ScenarioRef[]> {
  const { cluster, thresholds } = project;
  const at = ['projects', config.projects!.indexOf(project)];
  const place = (...path: readonly (string | number)[]): string => placeOf(config.source, [...at, ...path]);
  const { scenarios = [], suite, traces = [], detectors, system, settings, network } = project;
  const lists = await Promise.all(
    scenarios.map((text, i) => scenarioPaths(text, config.folder, place('scenarios', i))),
  );
  const inSuite = suite === undefined ? [] : (await findSuite(suite)).scenarios;
  const paths = [
    ...lists.flat(),
    ...(await Promise.all(inSuite.map((name) => findScenario(name)))),
    ...traces.flatMap((text, i) => tracePaths(text, config.folder, place('traces', i))),
  ];
  const own = {
    ...project,
    detectors: detectors && parseDetectors(detectors, config.folder, place('detectors')),
    systems: wantedSystems({
      written: system,
      settings: settings && resolve(config.folder, settings),
      folder: config.folder,
      where: place('system'),
    }),
    network: network && networkIn(config.folder, network),
    imposed: [sharedThresholds(config), { thresholds, source: config.source, at }],
  };
  const context = { project: project.name, flags: ['--project', project.name, ...config.flags], own };
  return Promise.all(
    [...new Set(paths)].map(async (path) => ({
      context,
      cluster,
      written: path,
      path,
      name: cluster === 'recorded' ? traceName(path) : await scenarioName(path),
    })),
  );
}

/** Not absolute, because the scenario says where its network comes from, and is the same on every machine. */
function networkIn(folder: string, written: string): string {
  return /^azure(:|$)/i.test(written) ? written : relative('.', resolve(folder, written));
}

/** @param path of a trace */
function traceName(path: string): string {
  return oneLine(basename(path).replace(/\.fltrace(\.part)?$/, ''));
}

function tracePaths(text: string, folder: string, where: string): string[] {
  return expandGlob(text, folder, where).flatMap((path) => {
    try {
      return findTraces(path, folder);
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      const { code, message, fix } = error;
      throw new FlatlineError(code, message.includes(path) ? message : `${message}: ${path}`, { where, fix });
    }
  });
}

async function scenarioPaths(text: string, folder: string, where: string): Promise<string[]> {
  return isGlob(text) ? expandGlob(text, folder, where) : [await findScenario(text, folder, where)];
}

function isGlob(text: string): boolean {
  return /[*?[\]{}]/.test(text);
}

function expandGlob(text: string, folder: string, where?: string): string[] {
  if (!isGlob(text)) return [resolve(folder, text)];
  // sorted, because the order of files differs between file systems
  const found = globSync(text, { cwd: folder }).sort();
  if (found.length === 0)
    throw new FlatlineError('file-not-found', `no file matches ${oneLine(text)}`, { where });
  return found.map((file) => resolve(folder, file));
}

function isNamed({ name, path }: ScenarioRef, text: string | ScenarioInput): boolean {
  return typeof text === 'string' && (text === name || resolve(text) === path);
}

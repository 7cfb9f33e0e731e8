/**
 * Finds the scenarios and traces to run, either from the projects in the config file or from the names that
 * the user gives.
 */

import { existsSync, globSync, statSync } from 'node:fs';
import { basename, isAbsolute, relative, resolve, sep } from 'node:path';
import type { ClusterKind, HeartbeatOrigin, Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { formatSourceLocation } from '../../base/util/source-file.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { formatTruncatedList } from '../../base/util/text.ts';
import { parseDuration } from '../../base/util/units.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { normalizeRequestedSystems } from '../../candidates/programs/real-systems.ts';
import type { SharedThresholds } from '../../judge/scoring/checks/checks.ts';
import { readScenarioInterval } from '../../run/scenario/describe.ts';
import { listScenarioFiles } from '../../run/scenario/directory.ts';
import {
  findSuite,
  isScenarioPath,
  readScenarioName,
  referToBuiltInScenario,
  resolveScenarioPath,
  type ScenarioSuite,
  suiteHasRunOptions,
  UnknownScenarioError,
} from '../../run/scenario/find.ts';
import type { GivenScenario } from '../../run/scenario/given.ts';
import { formatScenarioTitle } from '../../run/scenario/identity.ts';
import type { ProjectContext, ScenarioOverrides } from '../../run/scenario/overrides.ts';
import { resolveTracePaths } from '../../trace/find.ts';
import type { LoadedConfig, ProjectConfig } from './config.ts';
import { rejectUnknownWarnings } from './fail-on-warnings.ts';
import { rejectUnknownScenarioNames, scenarioExists } from './known-failures.ts';
import { findShrunkOverrides } from './shrunk-overrides.ts';

/** A reference to a scenario to run or a trace to replay, before its file is loaded. */
export interface ScenarioRef {
  readonly context: ProjectContext;
  readonly cluster: HeartbeatOrigin;
  /** The place of `cluster: 'simulated'` in the config file, if the scenario's project has that setting. */
  readonly simulatedAt?: string;
  /** The name or path that the user wrote, or a scenario object passed from code. */
  readonly written: GivenScenario;
  /** The path of the scenario or trace file. Empty for a scenario object. */
  readonly path: string;
  readonly name: string;
  /** The run options that the scenario's suite sets. Flags take precedence over them. */
  readonly inSuite?: ScenarioOverrides;
  /**
   * The heartbeat intervals that override the scenario's own, such as those from `--interval`. `all` lists
   * every interval to run, and `current` is the interval that this reference runs at. Undefined without an
   * override.
   */
  readonly intervals?: { readonly all: readonly Ms[]; readonly current: Ms } | undefined;
}

/** The scenarios that the user selected, on the command line or in code. */
export interface ScenarioSelection {
  /** Scenario names, paths, or scenario objects passed from code. */
  readonly named: readonly GivenScenario[];
  readonly suite?: string | undefined;
  readonly cluster?: ClusterKind | undefined;
  /** True if `--live` was given, which also overrides a project that simulates its system. */
  readonly live?: boolean | undefined;
  readonly projects?: readonly string[] | undefined;
  /** True if `--no-config` was given. */
  readonly configless?: boolean | undefined;
  readonly interval?: readonly Ms[] | undefined;
  readonly patterns?: readonly string[] | undefined;
  readonly detectors?: ScenarioOverrides['detectors'];
  readonly systems?: ScenarioOverrides['systems'];
  /** Keeps only the scenarios whose title, such as `project › scenario`, matches this pattern. */
  readonly grep?: RegExp | undefined;
  /** Omits the scenarios whose title matches this pattern. */
  readonly grepInvert?: RegExp | undefined;
}

/**
 * Returns references to the scenarios that the user named, or to everything in the config file's projects.
 */
export async function resolveScenarioRefs(
  config: LoadedConfig | undefined,
  given: ScenarioSelection,
): Promise<ScenarioRef[]> {
  const files = await Promise.all(given.named.map((name) => expandDirectory(name, config, given)));
  const wanted = { ...given, named: files.flat().flatMap(expandScenarioGlob) };
  const { named, suite } = wanted;
  const suiteDefinition = suite === undefined ? undefined : await findSuite(suite);
  const inSuite = suiteDefinition?.scenarios ?? [];
  const baseRefs =
    suiteDefinition && suiteHasRunOptions(suiteDefinition) && !wanted.projects
      ? await resolveSuiteRefs(suiteDefinition, wanted, config)
      : config?.projects
        ? await selectRefsFromProjects(config, inSuite, wanted)
        : await resolveRefsByName(
            await pinSuiteScenarios([...named, ...inSuite], named),
            { ...wanted, cluster: wanted.cluster ?? suiteDefinition?.cluster },
            config,
          );
  const marked = baseRefs.map((ref) =>
    named.some((text) => isNamed(ref, text)) ? { ...ref, context: { ...ref.context, isNamed: true } } : ref,
  );
  const adapted = await Promise.all(marked.map((ref) => adaptShrunkRef(ref, wanted)));
  const refs = (await Promise.all(adapted.map((ref) => expandIntervals(ref, wanted.interval)))).flat();
  const matching = filterByTitle(refs, wanted);
  return matching.map((ref) => attachShortForm(ref, matching));
}

/** Throws if no scenario is left. */
function filterByTitle(refs: ScenarioRef[], { grep, grepInvert }: ScenarioSelection): ScenarioRef[] {
  const included = grep ? refs.filter((ref) => matchesTitle(ref, grep)) : refs;
  if (included.length === 0)
    throw new FlatlineError('unknown-name', `no scenario matches ${grep}`, {
      where: 'flag --grep',
      fix: `choose from: ${formatTruncatedList(refs.map(formatScenarioRefTitle))}`,
    });
  const remaining = grepInvert ? included.filter((ref) => !matchesTitle(ref, grepInvert)) : included;
  if (remaining.length > 0) return remaining;
  throw new FlatlineError('unknown-name', `${grepInvert} omits every selected scenario`, {
    where: 'flag --grep-invert',
    fix: `keep at least one of: ${formatTruncatedList(included.map(formatScenarioRefTitle))}`,
  });
}

/** Also tries the title without its heartbeat interval, so that `crash$` matches at every interval. */
function matchesTitle(ref: ScenarioRef, pattern: RegExp): boolean {
  return [ref, { ...ref, intervals: undefined }].some((form) => pattern.test(formatScenarioRefTitle(form)));
}

/** Makes a suite's short form cross-check the first selected scenario, because `--grep` may drop any. */
function attachShortForm(ref: ScenarioRef, selected: readonly ScenarioRef[]): ScenarioRef {
  const { context, name, intervals } = ref;
  if (context.repeatsSimulated === undefined || context.repeatsSimulated === name) return ref;
  const first = selected.find(
    (other) =>
      other.inSuite && !other.context.repeatsSimulated && other.intervals?.current === intervals?.current,
  );
  return first ? { ...ref, context: { ...context, repeatsSimulated: first.name } } : ref;
}

async function adaptShrunkRef(ref: ScenarioRef, flags: ScenarioSelection): Promise<ScenarioRef> {
  const { written, context, cluster } = ref;
  const shrunk = cluster !== 'recorded' && (await findShrunkOverrides(written, context.own ?? {}, flags));
  if (!shrunk) return ref;
  const { own, simulatesOwnSubject } = shrunk;
  return { ...ref, context: { ...context, own }, cluster: simulatesOwnSubject ? 'simulated' : cluster };
}

/**
 * Expands a scenario reference into one reference per heartbeat interval. A live run that only confirms a
 * simulated result gets a single interval: the scenario's own if that is listed, or else the first.
 * @param flag the intervals from `--interval` or `run()`, which override those of suites and projects
 */
async function expandIntervals(ref: ScenarioRef, flag: readonly Ms[] | undefined): Promise<ScenarioRef[]> {
  const intervals = flag ?? ref.inSuite?.interval ?? ref.context.own?.interval;
  if (intervals === undefined) return [ref];
  if (ref.cluster === 'recorded')
    throw new FlatlineError('conflicting-options', `the trace ${ref.name} has a fixed heartbeat interval`, {
      where: 'flag --interval',
      fix: 'use --project to select only projects without traces.\nTo replay a trace at a longer interval, see `flatline tune --help`.',
    });
  const at = (current: Ms): ScenarioRef => ({ ...ref, intervals: { all: intervals, current } });
  if (!ref.context.repeatsSimulated) return intervals.map(at);
  const ownInterval = await readScenarioInterval(ref.written);
  return [at(intervals.includes(ownInterval) ? ownInterval : intervals[0]!)];
}

/** Replaces a directory with its scenarios. A bare name means a directory only if it names no scenario. */
async function expandDirectory(
  named: GivenScenario,
  config: LoadedConfig | undefined,
  selection: ScenarioSelection,
): Promise<GivenScenario[]> {
  if (typeof named !== 'string' || !isDirectory(named)) return [named];
  if (!isScenarioPath(named)) {
    const inProjects = config?.projects ? await listProjectRefs(config, selection) : [];
    if (inProjects.some(({ name }) => name === named) || (await scenarioExists(named))) return [named];
  }
  return listScenarioFiles(named);
}

function isDirectory(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/**
 * Expands a glob that the shell left unexpanded, because it was quoted or the platform is Windows. An
 * existing file with that literal name takes precedence.
 */
function expandScenarioGlob(named: GivenScenario): GivenScenario[] {
  if (typeof named !== 'string' || !isScenarioPath(named) || !isGlob(named) || existsSync(named))
    return [named];
  return expandGlob(named, '.').map((path) => (isAbsolute(named) ? path : `.${sep}${relative('.', path)}`));
}

/** A live trial is compared with this many simulated ones, so its p-value can be as low as 1%. */
const SHORT_FORM_TRIALS = 99;

/**
 * Returns the scenario references for a suite that sets its own run options. If the suite sets `simulate`,
 * each scenario by default runs twice: simulated, to find the best configuration, and then live, to confirm
 * the result.
 */
async function resolveSuiteRefs(
  { scenarios, detectors, interval, budget, simulate, live, fit, references, toleratedPause }: ScenarioSuite,
  wanted: ScenarioSelection,
  config: LoadedConfig | undefined,
): Promise<ScenarioRef[]> {
  const { named, cluster } = wanted;
  const suiteOptions = {
    detectors: detectors && parseDetectorInputs(detectors, '.'),
    // Real systems and protocols send their own heartbeats, so the suite's interval does not apply.
    interval: wanted.systems || wanted.patterns ? undefined : interval,
    budget,
    fit,
    references: references && !wanted.detectors ? parseDetectorInputs(references, '.') : undefined,
  };
  const resolveInSuite = async (
    names: readonly string[],
    inSuite: ScenarioOverrides,
  ): Promise<ScenarioRef[]> => {
    const found = await resolveRefsByName(await pinSuiteScenarios(names, []), wanted, config);
    return found.map((ref) => ({ ...ref, inSuite }));
  };
  const toSimulated = (ref: ScenarioRef, trials: number | undefined): ScenarioRef => ({
    ...ref,
    cluster: 'simulated',
    inSuite: { ...ref.inSuite, trials },
  });
  const toRepeatOf = (ref: ScenarioRef, { name }: ScenarioRef): ScenarioRef => ({
    ...ref,
    context: { ...ref.context, repeatsSimulated: name },
  });
  const refs = await resolveInSuite(scenarios, { ...suiteOptions, minToleratedPause: toleratedPause });
  const simulated = refs.map((ref) => toSimulated(ref, simulate));
  const liveOptions = {
    ...suiteOptions,
    references: live?.references && parseDetectorInputs(live.references, '.'),
    isHarsher: live?.harsher,
  };
  const shortForms =
    live && (await resolveInSuite(live.scenarios, liveOptions)).map((ref) => toRepeatOf(ref, refs[0]!));
  const repeated = shortForms
    ? [...shortForms.map((ref) => toSimulated(ref, SHORT_FORM_TRIALS)), ...shortForms]
    : refs.map((ref) => toRepeatOf(ref, ref));
  const others = named.filter((name) => !scenarios.some((suiteScenario) => suiteScenario === name));
  return [
    ...(others.length > 0 ? await resolveRefsByName(others, wanted, config) : []),
    ...(cluster === 'simulated'
      ? simulated
      : cluster === undefined && simulate !== undefined
        ? [...simulated, ...repeated]
        : refs),
  ];
}

/**
 * Looks up the selected scenarios in the projects. A scenario that is in no project runs on its own, unless
 * `--project` is given.
 */
async function selectRefsFromProjects(
  config: LoadedConfig,
  inSuite: readonly string[],
  wanted: ScenarioSelection,
): Promise<ScenarioRef[]> {
  const { named, projects, suite } = wanted;
  const projectRefs = await listProjectRefs(config, wanted);
  if (named.length + inSuite.length === 0) return projectRefs;
  const knownNames = [...new Set(projectRefs.map(({ name }) => name))];
  const findRefs = (text: GivenScenario): ScenarioRef[] => {
    const refs = projectRefs.filter((ref) => isNamed(ref, text));
    // If a scenario is in both a live and a simulated project, `--simulate` selects only the simulated
    // project.
    const inWantedCluster = refs.filter(({ context }) => {
      const project = config.projects?.find(({ name }) => name === context.project);
      return project?.cluster === wanted.cluster;
    });
    return inWantedCluster.length > 0 ? inWantedCluster : refs;
  };
  const others = [...named, ...inSuite].filter((text) => findRefs(text).length === 0);
  for (const name of others) {
    const hint = typeof name === 'string' ? didYouMean(name, knownNames) : '';
    const isTypo = hint !== '' && !(await scenarioExists(name as string));
    if (!named.includes(name) || !(projects || isTypo)) continue;
    throw new UnknownScenarioError(
      String(name),
      `no project contains the scenario "${String(name)}"${hint}`,
      {
        fix: `choose from: ${formatTruncatedList(knownNames)}`,
      },
    );
  }
  const selected = [
    ...[...named, ...inSuite].flatMap(findRefs),
    ...(projects || others.length === 0
      ? []
      : await resolveRefsByName(await pinSuiteScenarios(others, named), wanted, config)),
  ];
  if (selected.length > 0) return [...new Set(selected)];
  throw new FlatlineError('unknown-name', `no project contains a scenario from the suite ${suite}`, {
    where: 'flag --suite',
    fix: `choose from: ${formatTruncatedList(knownNames)}`,
  });
}

/**
 * Makes the scenarios that come from a suite refer to the built-in files, so that a suite is the same
 * everywhere. A scenario that the user also named keeps its usual meaning.
 */
function pinSuiteScenarios(
  scenarios: ScenarioSelection['named'],
  named: ScenarioSelection['named'],
): Promise<GivenScenario[]> {
  return Promise.all(
    scenarios.map(async (scenario) =>
      typeof scenario !== 'string' || named.includes(scenario) ? scenario : referToBuiltInScenario(scenario),
    ),
  );
}

export function formatScenarioRefTitle({ name, context, cluster, intervals }: ScenarioRef): string {
  const swept = intervals && intervals.all.length > 1 ? intervals.current : undefined;
  return formatScenarioTitle(name, context.project, swept) + (context.repeatsSimulated ? `, ${cluster}` : '');
}

async function resolveRefsByName(
  names: readonly GivenScenario[],
  { cluster = 'live', projects, configless }: ScenarioSelection,
  config: LoadedConfig | undefined,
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
        'try `flatline run crash` or `flatline run --fault loss:2%`, or see `flatline list scenarios`.',
        'Put scenario names before any flags.',
        'With no scenario, `run` uses the projects in flatline.config.ts.',
      ].join('\n'),
    });
  const flags = configless ? ['--no-config'] : (config?.flags ?? []);
  const configOptions = config && { imposed: [sharedThresholds(config)] };
  return Promise.all(
    [...new Set(names)].map(async (written) => {
      const path = typeof written === 'string' ? await resolveScenarioPath(written) : '';
      const context = { flags, ...(configOptions && { own: configOptions }) };
      return { context, cluster, written, path, name: await readScenarioName(path || written) };
    }),
  );
}

/** Returns the scenarios and traces of the selected projects, or of all projects if none is selected. */
async function listProjectRefs(
  config: LoadedConfig,
  { projects: selected, cluster, live }: ScenarioSelection,
): Promise<ScenarioRef[]> {
  const allProjects = config.projects!;
  const projectNames = allProjects.map(({ name }) => name);
  const unknown = selected?.find((name) => !projectNames.includes(name));
  if (unknown !== undefined)
    throw new FlatlineError(
      'unknown-name',
      `unknown project "${unknown}"${didYouMean(unknown, projectNames)}`,
      {
        where: 'flag --project',
        fix: `choose from: ${formatTruncatedList(projectNames)}`,
      },
    );
  const projects = allProjects.filter(({ name }) => selected?.includes(name) ?? true);
  const lists = await Promise.all(projects.map((project) => resolveProjectRefs(config, project)));
  return lists.flat().map((ref) => {
    if (live && ref.context.own?.systems) return { ...ref, cluster: 'real' };
    // `--system` alone replaces the system of a project, but not the choice to simulate it.
    const simulatesSystem = ref.cluster === 'simulated' && ref.context.own?.systems !== undefined;
    return cluster && ref.cluster !== 'recorded' && !simulatesSystem ? { ...ref, cluster } : ref;
  });
}

/** Returns the top-level thresholds of the config file, which apply to all scenarios. */
function sharedThresholds({ thresholds, source }: LoadedConfig): SharedThresholds {
  return { thresholds, source, at: [] };
}

async function resolveProjectRefs(config: LoadedConfig, project: ProjectConfig): Promise<ScenarioRef[]> {
  const { cluster, thresholds } = project;
  const at = ['projects', config.projects!.indexOf(project)];
  const place = (...path: readonly (string | number)[]): string =>
    formatSourceLocation(config.source, [...at, ...path]);
  const { scenarios = [], suite, traces = [], detectors, system, settings, network } = project;
  const lists = await Promise.all(
    scenarios.map((text, i) => scenarioPaths(text, config.folder, place('scenarios', i))),
  );
  const paths = [
    ...lists.flat(),
    ...(suite === undefined ? [] : await listSuitePaths(suite)),
    ...traces.flatMap((text, i) => tracePaths(text, config.folder, place('traces', i))),
  ];
  const projectOptions = {
    ...project,
    detectors: detectors && parseDetectorInputs(detectors, config.folder, place('detectors')),
    systems: normalizeRequestedSystems({
      written: system,
      settings: settings && resolve(config.folder, settings),
      folder: config.folder,
      where: place('system'),
    }),
    network: network && resolveNetworkPath(config.folder, network),
    imposed: [sharedThresholds(config), { thresholds, source: config.source, at }],
  };
  const context = {
    project: project.name,
    flags: ['--project', project.name, ...config.flags],
    own: projectOptions,
  };
  const refs = await Promise.all(
    [...new Set(paths)].map(async (path) => ({
      context: { ...context, isNamed: lists.flat().includes(path) },
      cluster,
      ...(cluster === 'simulated' && { simulatedAt: place('cluster') }),
      written: path,
      path,
      name: cluster === 'recorded' ? traceName(path) : await readScenarioName(path),
    })),
  );
  await rejectUnknownScenarioNames(project.knownFailures ?? [], refs, place('knownFailures'));
  await rejectUnknownWarnings(project.failOnWarnings ?? [], refs, place('failOnWarnings'));
  return [
    ...refs,
    ...(await resolveSituationRefs(config, project, context, place('situations', 'detectors'))),
  ];
}

async function listSuitePaths(suite: string): Promise<string[]> {
  const { scenarios } = await findSuite(suite);
  return Promise.all(scenarios.map(async (name) => resolveScenarioPath(await referToBuiltInScenario(name))));
}

/** The limits and lengths of a project are meant for its own network, so its situations get none of them. */
async function resolveSituationRefs(
  { folder }: LoadedConfig,
  { situations }: ProjectConfig,
  ofProject: ProjectContext,
  where: string,
): Promise<ScenarioRef[]> {
  if (!situations) return [];
  const { detectors, interval, timeout } = situations;
  const own = { detectors: parseDetectorInputs(detectors, folder, where), interval };
  const context = { ...ofProject, own, fixedTimeout: timeout };
  return Promise.all(
    (await listSuitePaths('situations')).map(async (path) => ({
      context,
      cluster: 'simulated' as const,
      written: path,
      path,
      name: await readScenarioName(path),
    })),
  );
}

/**
 * Converts a project's `network` path from relative to the config file to relative to the working directory.
 * An absolute path would not do, because the path becomes part of the scenario, which must be identical on
 * every machine.
 */
function resolveNetworkPath(folder: string, written: string): string {
  const isPath = !/^azure(:|$)/i.test(written) && parseDuration(written) === undefined;
  return isPath ? relative('.', resolve(folder, written)) : written;
}

/** Derives the name of a trace from its path. */
function traceName(path: string): string {
  return escapeToSingleLine(basename(path).replace(/\.fltrace(\.part)?$/, ''));
}

function tracePaths(text: string, folder: string, where: string): string[] {
  return expandGlob(text, folder, where).flatMap((path) => {
    try {
      return resolveTracePaths(path, folder);
    } catch (error) {
      if (!(error instanceof FlatlineError)) throw error;
      const { code, message, fix } = error;
      throw new FlatlineError(code, message.includes(path) ? message : `${message}: ${path}`, { where, fix });
    }
  });
}

async function scenarioPaths(text: string, folder: string, where: string): Promise<string[]> {
  if (isGlob(text)) return expandGlob(text, folder, where);
  const path = await resolveScenarioPath(text, folder, where);
  return isDirectory(path) ? listScenarioFiles(path, where) : [path];
}

function isGlob(text: string): boolean {
  return /[*?[\]{}]/.test(text);
}

function expandGlob(text: string, folder: string, where?: string): string[] {
  if (!isGlob(text)) return [resolve(folder, text)];
  // Sort the matches, because file systems list files in different orders.
  const files = globSync(text, { cwd: folder }).sort();
  if (files.length === 0)
    throw new FlatlineError('file-not-found', `no file matches ${escapeToSingleLine(text)}`, { where });
  return files.map((file) => resolve(folder, file));
}

function isNamed({ name, path }: ScenarioRef, text: GivenScenario): boolean {
  return typeof text === 'string' && (text === name || resolve(text) === path);
}

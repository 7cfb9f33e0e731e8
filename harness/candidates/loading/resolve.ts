/** Resolves the detector names and parameters from scenarios and flags into candidates. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { detectors } from '../../../detectors/index.ts';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { type DetectorDefinition, type DetectorSettings, withWrapperParams } from '../../base/detector.ts';
import type { Candidate, WrittenParams } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { type ErrorDetails, FlatlineError } from '../../base/util/errors.ts';
import { importUserDefinition } from '../../base/util/modules.ts';
import { toScenarioParamSyntax } from '../../base/util/params.ts';
import { formatDetectorFlagProblem, type ValidationProblem } from '../../base/util/problems.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { formatProblemList } from '../../base/util/text.ts';
import { adviseOnUnknownSetting } from '../../catalogue/systems/index.ts';
import { createCandidate, type FoundDetector, smokeTestDetector } from './create.ts';
import { formatConfigurationLabel, formatWrittenParams, toWrittenParams } from './label.ts';
import {
  type CandidateSpec,
  countConfigurations,
  describeExcessConfigurations,
  detectorPresets,
  EXCESS_CONFIGURATIONS_FIX,
  expandDetectorPreset,
  expandParameterGrid,
  SYSTEM_MODEL_PREFIX,
} from './lineups.ts';
import { isDetectorDefinition, loadDetector, registerObjectDetector } from './load.ts';
import { DETECTOR_FLAG_ERROR_LOCATION, parseCandidateSpec } from './parse.ts';
import {
  assignBareValues,
  findBareValueProblem,
  inlineIntervalMultiples,
  type OwnInterval,
  splitOwnInterval,
} from './shorthands.ts';
import {
  expandSystemModelSpecs,
  type ModelRun,
  type SystemCandidate,
  type WrittenSystem,
} from './systems.ts';

interface Resolved {
  readonly candidates: Candidate[];
  /** For each spec, the labels of the rows that it adds. */
  readonly labels: readonly (readonly string[])[];
  /** Validation problems, each with its path in the scenario. */
  readonly problems: ValidationProblem[];
}

/**
 * Creates every candidate that the specs describe.
 * @param swept All heartbeat intervals of a sweep, which presets use to choose their timeouts.
 * @param run The run in which the models of systems take part. Without one, they are scaled to `interval`.
 * @param smokeTest Throws if a detector does not work.
 */
export async function resolveCandidates(
  specs: readonly CandidateSpec[],
  interval: Ms,
  folder: string,
  swept?: readonly Ms[],
  run?: ModelRun,
  smokeTest: typeof smokeTestDetector = smokeTestDetector,
): Promise<Resolved> {
  const excess = describeExcessConfigurations(countConfigurations(specs));
  if (excess)
    return {
      candidates: [],
      labels: specs.map(() => []),
      problems: [{ path: ['detectors'], message: excess, fix: EXCESS_CONFIGURATIONS_FIX }],
    };
  const problems = specs.flatMap(findDuplicateParams);
  const expanded = specs.flatMap((spec, i) =>
    expandDetectorPreset(spec, interval, swept).map((written) => ({ i, written })),
  );
  const resolved: ResolvedSpec[] = [];
  for (const { i, written } of expanded) {
    const isSystem = !written.definition && written.use.startsWith(SYSTEM_MODEL_PREFIX);
    const named = isSystem
      ? await expandSystemModelSpecs(written, interval, folder, run)
      : [{ written, spec: written }];
    for (const expansion of 'message' in named ? [named] : named) {
      const found = 'message' in expansion ? expansion : await findDetector(expansion.spec, folder);
      if ('message' in expansion || 'message' in found) {
        const { message, key, error } = found as { message: string; key?: string; error?: ErrorDetails };
        const path = ['detectors', i, ...(key ? ['with', key] : ['use'])];
        problems.push({ path, message, ...(error && { error }) });
        continue;
      }
      const message = findBareValueProblem(expansion.spec, found.definition);
      if (message !== undefined) {
        problems.push({ path: ['detectors', i], message });
        continue;
      }
      resolved.push({
        ...expansion,
        i,
        found,
        written: assignBareValues(expansion.written, found.definition),
        spec: assignBareValues(expansion.spec, found.definition),
      });
    }
  }
  const listed: LabelledSpecItem<Candidate>[] = [];
  const labels = specs.map((): string[] => []);
  for (const resolvedSpec of resolved) {
    const { i, written, spec, found, system, settings, model } = resolvedSpec;
    const name = getLabelName(resolvedSpec, resolved);
    for (const params of expandParameterGrid(spec)) {
      const writtenParams = { ...system?.settings, ...selectWrittenParams(resolvedSpec, params) };
      const label = formatConfigurationLabel(name, writtenParams);
      labels[i]!.push(label);
      const report = ({ path, key, message: why }: ValidationProblem): void => {
        // For the model of a system, the error lists the system's settings. Users know those, but not the
        // parameters of the underlying detector.
        const message =
          system && settings && key !== undefined ? formatUnknownSetting(key, system.name, settings) : why;
        const place = ['detectors', i, ...getParamPath(spec, key ?? path[0])];
        if (key !== undefined) problems.push({ path: place.slice(0, -1), key, message });
        else if (path.length === 0 && isFilePath(written.use))
          problems.push({ path: place, message, fix: suggestDetectorCheck(written.use, params) });
        else problems.push({ path: place, message });
      };
      const own: OwnInterval = system
        ? { params }
        : splitOwnInterval(params, found.definition, run !== undefined);
      if ('problem' in own) {
        report({ path: ['interval'], message: own.problem });
        continue;
      }
      const ownInterval = own.interval ?? model?.interval ?? interval;
      const absolute = inlineIntervalMultiples(own.params, found.definition, ownInterval);
      const create = (test: typeof smokeTest): Candidate | undefined =>
        createCandidate(found, label, absolute, ownInterval, report, test);
      const candidate =
        found.definition.monitor && smokeTest === smokeTestDetector
          ? await createTimerOwner(create, found.definition, ownInterval, run?.hosting)
          : create(smokeTest);
      if (!candidate) continue;
      const item: Candidate = {
        ...candidate,
        writtenParams,
        ...(system && { modelledSystem: system.name }),
        ...(own.interval !== undefined && { interval: own.interval }),
        ...model,
      };
      listed.push({ label, spec: written, item });
    }
  }
  const { items: candidates, duplicate } = dedupeByLabel(listed);
  if (duplicate) {
    const rename = specs.some(({ definition }) => definition) ? ': give one of them another `name`' : '';
    problems.push({ path: ['detectors'], message: `"${duplicate}" is listed twice${rename}` });
  }
  // Presets overlap, so only now is their number of configurations known.
  const message = describeExcessConfigurations(candidates.length);
  if (message) problems.push({ path: ['detectors'], message, fix: EXCESS_CONFIGURATIONS_FIX });
  return { candidates, labels, problems };
}

/** Creates the candidate of a monitor or an observer, which has trials of its own unless a replay can follow it. */
async function createTimerOwner(
  create: (smokeTest: typeof smokeTestDetector) => Candidate | undefined,
  definition: DetectorDefinition,
  interval: Ms,
  hosting: ModelRun['hosting'],
): Promise<Candidate | undefined> {
  const parsed = create(() => undefined);
  if (!parsed) return undefined;
  const { hostIfNeeded } = await import('../observers/candidate.ts');
  return (await hostIfNeeded(parsed, definition, interval, hosting)) ?? create(smokeTestDetector);
}

/** Returns the fix for a detector file that fails the smoke test. */
function suggestDetectorCheck(file: string, params: Record<string, unknown>): string {
  const assignments = formatWrittenParams(toWrittenParams(params)).join(',');
  const argument = quoteShellArgument(assignments ? `${file}:${assignments}` : file);
  return `run \`flatline detectors check ${argument}\` to see the input that causes this, and how to fix it`;
}

/** An item with its label and the spec that it came from. */
export interface LabelledSpecItem<T> {
  readonly label: string;
  readonly spec: CandidateSpec;
  readonly item: T;
}

/**
 * Removes items with duplicate labels, which occur if a preset contains a detector that the user also lists.
 * `duplicate` is the first label that the user listed twice.
 */
export function dedupeByLabel<T>(listed: readonly LabelledSpecItem<T>[]): {
  items: T[];
  duplicate: string | undefined;
} {
  const named = listed.filter(({ spec }) => spec.implied === undefined).map(({ label }) => label);
  return {
    items: [...new Map(listed.map(({ label, item }) => [label, item])).values()],
    duplicate: named.find((label, i) => named.indexOf(label) !== i),
  };
}

interface ResolvedSpec {
  /**
   * The position of the entry in the user's list of detectors. One entry, such as a preset, can expand to
   * several detectors.
   */
  readonly i: number;
  readonly written: CandidateSpec;
  /** The spec to run. For a system, it has the detector and the parameters of the system's model. */
  readonly spec: CandidateSpec;
  readonly system?: WrittenSystem;
  readonly settings?: readonly string[];
  readonly model?: SystemCandidate['model'];
  readonly found: FoundDetector;
}

function formatUnknownSetting(name: string, systemName: string, known: readonly string[]): string {
  const advice = adviseOnUnknownSetting(systemName, name);
  if (advice) return `unknown parameter "${name}"; ${advice}`;
  return `unknown parameter "${name}"${didYouMean(name, known) || ` (known: ${known.join(', ')})`}`;
}

/**
 * Returns the name with which a configuration's label starts, such as `phi`. The model of a system is named
 * after the system. If detectors in different files have the same name, their paths are used instead.
 */
function getLabelName({ spec, system, found }: ResolvedSpec, allSpecs: readonly ResolvedSpec[]): string {
  const { definition, file } = found;
  const isShared = allSpecs.some(
    (other) => other.found.definition.name === definition.name && other.found.file !== file,
  );
  return system?.labelName ?? (file !== undefined && isShared ? spec.use : definition.name);
}

/**
 * Returns the parameters that a label shows: those that the user wrote and those that a preset changes from
 * the default. Parameters implied by a system's name are omitted.
 */
function selectWrittenParams(
  { written, found }: ResolvedSpec,
  params: Record<string, unknown>,
): WrittenParams {
  const { shape } = found.definition.params;
  const shown = Object.entries(params)
    .filter(([param]) => param in written.with || param in written.grid)
    .filter(([param, value]) => !written.implied?.includes(param) || !isDefault(shape[param], value));
  return toWrittenParams(Object.fromEntries(shown));
}

function isDefault(type: z.core.$ZodType | undefined, value: unknown): boolean {
  if (!type) return false;
  const parsedValue = z.safeParse(type, value);
  const parsedDefault = z.safeParse(type, undefined);
  return (
    parsedValue.success && parsedDefault.success && isDeepStrictEqual(parsedValue.data, parsedDefault.data)
  );
}

/** Reports the parameters that appear in both `with` and `grid`. */
function findDuplicateParams({ with: fixed, grid }: CandidateSpec, i: number): ValidationProblem[] {
  return Object.keys(grid)
    .filter((key) => key in fixed)
    .map((key) => ({
      path: ['detectors', i, 'grid'],
      key,
      message: `"${key}" is in both \`with\` and \`grid\`: remove one of them`,
    }));
}

/** Returns whether a `use` value is a file path rather than the name of a built-in detector or a system. */
export function isFilePath(use: string): boolean {
  return !use.startsWith(SYSTEM_MODEL_PREFIX) && /[./\\]/.test(use);
}

async function findDetector(
  { use, definition: given }: CandidateSpec,
  folder: string,
): Promise<FoundDetector | { message: string; error?: ErrorDetails }> {
  if (given) {
    const file = registerObjectDetector(given);
    return { definition: await loadDetector({ detector: use, file }), file };
  }
  if (Object.hasOwn(detectors, use)) return { definition: await loadDetector({ detector: use }) };
  if (!isFilePath(use)) {
    const builtIn = Object.keys(detectors);
    const names = Object.keys(detectorPresets);
    const hint = didYouMean(/timeout/i.test(use) ? 'fixed' : use, [...builtIn, ...names]);
    return {
      message: `unknown detector "${use}"${hint} (see flatline list detectors; presets: ${names.join(', ')}; for a file, pass its path: ./${use}.ts)`,
    };
  }
  // A saved scenario names its detector as the command did, wherever the file is moved to.
  const file = [resolve(folder, use), resolve(use)].find((path) => existsSync(path)) ?? resolve(folder, use);
  const found = await importUserDefinition(use, file, {
    kind: 'detector',
    helper: 'defineDetector',
    isValid: isDetectorDefinition,
    load: () => loadDetector({ detector: use, file }),
    instead: (value) =>
      'model' in value ? `this is a system: write ${SYSTEM_MODEL_PREFIX}${use}` : undefined,
  });
  return 'message' in found ? found : { definition: found.value, file };
}

/**
 * Throws if one of the problems is a detector file that is missing or cannot be loaded.
 * @param where The flag or config key that names the file.
 */
export function rejectUnloadableDetectorFiles(problems: readonly ValidationProblem[], where: string): void {
  const error = problems.find((problem) => problem.error)?.error;
  if (error) throw FlatlineError.from({ where, ...error });
}

function getParamPath(spec: CandidateSpec, key: string | number | undefined): (string | number)[] {
  if (key === undefined) return [];
  return [key in spec.grid ? 'grid' : 'with', key];
}

/**
 * A detector: a string such as `phi:threshold=3` or `./max-gap.ts`, an object from `defineDetector()`, or the
 * result of its `with()`.
 */
export type DetectorInput = keyof typeof detectors | (string & {}) | DetectorDefinition | DetectorSettings;

/**
 * The detectors that the user requested with a flag, the config file or the API, parsed but not yet loaded.
 */
export interface ParsedDetectors {
  readonly uses: readonly CandidateSpec[];
  /** The detectors as the user wrote them, for messages and for rerunning them. */
  readonly written: readonly string[];
  /** The directory against which paths to detector files are resolved. */
  readonly folder: string;
  /** The flag or config key that named the detectors, for error messages. */
  readonly where: string;
  /** Replaces the smoke test, for a caller that reports a broken detector itself. */
  readonly smokeTest?: typeof smokeTestDetector;
}

export function parseDetectorInputs(
  given: readonly DetectorInput[],
  folder: string,
  where: string = DETECTOR_FLAG_ERROR_LOCATION,
): ParsedDetectors {
  const uses = given.map((input) => toCandidateSpec(input, where));
  const written = given.map((input, i) => (typeof input === 'string' ? input : uses[i]!.use));
  return { uses, written, folder, where };
}

function toCandidateSpec(given: DetectorInput, where: string): CandidateSpec {
  if (typeof given === 'string') return parseCandidateSpec(given, where);
  const { detector: definition, params } = 'create' in given ? { detector: given, params: {} } : given;
  const { params: schema } = withWrapperParams(definition, detectorWrappers);
  if (definition.name)
    return { use: definition.name, with: toScenarioParamSyntax(schema, params), grid: {}, definition };
  throw new FlatlineError('missing-value', 'a detector that is passed as an object needs a name', {
    where,
    fix: "add one, such as defineDetector({ name: 'max-gap', … }), or pass the path of its file",
  });
}

/**
 * Resolves parsed detectors into candidates. Throws the load error if a detector file is broken, or else one
 * error that lists all problems.
 */
export async function resolveCandidatesOrThrow(
  { uses, written, folder, where, smokeTest }: ParsedDetectors,
  interval: Ms,
  swept?: readonly Ms[],
  run?: ModelRun,
): Promise<Candidate[]> {
  const { candidates, problems } = await resolveCandidates(uses, interval, folder, swept, run, smokeTest);
  if (problems.length === 0) return candidates;
  rejectUnloadableDetectorFiles(problems, where);
  // A problem with a parameter means that the detector exists, so `flatline explain` can describe it.
  const existingNames = problems.flatMap(({ path: [, i, key] }) =>
    typeof i === 'number' && (key === 'with' || key === 'grid') ? [uses[i]!.use] : [],
  );
  const filePaths = problems.flatMap(({ path: [, i] }) =>
    typeof i === 'number' && isFilePath(uses[i]!.use) ? [quoteShellArgument(uses[i]!.use)] : [],
  );
  const see = [
    // To `explain`, a bare `missed` is the metric.
    ...existingNames.map(
      (name) => `explain ${name === 'missed' ? 'detector:missed' : quoteShellArgument(name)}`,
    ),
    ...filePaths.map((name) => `detectors check ${name}`),
    'list detectors, flatline list systems',
  ];
  const reference = `see \`flatline ${see[0]}\``;
  const [, index, , param] = problems[0]!.path;
  const example = typeof index === 'number' ? formatDefaultAsExample(uses[index]!, param) : undefined;
  const advice = example === undefined ? reference : `write it like ${example} (${reference})`;
  throw new FlatlineError(
    'invalid-value',
    formatProblemList(problems.map((problem) => formatDetectorFlagProblem(problem, written))),
    { where, fix: problems.find(({ fix }) => fix)?.fix ?? advice },
  );
}

/** Returns a built-in detector with the default of one parameter, such as `phi:threshold=8`, if it has one. */
function formatDefaultAsExample(
  { use: name, with: given }: CandidateSpec,
  param: PropertyKey | undefined,
): string | undefined {
  if (!Object.hasOwn(detectors, name) || typeof param !== 'string') return undefined;
  const { params: schema } = detectors[name]!;
  const type = schema.shape[param];
  const value = type && z.safeParse(type, undefined).data;
  if (value === undefined) return undefined;
  // The default is no example if the other parameters rule it out.
  const written = toScenarioParamSyntax(schema, { [param]: value });
  if (!schema.safeParse({ ...given, ...written }).success) return undefined;
  const params = toWrittenParams(written);
  return `${name}:${formatWrittenParams(params).join(',')}`;
}

/**
 * Resolves an argument such as `phi:threshold=8` to one candidate. Throws if the argument expands to several.
 */
export async function resolveCandidateByName(name: string, interval: Ms, where: string): Promise<Candidate> {
  const [candidate, another] = await resolveCandidatesByName([name], interval, where);
  if (!another) return candidate!;
  throw new FlatlineError('invalid-value', `"${name}" is a preset of several detectors`, {
    where,
    fix: 'name a single detector',
  });
}

/**
 * Resolves arguments such as `phi:threshold=8` to candidates, with paths relative to the working directory.
 */
export async function resolveCandidatesByName(
  names: readonly string[],
  interval: Ms,
  where: string,
  run?: ModelRun,
): Promise<Candidate[]> {
  const parsed = parseDetectorInputs(names, process.cwd(), where);
  return resolveCandidatesOrThrow(parsed, interval, undefined, run);
}

/**
 * Manages a run's files on disk: the directory `<out>/runs/<id>/` with its manifest, traces and result, and
 * the link `<out>/latest`.
 */

import { randomBytes } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import * as z from 'zod';
import type { Candidate } from '../base/model/candidate.ts';
import type { ScenarioChecks } from '../base/model/checks.ts';
import type { ClusterKind } from '../base/model/cluster.ts';
import type { PlannedScenario, Shard, SkippedRow } from '../base/model/planned-scenario.ts';
import {
  getReportedOrigin,
  pickScenarioIdentity,
  type ScenarioIdentity,
} from '../base/model/scenario-identity.ts';
import { isLink, replaceOrRemoveLink } from '../base/platform/links.ts';
import { acquireProcessLock, releaseProcessLock, removeProcessLock } from '../base/platform/process-lock.ts';
import { quoteShellArgument } from '../base/platform/quoting.ts';
import type { InconclusivePolicy } from '../base/result/checks.ts';
import type { SkippedScenario } from '../base/result.ts';
import { FlatlineError, getErrorMessage, writeFailedError } from '../base/util/errors.ts';
import { ensureFolder, writeFilesAtomically } from '../base/util/files.ts';
import { formatDateIso } from '../base/util/format-time.ts';
import { hashFile, hashJson } from '../base/util/hash.ts';
import {
  flatlineCommandPrefix,
  flatlineVersion,
  getMachineInfo,
  type MachineInfo,
} from '../base/util/host.ts';
import { formatKeyPath, formatSchemaIssue } from '../base/util/problems.ts';
import { toStoredCandidate } from './stored-candidate.ts';

export interface RunFolder {
  readonly id: string;
  readonly folder: string;
}

/**
 * Creates the directory of a new run, which is in progress until `markRunFinished`, `releaseRunFolder` or the
 * end of this process.
 * @param name replaces the generated id; validate it with `checkRunName` first
 */
export function createRunFolder(out: string, now: Date, name: string | undefined): RunFolder {
  const id = name ?? generateRunId(now);
  const folder = resolve(out, 'runs', id);
  try {
    ensureFolder(resolve(folder, '..'));
    // This call is not recursive, so it fails if another run has just taken the name.
    mkdirSync(folder);
    writeFileSync(join(folder, RUNNING_MARKER_FILE), '');
    ensureFolder(join(folder, 'traces'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') throw nameTakenError(id, folder);
    const fix = 'choose another directory with --out';
    throw writeFailedError('cannot create the run directory', error, folder, fix);
  }
  acquireProcessLock(join(folder, RUNNING_MARKER_FILE));
  return { id, folder };
}

/** Ends this process's work on a run. Unless the run was marked as finished, it then counts as killed. */
export function releaseRunFolder({ folder }: RunFolder): void {
  releaseProcessLock(join(folder, RUNNING_MARKER_FILE));
}

/**
 * Generates a run id that sorts by time. A random suffix distinguishes runs that start in the same second.
 */
function generateRunId(now: Date): string {
  const time = formatDateIso(now).replaceAll(':', '').replace('T', '-');
  return `${time}-${randomBytes(2).toString('hex')}`;
}

const AUTOMATIC_ID = /^\d{4}-\d\d-\d\d-\d{6}-[0-9a-f]{4}$/;

/** Throws if a run name is malformed, reserved or already taken. Call it before the run starts, not after. */
export function checkRunName(name: string, out: string): void {
  const isPlain = /^\w([\w.-]{0,98}\w)?$/.test(name);
  if (!isPlain || name.toLowerCase() === 'latest' || AUTOMATIC_ID.test(name)) {
    const reason = isPlain ? 'flatline reserves names of this form' : 'use only letters, digits, -, _ and .';
    throw new FlatlineError('invalid-value', `invalid run name "${name}": ${reason}`, {
      where: 'flag --name',
      fix: 'choose a name such as nightly or v1.2',
    });
  }
  const folder = resolve(out, 'runs', name);
  if (existsSync(folder)) throw nameTakenError(name, folder);
}

function nameTakenError(name: string, folder: string): FlatlineError {
  return new FlatlineError('file-exists', `a run named ${name} already exists`, {
    where: folder,
    fix: 'choose another --name, or delete that directory',
  });
}

/** Marks the directory of a run that is in progress or was killed. The run's process holds a lock on it. */
export const RUNNING_MARKER_FILE = 'running';

/**
 * Returns the id of the run that started last, even if it is still in progress. In contrast, `latest` is the
 * run that ended last.
 */
export function findNewestRunId(out: string): string | undefined {
  const runs = resolve(out, 'runs');
  if (!existsSync(runs)) return undefined;
  const started = readdirSync(runs).flatMap((id) => {
    try {
      return [{ id, at: Date.parse(readManifest(join(runs, id)).startedAt) }];
    } catch {
      // Skip a run that another version of flatline wrote, or that was just deleted.
      return [];
    }
  });
  return started.sort((a, b) => b.at - a.at)[0]?.id;
}

/** The subdirectory that holds the scores of finished scenarios until the run has a result. */
export const SCORES_FOLDER = 'scores';

/** The file that holds the ID of the latest run where no link can be made. */
const LATEST_ID_FILE = 'latest.txt';

/** Marks a run as complete: removes its temporary files, and makes it the latest run. */
export function markRunFinished(run: RunFolder): void {
  rmSync(join(run.folder, SCORES_FOLDER), { recursive: true, force: true });
  removeProcessLock(join(run.folder, RUNNING_MARKER_FILE));
  const out = resolve(run.folder, '..', '..');
  if (replaceOrRemoveLink(resolve(run.folder), join(out, 'latest')))
    rmSync(join(out, LATEST_ID_FILE), { force: true });
  else writeFilesAtomically(out, { [LATEST_ID_FILE]: `${run.id}\n` });
}

/** The number of old runs to keep on disk. */
export type RunRetention = number | 'all';

export const DEFAULT_RUNS_TO_KEEP = 20;

/**
 * Deletes all but the most recent runs, and returns the deleted ids. Simulated and live runs are counted
 * separately, because a simulation takes seconds and a live run may have taken a night. Never deletes named
 * runs, runs that are in progress or were killed, or directories that contain other files.
 */
export function removeOldRuns({ id, folder }: RunFolder, keep: RunRetention): string[] {
  if (keep === 'all') return [];
  const runs = resolve(folder, '..');
  const protectedIds = [id, readLatestRunId(resolve(runs, '..'))];
  const ended = readdirSync(runs, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && AUTOMATIC_ID.test(entry.name))
    // Sort by end time, because a long run may have started before many short runs.
    .flatMap(({ name }) => {
      const end = readEndTime(join(runs, name));
      return end === undefined ? [] : [{ name, end, live: isLiveRun(join(runs, name)) }];
    })
    .sort((a, b) => b.end - a.end);
  const expiredLive = ended.filter((run) => run.live).slice(keep);
  const expiredSimulated = ended.filter((run) => !run.live).slice(keep);
  return [...expiredLive, ...expiredSimulated]
    .map(({ name }) => name)
    .filter((name) => !protectedIds.includes(name) && tryRemove(join(runs, name)));
}

function isLiveRun(folder: string): boolean {
  try {
    return readManifest(folder).scenarios.some((scenario) => getReportedOrigin(scenario) !== 'simulated');
  } catch {
    // Another version of flatline wrote the manifest, so assume that the run was live.
    return true;
  }
}

function readLatestRunId(out: string): string | undefined {
  try {
    return basename(realpathSync(join(out, 'latest')));
  } catch {
    return undefined;
  }
}

/** Matches the files that flatline itself leaves in the directory of a finished run. */
const FLATLINE_FILES =
  /^(run\.json|result\.json|report\.html|summary\.md|metrics\.csv|overhead\.(json|csv)|junit\.xml|[^/]+\.svg|timeline\.html|traces(\/[^/]+\.fltrace)?|event-logs(\/[^/]+\.jsonl)?)$/;

/**
 * Returns when a run ended, in ms since 1970. Returns undefined if the run has not ended, or if its directory
 * contains files that flatline did not write.
 */
function readEndTime(folder: string): number | undefined {
  try {
    const files = readdirSync(folder, { recursive: true }).map((path) => String(path).replaceAll('\\', '/'));
    if (!files.includes(MANIFEST_FILE)) return undefined;
    const finishedAt = statSync(join(folder, 'result.json')).mtimeMs;
    const isUneditedScenario = (path: string): boolean =>
      path === SAVED_SCENARIO_FILE && readModifiedTime(join(folder, path)) <= finishedAt;
    const others = files.filter((path) => !FLATLINE_FILES.test(path) && !isUneditedScenario(path));
    const { reports = [] } = others.length > 0 ? readManifest(folder) : {};
    if (!others.every((path) => reports.includes(path))) return undefined;
    return finishedAt;
  } catch {
    // The run has no result, or another process has just deleted it.
    return undefined;
  }
}

/** Returns whether a file name in a run directory is reserved, because later commands read that file. */
export function isReservedRunFile(name: string): boolean {
  return /^(run\.json|result\.json|running|(traces|scores|event-logs)(\/.*)?)$/.test(name);
}

/** Adds the files that custom reporters wrote to the manifest, so that they are deleted with their run. */
export function addReportsToManifest(folder: string, paths: readonly string[]): void {
  const names = paths.map((path) => relative(folder, path).replaceAll('\\', '/'));
  const unknown = names.filter((name) => !FLATLINE_FILES.test(name) && !name.startsWith('..'));
  if (unknown.length === 0 || !existsSync(join(folder, MANIFEST_FILE))) return;
  const manifest = readManifest(folder);
  writeManifest(folder, { ...manifest, reports: [...new Set([...(manifest.reports ?? []), ...unknown])] });
}

function tryRemove(folder: string): boolean {
  try {
    rmSync(folder, { recursive: true });
    return true;
  } catch {
    // Another process is deleting the directory too, or permission is denied. Neither should fail the new
    // run.
    return false;
  }
}

/**
 * Returns the command that renders a run's reports again. Its path is relative to the run's working
 * directory.
 */
export function formatReportCommand(folder: string): string {
  return `${flatlineCommandPrefix()} report ${quoteShellArgument(relative('.', folder))}`;
}

/**
 * Returns the directory that `latest` stands for: the link, or else the run that `LATEST_ID_FILE` names, or
 * else the finished run that started last. A directory named `latest` is a copy that no run updates, so it
 * counts only if there is no finished run.
 */
function findLatestRunFolder(out: string): string {
  const link = join(out, 'latest');
  const runs = join(out, 'runs');
  if (isLink(link) || !existsSync(runs) || !statSync(runs).isDirectory()) return link;
  const finished = readdirSync(runs).filter((id) => existsSync(join(runs, id, 'result.json')));
  const idFile = join(out, LATEST_ID_FILE);
  const latestId = existsSync(idFile) ? readFileSync(idFile, 'utf8').trim() : '';
  if (finished.includes(latestId)) return join(runs, latestId);
  const started = finished.map((id) => ({ folder: join(runs, id), at: readRunStartTime(join(runs, id)) }));
  return started.sort((a, b) => b.at - a.at)[0]?.folder ?? link;
}

/** Prefers the manifest to the times of files, which a copy or a new report changes. */
function readRunStartTime(folder: string): number {
  try {
    return Date.parse(readManifest(folder).startedAt);
  } catch {
    return readModifiedTime(join(folder, 'result.json'));
  }
}

/**
 * Resolves a path, run id or `latest` to the run's result.json. Returns undefined if there is no such file.
 */
export function findResultFile(runName: string, out: string): string | undefined {
  return listResultSearchPaths(runName, out).find((path) =>
    statSync(path, { throwIfNoEntry: false })?.isFile(),
  );
}

/** Returns the paths at which to look for a run's result.json, in search order. */
export function listResultSearchPaths(runName: string, out: string): string[] {
  return [resolve(runName), ...listRunSearchPaths(runName, out).map((folder) => join(folder, 'result.json'))];
}

/** The directory that holds all runs, unless the user chooses another. */
export const DEFAULT_OUTPUT_FOLDER = '.flatline';

/**
 * Returns the directories in which to look for a run, in search order. Besides `out`, the search covers
 * `.flatline` in the working directory, where runs without a config file are saved.
 */
export function listRunSearchPaths(runName: string, out: string): string[] {
  // The docs name paths such as `.flatline/latest`, which must work without the link too.
  const path = resolve(runName);
  const isMissingLink = runName !== 'latest' && basename(path) === 'latest' && !existsSync(path);
  const named = isMissingLink ? findLatestRunFolder(dirname(path)) : path;
  const outs = [
    ...new Set([
      resolve(out),
      ...(basename(out) === DEFAULT_OUTPUT_FOLDER ? [resolve(DEFAULT_OUTPUT_FOLDER)] : []),
    ]),
  ];
  const findNamed = (folder: string): string =>
    runName === 'latest' ? findLatestRunFolder(folder) : join(folder, runName);
  // If both directories have a latest run, prefer the more recent one.
  if (runName === 'latest')
    outs.sort((a, b) => readModifiedTime(findNamed(b)) - readModifiedTime(findNamed(a)));
  return [named, ...outs.flatMap((folder) => [join(folder, 'runs', runName), findNamed(folder)])];
}

function readModifiedTime(path: string): number {
  return lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

export const DAMAGED_RUN_HINT = 'copy the run directory again, or repeat the run';

/**
 * Describes a run, and is written before its first trial. The manifest and the traces are all that scoring
 * needs, even after the run was killed.
 */
export interface RunManifest {
  readonly id: string;
  readonly flatline: string;
  readonly startedAt: string;
  readonly machine: MachineInfo;
  /** The id of the process that executes the run. */
  readonly pid: number;
  /** The run's working directory. Paths of detector files are relative to it. */
  readonly directory: string;
  readonly inconclusive: InconclusivePolicy;
  readonly shard?: Shard;
  /** All scenarios of the run, in order, including those of which this shard runs no trial. */
  readonly scenarios: readonly ScenarioManifest[];
  /** All recorded traces of the run, including those of other shards. */
  readonly traces?: readonly TraceManifest[];
  /** The scenarios that cannot apply. One that a trial found out about is also in `scenarios`. */
  readonly skipped?: readonly SkippedScenario[];
  /** The IDs of the scenarios and traces whose failed checks only warn. */
  readonly knownFailures?: readonly string[];
  /** The files that custom reporters wrote, relative to the run directory. */
  readonly reports?: readonly string[];
}

export interface ScenarioManifest extends ScenarioIdentity {
  readonly cluster: ClusterKind;
  /** The total number of trials across all shards. */
  readonly trialCount: number;
  /** The zero-based indexes of the trials that this run executes. */
  readonly trials: readonly number[];
  readonly checks: ScenarioChecks;
  /** The systems to which the scenario cannot apply. Their trials are not scored. */
  readonly skippedRows?: readonly SkippedRow[];
  /** Hashes that show whether two runs had the same input. */
  readonly wrote: {
    readonly scenario: string;
    /** A hash of the candidates, including the content of their detector files. */
    readonly detectors: string;
  };
}

interface TraceManifest extends ScenarioIdentity {
  /** Whether this shard scores the trace. */
  readonly mine: boolean;
  /** A hash of the trace's heartbeats, detectors and checks. */
  readonly wrote: string;
}

interface RunInput {
  readonly scenarios: readonly PlannedScenario[];
  readonly traces?: readonly TraceManifest[];
  readonly skipped?: readonly SkippedScenario[];
  readonly knownFailures?: readonly string[];
  readonly shard?: Shard | undefined;
  readonly inconclusive: InconclusivePolicy;
}

export function createManifest(
  id: string,
  startedAt: Date,
  { scenarios, traces = [], skipped, knownFailures, shard, inconclusive }: RunInput,
): RunManifest {
  return {
    id,
    flatline: flatlineVersion(),
    startedAt: startedAt.toISOString(),
    machine: getMachineInfo(),
    pid: process.pid,
    directory: process.cwd(),
    inconclusive,
    ...(shard && { shard }),
    scenarios: scenarios.map(buildScenarioManifest),
    ...(skipped && { skipped }),
    ...(knownFailures && { knownFailures }),
    ...(traces.length > 0 && {
      traces: traces.map((trace) => ({
        ...pickScenarioIdentity(trace),
        mine: trace.mine,
        wrote: trace.wrote,
      })),
    }),
  };
}

/**
 * Returns the manifest with one more skipped scenario. If several trials give a reason, the first counts. The
 * skips are in the order of the scenarios, whichever ran first.
 */
export function addSkippedScenario(
  manifest: RunManifest,
  scenario: ScenarioIdentity,
  reason: string,
): RunManifest {
  const { skipped = [], scenarios } = manifest;
  if (skipped.some(({ id }) => id === scenario.id)) return manifest;
  const findPosition = (skip: SkippedScenario): number => scenarios.findIndex(({ id }) => id === skip.id);
  const all = [...skipped, toSkippedScenario(scenario, reason)];
  return { ...manifest, skipped: all.sort((a, b) => findPosition(a) - findPosition(b)) };
}

export function toSkippedScenario(
  { id, title, name, project, virtualTime }: ScenarioIdentity,
  reason: string,
): SkippedScenario {
  return {
    id,
    title,
    ...(project !== undefined && { project }),
    name,
    ...(virtualTime && { virtualTime }),
    reason,
  };
}

/** Returns the scenarios that the run did not skip. A skipped scenario may have a trace, but no results. */
export function omitSkippedScenarios<T extends Pick<ScenarioIdentity, 'id'>>(
  scenarios: readonly T[],
  { skipped = [] }: Pick<RunManifest, 'skipped'>,
): T[] {
  return scenarios.filter(({ id }) => !skipped.some((other) => other.id === id));
}

function buildScenarioManifest(planned: PlannedScenario): ScenarioManifest {
  const { scenario, trials, candidates, checks, skippedRows } = planned;
  // Leave the file path out of the hash, because it may differ between machines.
  const { file: _, ...content } = scenario;
  return {
    ...pickScenarioIdentity(planned),
    trialCount: scenario.trials,
    trials,
    checks,
    ...(skippedRows && { skippedRows }),
    wrote: { scenario: hashJson(content), detectors: hashCandidates(candidates) },
  };
}

/** Hashes the candidates' configurations together with the current content of their detector files. */
export function hashCandidates(candidates: readonly Candidate[]): string {
  return hashJson(
    candidates
      .map(toStoredCandidate)
      .map(({ file, ...rest }) => [rest, file && (isAbsolute(file) ? hashFile(file) : file)]),
  );
}

/** The scenario of a run whose flags described it. */
export const SAVED_SCENARIO_FILE = 'scenario.yaml';

/** Returns the path of the file. */
export function saveScenarioText({ folder }: RunFolder, text: string): string {
  writeFilesAtomically(folder, { [SAVED_SCENARIO_FILE]: text });
  return join(folder, SAVED_SCENARIO_FILE);
}

export const MANIFEST_FILE = 'run.json';

export function writeManifest(folder: string, manifest: RunManifest): void {
  writeFilesAtomically(folder, { [MANIFEST_FILE]: JSON.stringify(manifest) });
}

export function readManifest(folder: string): RunManifest {
  const file = join(folder, MANIFEST_FILE);
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new FlatlineError('invalid-file', `cannot read the run manifest: ${getErrorMessage(error)}`, {
      where: file,
      fix: DAMAGED_RUN_HINT,
    });
  }
  const { error } = manifestSchema.safeParse(value);
  if (error === undefined) return value as RunManifest;
  const { flatline } = Object(value) as { flatline?: unknown };
  const issue = error.issues[0]!;
  const problem =
    typeof flatline === 'string' && flatline !== flatlineVersion()
      ? `it was written by flatline ${flatline}, and this is flatline ${flatlineVersion()}`
      : [formatKeyPath(issue.path), formatSchemaIssue(issue)].filter(Boolean).join(': ');
  throw new FlatlineError('invalid-file', `invalid run manifest: ${problem}`, {
    where: file,
    fix: DAMAGED_RUN_HINT,
  });
}

const identityFields = {
  id: z.string(),
  title: z.string(),
  project: z.string().optional(),
  name: z.string(),
  cluster: z.string(),
  seed: z.number(),
  again: z.string(),
  repeats: z.string().optional(),
};

/** Validates only the manifest fields that flatline reads. */
const manifestSchema = z.object({
  id: z.string(),
  flatline: z.string(),
  startedAt: z.string(),
  machine: z.object({}),
  pid: z.number(),
  directory: z.string(),
  inconclusive: z.string(),
  shard: z.object({ index: z.number(), count: z.number() }).optional(),
  scenarios: z.array(
    z.object({
      ...identityFields,
      trialCount: z.number(),
      trials: z.array(z.number()),
      checks: z.object({ thresholds: z.array(z.object({})), expectations: z.array(z.object({})) }),
      wrote: z.object({ scenario: z.string(), detectors: z.string() }),
    }),
  ),
  traces: z.array(z.object({ ...identityFields, mine: z.boolean(), wrote: z.string() })).optional(),
  reports: z.array(z.string()).optional(),
});

/** Finds a run that was killed before it had a result. */
export function findUnscoredRun(
  runName: string,
  out: string,
): { folder: string; manifest: RunManifest } | undefined {
  for (const folder of listRunSearchPaths(runName, out)) {
    const has = (name: string): boolean => existsSync(join(folder, name));
    if (has('result.json') || !has(MANIFEST_FILE) || !has('traces')) continue;
    return { folder, manifest: readManifest(folder) };
  }
  return undefined;
}

/** What a run keeps on disk: `<out>/runs/<id>/` with its manifest, traces and result, and the link `<out>/latest`. */
import { createHash, randomBytes } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import * as z from 'zod';
import {
  type Candidate,
  type Checks,
  type ClusterKind,
  identityOf,
  type PlannedScenario,
  type ScenarioId,
  type Shard,
} from '../base/model.ts';
import type { Policy } from '../base/result.ts';
import { FlatlineError, messageOf, writeFailed } from '../base/util/errors.ts';
import { shellQuoted } from '../base/util/escape.ts';
import { makeFolder, writeFiles } from '../base/util/files.ts';
import { formatDateIso } from '../base/util/format-time.ts';
import { hash } from '../base/util/hash.ts';
import { commandLine, type Machine, machine, version } from '../base/util/host.ts';
import { issueMessage, pathName } from '../base/util/problems.ts';

export interface RunFolder {
  readonly id: string;
  readonly folder: string;
}

/** @param name replaces the automatic id; see `checkRunName` */
export function newRunFolder(out: string, now: Date, name: string | undefined): RunFolder {
  const id = name ?? automaticId(now);
  const folder = resolve(out, 'runs', id);
  try {
    makeFolder(resolve(folder, '..'));
    // fails if another run has just taken the name
    mkdirSync(folder);
    writeFileSync(join(folder, RUNNING), '');
    makeFolder(join(folder, 'traces'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') throw takenName(id, folder);
    const fix = 'choose another directory with --out';
    throw writeFailed('cannot create the run directory', error, folder, fix);
  }
  return { id, folder };
}

/** Ids sort by time. The random end keeps two runs of the same second apart. */
function automaticId(now: Date): string {
  const time = formatDateIso(now).replaceAll(':', '').replace('T', '-');
  return `${time}-${randomBytes(2).toString('hex')}`;
}

const AUTOMATIC_ID = /^\d{4}-\d\d-\d\d-\d{6}-[0-9a-f]{4}$/;

/** Throws if a new run in this folder cannot have this name. Call it before a run, not after. */
export function checkRunName(name: string, out: string): void {
  const isPlain = /^\w([\w.-]{0,98}\w)?$/.test(name);
  if (!isPlain || name.toLowerCase() === 'latest' || AUTOMATIC_ID.test(name)) {
    const why = isPlain ? 'flatline reserves names of this form' : 'use only letters, digits, -, _ and .';
    throw new FlatlineError('invalid-value', `invalid run name "${name}": ${why}`, {
      where: 'flag --name',
      fix: 'choose a name such as nightly or v1.2',
    });
  }
  const folder = resolve(out, 'runs', name);
  if (existsSync(folder)) throw takenName(name, folder);
}

function takenName(name: string, folder: string): FlatlineError {
  return new FlatlineError('file-exists', `a run named ${name} already exists`, {
    where: folder,
    fix: 'choose another --name, or delete that directory',
  });
}

/** An empty file in the folders of runs that are going on, or were killed. */
const RUNNING = 'running';

/** The run that started last, even if it still goes on; `latest` is the one that ended last. */
export function newestRun(out: string): string | undefined {
  const runs = resolve(out, 'runs');
  if (!existsSync(runs)) return undefined;
  const started = readdirSync(runs).flatMap((id) => {
    try {
      return [{ id, at: Date.parse(readManifest(join(runs, id)).startedAt) }];
    } catch {
      // another version of flatline wrote it, or it was just deleted
      return [];
    }
  });
  return started.sort((a, b) => b.at - a.at)[0]?.id;
}

/** Scores of finished scenarios, until the run has a result. */
export const SCORES = 'scores';

/** Everything is written. */
export function finishRun(run: RunFolder): void {
  rmSync(join(run.folder, SCORES), { recursive: true, force: true });
  rmSync(join(run.folder, RUNNING), { force: true });
  markLatest(run);
}

/** How many runs to keep. */
export type Keep = number | 'all';

export const DEFAULT_KEEP = 20;

/**
 * Deletes all but the last runs, and returns their ids. A quick simulation costs seconds and a live run may have cost a night, so each kind
 * is counted by itself. Never deletes runs with a name, runs that are going on or were killed,
 * or folders that contain other files.
 */
export function removeOldRuns({ id, folder }: RunFolder, keep: Keep): string[] {
  if (keep === 'all') return [];
  const runs = resolve(folder, '..');
  const needed = [id, latestIn(resolve(runs, '..'))];
  const ended = readdirSync(runs, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && AUTOMATIC_ID.test(entry.name))
    // by end, because a long run may have started before many short ones
    .flatMap(({ name }) => {
      const end = endOf(join(runs, name));
      return end === undefined ? [] : [{ name, end, live: isLive(join(runs, name)) }];
    })
    .sort((a, b) => b.end - a.end);
  return [true, false]
    .flatMap((live) => ended.filter((one) => one.live === live).slice(keep))
    .map(({ name }) => name)
    .filter((name) => !needed.includes(name) && remove(join(runs, name)));
}

function isLive(folder: string): boolean {
  try {
    return readManifest(folder).scenarios.some(({ cluster }) => cluster !== 'simulated');
  } catch {
    // another version of flatline wrote it
    return true;
  }
}

function latestIn(out: string): string | undefined {
  try {
    return basename(realpathSync(join(out, 'latest')));
  } catch {
    return undefined;
  }
}

/** What flatline leaves in the folder of a run that has ended. */
const OWN_FILES =
  /^(run\.json|result\.json|report\.html|summary\.md|metrics\.csv|overhead\.(json|csv)|junit\.xml|[^/]+\.svg|traces(\/[^/]+\.fltrace)?)$/;

/** When the run ended, in ms since 1970. Undefined if it has not, or if the folder contains other files. */
function endOf(folder: string): number | undefined {
  try {
    const files = readdirSync(folder, { recursive: true }).map((path) => String(path).replaceAll('\\', '/'));
    if (!files.includes(MANIFEST)) return undefined;
    const others = files.filter((path) => !OWN_FILES.test(path));
    const { reports = [] } = others.length > 0 ? readManifest(folder) : {};
    if (!others.every((path) => reports.includes(path))) return undefined;
    return statSync(join(folder, 'result.json')).mtimeMs;
  } catch {
    // it has no result, or another process has just deleted it
    return undefined;
  }
}

/** Whether later commands read this file of a run. */
export function isNeeded(name: string): boolean {
  return /^(run\.json|result\.json|running|(traces|scores)(\/.*)?)$/.test(name);
}

/** Remembers the files of your own reporters, so that they are deleted with their run. */
export function rememberReports(folder: string, paths: readonly string[]): void {
  const names = paths.map((path) => relative(folder, path).replaceAll('\\', '/'));
  const unknown = names.filter((name) => !OWN_FILES.test(name) && !name.startsWith('..'));
  if (unknown.length === 0 || !existsSync(join(folder, MANIFEST))) return;
  const manifest = readManifest(folder);
  writeManifest(folder, { ...manifest, reports: [...new Set([...(manifest.reports ?? []), ...unknown])] });
}

function remove(folder: string): boolean {
  try {
    rmSync(folder, { recursive: true });
    return true;
  } catch {
    // another process deletes it too, or may not; the new run is complete all the same
    return false;
  }
}

/** The command that renders the reports of a run again. It works in the directory of the run. */
export function commandFor(folder: string): string {
  return `${commandLine()} report ${shellQuoted(relative('.', folder))}`;
}

/** Points `latest` to this run, in one step. */
function markLatest({ id, folder }: RunFolder): void {
  const link = resolve(folder, '..', '..', 'latest');
  const fresh = `${link}.${process.pid}`;
  // a junction needs no privilege on Windows; other systems ignore the type
  symlinkSync(process.platform === 'win32' ? folder : join('runs', id), fresh, 'junction');
  try {
    if (!lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink())
      rmSync(link, { force: true, recursive: false });
    renameSync(fresh, link);
  } catch {
    // a folder named `latest` is in the way; the run is complete without the link
    rmSync(fresh, { force: true });
  }
}

/** The path of its result.json; undefined if there is none. */
export function findResult(named: string, out: string): string | undefined {
  return resultPlaces(named, out).find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
}

/** Where it can be. */
export function resultPlaces(named: string, out: string): string[] {
  return [resolve(named), ...runPlaces(named, out).map((folder) => join(folder, 'result.json'))];
}

/** The folder of all runs, unless somebody chose another one. */
export const DEFAULT_OUT = '.flatline';

/** Folders that a run may have: in `out`, or in the working directory, where runs without a configuration are. */
export function runPlaces(named: string, out: string): string[] {
  const outs = [...new Set([resolve(out), ...(basename(out) === DEFAULT_OUT ? [resolve(DEFAULT_OUT)] : [])])];
  // the latest one of both, if both have one
  if (named === 'latest') outs.sort((a, b) => changedAt(join(b, named)) - changedAt(join(a, named)));
  return [resolve(named), ...outs.flatMap((folder) => [join(folder, 'runs', named), join(folder, named)])];
}

function changedAt(path: string): number {
  return lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

export const COPY_AGAIN = 'copy the run directory again, or repeat the run';

/** Written before the first trial. With the traces it is all that scoring needs, even after the run was killed. */
export interface RunManifest {
  readonly id: string;
  readonly flatline: string;
  readonly startedAt: string;
  readonly machine: Machine;
  /** The process of the run on this machine. */
  readonly pid: number;
  /** The working directory. Paths of detectors are relative to it. */
  readonly directory: string;
  readonly inconclusive: Policy;
  readonly shard?: Shard;
  /** All scenarios of the run, in order, even if this shard has no trial of them. */
  readonly scenarios: readonly ScenarioManifest[];
  /** All recorded traces of the run, including those of other shards. */
  readonly traces?: readonly TraceManifest[];
  /** Files that your own reporters have written. */
  readonly reports?: readonly string[];
}

export interface ScenarioManifest extends ScenarioId {
  readonly cluster: ClusterKind;
  /** Over all shards. */
  readonly trialCount: number;
  /** The trials of this run, from 0. */
  readonly trials: readonly number[];
  readonly checks: Checks;
  /** Hashes that show whether two runs had the same input. */
  readonly wrote: {
    readonly scenario: string;
    /** Includes the content of detector files. */
    readonly detectors: string;
  };
}

interface TraceManifest extends ScenarioId {
  /** Whether this shard scores it. */
  readonly mine: boolean;
  /** A hash of its heartbeats, detectors and checks. */
  readonly wrote: string;
}

interface RunInput {
  readonly scenarios: readonly PlannedScenario[];
  readonly traces?: readonly TraceManifest[];
  readonly shard?: Shard | undefined;
  readonly inconclusive: Policy;
}

export function createManifest(
  id: string,
  startedAt: Date,
  { scenarios, traces = [], shard, inconclusive }: RunInput,
): RunManifest {
  return {
    id,
    flatline: version(),
    startedAt: startedAt.toISOString(),
    machine: machine(),
    pid: process.pid,
    directory: process.cwd(),
    inconclusive,
    ...(shard && { shard }),
    scenarios: scenarios.map(scenarioManifest),
    ...(traces.length > 0 && {
      traces: traces.map((trace) => ({ ...identityOf(trace), mine: trace.mine, wrote: trace.wrote })),
    }),
  };
}

function scenarioManifest(planned: PlannedScenario): ScenarioManifest {
  const { scenario, trials, candidates, checks } = planned;
  // the path may differ between machines
  const { file: _, ...content } = scenario;
  return {
    ...identityOf(planned),
    trialCount: scenario.trials,
    trials,
    checks,
    wrote: { scenario: hash(content), detectors: detectorsHash(candidates) },
  };
}

/** Hashes settings, and the current content of detector files. */
export function detectorsHash(candidates: readonly Candidate[]): string {
  return hash(
    candidates.map(({ file, ...rest }) => [rest, file && (isAbsolute(file) ? fileHash(file) : file)]),
  );
}

function fileHash(file: string): string {
  return createHash('sha256').update(readFileSync(file)).digest('hex');
}

export const MANIFEST = 'run.json';

export function writeManifest(folder: string, manifest: RunManifest): void {
  writeFiles(folder, { [MANIFEST]: JSON.stringify(manifest) });
}

export function readManifest(folder: string): RunManifest {
  const file = join(folder, MANIFEST);
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new FlatlineError('invalid-file', `cannot read the run manifest: ${messageOf(error)}`, {
      where: file,
      fix: COPY_AGAIN,
    });
  }
  const { error } = manifestSchema.safeParse(value);
  if (error === undefined) return value as RunManifest;
  const { flatline } = Object(value) as { flatline?: unknown };
  const issue = error.issues[0]!;
  const problem =
    typeof flatline === 'string' && flatline !== version()
      ? `it was written by flatline ${flatline}, and this is flatline ${version()}`
      : [pathName(issue.path), issueMessage(issue)].filter(Boolean).join(': ');
  throw new FlatlineError('invalid-file', `invalid run manifest: ${problem}`, {
    where: file,
    fix: COPY_AGAIN,
  });
}

const identity = {
  id: z.string(),
  title: z.string(),
  project: z.string().optional(),
  name: z.string(),
  cluster: z.string(),
  seed: z.number(),
  again: z.string(),
  repeats: z.string().optional(),
};

/** Validates only the fields we read. */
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
      ...identity,
      trialCount: z.number(),
      trials: z.array(z.number()),
      checks: z.object({ thresholds: z.array(z.object({})), expectations: z.array(z.object({})) }),
      wrote: z.object({ scenario: z.string(), detectors: z.string() }),
    }),
  ),
  traces: z.array(z.object({ ...identity, mine: z.boolean(), wrote: z.string() })).optional(),
  reports: z.array(z.string()).optional(),
});

/** Finds a run that was killed before it had a result. */
export function findUnscored(
  named: string,
  out: string,
): { folder: string; manifest: RunManifest } | undefined {
  for (const folder of runPlaces(named, out)) {
    const has = (name: string): boolean => existsSync(join(folder, name));
    if (has('result.json') || !has(MANIFEST) || !has('traces')) continue;
    return { folder, manifest: readManifest(folder) };
  }
  return undefined;
}

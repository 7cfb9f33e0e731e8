/** Writes and reads the traces of a run: one file per scenario, with all of its trials in plan order. */

import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Candidate } from '../base/model/candidate.ts';
import type { EarlyStop, PlannedScenario } from '../base/model/planned-scenario.ts';
import type { PlannedTrials, TrialPlan } from '../base/model/trial-plan.ts';
import { isInVirtualTime, isRealSystem } from '../base/subject.ts';
import { getTrialNumber } from '../base/trial-number.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { toPortableFileName } from '../base/util/files.ts';
import { UNFINISHED_SUFFIX } from './format.ts';
import { hasTrialEnded, isLiveTrialFolder, PLAN_FILE, readLiveTrial, readTrialPlan } from './live-trial.ts';
import { unpackTrials } from './packed-trials.ts';
import { TraceFileReader } from './read.ts';
import type { RecordedTrial, Trace, TracedScenarioRun, TraceMetadata } from './trace.ts';
import { buildRunTraceMetadata, isRecordedTrial } from './trial.ts';
import { TraceWriter } from './write.ts';

const TRACE_EXTENSION = '.fltrace';

/**
 * Returns the path of a scenario's trace file.
 * @param run the run directory
 * @param id the id of the scenario within the run
 */
export function scenarioTracePath(run: string, id: string): string {
  const toPath = (name: string): string => join(run, 'traces', `${name}${TRACE_EXTENSION}`);
  const name = toPortableFileName(id);
  // A stored run may have the id as the file name, without making it portable.
  return name !== id && traceExists(toPath(id)) ? toPath(id) : toPath(name);
}

/** Returns the directory that holds a live trial's files until the trial is written to the trace. */
export function liveTrialFolder(
  run: string,
  { id, candidates }: Pick<PlannedScenario, 'id' | 'candidates'>,
  plan: TrialPlan,
): string {
  return trialFolderPath(scenarioTracePath(run, id), candidates, plan);
}

/**
 * Names a trial's directory after the trial's number, as in `crash.2`. Each real system counts its own
 * trials, so a run of several systems adds the system, as in `crash.2@etcd`.
 */
function trialFolderPath(trace: string, candidates: readonly Candidate[], plan: TrialPlan): string {
  const path = `${trace.slice(0, -TRACE_EXTENSION.length)}.${getTrialNumber(plan)}`;
  const systems = candidates.filter(({ pattern }) => isRealSystem(pattern));
  if (!isRealSystem(plan.pattern) || systems.length < 2) return path;
  return `${path}@${toPortableFileName(plan.pattern.label).replaceAll(' ', ',')}`;
}

const TRIAL_FOLDER_SUFFIX = /^\d+(@.+)?$/;

/** Returns whether a trace exists at this path, finished or not. */
export function traceExists(path: string): boolean {
  return existsSync(path) || existsSync(`${path}${UNFINISHED_SUFFIX}`);
}

/** Removes the finished trace of a scenario, if there is one. */
export function removeScenarioTrace(run: string, id: string): void {
  rmSync(scenarioTracePath(run, id), { force: true });
}

/**
 * The trials of a scenario are split into groups with about this many heartbeats, and at least one trial.
 * Another process can record a whole group, which is then appended to the trace without decoding.
 */
const HEARTBEATS_PER_GROUP = 500_000;

/**
 * Returns how many trials form a group that one process records and delivers together. The number depends
 * only on the plan. All trials form a single group if protocols or heartbeat intervals take turns.
 */
export function countTrialsPerGroup({ links, end, scenario, pattern, interval }: TrialPlan): number {
  if (pattern || interval !== undefined) return Number.POSITIVE_INFINITY;
  return Math.max(1, Math.round(HEARTBEATS_PER_GROUP / ((links.length * end) / scenario.heartbeat.interval)));
}

/** A group of trials that another process recorded, with the totals that it computed over them. */
export interface RecordedTrialGroup {
  /** The indexes of the trials in the group. */
  readonly trials: readonly number[];
  /** The trials, as encoded by `packTrials`. */
  readonly packed: Buffer;
  readonly sums: unknown;
}

/**
 * Writes the trials of a scenario to its trace in plan order, regardless of the order in which they finish.
 */
export class ScenarioTraceWriter {
  readonly #path: string;
  readonly #isLive: boolean;
  readonly #candidates: readonly Candidate[];
  readonly #writer: TraceWriter;
  /** The trial indexes, in the order in which they must be written. */
  readonly #order: readonly number[];
  #writtenCount = 0;
  readonly #waiting = new Map<number, RecordedTrial | RecordedTrialGroup>();
  readonly #groupSize: number;
  /** The directories of failed trials, whose logs are kept because they may explain the failure. */
  readonly #failed = new Set<string>();
  /** The directories of the simulated programs' trials in the present batch. */
  readonly #batchFolders: string[] = [];
  #earlyStop: EarlyStop | undefined;

  constructor(
    path: string,
    about: TraceMetadata,
    run: TracedScenarioRun,
    trials: readonly number[],
    groupSize: number,
  ) {
    this.#path = path;
    this.#groupSize = groupSize;
    this.#isLive = run.cluster !== 'simulated';
    this.#candidates = run.candidates;
    this.#writer = new TraceWriter(path, about, run);
    this.#order = trials;
  }

  /**
   * Creates the trace writer of a planned scenario.
   * @param run the run directory
   */
  static create(
    run: string,
    { id, cluster, scenario, candidates, trials, planOf }: PlannedScenario,
    engine: TracedScenarioRun['engine'],
  ): ScenarioTraceWriter {
    const plan = planOf(trials[0]!);
    const { links, phases, end: length } = plan;
    const traced: TracedScenarioRun = { cluster, engine, scenario, candidates, links, phases, length };
    const about = buildRunTraceMetadata(traced, { trials, planOf });
    return new ScenarioTraceWriter(
      scenarioTracePath(run, id),
      about,
      traced,
      trials,
      countTrialsPerGroup(plan),
    );
  }

  /**
   * Queues a finished trial, or a group of trials, until all earlier trials are written. Returns everything
   * that this call wrote, in order.
   */
  add(trial: RecordedTrial | RecordedTrialGroup): (RecordedTrial | RecordedTrialGroup)[] {
    const trialIndex = 'packed' in trial ? trial.trials[0]! : trial.plan.trialIndex;
    this.#waiting.set(trialIndex, trial);
    if (!('packed' in trial) && trial.end.how === 'failed')
      this.#failed.add(trialFolderPath(this.#path, this.#candidates, trial.plan));
    const written: (RecordedTrial | RecordedTrialGroup)[] = [];
    for (let next = this.#next(); next; next = this.#next()) {
      this.#waiting.delete(this.#order[this.#writtenCount]!);
      this.#write(next);
      this.#writtenCount += 'packed' in next ? next.trials.length : 1;
      if (this.#writtenCount % this.#groupSize === 0) this.#writer.endBatch();
      written.push(next);
    }
    return written;
  }

  #write(next: RecordedTrial | RecordedTrialGroup): void {
    if (!('packed' in next)) this.#writeTrial(next);
    else if (!this.#writer.append(next.packed))
      for (const trial of unpackTrials(next.packed)) this.#writer.addTrial(trial);
  }

  /** The directories of a long search would fill the disk, so each is removed once its trial is in the file. */
  #writeTrial(trial: RecordedTrial): void {
    this.#writer.addTrial(trial);
    if (!isInVirtualTime(trial.plan.pattern)) return;
    this.#batchFolders.push(trialFolderPath(this.#path, this.#candidates, trial.plan));
    if (this.#writer.isFlushed) this.#removeFolders(this.#batchFolders.splice(0));
  }

  /** A directory without a plan is gone already, or has only the logs that were kept. */
  #removeFolders(folders: readonly string[]): void {
    for (const folder of folders.filter((path) => existsSync(join(path, PLAN_FILE))))
      removeLiveTrial(folder, this.#failed.has(folder) || existsSync(join(folder, KEEP_LOGS_MARKER_FILE)));
  }

  /** Records why the scenario stopped before its last trial. */
  endEarly(stop: EarlyStop): void {
    this.#earlyStop = stop;
  }

  /**
   * Completes the trace, even if trials are missing because the run was stopped or the scenario ended early.
   * @returns the trials that were still queued behind the missing trials
   */
  finish(): (RecordedTrial | RecordedTrialGroup)[] {
    const rest = [...this.#waiting].sort(([a], [b]) => a - b).map(([, trial]) => trial);
    for (const trial of rest) {
      this.#writer.endBatch();
      this.#write(trial);
    }
    this.#writer.finish(this.#earlyStop);
    if (this.#isLive) this.#removeFolders(listLiveTrialFolders(this.#path));
    return rest;
  }

  /** Closes the unfinished trace after an error, and keeps what has been written. */
  abandon(): void {
    this.#writer.abandon();
  }

  #next(): RecordedTrial | RecordedTrialGroup | undefined {
    const next = this.#order[this.#writtenCount];
    return next === undefined ? undefined : this.#waiting.get(next);
  }
}

const KEEP_LOGS_MARKER_FILE = 'keep-logs';

/** Marks a live trial's directory so that its logs are kept after the trace is complete. */
export function keepTrialLogs(folder: string): void {
  writeFileSync(join(folder, KEEP_LOGS_MARKER_FILE), '');
}

function removeLiveTrial(folder: string, keepsLogs: boolean): void {
  const isLog = (name: string): boolean => name.endsWith('.log') && statSync(join(folder, name)).size > 0;
  const names = readdirSync(folder);
  const logs = keepsLogs ? names.filter(isLog) : [];
  if (logs.length === 0) rmSync(folder, { recursive: true, force: true });
  else for (const name of names) if (!logs.includes(name)) rmSync(join(folder, name), { recursive: true });
}

/** The maximum number of trial plans to keep in memory. All plans of a long run would not fit. */
const MAX_CACHED_PLANS = 1000;

/**
 * Reads the trace of one scenario trial by trial. If the run was killed, the trace contains every live trial
 * that had started, and the simulated trials that had been written completely.
 */
export class ScenarioTraceReader {
  readonly about: TraceMetadata;
  readonly run: TracedScenarioRun;
  readonly #path: string;
  readonly #running: boolean;
  readonly #file: TraceFileReader;
  /** The directories of live trials that are not in the trace file yet. */
  readonly #live: readonly string[];

  /**
   * @param path the path of a trace file, finished or not
   * @param running whether to leave out live trials that have not ended yet
   */
  constructor(path: string, running = false) {
    this.#path = path;
    this.#running = running;
    const unfinished = !existsSync(path);
    // Heartbeats stay unpacked, because scoring needs all observations of a trial at once.
    this.#file = new TraceFileReader(unfinished ? `${path}${UNFINISHED_SUFFIX}` : path, { isPacked: false });
    const { about, run } = this.#file;
    if (!run) {
      this.#file.close();
      throw new FlatlineError('invalid-file', 'this is not the trace of a scenario', { where: path });
    }
    this.about = about;
    this.run = run;
    this.#live = unfinished
      ? listLiveTrialFolders(path).filter(running ? hasTrialEnded : isLiveTrialFolder)
      : [];
  }

  get earlyStop(): EarlyStop | undefined {
    return this.#file.earlyStop;
  }

  /** Returns the trial plans stored in the file. This reads all trials, so call it instead of `trials`. */
  planned(): PlannedTrials {
    const trials: number[] = [];
    const cachedPlans = new Map<number, TrialPlan>();
    for (const { plan } of this.trials()) {
      trials.push(plan.trialIndex);
      if (cachedPlans.size < MAX_CACHED_PLANS) cachedPlans.set(plan.trialIndex, plan);
    }
    return { trials, planOf: (trialIndex) => cachedPlans.get(trialIndex) ?? this.#readPlan(trialIndex) };
  }

  #readPlan(trialIndex: number): TrialPlan {
    for (const { plan } of new ScenarioTraceReader(this.#path, this.#running).trials())
      if (plan.trialIndex === trialIndex) return plan;
    throw new RangeError(`${this.#path} has no trial ${trialIndex}`);
  }

  /** Yields the trials in order. Can be called only once, because it closes the file. */
  *trials(): Generator<RecordedTrial> {
    const written = new Set<number>();
    try {
      for (const batch of this.#file.batches()) {
        for (const trial of batch) {
          if (!isRecordedTrial(trial)) continue;
          written.add(trial.plan.trialIndex);
          yield trial;
        }
      }
    } finally {
      this.#file.close();
    }
    const unwritten = this.#live
      .map((folder) => ({ folder, trialIndex: readTrialPlan(folder).trialIndex }))
      .filter(({ trialIndex }) => !written.has(trialIndex))
      .sort((a, b) => a.trialIndex - b.trialIndex);
    for (const { folder } of unwritten) yield readLiveTrial(folder);
  }
}

/** Lists the directories of the live trials next to a trace file, sorted by name. */
function listLiveTrialFolders(path: string): string[] {
  const traces = join(path, '..');
  const id = path.slice(0, -TRACE_EXTENSION.length);
  return readdirSync(traces, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(traces, name))
    .filter((folder) => folder.startsWith(`${id}.`) && TRIAL_FOLDER_SUFFIX.test(folder.slice(id.length + 1)))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

/**
 * Returns a string that changes whenever a run in progress has more trials to read. The call is cheap,
 * because it opens no file.
 */
export function fingerprintRunProgress(run: string): string {
  const traces = listRunTraces(run).map((path) => {
    const file = statSync(path, { throwIfNoEntry: false }) ?? statSync(`${path}${UNFINISHED_SUFFIX}`);
    return [file.size, ...listLiveTrialFolders(path).filter(hasTrialEnded)].join();
  });
  return traces.join();
}

/** Lists the paths of a run's traces, finished or not, sorted by name. */
export function listRunTraces(run: string): string[] {
  const folder = join(run, 'traces');
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).flatMap((name) => {
    const finishedName = name.endsWith(UNFINISHED_SUFFIX) ? name.slice(0, -UNFINISHED_SUFFIX.length) : name;
    return finishedName.endsWith(TRACE_EXTENSION) ? [finishedName] : [];
  });
  return [...new Set(names)]
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((name) => join(folder, name));
}

/** Reads all trials of a scenario into memory. */
export function readScenarioTrace(path: string): Trace {
  const scenario = new ScenarioTraceReader(path);
  const { about, run } = scenario;
  return { about, run, trials: [...scenario.trials()], unfinished: !existsSync(path) };
}

/** The traces of a run: one file for each scenario, with all of its trials in the order of the plan. */
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EarlyStop, PlannedScenario, PlannedTrials, TrialPlan } from '../base/model.ts';
import { FlatlineError } from '../base/util/errors.ts';
import { portableName } from '../base/util/files.ts';
import { PART } from './format.ts';
import { hasEnded, isLiveTrial, readLiveTrial, readPlan } from './live-trial.ts';
import { unpackTrials } from './packed-trials.ts';
import { TraceFile } from './read.ts';
import type { About, RecordedTrial, Trace, TracedRun } from './trace.ts';
import { aboutRun, isRecorded } from './trial.ts';
import { TraceWriter } from './write.ts';

const ENDING = '.fltrace';

/**
 * @param run folder of the run
 * @param id of the scenario within the run
 */
export function traceFile(run: string, id: string): string {
  const fileOf = (name: string): string => join(run, 'traces', `${name}${ENDING}`);
  const name = portableName(id);
  // versions up to 0.3 took every id as it was
  return name !== id && isTraced(fileOf(id)) ? fileOf(id) : fileOf(name);
}

/** The folder of a live trial until the trace contains it. */
export function liveTrialFolder(run: string, id: string, trialIndex: number): string {
  return folderBeside(traceFile(run, id), trialIndex);
}

function folderBeside(trace: string, trialIndex: number): string {
  return `${trace.slice(0, -ENDING.length)}.${trialIndex + 1}`;
}

/** Whether there is a trace, finished or not. */
export function isTraced(path: string): boolean {
  return existsSync(path) || existsSync(`${path}${PART}`);
}

/** So many heartbeats, or one trial, can come from another process without being decoded. */
const HEARTBEATS_TOGETHER = 500_000;

/** How many trials make a group, which depends on nothing but the plan. Groups can be read, written and computed one by one. */
export function groupSize({ links, end, scenario, pattern }: TrialPlan): number {
  if (pattern) return Number.POSITIVE_INFINITY;
  return Math.max(1, Math.round(HEARTBEATS_TOGETHER / ((links.length * end) / scenario.heartbeat.interval)));
}

/** A group of trials that another process has recorded, and what it added up over them. */
export interface RecordedGroup {
  /** Their indexes. */
  readonly trials: readonly number[];
  /** As `packTrials` writes them. */
  readonly packed: Buffer;
  readonly sums: unknown;
}

/** Writes the trials of a scenario in the order of the plan, in whatever order they end. */
export class ScenarioRecorder {
  readonly #path: string;
  readonly #isLive: boolean;
  readonly #writer: TraceWriter;
  /** Indexes of the trials. */
  readonly #order: readonly number[];
  #written = 0;
  readonly #waiting = new Map<number, RecordedTrial | RecordedGroup>();
  readonly #groupSize: number;
  /** Folders of trials whose logs may tell why they failed. */
  readonly #failed = new Set<string>();
  #earlyStop: EarlyStop | undefined;

  constructor(path: string, about: About, run: TracedRun, trials: readonly number[], groupSize: number) {
    this.#path = path;
    this.#groupSize = groupSize;
    this.#isLive = run.cluster !== 'simulated';
    this.#writer = new TraceWriter(path, about, run);
    this.#order = trials;
  }

  /** @param run folder of the run */
  static create(
    run: string,
    { id, cluster, scenario, candidates, trials, planOf }: PlannedScenario,
    engine: TracedRun['engine'],
  ): ScenarioRecorder {
    const plan = planOf(trials[0]!);
    const { links, phases, end: length } = plan;
    const traced: TracedRun = { cluster, engine, scenario, candidates, links, phases, length };
    const about = aboutRun(traced, { trials, planOf });
    return new ScenarioRecorder(traceFile(run, id), about, traced, trials, groupSize(plan));
  }

  /** Returns the trials and groups that could be written now, in order. */
  add(trial: RecordedTrial | RecordedGroup): (RecordedTrial | RecordedGroup)[] {
    const trialIndex = 'packed' in trial ? trial.trials[0]! : trial.plan.trialIndex;
    this.#waiting.set(trialIndex, trial);
    if (!('packed' in trial) && trial.end.how === 'failed')
      this.#failed.add(folderBeside(this.#path, trialIndex));
    const written: (RecordedTrial | RecordedGroup)[] = [];
    for (let next = this.#next(); next; next = this.#next()) {
      this.#waiting.delete(this.#order[this.#written]!);
      this.#write(next);
      this.#written += 'packed' in next ? next.trials.length : 1;
      if (this.#written % this.#groupSize === 0) this.#writer.endBatch();
      written.push(next);
    }
    return written;
  }

  #write(next: RecordedTrial | RecordedGroup): void {
    if (!('packed' in next)) this.#writer.addTrial(next);
    else if (!this.#writer.append(next.packed))
      for (const trial of unpackTrials(next.packed)) this.#writer.addTrial(trial);
  }

  /** Records why no trial follows. */
  endEarly(stop: EarlyStop): void {
    this.#earlyStop = stop;
  }

  /**
   * Some trials may be missing: the run was stopped, or the scenario ended early.
   * @returns the trials that had waited for them
   */
  finish(): (RecordedTrial | RecordedGroup)[] {
    const rest = [...this.#waiting].sort(([a], [b]) => a - b).map(([, one]) => one);
    for (const one of rest) {
      this.#writer.endBatch();
      this.#write(one);
    }
    this.#writer.finish(this.#earlyStop);
    const folders = this.#isLive ? liveTrialsBeside(this.#path) : [];
    for (const folder of folders)
      removeLiveTrial(folder, this.#failed.has(folder) || existsSync(join(folder, KEPT)));
    return rest;
  }

  /** Keeps what is written so far, after an error. */
  abandon(): void {
    this.#writer.abandon();
  }

  #next(): RecordedTrial | RecordedGroup | undefined {
    const next = this.#order[this.#written];
    return next === undefined ? undefined : this.#waiting.get(next);
  }
}

const KEPT = 'keep-logs';

/** The logs of this trial stay when its trace is complete. */
export function keepLogsOf(folder: string): void {
  writeFileSync(join(folder, KEPT), '');
}

function removeLiveTrial(folder: string, keepsLogs: boolean): void {
  const isLog = (name: string): boolean => name.endsWith('.log') && statSync(join(folder, name)).size > 0;
  const names = readdirSync(folder);
  const logs = keepsLogs ? names.filter(isLog) : [];
  if (logs.length === 0) rmSync(folder, { recursive: true, force: true });
  else for (const name of names) if (!logs.includes(name)) rmSync(join(folder, name), { recursive: true });
}

/** So many plans of recorded trials stay in memory: those of a long run do not fit. */
const KEPT_PLANS = 1000;

/**
 * The trace of one scenario, read trial by trial. After a kill, it contains every live trial that had started, and simulated trials up
 * to the last complete batch.
 */
export class ScenarioTrace {
  readonly about: About;
  readonly run: TracedRun;
  readonly #path: string;
  readonly #running: boolean;
  readonly #file: TraceFile;
  /** Folders of live trials that are not in the file yet. */
  readonly #live: readonly string[];

  /**
   * @param path of a trace file, finished or not
   * @param running leaves out live trials that are not over yet
   */
  constructor(path: string, running = false) {
    this.#path = path;
    this.#running = running;
    const unfinished = !existsSync(path);
    // scoring needs all observations of a trial at once
    this.#file = new TraceFile(unfinished ? `${path}${PART}` : path, { isPacked: false });
    const { about, run } = this.#file;
    if (!run) {
      this.#file.close();
      throw new FlatlineError('invalid-file', 'this is not the trace of a scenario', { where: path });
    }
    this.about = about;
    this.run = run;
    this.#live = unfinished ? liveTrialsBeside(path).filter(running ? hasEnded : isLiveTrial) : [];
  }

  get earlyStop(): EarlyStop | undefined {
    return this.#file.earlyStop;
  }

  /** What was planned, as the file says. It reads all trials, so call it instead of `trials`. */
  planned(): PlannedTrials {
    const trials: number[] = [];
    const kept = new Map<number, TrialPlan>();
    for (const { plan } of this.trials()) {
      trials.push(plan.trialIndex);
      if (kept.size < KEPT_PLANS) kept.set(plan.trialIndex, plan);
    }
    return { trials, planOf: (trialIndex) => kept.get(trialIndex) ?? this.#readPlan(trialIndex) };
  }

  #readPlan(trialIndex: number): TrialPlan {
    for (const { plan } of new ScenarioTrace(this.#path, this.#running).trials())
      if (plan.trialIndex === trialIndex) return plan;
    throw new RangeError(`${this.#path} has no trial ${trialIndex}`);
  }

  /** In order. Call it once; it closes the file. */
  *trials(): Generator<RecordedTrial> {
    const written = new Set<number>();
    try {
      for (const batch of this.#file.batches()) {
        for (const trial of batch) {
          if (!isRecorded(trial)) continue;
          written.add(trial.plan.trialIndex);
          yield trial;
        }
      }
    } finally {
      this.#file.close();
    }
    for (const folder of this.#live)
      if (!written.has(readPlan(folder).trialIndex)) yield readLiveTrial(folder);
  }
}

/** The folders of live trials that an unfinished trace does not contain, in order. */
function liveTrialsBeside(path: string): string[] {
  const traces = join(path, '..');
  const id = path.slice(0, -ENDING.length);
  return readdirSync(traces)
    .map((name) => join(traces, name))
    .filter((folder) => folder.startsWith(`${id}.`) && /^\d+$/.test(folder.slice(id.length + 1)))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

/** Changes whenever there is more to read with `new ScenarioTrace(…, true)`. Cheap, because it opens no file. */
export function recordedSoFar(run: string): string {
  const traces = tracesIn(run).map((path) => {
    const file = statSync(path, { throwIfNoEntry: false }) ?? statSync(`${path}${PART}`);
    return [file.size, ...liveTrialsBeside(path).filter(hasEnded)].join();
  });
  return traces.join();
}

/** The traces of a run, finished or not, in order. */
export function tracesIn(run: string): string[] {
  const folder = join(run, 'traces');
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).flatMap((name) => {
    const whole = name.endsWith(PART) ? name.slice(0, -PART.length) : name;
    return whole.endsWith(ENDING) ? [whole] : [];
  });
  return [...new Set(names)]
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((name) => join(folder, name));
}

/** All trials of a scenario at once. */
export function readScenarioTrace(path: string): Trace {
  const scenario = new ScenarioTrace(path);
  const { about, run } = scenario;
  return { about, run, trials: [...scenario.trials()], unfinished: !existsSync(path) };
}

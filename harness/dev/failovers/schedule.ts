/** Decides which failover trials run when, and discards those during which the host was too busy. */
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import { getErrorMessage } from '../../base/util/errors.ts';
import { MAX_CONCURRENT_SYSTEMS, MAX_LOAD_PER_CORE } from './products.ts';

/** Linux updates the load average every 5 s, so this interval misses no value. */
const SAMPLE_INTERVAL_MS: Ms = 1000;
/** The load average lags, so a cluster's load shows only some time after its start. A judgement call. */
const MIN_START_SPACING_MS: Ms = 30_000;
/** A trial starts only below this load per core, which leaves room for its own load. Judgement calls. */
const MAX_START_LOAD = { light: 1, heavy: 0.5 };
/** After so many overloaded trials beside another system, a system runs alone. A judgement call. */
const MAX_PAIRED_OVERLOADS = 2;
/** A system is given up after so many trials in a row failed, or overloaded the host alone. */
const MAX_FAILED_ATTEMPTS = 3;

/** The remaining trials of one system. */
export interface SystemWork<Outcome> {
  readonly name: string;
  /** Two heavy systems never run at the same time. */
  readonly isHeavy: boolean;
  /** Whether an earlier session found that the system must run alone. */
  readonly mustRunAlone: boolean;
  /** Returns the expected duration of each remaining trial, starting with the next one. */
  estimateTrials(): readonly Ms[];
  /** Runs the next trial. Rejects if the trial fails or `stop` is aborted. */
  runTrial(stop: AbortSignal, onMeasuring: (isMeasuring: boolean) => void): Promise<Outcome>;
  save(outcome: Outcome, conditions: TrialConditions): void;
}

interface TrialConditions {
  readonly peakLoad: number;
  readonly mustRunAlone: boolean;
}

export interface SchedulerOptions {
  readonly now: () => Ms;
  readonly sleep: (duration: Ms) => Promise<unknown>;
  /** Returns the 1-minute load average per core. */
  readonly readLoad: () => number;
  /** No trial starts that is expected to end after this time. */
  readonly deadline: Ms;
  readonly stop: AbortSignal;
  readonly log: (line: string) => void;
}

interface SystemState<Outcome> {
  readonly work: SystemWork<Outcome>;
  mustRunAlone: boolean;
  pairedOverloads: number;
  failedAttempts: number;
}

interface RunningTrial<Outcome> {
  readonly system: SystemState<Outcome>;
  readonly overload: AbortController;
  /** False while the cluster starts, and while the trial is scored. */
  isMeasuring: boolean;
  peakLoad: number;
  /** The latest system that ran beside this trial. Its load can outlast it. */
  partner: SystemState<Outcome> | undefined;
  result?: PromiseSettledResult<Outcome>;
}

/** Runs trials until every system is complete or given up, or until no trial fits before the deadline. */
export class TrialScheduler<Outcome> {
  readonly #systems: readonly SystemState<Outcome>[];
  readonly #options: SchedulerOptions;
  #running: RunningTrial<Outcome>[] = [];
  #lastStart: Ms = Number.NEGATIVE_INFINITY;
  #isWaitingForQuiet = false;

  constructor(works: readonly SystemWork<Outcome>[], options: SchedulerOptions) {
    this.#systems = works.map((work) => ({
      work,
      mustRunAlone: work.mustRunAlone,
      pairedOverloads: 0,
      failedAttempts: 0,
    }));
    this.#options = options;
  }

  async run(): Promise<void> {
    for (;;) {
      for (const trial of this.#running) this.#sampleLoad(trial);
      for (const trial of this.#running) if (trial.result) this.#finish(trial, trial.result);
      this.#running = this.#running.filter(({ result }) => !result);
      const waiting = this.#listWaitingSystems();
      if (waiting.length === 0 && this.#running.length === 0) return;
      this.#startNextTrial(waiting);
      await this.#options.sleep(SAMPLE_INTERVAL_MS);
    }
  }

  /** Returns the load per core, rounded up to the two decimals that are stored. */
  #readLoad(): number {
    return Math.ceil(this.#options.readLoad() * 100 - 1e-9) / 100;
  }

  /** Lists the systems whose next trial would end in time, with the most remaining work first. */
  #listWaitingSystems(): SystemState<Outcome>[] {
    const { now, deadline, stop } = this.#options;
    if (stop.aborted) return [];
    const remaining = ({ work }: SystemState<Outcome>): Ms => sum(work.estimateTrials());
    return this.#systems
      .filter((system) => {
        const [next] = system.work.estimateTrials();
        const isRunning = this.#running.some((trial) => trial.system === system);
        const isGivenUp = system.failedAttempts >= MAX_FAILED_ATTEMPTS;
        return next !== undefined && now() + next <= deadline && !isRunning && !isGivenUp;
      })
      .sort((a, b) => remaining(b) - remaining(a));
  }

  #startNextTrial(waiting: readonly SystemState<Outcome>[]): void {
    const { now, log } = this.#options;
    if (this.#running.length >= MAX_CONCURRENT_SYSTEMS) return;
    if (this.#running.length > 0 && now() - this.#lastStart < MIN_START_SPACING_MS) return;
    const load = this.#readLoad();
    const next = waiting.find(
      (system) =>
        load < MAX_START_LOAD[system.work.isHeavy ? 'heavy' : 'light'] &&
        this.#running.every((trial) => canRunTogether(system, trial.system)),
    );
    const mustWait = !next && this.#running.length === 0;
    if (mustWait && !this.#isWaitingForQuiet) log(`waiting for a quiet host: the load is ${load} per core`);
    this.#isWaitingForQuiet = mustWait;
    if (next) this.#start(next);
  }

  #start(system: SystemState<Outcome>): void {
    const { now, stop } = this.#options;
    const trial: RunningTrial<Outcome> = {
      system,
      overload: new AbortController(),
      isMeasuring: false,
      peakLoad: 0,
      partner: this.#running[0]?.system,
    };
    for (const other of this.#running) other.partner = system;
    this.#running.push(trial);
    this.#lastStart = now();
    const outcome = system.work.runTrial(AbortSignal.any([stop, trial.overload.signal]), (isMeasuring) => {
      trial.isMeasuring = isMeasuring;
    });
    void Promise.allSettled([outcome]).then(([result]) => {
      trial.result = result;
    });
  }

  /** Aborts a trial as soon as the load reaches the limit, because the rest of it would be wasted. */
  #sampleLoad(trial: RunningTrial<Outcome>): void {
    if (!trial.isMeasuring || trial.overload.signal.aborted) return;
    trial.peakLoad = Math.max(trial.peakLoad, this.#readLoad());
    if (trial.peakLoad < MAX_LOAD_PER_CORE) return;
    trial.overload.abort();
    const { system, partner } = trial;
    const { name, isHeavy } = system.work;
    const { log } = this.#options;
    log(`${name}: trial discarded, because the load reached ${trial.peakLoad} per core`);
    if (!partner) {
      this.#countFailure(system, `the load reached ${MAX_LOAD_PER_CORE} per core although it ran alone`);
      return;
    }
    // Beside a heavy system, a light one is unlikely to be the cause.
    if (partner.work.isHeavy && !isHeavy) return;
    system.pairedOverloads++;
    if (system.pairedOverloads < MAX_PAIRED_OVERLOADS) return;
    system.mustRunAlone = true;
    log(`${name}: runs alone from now on`);
  }

  #finish(
    { system, overload, peakLoad }: RunningTrial<Outcome>,
    result: PromiseSettledResult<Outcome>,
  ): void {
    const { stop, log } = this.#options;
    const { work, mustRunAlone } = system;
    if (overload.signal.aborted) return;
    if (result.status === 'fulfilled') {
      work.save(result.value, { peakLoad, mustRunAlone });
      log(`${work.name}: trial saved, at a peak load of ${peakLoad} per core`);
      system.failedAttempts = 0;
      // A heavy system keeps its count, because each of its overloads also costs the other system a trial.
      if (!work.isHeavy) system.pairedOverloads = 0;
    } else if (!stop.aborted) {
      log(`${work.name}: trial failed: ${getErrorMessage(result.reason)}`);
      this.#countFailure(system, 'it failed');
    }
  }

  #countFailure(system: SystemState<Outcome>, reason: string): void {
    system.failedAttempts++;
    if (system.failedAttempts < MAX_FAILED_ATTEMPTS) return;
    this.#options.log(
      `${system.work.name}: given up after ${MAX_FAILED_ATTEMPTS} attempts in a row; in the last one, ${reason}`,
    );
  }
}

function canRunTogether<Outcome>(a: SystemState<Outcome>, b: SystemState<Outcome>): boolean {
  return !a.mustRunAlone && !b.mustRunAlone && !(a.work.isHeavy && b.work.isHeavy);
}

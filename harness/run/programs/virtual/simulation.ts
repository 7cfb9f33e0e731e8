/** What every trial of programs in virtual time has: its events, its network, its machines and its end. */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { Rng } from '../../../base/stats/random.ts';
import { getStreamName } from '../../../base/stream-name.ts';
import { asFlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { appendFaultChange, writeTrialEnd } from '../../../trace/live-trial.ts';
import type { EarlyEnd, PendingTimer } from '../../../trace/trace.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { injectFaults } from '../../cluster/inject-faults.ts';
import { addRoundedDelay, EventQueue } from '../../cluster/simulated/event-queue.ts';
import { testsConnectionSystem } from '../connection/tested-system.ts';
import type { EventLogOrder, VirtualTrialOutcome } from './channel.ts';
import { VirtualMachine } from './machine.ts';
import { VirtualNetwork } from './network/network.ts';
import { SimulationObserver } from './observer.ts';
import { listPreloadWarnings } from './preloads.ts';
import { markChildSpent } from './runtime/health.ts';
import { ProcessScheduler } from './runtime/scheduler.ts';
import { VirtualTrialClock } from './trial-clock.ts';

/** Rough figures for the calendar queue. They affect only the speed. */
const EVENTS_PER_HEARTBEAT = 8;
const QUEUED_EVENTS_PER_NODE = 32;
const SEED_COUNT = 2 ** 31;

/** Runs one trial of some kind of system, up to its end. Throws if the trial fails. */
export type VirtualTrialRunner = (simulation: ProgramSimulation) => Promise<VirtualTrialOutcome>;

/** What a simulation needs from the child process that runs it. */
export interface SimulationHost {
  /** Called between turns and events, with the time that the trial has reached. */
  onStep(reached: Ms): void;
  /** Reports the outcome of a trial that was stopped in the middle of a turn, and ends the process. */
  exit(outcome: VirtualTrialOutcome): never;
}

export class ProgramSimulation {
  readonly plan: TrialPlan;
  /** The trial's directory. */
  readonly folder: string;
  readonly queue: EventQueue;
  readonly network: VirtualNetwork;
  readonly scheduler: ProcessScheduler;
  readonly observer: SimulationObserver;
  readonly random: Rng;
  /** The seed of this trial's network and programs. */
  readonly #seed: number;
  readonly #machines: VirtualMachine[] = [];
  readonly #cleanUps: (() => void)[] = [];
  readonly #stepWatchers: (() => void)[] = [];
  readonly #host: SimulationHost;
  #clock: VirtualTrialClock | undefined;
  #skipReason: string | undefined;
  #earlyEnd: EarlyEnd | undefined;
  #failure: { readonly error: unknown } | undefined;

  constructor(plan: TrialPlan, folder: string, host: SimulationHost, eventLog?: EventLogOrder) {
    const { heartbeat } = plan.scenario;
    const nodes = plan.nodes.length;
    this.plan = plan;
    this.folder = folder;
    this.#host = host;
    this.random = new Rng(
      plan.seed,
      getStreamName(plan.scenario),
      'virtual',
      plan.repetition ?? plan.trialIndex,
    );
    this.#seed = this.random.fork('seed').below(SEED_COUNT);
    this.queue = new EventQueue(
      heartbeat.interval / (EVENTS_PER_HEARTBEAT * nodes),
      QUEUED_EVENTS_PER_NODE * nodes,
    );
    this.network = new VirtualNetwork({ queue: this.queue, seed: this.#seed });
    this.scheduler = new ProcessScheduler(
      this.queue,
      () => this.hasBegun && plan.faultEvents.some(({ from }) => from <= this.now()),
    );
    this.observer = new SimulationObserver(plan, this.network, eventLog);
  }

  /** The time of the trial. It is 0 until `begin` is called. */
  now(): Ms {
    return this.#clock?.now() ?? 0;
  }

  get hasBegun(): boolean {
    return this.#clock !== undefined;
  }

  addMachine(node: NodeId): VirtualMachine {
    const machine = new VirtualMachine({
      host: this.network.addHost(node),
      seed: this.#seed,
      scheduler: this.scheduler,
      sleep: (length) => this.sleep(length),
      observeProcess: (host) => this.observer.observeProcess(host),
    });
    this.#machines.push(machine);
    return machine;
  }

  /** Resolves between the turns of programs, so that the code after it runs as flatline's own. */
  sleep(length: Ms): Promise<void> {
    return new Promise((resolve) => this.queue.at(addRoundedDelay(this.queue.now(), length), resolve));
  }

  /** Makes this moment time 0 of the trial. */
  begin(): VirtualTrialClock {
    this.#clock = new VirtualTrialClock(this.queue);
    return this.#clock;
  }

  /** Injects and records the faults of the plan. Resolves at the end of the trial. */
  injectFaults(cluster: Cluster): Promise<void> {
    const clock = this.#clock!;
    const ended = Promise.withResolvers<void>();
    const stop = new AbortController().signal;
    injectFaults(this.plan, cluster, clock, stop, (change) => {
      appendFaultChange(this.folder, change);
      this.observer.recorder.addFaultChange(change, clock.origin);
    }).catch(ended.reject);
    // A restart that is still under way must not prolong the trial.
    clock.at(this.plan.end, ended.resolve);
    return ended.promise;
  }

  /** Ends the trial as failed. Unlike `throw`, this is safe in a callback that a program calls. */
  fail(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Ends the trial, which keeps its result so far. */
  endEarly(reason: EarlyEnd): void {
    this.#earlyEnd ??= reason;
  }

  /** Ends a trial without a result, because its scenario cannot apply to the programs. */
  skip(reason: string): void {
    this.#skipReason ??= reason;
  }

  /** Registers work for the end of the trial, however it ends, such as closing a journal. */
  defer(cleanUp: () => void): void {
    this.#cleanUps.push(cleanUp);
  }

  /** Registers a check that runs between turns and events. */
  watchSteps(watcher: () => void): void {
    this.#stepWatchers.push(watcher);
  }

  /** Records the trial without waiting for a turn that may never end. Call `endEarly` or `fail` first. */
  abandon(): never {
    let outcome: VirtualTrialOutcome;
    try {
      outcome = this.#finish({ how: 'complete' });
    } catch (error) {
      outcome = { how: 'failed', error: asFlatlineError(error, this.folder).details };
    }
    return this.#host.exit(outcome);
  }

  /**
   * Advances virtual time until the runner has finished, and records the end of the trial.
   * @throws if the trial fails, after everything up to that point is saved
   */
  async run(runner: VirtualTrialRunner): Promise<VirtualTrialOutcome> {
    let outcome: VirtualTrialOutcome | undefined;
    runner(this).then(
      (result) => {
        outcome = result;
      },
      (error: unknown) => this.fail(error),
    );
    try {
      await this.scheduler.runUntil(() => {
        this.#host.onStep(this.now());
        for (const watcher of this.#stepWatchers) watcher();
        if (this.#earlyEnd) outcome ??= { how: 'complete' };
        if (this.#skipReason !== undefined) outcome ??= { how: 'skipped', reason: this.#skipReason };
        return outcome !== undefined || this.#failure !== undefined;
      });
    } catch (error) {
      // The scheduler may have stopped in the middle of a program's turn.
      markChildSpent();
      // A program often fails because of a refusal, so the refusal is the better explanation.
      this.#failure = { error };
    }
    return this.#finish(outcome);
  }

  #finish(outcome: VirtualTrialOutcome | undefined): VirtualTrialOutcome {
    if (!outcome) this.fail(new Error('the simulation ran out of events'));
    for (const cleanUp of this.#cleanUps) cleanUp();
    this.observer.finish(this.folder, this.#clock?.origin ?? 0);
    const pendingTimers = testsConnectionSystem(this.plan)
      ? this.#machines.flatMap((machine) => machine.listOldestTimers(this.now()))
      : [];
    for (const machine of this.#machines) void machine.stop();
    this.#recordEnd(outcome, pendingTimers);
    if (this.#failure) throw this.#failure.error;
    return outcome!;
  }

  #recordEnd(outcome: VirtualTrialOutcome | undefined, pendingTimers: readonly PendingTimer[]): void {
    const failure = this.#failure;
    const how = outcome?.how === 'complete' ? 'complete' : 'interrupted';
    const programWarnings = this.#machines.flatMap(({ warnings }) => warnings);
    const simulationWarnings = [...new Set([...listPreloadWarnings(), ...programWarnings])];
    const early = failure ? undefined : this.#earlyEnd;
    const strayDatagrams = this.#machines.flatMap((machine) => machine.strayDatagrams);
    writeTrialEnd(this.folder, {
      end: Math.min(this.plan.end, this.now()),
      how: failure ? 'failed' : how,
      ...(failure && { failure: getErrorMessage(failure.error) }),
      ...(early && { early }),
      ...(simulationWarnings.length > 0 && { simulationWarnings }),
      ...(strayDatagrams.length > 0 && { strayDatagrams }),
      ...(pendingTimers.length > 0 && { pendingTimers }),
      detectorFailures: [],
    });
  }
}

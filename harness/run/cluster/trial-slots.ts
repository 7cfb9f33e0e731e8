/** Decides which live trials run side by side. A trial starts as soon as enough slots are free. */
import { availableParallelism } from 'node:os';
import { availableMemory } from 'node:process';
import { targetsHost } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { findMax, sumBy } from '../../base/stats/arrays.ts';
import { asClusterSystem } from '../../base/subject.ts';
import { Semaphore } from './semaphore.ts';
import type { RunTrialsRequest } from './trials.ts';

/** At ten heartbeats per second, this many of flatline's own nodes use about a sixth of a core. */
const MAX_OWN_NODES_PER_CORE = 16;
/**
 * The ends of connections mostly sleep, so memory is their limit. A judgement call: this many need about 3
 * GB.
 */
const MAX_CONNECTION_ENDS = 52;
/** The nodes of a user's own cluster mostly sleep between heartbeats. A judgement call. */
const MAX_LIGHT_NODES_PER_CORE = 12;
/** The memory to reserve for a node of a user's cluster, with its share of the sandbox. A judgement call. */
const LIGHT_NODE_BYTES = 128 * 2 ** 20;

/** The built-in systems whose trial, with its writers, needs well under half a core. */
const HALF_CORE_SYSTEMS: ReadonlySet<string> = new Set(['redis-sentinel']);

type LiveSubject = 'own-nodes' | 'connection' | 'cluster';

/** The usual time for the processes of a trial to start and find each other. */
const STARTUP_MS: Readonly<Record<LiveSubject, Ms>> = {
  'own-nodes': 2000,
  connection: 2000,
  cluster: 20_000,
};

interface TrialHost {
  readonly cores: number;
  readonly availableBytes: number;
}

type SlotScenario = Pick<PlannedScenario, 'isTimedForCluster'>;
type SlotPlan = Pick<TrialPlan, 'nodes' | 'pattern' | 'faultEvents'>;
type Scenarios = RunTrialsRequest['scenarios'];

/**
 * Limits the trials that run at once. With `jobs`, a slot stands for a trial, and otherwise for a process
 * that mostly sleeps.
 */
export class TrialSlots {
  readonly #subject: LiveSubject;
  readonly #jobs: number | undefined;
  readonly #slots: Semaphore;
  readonly #starts: Semaphore;
  readonly #lightNodesPerCore: number;

  constructor(
    subject: LiveSubject,
    jobs: number | undefined,
    { cores, availableBytes }: TrialHost = readHost(),
  ) {
    this.#subject = subject;
    this.#jobs = jobs;
    const fitting = Math.floor(availableBytes / LIGHT_NODE_BYTES / cores);
    this.#lightNodesPerCore = Math.max(1, Math.min(MAX_LIGHT_NODES_PER_CORE, fitting));
    const limits = {
      // Trials of flatline's own nodes start together, because a later start would delay the others' timers.
      'own-nodes': { size: cores * MAX_OWN_NODES_PER_CORE, starts: Number.POSITIVE_INFINITY },
      connection: { size: MAX_CONNECTION_ENDS, starts: cores },
      cluster: { size: cores * this.#lightNodesPerCore, starts: jobs ?? cores },
    }[subject];
    this.#slots = new Semaphore(jobs ?? limits.size);
    this.#starts = new Semaphore(limits.starts);
  }

  /** Returns how many trials like this one run side by side. */
  countConcurrent(scenario: SlotScenario, plan: SlotPlan): number {
    return Math.max(1, Math.floor(this.#slots.size / this.#countSlots(scenario, plan)));
  }

  /** Announces the expected wall time, and returns the scenarios in the order in which they should start. */
  schedule({
    scenarios,
    bail,
    progress,
  }: Pick<RunTrialsRequest, 'scenarios' | 'bail' | 'progress'>): Scenarios {
    const timed = scenarios.map((planned) => {
      const trials = planned.trials
        .map(planned.planOf)
        .filter(({ pattern }) => pattern?.kind !== 'model')
        .map((plan) => ({
          time: plan.end + STARTUP_MS[this.#subject],
          sharing: this.countConcurrent(planned, plan),
        }));
      const shared = trials.filter(({ sharing }) => sharing > 1);
      return {
        planned,
        longestShared: findMax([0, ...shared.map(({ time }) => time)]),
        sharedTime: sumBy(shared, ({ time, sharing }) => time / sharing),
        timeAlone: sumBy(trials, ({ time, sharing }) => (sharing > 1 ? 0 : time)),
      };
    });
    const timeSideBySide = Math.max(
      findMax(timed.map(({ longestShared }) => longestShared)),
      sumBy(timed, ({ sharedTime }) => sharedTime),
    );
    progress.estimated?.(timeSideBySide + sumBy(timed, ({ timeAlone }) => timeAlone));
    // A long trial that started last would prolong the run. With `bail`, the likeliest failure stays first.
    if (bail) return scenarios;
    return timed.toSorted((a, b) => b.longestShared - a.longestShared).map(({ planned }) => planned);
  }

  /**
   * Runs a trial when enough slots are free. Programs need a core while they start, so by default only one
   * trial of a connection or a cluster starts per core at a time.
   * @param run must call `started` when its programs are ready, unless it ends before
   */
  use(scenario: SlotScenario, plan: SlotPlan, run: (started: () => void) => Promise<void>): Promise<void> {
    return this.#slots.use(this.#countSlots(scenario, plan), async () => {
      const started = Promise.withResolvers<void>();
      await new Promise<void>((begin) => {
        void this.#starts.use(1, () => {
          begin();
          return started.promise;
        });
      });
      await run(started.resolve).finally(started.resolve);
    });
  }

  /** Does some work while no trial runs. `first` holds back the trials that are waiting. */
  useAll<T>(work: () => Promise<T>, place: 'first' | 'last'): Promise<T> {
    return this.#slots.use(this.#slots.size, work, place);
  }

  #countSlots({ isTimedForCluster }: SlotScenario, { nodes, pattern, faultEvents }: SlotPlan): number {
    // A trial that puts CPU load on the host must run alone.
    if (faultEvents.some(({ effect }) => targetsHost(effect))) return this.#slots.size;
    if (this.#jobs !== undefined) return 1;
    const system = asClusterSystem(pattern);
    if (!system) return nodes.length;

    // A product such as Kafka needs a core. A scenario that is timed in allowances mostly waits.
    const core = this.#lightNodesPerCore;
    if (!isTimedForCluster) return core;
    if (system.file !== undefined) return Math.min(nodes.length, core);
    return HALF_CORE_SYSTEMS.has(system.name) ? Math.min(MAX_LIGHT_NODES_PER_CORE / 2, core) : core;
  }
}

function readHost(): TrialHost {
  return { cores: availableParallelism(), availableBytes: availableMemory() };
}

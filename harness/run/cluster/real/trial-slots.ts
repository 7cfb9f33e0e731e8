/** Decides how many live trials of real clusters run side by side. */
import type { PlannedScenario, TrialPlan } from '../../../base/model.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import { Semaphore } from '../semaphore.ts';

/** The nodes of a user's own programs mostly sleep between heartbeats. A judgement call. */
const MAX_LIGHT_NODES_PER_CORE = 12;
/** The memory to reserve for such a node, with its share of the sandbox. A judgement call. */
const LIGHT_NODE_BYTES = 128 * 2 ** 20;

/** The built-in systems whose trial, with its writers, needs well under half a core. */
const HALF_CORE_SYSTEMS: ReadonlySet<string> = new Set(['redis-sentinel']);

export interface TrialHost {
  readonly cores: number;
  readonly availableBytes: number;
}

type SlotScenario = Pick<PlannedScenario, 'isTimedForCluster'>;
type SlotPlan = Pick<TrialPlan, 'nodes' | 'pattern'>;

/**
 * Without `jobs`, a trial gets a core, as a product such as Kafka needs. Trials share cores if a scenario
 * that is timed in allowances, and so mostly waits, runs the user's own system or a light product.
 */
export class ClusterTrialSlots {
  readonly #slots: Semaphore;
  readonly #starts: Semaphore;
  readonly #slotsPerJob: number;

  constructor(jobs: number | undefined, { cores, availableBytes }: TrialHost) {
    const nodesPerCore = Math.min(MAX_LIGHT_NODES_PER_CORE, availableBytes / LIGHT_NODE_BYTES / cores);
    this.#slotsPerJob = jobs === undefined ? Math.max(1, Math.floor(nodesPerCore)) : 1;
    this.#slots = new Semaphore((jobs ?? cores) * this.#slotsPerJob);
    this.#starts = new Semaphore(jobs ?? cores);
  }

  /** Returns how many trials like this one run side by side. */
  countConcurrent(scenario: SlotScenario, plan: SlotPlan): number {
    return Math.floor(this.#slots.size / this.#countSlots(scenario, plan));
  }

  /**
   * Runs a trial when it is its turn. Programs need a core while they start, so only one trial per core does.
   * @param run must call `started` when the cluster is ready, unless it ends before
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

  #countSlots({ isTimedForCluster }: SlotScenario, { nodes, pattern }: SlotPlan): number {
    const system = asClusterSystem(pattern);
    if (!isTimedForCluster || !system) return this.#slotsPerJob;
    if (system.file !== undefined) return Math.min(nodes.length, this.#slotsPerJob);
    if (!HALF_CORE_SYSTEMS.has(system.name)) return this.#slotsPerJob;
    return Math.min(MAX_LIGHT_NODES_PER_CORE / 2, this.#slotsPerJob);
  }
}

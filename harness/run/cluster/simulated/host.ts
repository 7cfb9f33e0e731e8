/**
 * Models the machine that all simulated nodes share: its CPU contention, and the time that a restart takes.
 */
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { type Distribution, parseDistribution } from '../../../base/stats/distributions.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { CPU_WAIT_PER_CORE_MS } from '../../../catalogue/faults/busy.ts';
import { addRoundedDelay, type EventQueue } from './event-queue.ts';

export class SimulatedHost {
  readonly #queue: EventQueue;
  readonly #random: Rng;
  readonly #restart: Distribution;
  readonly #end: Ms;
  #busyCores = 0;

  constructor({ scenario, end }: TrialPlan, queue: EventQueue, random: Rng) {
    this.#queue = queue;
    this.#random = random;
    this.#restart = parseDistribution(scenario.simulated.restart);
    this.#end = end;
  }

  /** Returns the mean time that a node currently waits for the CPU. */
  readonly wait = (): Ms => CPU_WAIT_PER_CORE_MS * this.#busyCores;

  /** Adds to the number of busy cores. A negative value frees cores. */
  busy(cores: number): void {
    this.#busyCores += cores;
  }

  /** Returns a promise that resolves when a restarting node is up, or undefined if restarts take no time. */
  restarted(id: NodeId): Promise<void> | undefined {
    if (this.#restart.mean === 0) return undefined;
    const now = this.#queue.now();
    // The random stream is keyed by the current time, so that the node's other faults do not affect it.
    const at = addRoundedDelay(now, this.#restart.sample(this.#random.fork('restart', id, now)));
    return new Promise((resolve) => this.#queue.at(Math.min(at, this.#end), resolve));
  }
}

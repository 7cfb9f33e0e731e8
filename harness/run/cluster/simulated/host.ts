/** The machine that all simulated nodes share. */
import type { Ms, NodeId, TrialPlan } from '../../../base/model.ts';
import { type Distribution, parseDistribution } from '../../../base/stats/distributions.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { WAIT_PER_CORE } from '../../../catalogue/faults/busy.ts';
import { type EventQueue, later } from './event-queue.ts';

export class Host {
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

  /** Mean time that a node waits for the processor now. */
  readonly wait = (): Ms => WAIT_PER_CORE * this.#busyCores;

  /** Changes the number of busy cores. */
  busy(cores: number): void {
    this.#busyCores += cores;
  }

  /** Resolves when a restarted node is up; undefined if it is up at once. */
  restarted(id: NodeId): Promise<void> | undefined {
    if (this.#restart.mean === 0) return undefined;
    const now = this.#queue.now();
    // the stream is named by time, so that other faults of the node do not change it
    const at = later(now, this.#restart.sample(this.#random.fork('restart', id, now)));
    return new Promise((up) => this.#queue.at(Math.min(at, this.#end), up));
  }
}

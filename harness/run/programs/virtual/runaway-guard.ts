/** Ends a trial whose programs have run away, because simulating them further would take too long. */
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { getStormLimit, STORM_WINDOW_MS } from '../../../base/programs/storm.ts';
import type { EndRecorder } from '../connection/end-recorder.ts';
import { getTestedSystem } from '../connection/tested-system.ts';
import type { VirtualMachine } from './machine.ts';
import { countTimerListLookups } from './runtime/timers.ts';
import type { ProgramSimulation } from './simulation.ts';
import { AttemptLeakWatch, hasTimerFlood } from './timer-growth.ts';

/** Connections that double with each reconnect get here in nine. A judgement call. */
const MAX_SOCKETS = 500;
/** A storm may go on for this many of its windows, so that the event log shows it well. */
const MAX_STORM_WINDOWS = 3;
/** For the long scenarios that are only simulated. Enough for a day of heartbeats every 500 ms. */
const MAX_MESSAGES = 400_000;
/** A delay that grows to minutes leaves room for far fewer attempts in two hours. A judgement call. */
const MAX_OUTAGE_RETRIES = 500;
/** Affects only the speed, and how far timers can exceed their limit. */
const MIN_LOOKUPS_PER_TIMER_COUNT = 2000;

export class RunawayGuard {
  readonly #simulation: ProgramSimulation;
  readonly #maxAttempts: number;
  /** The ends whose traffic has begun. */
  readonly #senders = new Set<EndRecorder>();
  readonly #attempts = new Map<NodeId, Ms[]>();
  readonly #outageRetries = new Map<NodeId, number>();
  readonly #leakWatches = new Map<NodeId, AttemptLeakWatch>();

  constructor(simulation: ProgramSimulation) {
    const { plan } = simulation;
    this.#simulation = simulation;
    this.#maxAttempts = MAX_STORM_WINDOWS * getStormLimit(getTestedSystem(plan).interval);
  }

  recordTraffic(sender: EndRecorder): void {
    this.#senders.add(sender);
  }

  /** An application may open a connection for each message. An end without a `send` function sends none. */
  get #hasTraffic(): boolean {
    return [...this.#senders].some(({ canSend }) => canSend);
  }

  /** Call this at time 0. The timers that the machines have by then do not count. */
  watchTimers(machines: readonly VirtualMachine[]): void {
    const baselines = machines.map((machine) => machine.countPendingTimers());
    let countAt = countTimerListLookups() + MIN_LOOKUPS_PER_TIMER_COUNT;
    this.#simulation.watchSteps(() => {
      if (countTimerListLookups() < countAt) return;
      // Counting visits every timer. Waiting longer when there are more keeps the cost per timer constant.
      countAt = countTimerListLookups() + MIN_LOOKUPS_PER_TIMER_COUNT;
      for (const [i, machine] of machines.entries()) {
        const counts = machine.countPendingTimers();
        countAt += counts.timers / 2;
        if (hasTimerFlood(counts, baselines[i]!, this.#hasTraffic))
          this.#simulation.endEarly({ kind: 'timers', node: machine.host.name, count: counts.timers });
      }
    });
  }

  recordAttempt(machine: VirtualMachine): void {
    const node = machine.host.name;
    const simulation = this.#simulation;
    if (this.#hasTraffic || !simulation.hasBegun) return;
    const attempts = this.#attempts.getOrInsert(node, []);
    attempts.push(simulation.now());
    while (attempts[0]! < simulation.now() - MAX_STORM_WINDOWS * STORM_WINDOW_MS) attempts.shift();
    const sockets = simulation.observer.countOutgoingSockets(node);
    if (sockets >= MAX_SOCKETS) simulation.endEarly({ kind: 'sockets', node, count: sockets });
    else if (attempts.length > this.#maxAttempts + MAX_SOCKETS)
      simulation.endEarly({ kind: 'attempts', node, count: attempts.length });
    else this.#checkLeakedTimers(machine, sockets);
    this.#countOutageRetry(node);
  }

  #countOutageRetry(node: NodeId): void {
    const { scenario, phases } = this.#simulation.plan;
    if (!scenario.adapt?.includes('retry-limit') || this.#simulation.now() < phases.at(-1)!.from) return;
    if (scenario.phases.at(-1)!.expect.length > 0) return;
    const count = (this.#outageRetries.get(node) ?? 0) + 1;
    this.#outageRetries.set(node, count);
    if (count >= MAX_OUTAGE_RETRIES) this.#simulation.endEarly({ kind: 'retries', count });
  }

  #checkLeakedTimers(machine: VirtualMachine, sockets: number): void {
    const node = machine.host.name;
    const watch = this.#leakWatches.getOrInsertComputed(node, () => new AttemptLeakWatch());
    const counts = machine.countPendingTimers();
    const attempts = watch.record({ at: this.#simulation.now(), sockets, counts });
    if (attempts !== undefined)
      this.#simulation.endEarly({ kind: 'timers', node, count: counts.timers, attempts });
  }

  /** @param count the messages that all nodes have sent so far */
  recordMessages(count: number): void {
    if (this.#simulation.plan.scenario.simulatedOnly && count > MAX_MESSAGES)
      this.#simulation.endEarly({ kind: 'messages', count: MAX_MESSAGES });
  }
}

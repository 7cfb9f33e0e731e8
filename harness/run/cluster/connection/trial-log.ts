/** Records the event log of a live trial, from the probes of its roles and the relays of its links. */
import type { NodeEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId, TrialPlan } from '../../../base/model.ts';
import { getNodeRole } from '../../../catalogue/systems/connection/define.ts';
import { getEventLogPath, writeEventLog, writeSummaryEvents } from '../../../trace/event-log/file.ts';
import type { ProgramObservation } from '../event-log/program-probe.ts';
import { EventRecorder } from '../event-log/recorder.ts';
import { Semaphore } from '../semaphore.ts';
import { readHostTime } from './host-time.ts';
import type { ConnectionNetwork } from './network.ts';
import { getTestedSystem } from './tested-system.ts';

interface ProgramBatch {
  readonly node: NodeId;
  readonly observations: readonly ProgramObservation[];
}

export class LiveTrialLog {
  readonly recorder: EventRecorder;
  readonly #network: ConnectionNetwork;
  readonly #createdAt = readHostTime();
  readonly #lock = new Semaphore(1);
  /** The events of programs wait until the relays have reported the connections that they refer to. */
  readonly #waiting: ProgramBatch[] = [];

  constructor(plan: TrialPlan, network: ConnectionNetwork) {
    this.recorder = new EventRecorder(plan, 'live');
    this.#network = network;
    const { commands } = getTestedSystem(plan);
    for (const { id: node } of plan.nodes)
      if (commands.includes(getNodeRole(node))) this.recorder.addGap({ kind: 'command', node });
  }

  addObservations(node: NodeId, observations: readonly ProgramObservation[]): void {
    this.#waiting.push({ node, observations });
  }

  addNodeEvent(event: NodeEvent): void {
    this.recorder.addNodeEvent(readHostTime(), event);
  }

  /** Fetches the events of the relays, and records them with those of the programs, in the order of time. */
  collect(): Promise<void> {
    return this.#lock.use(1, async () => {
      const batches = this.#waiting.splice(0);
      const firstUses = findFirstUsesOfPorts(batches);
      const ofNetwork = (await this.#network.takeObservations()).map((observation) => {
        // A program can use a new connection before the relay's thread has heard of it.
        const usedAt = firstUses.get(`${observation.node} ${observation.port}`) ?? Infinity;
        const at = Math.min(observation.at, usedAt);
        return { at, add: () => this.recorder.addNetworkEvent({ ...observation, at }) };
      });
      const ofPrograms = batches.flatMap(({ node, observations }) =>
        observations.map((observation) => ({
          at: observation.at,
          add: () => this.recorder.addProgramEvent(node, observation),
        })),
      );
      for (const { add } of [...ofNetwork, ...ofPrograms].sort((a, b) => a.at - b.at)) add();
    });
  }

  /**
   * Writes the summary into the trial's directory, and the whole log into the run's.
   * @param origin time 0 of the trial on the host's clock; undefined if the trial never got there
   */
  async save(folder: string, origin: Ms = this.#createdAt): Promise<void> {
    // The relays may have failed, which the trial reports.
    await this.collect().catch(() => undefined);
    writeSummaryEvents(folder, this.recorder.buildSummary(origin));
    writeEventLog(getEventLogPath(folder), this.recorder.buildLog(origin));
  }
}

/** Returns when each node first used each port, by `node port`. */
function findFirstUsesOfPorts(batches: readonly ProgramBatch[]): Map<string, Ms> {
  const uses = batches.flatMap(({ node, observations }) =>
    observations.flatMap(({ at, ports = [], trigger }) =>
      [...ports, ...(trigger?.kind === 'input' ? trigger.ports : [])].map(
        (port) => [`${node} ${port}`, at] as const,
      ),
    ),
  );
  return new Map(uses.reverse());
}

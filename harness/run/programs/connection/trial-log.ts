/** Records the event log of a live trial, from the probes of its roles and its links. */
import type { NodeEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { getNodeRole } from '../../../base/watching.ts';
import {
  getEventLogPath,
  writeEventLog,
  writeSummaryEvents,
} from '../../../trace/programs/event-log/file.ts';
import { readHostTime } from '../../cluster/host-time.ts';
import { Semaphore } from '../../cluster/semaphore.ts';
import { TrialArrivalChecks } from '../arrival-checks.ts';
import type { ProgramObservation } from '../event-log/program-probe.ts';
import { EventRecorder, type NetworkObservation } from '../event-log/recorder.ts';
import type { ConnectionNetwork } from './network.ts';
import { getTestedSystem } from './tested-system.ts';
import { TransitMatcher } from './transits.ts';

/**
 * A program sends its events in batches, so they can come this much later than the link's. A judgement call.
 */
const MAX_REPORT_DELAY_MS: Ms = 1000;

interface NodeObservation {
  readonly node: NodeId;
  readonly observation: ProgramObservation;
}

export class LiveTrialLog {
  readonly recorder: EventRecorder;
  readonly arrivals: TrialArrivalChecks = new TrialArrivalChecks('tcp');
  readonly #transits = new TransitMatcher((link, transit) => this.arrivals.add(link, transit));
  readonly #network: ConnectionNetwork;
  readonly #commands: readonly NodeId[];
  readonly #createdAt = readHostTime();
  readonly #lock = new Semaphore(1);
  /** The events of programs wait until the links have reported the connections that they refer to. */
  #ofPrograms: NodeObservation[] = [];
  #ofNetwork: NetworkObservation[] = [];

  constructor(plan: TrialPlan, network: ConnectionNetwork) {
    this.recorder = new EventRecorder(plan, 'live');
    this.#network = network;
    this.#commands = getTestedSystem(plan).commands;
    for (const { id: node } of plan.nodes)
      if (this.#commands.includes(getNodeRole(node))) this.recorder.addGap({ kind: 'command', node });
  }

  addObservations(node: NodeId, observations: readonly ProgramObservation[]): void {
    // A link that carries packets sees refusals itself. Beside a command, they are those of flatline's probe.
    const skipsRefusals = this.#network.carriesPackets || this.#commands.includes(getNodeRole(node));
    for (const observation of observations) {
      if (observation.action.kind !== 'refused' || !skipsRefusals)
        this.#ofPrograms.push({ node, observation });
    }
  }

  addNodeEvent(event: NodeEvent): void {
    this.recorder.addNodeEvent(readHostTime(), event);
  }

  /**
   * Fetches the events of the links, and records them with those of the programs, in the order of time.
   * @param until later events wait for the next call
   */
  collect(until: Ms = readHostTime() - MAX_REPORT_DELAY_MS): Promise<void> {
    return this.#lock.use(1, async () => {
      const fetched = await this.#network.takeObservations();
      for (const observation of fetched) this.#transits.add(observation);
      const firstUses = findFirstUsesOfPorts(this.#ofPrograms);
      const ofNetwork = [...this.#ofNetwork, ...fetched].map((observation) => {
        // A program can use a new connection before its link has heard of it.
        const usedAt = firstUses.get(`${observation.node} ${observation.port}`) ?? Infinity;
        return { ...observation, at: Math.min(observation.at, usedAt) };
      });
      const additions = [
        ...ofNetwork.map((seen) => ({ at: seen.at, add: () => this.recorder.addNetworkEvent(seen) })),
        ...this.#ofPrograms.map(({ node, observation }) => ({
          at: observation.at,
          add: () => this.recorder.addProgramEvent(node, observation),
        })),
      ];
      for (const { add } of additions.filter(({ at }) => at <= until).sort((a, b) => a.at - b.at)) add();
      this.#ofNetwork = ofNetwork.filter(({ at }) => at > until);
      this.#ofPrograms = this.#ofPrograms.filter(({ observation }) => observation.at > until);
    });
  }

  /**
   * Writes the summary into the trial's directory, and the whole log into the run's.
   * @param origin time 0 of the trial on the host's clock; undefined if the trial never got there
   */
  async save(folder: string, origin: Ms = this.#createdAt): Promise<void> {
    // The links may have failed, which the trial reports.
    await this.collect(Infinity).catch(() => undefined);
    writeSummaryEvents(folder, this.recorder.buildSummary(origin));
    writeEventLog(getEventLogPath(folder), this.recorder.buildLog(origin));
  }
}

/** Returns when each node first used each port, by `node port`. */
function findFirstUsesOfPorts(observations: readonly NodeObservation[]): Map<string, Ms> {
  const uses = observations.flatMap(({ node, observation: { at, ports = [], trigger } }) =>
    [...ports, ...(trigger?.kind === 'input' ? trigger.ports : [])].map(
      (port) => [`${node} ${port}`, at] as const,
    ),
  );
  return new Map(uses.reverse());
}

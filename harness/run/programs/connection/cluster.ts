import { setTimeout as sleep } from 'node:timers/promises';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ApplicationTraffic, Callee, LinkImpairment, PageFault } from '../../../base/model/fault.ts';
import { type ConnectionRole, getNodeRole } from '../../../base/watching.ts';
import type { ClusterWithout, UndoFault } from '../../cluster/cluster.ts';
import { startCpuBurner } from '../../cluster/live/burners.ts';
import type { ProcessWatcher } from '../../cluster/live/reaper.ts';
import { ProcessFaultInjector } from '../../cluster/process-faults.ts';
import type { TrialArrivalChecks } from '../arrival-checks.ts';
import type { ClientLink } from './client-link.ts';
import type { ConnectionEnd } from './end.ts';
import type { EndRecorder } from './end-recorder.ts';
import type { ConnectionNetwork } from './network.ts';
import { impairWhileUp } from './while-up.ts';

/** Injects faults into the ends of a connection system and the links between them. */
export class ConnectionCluster
  implements ClusterWithout<'killProcess' | 'slow' | 'clock' | 'sleep' | 'leader'>
{
  readonly #ends: readonly ConnectionEnd[];
  readonly #network: ConnectionNetwork;
  readonly #reaper: ProcessWatcher;
  readonly #arrivals: TrialArrivalChecks;
  readonly #faults = new ProcessFaultInjector<ConnectionEnd>({
    signal: (end, name) => end.process.signal(name),
    restart: (end) => end.restart(),
  });
  readonly #burners = new Set<UndoFault>();

  constructor(
    ends: readonly ConnectionEnd[],
    network: ConnectionNetwork,
    reaper: ProcessWatcher,
    arrivals: TrialArrivalChecks,
  ) {
    this.#arrivals = arrivals;
    this.#ends = ends;
    this.#network = network;
    this.#reaper = reaper;
  }

  kill(node: NodeId, silent: boolean, grace?: Ms): Promise<UndoFault> {
    const end = this.#getEnd(node);
    return this.#faults.kill(end, async () => {
      const heal = silent ? await this.#cutPower(node) : undefined;
      // The fault begins as soon as the process is told to stop, so its exit is only awaited before the
      // restart.
      const ended = end.crash(grace);
      // Without a restart, nothing awaits the exit.
      ended.catch(() => undefined);
      return async () => {
        await ended;
        await heal?.();
      };
    });
  }

  callClose(node: NodeId, grace: Ms): Promise<UndoFault> {
    const end = this.#getEnd(node);
    return this.#faults.kill(end, async () => {
      const ended = end.callClose(grace);
      // Without a restart, nothing awaits the exit.
      ended.catch(() => undefined);
      return () => ended;
    });
  }

  pause(node: NodeId): Promise<UndoFault> {
    return this.#faults.pause(this.#getEnd(node));
  }

  async stall(node: NodeId, length: Ms): Promise<UndoFault> {
    const end = this.#getEnd(node);
    // Nothing can block one thread of a command, so all its threads stop.
    if (end.isCommand) return this.#faults.pause(end);
    const { began, ended } = await this.#faults.inTurn(end, async () => end.process.stall(length));
    // Wait outside the end's operation queue: a paused process responds late, and must still be resumed.
    await began;
    return () => ended;
  }

  async stepWallClock(node: NodeId, by: Ms): Promise<UndoFault> {
    const { process } = this.#getEnd(node);
    await process.stepWallClock(by);
    return () => process.stepWallClock(-by);
  }

  traffic(node: NodeId, options: ApplicationTraffic): Promise<UndoFault> {
    return this.#getEnd(node).process.startTraffic(options);
  }

  async call(node: NodeId, callee: Callee): Promise<UndoFault> {
    await this.#getEnd(node).call(callee);
    return async () => undefined;
  }

  async endStreamsMidEvent(node: NodeId): Promise<UndoFault> {
    await this.#getEnd(node).process.endStreamsMidEvent();
    return async () => undefined;
  }

  page(node: NodeId, fault: PageFault): Promise<UndoFault> {
    return this.#getEnd(node).pageFaults.add(fault);
  }

  impairment(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    if (!impairment.whileUp) return this.#impairNow(links, impairment);
    const getRecorder = (client: NodeId): EndRecorder => this.#getEnd(client).recorder;
    return impairWhileUp(links, getRecorder, (own) => this.#impairNow(own, impairment), sleep);
  }

  #impairNow(links: readonly Link[], impairment: LinkImpairment): Promise<UndoFault> {
    const sendersByLink = new Map<ClientLink, ConnectionRole[]>();
    for (const { from, to } of links) {
      for (const link of this.#network.listLinks(from === 'server' ? to : from))
        sendersByLink.set(link, [...(sendersByLink.get(link) ?? []), getNodeRole(from)]);
    }
    return this.#arrivals.track(links, impairment, () => this.#impair(sendersByLink, impairment));
  }

  async busy(cores: number): Promise<UndoFault> {
    const burners = Array.from({ length: cores }, startCpuBurner);
    const pids = burners.flatMap(({ pid }) => pid ?? []);
    for (const pid of pids) this.#reaper.watch(pid);
    const undo = async (): Promise<void> => {
      this.#burners.delete(undo);
      await Promise.all(burners.map(({ end }) => end()));
      for (const pid of pids) this.#reaper.forget(pid);
    };
    this.#burners.add(undo);
    return undo;
  }

  /** Stops any CPU burners that are still running. */
  async close(): Promise<void> {
    await Promise.all([...this.#burners].map((undo) => undo()));
  }

  /** Silences the links of a node, whose host forgets its connections. Returns a function that heals them. */
  async #cutPower(node: NodeId): Promise<UndoFault> {
    const links = this.#network.listLinks(node);
    const peers = this.#ends
      .map((end) => end.node)
      .filter((peer) => (peer === 'server') !== (node === 'server'));
    const bothWays = peers.flatMap((peer) => [
      { from: node, to: peer },
      { from: peer, to: node },
    ]);
    const heal = await this.impairment(bothWays, { cut: 'drop' });
    await Promise.all(links.map((link) => link.forget(getNodeRole(node))));
    return heal;
  }

  async #impair(
    sendersByLink: ReadonlyMap<ClientLink, readonly ConnectionRole[]>,
    impairment: LinkImpairment,
  ): Promise<UndoFault> {
    const undos = await Promise.all(
      [...sendersByLink].map(([link, senders]) => link.impair(senders, impairment)),
    );
    return async () => {
      const undone = Promise.all(undos.map((undo) => undo()));
      for (const end of this.#ends) end.heal();
      await undone;
    };
  }

  #getEnd(node: NodeId): ConnectionEnd {
    return this.#ends.find((end) => end.node === node)!;
  }
}

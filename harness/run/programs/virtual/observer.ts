/** Records the event log of a trial in virtual time. Observing changes nothing that a program can see. */
import type { NetworkAction, NodeEvent, ObservedAction, WriteContent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { writeEventLog, writeSummaryEvents } from '../../../trace/programs/event-log/file.ts';
import { testsConnectionSystem } from '../connection/tested-system.ts';
import { captureProgramCallSite, parseProgramCallSite } from '../event-log/call-stack.ts';
import { MessageTap, readPayload } from '../event-log/message-tap.ts';
import { ProgramProbe, type SocketPorts } from '../event-log/program-probe.ts';
import { EventRecorder } from '../event-log/recorder.ts';
import { CallSiteSampler } from './call-site-sampler.ts';
import type { EventLogOrder } from './channel.ts';
import { ConnectionWatch } from './connection-watch.ts';
import type { DatagramObserver, VirtualHost } from './network/host.ts';
import type { VirtualNetwork } from './network/network.ts';
import type { UdpPacket } from './network/packet.ts';
import type { TcpConnection } from './network/tcp.ts';
import { RejectionTracer } from './rejection-tracer.ts';
import { installProbeHooks } from './runtime/probe-hooks.ts';
import type { ProcessObserver } from './runtime/process.ts';

export class SimulationObserver implements DatagramObserver {
  readonly recorder: EventRecorder;
  readonly #plan: TrialPlan;
  readonly #network: VirtualNetwork;
  /** Undefined if only the summary is recorded, which costs nothing for each message or timer. */
  readonly #order: EventLogOrder | undefined;
  readonly #taps = new Map<string, MessageTap>();
  readonly #datagramNumbers = new WeakMap<UdpPacket, number>();
  readonly #openSockets = new Map<NodeId, number>();
  readonly #rejections: RejectionTracer | undefined;
  #datagramCount = 0;
  #isFinished = false;

  constructor(plan: TrialPlan, network: VirtualNetwork, order: EventLogOrder | undefined) {
    this.recorder = new EventRecorder(plan, 'simulated');
    this.#plan = plan;
    this.#network = network;
    this.#order = order;
    this.#rejections = order?.tracesRejections && new RejectionTracer();
    if (!order) return;
    network.datagramObserver = this;
    if (order.isNetworkOnly || !installProbeHooks())
      for (const { id } of plan.nodes) this.recorder.addGap({ kind: 'timers', node: id });
  }

  /** Returns undefined if nothing about the process is recorded. */
  observeProcess({ name: node }: VirtualHost): ProcessObserver | undefined {
    const isNode = this.#plan.nodes.some(({ id }) => id === node);
    if (!isNode || !(this.#order || testsConnectionSystem(this.#plan))) return undefined;
    const probe = this.#order && !this.#order.isNetworkOnly ? this.#createProbe(node) : undefined;
    const record = (action: ObservedAction, ports?: SocketPorts): void => {
      if (probe) probe.recordCall(action, ports);
      else this.recorder.addProgramEvent(node, { at: this.#now, action, ports });
    };
    return {
      probe,
      record,
      recordUncaughtError: ({ message, stack }, rejection) => {
        const action = {
          kind: 'uncaught-error',
          message,
          ...(rejection && { lacksStack: true as const }),
        } as const;
        const site = rejection ? this.#rejections?.findSite(rejection) : probe && parseProgramCallSite(stack);
        if (probe) probe.record(action, undefined, site);
        else record(action);
      },
      watchConnection: (connection) => this.#watchConnection(node, connection, probe),
    };
  }

  /** Counts the sockets with which a node is connecting or connected to another. */
  countOutgoingSockets(node: NodeId): number {
    return this.#openSockets.get(node) ?? 0;
  }

  recordNodeEvent(event: NodeEvent): void {
    if (!this.#isFinished) this.recorder.addNodeEvent(this.#now, event);
  }

  onDatagramSent(packet: UdpPacket, node: NodeId, peer: NodeId): void {
    const { data } = packet;
    const message = ++this.#datagramCount;
    this.#datagramNumbers.set(packet, message);
    const payload = this.#order?.keepsPayloads && { payload: readPayload(data) };
    this.#recordDatagram({ kind: 'sent', message, bytes: data.length, ...payload }, node, peer);
  }

  onDatagramDelivered(packet: UdpPacket, node: NodeId, peer: NodeId): void {
    this.#recordDatagram({ kind: 'delivered', message: this.#datagramNumbers.get(packet)! }, node, peer);
  }

  /**
   * Writes the summary into the trial's directory, and the whole log if it was ordered.
   * @param origin time 0 of the trial, in the time of the simulation
   */
  finish(folder: string, origin: Ms): void {
    this.#isFinished = true;
    this.#rejections?.stop();
    if (testsConnectionSystem(this.#plan)) writeSummaryEvents(folder, this.recorder.buildSummary(origin));
    if (this.#order) writeEventLog(this.#order.path, this.recorder.buildLog(origin));
  }

  get #now(): Ms {
    return this.#network.queue.now();
  }

  #createProbe(node: NodeId): ProgramProbe {
    const sites = new CallSiteSampler(captureProgramCallSite);
    return new ProgramProbe({
      now: () => this.#now,
      captureCallSite: (call) => sites.findSite(this.#now, call),
      emit: (observation) => this.recorder.addProgramEvent(node, observation),
    });
  }

  #watchConnection(
    node: NodeId,
    connection: TcpConnection,
    probe: ProgramProbe | undefined,
  ): ConnectionWatch {
    const peer = this.#network.findHost(connection.remoteAddress)?.name ?? connection.remoteAddress;
    // The two ends of a connection have neighbouring IDs.
    const key = String(Math.floor(connection.id / 2));
    const tap =
      this.#order &&
      (this.#taps.get(key) ?? new MessageTap(this.#order.keepsPayloads, this.#order.isNetworkOnly));
    if (tap && connection.isOutgoing) this.#taps.set(key, tap);
    else this.#taps.delete(key);
    const record = (action: NetworkAction, port?: number): void => {
      const change = Number(action.kind === 'connect') - Number(action.kind === 'closed');
      if (connection.isOutgoing) this.#openSockets.set(node, this.countOutgoingSockets(node) + change);
      this.recorder.addNetworkEvent({ at: this.#now, action, node, peer, key, port });
    };
    const onArrival = (): void => this.recorder.addArrival(node, peer, this.#now);
    const onWrite = (): void => {
      this.recorder.addWrite(node, peer, this.#now);
      this.recorder.addSignal(node, key, this.#now);
    };
    const onShutdown = (): void => this.recorder.addShutdown(node, peer, key, this.#now);
    const onContent = (content: WriteContent): void =>
      this.recorder.addContent(node, peer, key, this.#now, content);
    return new ConnectionWatch(connection, tap && { tap, probe }, record, {
      onArrival,
      onWrite,
      onContent,
      onShutdown,
    });
  }

  #recordDatagram(action: NetworkAction, node: NodeId, peer: NodeId): void {
    this.recorder.addNetworkEvent({ at: this.#now, action, node, peer, key: undefined });
  }
}

/** The link between a client and its server on the kernel network. Every packet passes through it. */
import type { Clock, Ms } from '../../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../../base/model/fault.ts';
import type { Rng } from '../../../../base/stats/random.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import { dropsEverything } from '../../../../catalogue/faults/combine.ts';
import type { UndoFault } from '../../../cluster/cluster.ts';
import { readHostTime } from '../../../cluster/host-time.ts';
import { buildRawResetReply, buildRefusalPackets } from '../../real/refusal.ts';
import { hasTcpFlag, parseTcpSegment, TCP_FLAGS, type TcpSegment } from '../../real/tcp-segment.ts';
import {
  BOTH_SENDERS,
  type ByRole,
  type ClientLink,
  type LinkReading,
  type MeteredTraffic,
} from '../client-link.ts';
import { type LinkObservation, LinkWatch } from '../link-watch.ts';
import type { EventLoopLagMeter } from '../role-lag.ts';
import { DatagramWatch } from './datagrams.ts';
import { LinkDirection } from './direction.ts';
import { getOppositeRole, TcpFlow } from './flow.ts';
import { PacketMiddlebox } from './middlebox.ts';
import { SilentCloseDetector } from './silent-closes.ts';

export interface KernelLinkOptions {
  readonly clock: Clock;
  readonly random: Rng;
  readonly keepsPayloads: boolean;
  /** Measures the process that carries the packets. */
  readonly lag: EventLoopLagMeter;
  listProcesses(role: ConnectionRole): number[];
  /** Hands a packet to the kernel of its destination. */
  forward(packet: Buffer): void;
}

export class KernelLink implements ClientLink {
  readonly acceptsWhileSilent = false;
  readonly #options: KernelLinkOptions;
  /** The direction in which each role sends. */
  readonly #directions: ByRole<LinkDirection>;
  readonly #silentCloses: ByRole<SilentCloseDetector>;
  readonly #datagrams: DatagramWatch;
  readonly #traffic: ByRole<MeteredTraffic> = {
    client: { messages: 0, payloadBytes: 0, wireBytes: 0 },
    server: { messages: 0, payloadBytes: 0, wireBytes: 0 },
  };
  /** The latest connection between each pair of ports. */
  readonly #flows = new Map<string, TcpFlow>();
  readonly #usedAtByPort = new Map<number, Ms>();
  readonly #middlebox = new PacketMiddlebox({
    listFlows: () => [...this.#flows.values()],
    deliver: (receiver, packet) => this.#deliver(receiver, packet),
  });
  #observations: LinkObservation[] = [];
  #connectionCount = 0;
  #isServerListening = false;

  constructor(options: KernelLinkOptions) {
    const { clock, random, keepsPayloads, listProcesses } = options;
    const createDirection = (sender: ConnectionRole): LinkDirection =>
      new LinkDirection(clock, random.fork(sender), (packet) => this.#arrive(sender, packet));
    this.#options = options;
    this.#directions = { client: createDirection('client'), server: createDirection('server') };
    this.#silentCloses = {
      client: new SilentCloseDetector(() => listProcesses('client')),
      server: new SilentCloseDetector(() => listProcesses('server')),
    };
    this.#datagrams = new DatagramWatch(keepsPayloads);
  }

  /** Takes a packet that the kernel of a role has sent. */
  take(sender: ConnectionRole, packet: Buffer): void {
    this.#options.lag.start();
    const segment = parseTcpSegment(packet);
    const flow = segment && this.#findOrBeginFlow(sender, segment);
    if (segment && flow?.ends[sender].isForgotten) {
      // The kernel still has the socket, which a power failure would have taken.
      if (!hasTcpFlag(segment, 'reset')) this.#options.forward(buildRawResetReply(segment));
      return;
    }
    const freshBytes = segment
      ? flow?.ends[sender].recordSent(segment)
      : this.#recordDatagram(sender, packet);
    const traffic = this.#traffic[sender];
    traffic.wireBytes += packet.length;
    traffic.payloadBytes += freshBytes ?? 0;
    if (freshBytes && (!segment || hasTcpFlag(segment, 'push'))) traffic.messages++;

    const direction = this.#directions[sender];
    if (dropsEverything(direction.impairment)) return;
    if (direction.impairment.cut === 'refuse') {
      const [answer] = buildRefusalPackets(packet);
      if (answer) this.#deliver(sender, answer);
      return;
    }
    if (flow && this.#middlebox.intercept(flow, sender, segment, Boolean(freshBytes))) return;
    direction.carry(packet, segment?.flags === TCP_FLAGS.ack && segment.data.length === 0);
  }

  impair(senders: readonly ConnectionRole[], impairment: LinkImpairment): Promise<UndoFault> {
    const { reset, cut, middlebox } = impairment;
    const undos = senders.map((sender) => this.#directions[sender].impair(impairment));
    if (reset || cut === 'refuse') this.#middlebox.endConnections('reset');
    if (middlebox) undos.push(this.#middlebox.start(middlebox, senders));
    return Promise.resolve(async () => {
      for (const undo of undos) undo();
    });
  }

  async forget(role: ConnectionRole): Promise<void> {
    for (const { ends } of this.#flows.values()) {
      if (ends[role].state === 'unconnected') continue;
      ends[role].isForgotten = true;
      ends[role].recordVanished();
    }
  }

  async setServerListening(isListening: boolean): Promise<void> {
    this.#isServerListening = isListening;
  }

  async findPortUse(port: number): Promise<Ms | undefined> {
    return this.#usedAtByPort.get(port);
  }

  async read(): Promise<LinkReading> {
    return { traffic: structuredClone(this.#traffic), recentDelays: this.#options.lag.recent.spans };
  }

  async takeObservations(): Promise<LinkObservation[]> {
    for (const role of BOTH_SENDERS) this.#findSilentCloses(role);
    const taken = this.#observations;
    this.#observations = [];
    return taken;
  }

  async listHiddenKeepalives(): Promise<ConnectionRole[]> {
    return [];
  }

  /** Called when a packet has crossed the link. */
  #arrive(sender: ConnectionRole, packet: Buffer): void {
    const receiver = getOppositeRole(sender);
    const segment = parseTcpSegment(packet);
    const flow = segment && this.#flows.get(getFlowKey(sender, segment));
    // After `forget`, what is already under way still arrives.
    if (flow?.fate !== undefined && flow.fate !== 'forget') return;
    const isNew = receiver === 'server' && (!segment || hasTcpFlag(segment, 'syn'));
    if (flow?.ends[receiver].isForgotten || (isNew && !this.#isServerListening)) {
      const [answer] = buildRefusalPackets(packet);
      if (answer) this.#directions[receiver].carry(answer, false);
      return;
    }
    this.#deliver(receiver, packet);
  }

  #deliver(receiver: ConnectionRole, packet: Buffer): void {
    const segment = parseTcpSegment(packet);
    if (segment) {
      const end = this.#flows.get(getFlowKey(getOppositeRole(receiver), segment))?.ends[receiver];
      end?.recordArrival(segment);
    }
    const action = this.#datagrams.recordArrival(packet);
    if (action) this.#observeDatagram(receiver, action);
    this.#options.forward(packet);
  }

  #findOrBeginFlow(sender: ConnectionRole, segment: TcpSegment): TcpFlow | undefined {
    const key = getFlowKey(sender, segment);
    const known = this.#flows.get(key);
    const isSyn = sender === 'client' && hasTcpFlag(segment, 'syn') && !hasTcpFlag(segment, 'ack');
    if (!isSyn || known?.beganWith(segment)) return known;

    for (const role of BOTH_SENDERS) known?.ends[role].recordVanished();
    // The attempt that this one replaces must not seem to be still open.
    this.#findSilentCloses('client');
    const connection = this.#connectionCount++;
    const watch = new LinkWatch(this.#options.keepsPayloads, (seen) =>
      this.#observations.push({ ...seen, connection }),
    );
    const flow = new TcpFlow(segment, watch);
    this.#flows.set(key, flow);
    this.#usedAtByPort.set(segment.from.port, readHostTime());
    return flow;
  }

  #findSilentCloses(role: ConnectionRole): void {
    this.#silentCloses[role].check([...this.#flows.values()].map(({ ends }) => ends[role]));
  }

  /** Returns the size of the payload, or undefined if the packet begins no datagram. */
  #recordDatagram(sender: ConnectionRole, packet: Buffer): number | undefined {
    const datagram = this.#datagrams.recordSent(packet);
    if (!datagram) return undefined;
    if (sender === 'client') this.#usedAtByPort.set(datagram.fromPort, readHostTime());
    this.#observeDatagram(sender, datagram.action);
    return datagram.action.bytes;
  }

  #observeDatagram(role: ConnectionRole, action: LinkObservation['action']): void {
    this.#observations.push({ at: readHostTime(), action, role, connection: undefined, port: undefined });
  }
}

function getFlowKey(sender: ConnectionRole, { from, to }: TcpSegment): string {
  return sender === 'client' ? `${from.port} ${to.port}` : `${to.port} ${from.port}`;
}

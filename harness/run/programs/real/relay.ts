/**
 * Impairs individual IP packets, using an ordinary UDP socket and no native code. The kernel wraps each
 * packet for the `relay` device in a VXLAN datagram (8 bytes of VXLAN, 14 of Ethernet, then the packet), and
 * unwraps the datagrams that this process sends back.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import type { MessageTransit } from '../../../catalogue/faults/arrivals/earliest.ts';
import type { CombinedImpairment } from '../../../catalogue/faults/combine.ts';
import { readHostTime } from '../../cluster/host-time.ts';
import { ImpairedLink } from './impaired-link.ts';
import { type IpBatchProcess, runIpInNamespace } from './ip.ts';
import { fillChecksum, formatSourceAndDestination } from './packet.ts';

const VXLAN_PORT = 4789;
const RELAY_ADDRESS = '10.255.1.1';
const KERNEL_ADDRESS = '10.255.1.2';
/** The MAC addresses of the VXLAN device and of the fictitious neighbour that the device sends to. */
const DEVICE_MAC = '02:00:00:00:00:01';
const NEIGHBOUR_MAC = '02:00:00:00:00:02';
const ETHERTYPE_IPV4 = 0x0800;
/**
 * The VXLAN and Ethernet headers that the relay puts before each packet that it returns to the kernel: VXLAN
 * network 1, destination MAC, source MAC and EtherType IPv4.
 */
const TUNNEL_HEADERS = Buffer.from(
  `0800000000000100${DEVICE_MAC}${NEIGHBOUR_MAC}0800`.replaceAll(':', ''),
  'hex',
);
/**
 * The receive buffer is large because packets can arrive faster than this process reads them. The kernel may
 * cap it.
 */
const RECEIVE_BUFFER_BYTES = 1 << 22;

/** The ID of the kernel routing table that sends packets to the relay. */
export const RELAY_ROUTING_TABLE_ID = 200;

type TransitListener = (route: string, transit: MessageTransit) => void;

export class PacketRelay {
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #random: Rng;
  /**
   * The impaired links, keyed by source and destination address as `formatSourceAndDestination` formats them.
   */
  readonly #links = new Map<string, ImpairedLink>();
  /** The functions that take all packets of a link instead, with the same keys. */
  readonly #diversions = new Map<string, (packet: Buffer) => void>();
  readonly #entryTimes = new WeakMap<Buffer, Ms>();
  #onTransit: TransitListener = () => undefined;
  #isClosed = false;

  private constructor(socket: Socket, clock: Clock, random: Rng) {
    this.#socket = socket;
    this.#clock = clock;
    this.#random = random;
    socket.on('message', (datagram) => this.#receive(datagram));
  }

  static async open(ip: IpBatchProcess, clock: Clock, random: Rng): Promise<PacketRelay> {
    // The kernel's tunnel endpoint needs its own namespace, because VXLAN refuses to send to its own host.
    await ip.run([
      'netns add relay',
      'link add relay0 type veth peer name relay1 netns relay',
      `addr add ${RELAY_ADDRESS}/30 dev relay0`,
      'link set relay0 mtu 1600 up',
    ]);
    await runIpInNamespace('relay', [
      `addr add ${KERNEL_ADDRESS}/30 dev relay1`,
      'link set relay1 mtu 1600 up',
      `link add relay address ${DEVICE_MAC} type vxlan id 1 local ${KERNEL_ADDRESS} remote ${RELAY_ADDRESS} dstport ${VXLAN_PORT} nolearning`,
      `link set relay netns ${process.pid}`,
    ]).catch((error: unknown) => {
      throw /Unknown device type/.test(getErrorMessage(error)) ? vxlanMissingError() : error;
    });
    await ip.run([
      // Limit GSO to one segment, or the kernel would hand over packets of up to 64 kB.
      'link set relay mtu 1500 gso_max_segs 1 up',
      `neigh add 10.255.0.1 lladdr ${NEIGHBOUR_MAC} dev relay nud permanent`,
      `route add default via 10.255.0.1 dev relay onlink table ${RELAY_ROUTING_TABLE_ID}`,
      'rule add pref 50 iif relay lookup main',
    ]);
    const socket = createSocket({ type: 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
    socket.bind(VXLAN_PORT, RELAY_ADDRESS);
    await once(socket, 'listening');
    return new PacketRelay(socket, clock, random);
  }

  /**
   * Sets the impairment of a link.
   * @param route The source and destination addresses, as `formatSourceAndDestination` formats them.
   */
  set(route: string, impairment: CombinedImpairment): void {
    const link = this.#links.getOrInsertComputed(
      route,
      () => new ImpairedLink(this.#clock, this.#random.fork(route), (packet) => this.#leave(route, packet)),
    );
    link.set(impairment);
  }

  /** Whether packets of a link are under way. */
  isBusy(route: string): boolean {
    return this.#links.get(route)?.isBusy ?? false;
  }

  /** Reports each packet that has crossed an impaired link. */
  watchTransits(listener: TransitListener): void {
    this.#onTransit = listener;
  }

  divert(route: string, take: (packet: Buffer) => void): void {
    this.#diversions.set(route, take);
  }

  /** Hands a packet to the kernel, which routes it to its destination. */
  send(packet: Buffer): void {
    if (this.#isClosed) return;
    this.#socket.send([TUNNEL_HEADERS, packet], VXLAN_PORT, KERNEL_ADDRESS, () => undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#socket.close();
  }

  #receive(datagram: Buffer): void {
    // The device also sends IPv6 traffic of its own, which is ignored.
    if (datagram.readUInt16BE(TUNNEL_HEADERS.length - 2) !== ETHERTYPE_IPV4) return;
    const packet = datagram.subarray(TUNNEL_HEADERS.length);
    const route = formatSourceAndDestination(packet);
    const divert = this.#diversions.get(route);
    const link = this.#links.get(route);
    fillChecksum(packet);
    if (divert) divert(packet);
    else if (link) this.#enter(link, packet);
    else this.send(packet);
  }

  #enter(link: ImpairedLink, packet: Buffer): void {
    this.#entryTimes.set(packet, readHostTime());
    link.take(packet);
  }

  #leave(route: string, packet: Buffer): void {
    const sentAt = this.#entryTimes.get(packet);
    this.#entryTimes.delete(packet);
    // A reply of the link itself has no entry, and neither has the second copy of a packet.
    if (sentAt !== undefined)
      this.#onTransit(route, { sentAt, arrivedAt: readHostTime(), bytes: packet.length, connection: route });
    this.send(packet);
  }
}

function vxlanMissingError(): FlatlineError {
  return new FlatlineError(
    'sandbox-unavailable',
    'this kernel has no VXLAN, which --kernel-network and all network faults but partitions need',
    {
      fix: 'sudo apt-get install linux-modules-extra-$(uname -r), or use crashes, pauses and partitions only',
    },
  );
}

/**
 * Impairs single IP packets, with an ordinary UDP socket and no native code. The kernel wraps each packet for the device `relay` into a
 * VXLAN datagram (8 bytes of VXLAN, 14 of Ethernet, then the packet), and unwraps what comes back.
 */
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { Clock, Impairment } from '../../../base/model.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { FlatlineError, messageOf } from '../../../base/util/errors.ts';
import { ImpairedLink } from './impaired-link.ts';
import { type Ip, ipIn } from './ip.ts';
import { fillChecksum, routeOf } from './packet.ts';

const PORT = 4789;
const OURS = '10.255.1.1';
const KERNELS = '10.255.1.2';
/** Hardware addresses of the device, and of the neighbour that it believes to send to. */
const DEVICE = '02:00:00:00:00:01';
const NEIGHBOUR = '02:00:00:00:00:02';
const IPV4 = 0x0800;
/** Network 1; to the device, from its neighbour; IPv4. */
const ENVELOPE = Buffer.from(`0800000000000100${DEVICE}${NEIGHBOUR}0800`.replaceAll(':', ''), 'hex');
/** Packets can arrive faster than this process reads them. The kernel may allow less. */
const BUFFER_BYTES = 1 << 22;

/** The routing table that leads to it. */
export const RELAY_TABLE = 200;

export class Relay {
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #random: Rng;
  /** By `from to`, as addresses. */
  readonly #links = new Map<string, ImpairedLink>();

  private constructor(socket: Socket, clock: Clock, random: Rng) {
    this.#socket = socket;
    this.#clock = clock;
    this.#random = random;
    socket.on('message', (datagram) => this.#receive(datagram));
  }

  static async open(ip: Ip, clock: Clock, random: Rng): Promise<Relay> {
    // the kernel's end is in a namespace of its own, because VXLAN refuses to send to its own host
    await ip.run([
      'netns add relay',
      'link add relay0 type veth peer name relay1 netns relay',
      `addr add ${OURS}/30 dev relay0`,
      'link set relay0 mtu 1600 up',
    ]);
    await ipIn('relay', [
      `addr add ${KERNELS}/30 dev relay1`,
      'link set relay1 mtu 1600 up',
      `link add relay address ${DEVICE} type vxlan id 1 local ${KERNELS} remote ${OURS} dstport ${PORT} nolearning`,
      `link set relay netns ${process.pid}`,
    ]).catch((error: unknown) => {
      throw /Unknown device type/.test(messageOf(error)) ? noVxlan() : error;
    });
    await ip.run([
      // one segment at a time: the kernel would hand over packets of up to 64 kB
      'link set relay mtu 1500 gso_max_segs 1 up',
      `neigh add 10.255.0.1 lladdr ${NEIGHBOUR} dev relay nud permanent`,
      `route add default via 10.255.0.1 dev relay onlink table ${RELAY_TABLE}`,
      'rule add pref 50 iif relay lookup main',
    ]);
    const socket = createSocket({ type: 'udp4', recvBufferSize: BUFFER_BYTES });
    socket.bind(PORT, OURS);
    await once(socket, 'listening');
    return new Relay(socket, clock, random);
  }

  /** @param route as `routeOf` gives it */
  set(route: string, impairment: Impairment): void {
    let link = this.#links.get(route);
    if (!link) {
      link = new ImpairedLink(this.#clock, this.#random.fork(route), (packet) => this.#send(packet));
      this.#links.set(route, link);
    }
    link.set(impairment);
  }

  close(): void {
    this.#socket.close();
  }

  #receive(datagram: Buffer): void {
    // the device also says hello to IPv6
    if (datagram.readUInt16BE(ENVELOPE.length - 2) !== IPV4) return;
    const packet = datagram.subarray(ENVELOPE.length);
    const link = this.#links.get(routeOf(packet));
    fillChecksum(packet);
    if (link) link.take(packet);
    else this.#send(packet);
  }

  #send(packet: Buffer): void {
    this.#socket.send([ENVELOPE, packet], PORT, KERNELS, () => undefined);
  }
}

function noVxlan(): FlatlineError {
  return new FlatlineError(
    'sandbox-unavailable',
    'this kernel has no VXLAN, so partitions are the only network fault available',
    {
      fix: 'sudo apt-get install linux-modules-extra-$(uname -r), or use crashes, pauses and partitions only',
    },
  );
}

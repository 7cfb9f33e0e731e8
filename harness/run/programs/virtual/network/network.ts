/** The network between the hosts on which programs run in virtual time. */
import type { Link, Ms } from '../../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../../base/model/fault.ts';
import { Rng } from '../../../../base/stats/random.ts';
import type { EventQueue } from '../../../cluster/simulated/event-queue.ts';
import { NetworkEventHeap } from './event-heap.ts';
import { type DatagramObserver, type HostNetwork, type HostTraffic, VirtualHost } from './host.ts';
import { type LinkEnd, VirtualLink } from './link.ts';
import { Middlebox } from './middlebox.ts';

/** A judgement call: a local network, on which a handshake outlasts a `reset` of 1 ms. */
const DEFAULT_BASE_DELAY: Ms = 1;
const HOSTS_PER_SUBNET = 254;
/** Linux's default `ip_local_port_range`. */
const MIN_EPHEMERAL_PORT = 32_768;
const MAX_EPHEMERAL_PORT = 60_999;

interface VirtualNetworkOptions {
  readonly queue: EventQueue;
  readonly seed: number;
  /** The mean one-way delay of a link without impairments. */
  readonly baseDelay?: Ms;
}

export class VirtualNetwork implements HostNetwork {
  readonly queue: EventQueue;
  readonly events: NetworkEventHeap;
  datagramObserver: DatagramObserver | undefined;
  readonly #random: Rng;
  readonly #baseDelay: Ms;
  readonly #hostsByName = new Map<string, VirtualHost>();
  readonly #hostsByAddress = new Map<string, VirtualHost>();
  readonly #hostsByPort = new Map<number, VirtualHost>();
  readonly #middleboxes = new Map<VirtualLink, Middlebox>();
  #nextPort = MIN_EPHEMERAL_PORT;
  #connectionCount = 0;

  constructor({ queue, seed, baseDelay = DEFAULT_BASE_DELAY }: VirtualNetworkOptions) {
    this.queue = queue;
    this.events = new NetworkEventHeap(queue);
    this.#random = new Rng(seed, 'virtual-network');
    this.#baseDelay = baseDelay;
  }

  /** Adds a host with the next address, starting at 10.0.0.1. */
  addHost(name: string): VirtualHost {
    const index = this.#hostsByAddress.size;
    const address = `10.0.${Math.floor(index / HOSTS_PER_SUBNET)}.${(index % HOSTS_PER_SUBNET) + 1}`;
    const host = new VirtualHost(this, name, address);
    this.#hostsByName.set(name, host);
    this.#hostsByAddress.set(address, host);
    return host;
  }

  findHost(nameOrAddress: string): VirtualHost | undefined {
    return this.#hostsByAddress.get(nameOrAddress) ?? this.#hostsByName.get(nameOrAddress);
  }

  /**
   * Impairs the links, whose ends are names of hosts, and returns a function that undoes this. A reset or a
   * refusal also closes the connections that are open or opening.
   */
  impair(links: readonly Link[], impairment: LinkImpairment): () => void {
    const impaired = links
      .map(({ from, to }) => ({ from: this.#requireHost(from), to: this.#requireHost(to) }))
      .filter(({ from, to }) => from !== to);
    const undos = impaired.map(({ from, to }) => from.getLinkTo(to).impair(impairment));
    const { middlebox: action } = impairment;
    if (action) {
      for (const [middlebox, own] of Map.groupBy(impaired, ({ from, to }) => this.#getMiddlebox(from, to))) {
        const directions = own.map(({ from, to }) => from.getLinkTo(to));
        undos.push(middlebox.start(action, directions));
      }
    }
    if (impairment.reset || impairment.cut === 'refuse') {
      for (const { from, to } of impaired) {
        from.resetConnectionsTo(to);
        to.resetConnectionsTo(from);
      }
    }
    return () => {
      for (const undo of undos) undo();
    };
  }

  /** Returns what the programs of a host have sent to other hosts so far. */
  readTraffic(host: VirtualHost | string): HostTraffic {
    return { ...(typeof host === 'string' ? this.#requireHost(host) : host).traffic };
  }

  /**
   * All hosts take their ephemeral ports from one sequence, so that the port of a peer identifies its host.
   */
  allocatePort(host: VirtualHost, isFree: (port: number) => boolean): number {
    for (let tried = MIN_EPHEMERAL_PORT; tried <= MAX_EPHEMERAL_PORT; tried++) {
      const port = this.#nextPort;
      this.#nextPort = port === MAX_EPHEMERAL_PORT ? MIN_EPHEMERAL_PORT : port + 1;
      if (!isFree(port)) continue;
      this.#hostsByPort.set(port, host);
      return port;
    }
    throw new Error(`${host.name} has used up its ephemeral ports`);
  }

  /** Returns the host that last took an ephemeral port. */
  findPortOwner(port: number): VirtualHost | undefined {
    return this.#hostsByPort.get(port);
  }

  createLink(from: LinkEnd, to: LinkEnd): VirtualLink {
    return new VirtualLink(from, to, this.#baseDelay, this.#random.fork(from.name, to.name));
  }

  allocateEndId(): number {
    return 2 * this.#connectionCount++;
  }

  #getMiddlebox(a: VirtualHost, b: VirtualHost): Middlebox {
    const middlebox = this.#middleboxes.get(a.getLinkTo(b)) ?? new Middlebox(a, b);
    for (const link of [a.getLinkTo(b), b.getLinkTo(a)]) {
      link.interceptor = middlebox;
      this.#middleboxes.set(link, middlebox);
    }
    return middlebox;
  }

  #requireHost(name: string): VirtualHost {
    const host = this.findHost(name);
    if (!host) throw new Error(`the virtual network has no host ${name}`);
    return host;
  }
}

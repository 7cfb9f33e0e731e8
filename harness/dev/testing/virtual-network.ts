/** A virtual network of a client and a server, for tests of its kernel. */

import type { Ms } from '../../base/model/cluster.ts';
import type { LinkImpairment } from '../../base/model/fault.ts';
import { EventQueue } from '../../run/cluster/simulated/event-queue.ts';
import type { KeepAliveSettings } from '../../run/programs/virtual/network/keepalive.ts';
import { VirtualNetwork } from '../../run/programs/virtual/network/network.ts';
import type { TcpConnection } from '../../run/programs/virtual/network/tcp.ts';
import type { DatagramSocket } from '../../run/programs/virtual/network/udp-ports.ts';

/** Vitest cannot interrupt a synchronous loop, so a timer that repeats forever would hang the whole run. */
const MAX_EVENTS = 5_000_000;

const TEST_SERVER_PORT = 80;

export class TestNetwork {
  readonly queue = new EventQueue(10, 1024);
  readonly network;
  readonly server;
  readonly client;
  readonly accepted: TcpConnection[] = [];
  readonly stopListening;

  constructor(seed = 1) {
    this.network = new VirtualNetwork({ queue: this.queue, seed, baseDelay: 1 });
    this.server = this.network.addHost('server');
    this.client = this.network.addHost('client');
    this.stopListening = this.server.listen(TEST_SERVER_PORT, (end) => this.accepted.push(end))!;
  }

  connect(): TcpConnection {
    return this.client.connect(this.server.address, TEST_SERVER_PORT);
  }

  /** Returns the client's end and the server's end of a new, established connection. */
  establish(): [TcpConnection, TcpConnection] {
    const count = this.accepted.length;
    const clientEnd = this.connect();
    this.measureUntil(() => this.accepted.length > count);
    return [clientEnd, this.accepted[count]!];
  }

  /** Impairs both directions, and returns a function that undoes this. */
  impair(impairment: LinkImpairment): () => void {
    const links = [
      { from: 'client', to: 'server' },
      { from: 'server', to: 'client' },
    ];
    return this.network.impair(links, impairment);
  }

  advance(duration: Ms): void {
    let isOver = false;
    this.queue.at(this.queue.now() + duration, () => {
      isOver = true;
    });
    this.measureUntil(() => isOver);
  }

  /** Runs events until the condition holds, and returns how long that took. */
  measureUntil(condition: () => unknown): Ms {
    const start = this.queue.now();
    for (let events = 0; !condition(); events++) {
      if (events === MAX_EVENTS) throw new Error(`the condition does not hold after ${MAX_EVENTS} events`);
      if (this.queue.run(1) === 0) throw new Error('no event is left, and the condition does not hold');
    }
    return this.queue.now() - start;
  }
}

/** Returns an unconnected UDP socket that does not share its port. */
export function buildDatagramSocket(overrides: Partial<DatagramSocket> = {}): DatagramSocket {
  return {
    sharing: 'exclusive',
    getPeer: () => undefined,
    receive: () => {},
    receiveRefusal: () => {},
    ...overrides,
  };
}

/** Returns the settings that libuv makes of `setKeepAlive(true, idle)`. */
export function buildKeepAlive(idle: Ms): KeepAliveSettings {
  return { idle, interval: 1000, count: 10 };
}

/** Reads all input of a connection end as it arrives. */
export class StreamReader {
  bytes = 0;
  finCount = 0;
  readonly #chunks: Buffer[] = [];

  constructor(end: TcpConnection) {
    end.onChange = () => {
      for (let input = end.read(); input !== undefined; input = end.read()) {
        if (input === 'fin') this.finCount++;
        else {
          this.#chunks.push(input);
          this.bytes += input.length;
        }
      }
    };
    end.onChange();
  }

  get data(): Buffer {
    return Buffer.concat(this.#chunks);
  }
}

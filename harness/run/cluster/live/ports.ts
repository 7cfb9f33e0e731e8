/** Finds free TCP ports outside the operating system's ephemeral port range. */
import { createServer } from 'node:net';
import { readProcFileAsync } from '../../../base/platform/proc.ts';
import { FlatlineError } from '../../../base/util/errors.ts';

const FIRST_PORT = 20_000;
const LAST_PORT = 29_999;
/** The distance between the first ports of two runs in one process. A judgement call: more than a run needs. */
const PORTS_BETWEEN_POOLS = 1237;

let poolCount = 0;

/**
 * Returns a port range that avoids the ephemeral ports. By default, those are 32768–60999 on Linux and
 * 49152–65535 elsewhere.
 */
async function findUsableRange(): Promise<{ first: number; last: number }> {
  const text = await readProcFileAsync('sys/net/ipv4/ip_local_port_range');
  const [low, high] = text.trim().split(/\s+/).map(Number);
  if (!low || !high || low > LAST_PORT || high < FIRST_PORT) return { first: FIRST_PORT, last: LAST_PORT };
  // The ephemeral range overlaps the default range, so pick a range next to it.
  if (low - FIRST_PORT > 1000) return { first: FIRST_PORT, last: low - 1 };
  if (low > 12_000) return { first: 10_000, last: low - 1 };
  return { first: Math.min(high + 1, 64_000), last: 65_000 };
}

/**
 * Allocates ports from a range. Each run starts at a different offset, so that concurrent runs rarely
 * collide.
 */
export class PortPool {
  readonly #first: number;
  readonly #count: number;
  readonly #reserved = new Set<number>();
  readonly #isFree: typeof isFree;
  #next: number;

  constructor(first: number, last: number, checkPort: typeof isFree = isFree) {
    this.#isFree = checkPort;
    this.#first = first;
    this.#count = last - first + 1;
    this.#next = (process.pid * 577 + PORTS_BETWEEN_POOLS * poolCount++) % this.#count;
  }

  static async open(): Promise<PortPool> {
    const { first, last } = await findUsableRange();
    return new PortPool(first, last);
  }

  /** Reserves a port that was free a moment ago. Another process may still bind it first. */
  async take(): Promise<number> {
    for (let attempts = 0; attempts < this.#count; attempts++) {
      const port = this.#first + (this.#next++ % this.#count);
      if (this.#reserved.has(port)) continue;
      this.#reserved.add(port);
      if (await this.#isFree(port)) return port;
      this.#reserved.delete(port);
    }
    throw new FlatlineError(
      'network-unavailable',
      `no free port between ${this.#first} and ${this.#first + this.#count - 1}`,
      { fix: 'stop other runs, or other programs that use these ports' },
    );
  }

  /** Returns a port to the pool. Call this only after the listener has closed. */
  giveBack(port: number): void {
    this.#reserved.delete(port);
  }
}

/** Probes `count` evenly spaced ports and counts the free ones, for `flatline doctor`. */
export async function countFreePorts(
  count: number,
): Promise<{ first: number; last: number; free: number; asked: number }> {
  const { first, last } = await findUsableRange();
  const step = Math.max(1, Math.floor((last - first) / count));
  const samplePorts = Array.from({ length: count }, (_, i) => first + i * step);
  const free = await Promise.all(samplePorts.map(isFree));
  return { first, last, free: free.filter(Boolean).length, asked: count };
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1' }, () => server.close(() => resolve(true)));
  });
}

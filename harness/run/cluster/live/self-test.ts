/** Measures how precisely this host can time heartbeats, for `flatline doctor`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import { countFreePorts, PortPool } from './ports.ts';
import { startOrphanReaper } from './reaper.ts';
import { openToxiproxyEngine } from './toxiproxy/engine.ts';
import type { ToxiproxyLocation } from './toxiproxy/install.ts';

export interface LatencyPercentiles {
  readonly p50: Ms;
  readonly p99: Ms;
  readonly max: Ms;
}

export interface HostTimingReport {
  /** How long after their due time timers fire. */
  readonly timerLateness: LatencyPercentiles;
  /** The event-loop delay of an idle process. */
  readonly loopLag: LatencyPercentiles;
  /** The round-trip time of 64 bytes over loopback. */
  readonly loopback: LatencyPercentiles;
  /** The round-trip time of 64 bytes through Toxiproxy. Absent if Toxiproxy is unavailable. */
  readonly proxied?: LatencyPercentiles;
  /** The time that Toxiproxy takes to change a link's latency. Absent if Toxiproxy is unavailable. */
  readonly change?: LatencyPercentiles;
  readonly ports: {
    readonly first: number;
    readonly last: number;
    readonly free: number;
    readonly asked: number;
  };
}

/**
 * Measures timer precision, loopback latency and port availability. Rejects with the abort reason if `stop`
 * is aborted.
 */
export async function measureHostTiming(
  toxiproxy: ToxiproxyLocation | undefined,
  stop: AbortSignal,
): Promise<HostTimingReport> {
  const loop = monitorEventLoopDelay({ resolution: 1 });
  loop.enable();
  const lateness = await measureTimerLateness(300, stop);
  loop.disable();
  // The measured delay includes the monitor's own 1 ms period, so subtract it.
  const lag = (percentile: number): Ms => Math.max(0, loop.percentile(percentile) / 1e6 - 1);
  const direct = await withEchoServer((port) => measureRoundTrips(port, 300, stop));
  const proxyTimings = toxiproxy && (await measureProxy(toxiproxy, stop));
  return {
    timerLateness: lateness,
    loopLag: { p50: lag(50), p99: lag(99), max: Math.max(0, loop.max / 1e6 - 1) },
    loopback: direct,
    ...proxyTimings,
    ports: await countFreePorts(200),
  };
}

async function measureTimerLateness(count: number, signal: AbortSignal): Promise<LatencyPercentiles> {
  const late: Ms[] = [];
  for (let i = 0; i < count; i++) {
    const since = performance.now();
    await sleep(5, undefined, { signal });
    late.push(Math.max(0, performance.now() - since - 5));
  }
  return computePercentiles(late);
}

async function measureProxy(
  toxiproxy: ToxiproxyLocation,
  stop: AbortSignal,
): Promise<{ proxied: LatencyPercentiles; change: LatencyPercentiles }> {
  const folder = mkdtempSync(join(tmpdir(), 'flatline-doctor-'));
  const reaper = await startOrphanReaper();
  try {
    const engine = await openToxiproxyEngine(toxiproxy, await PortPool.open(), reaper, folder);
    try {
      return await withEchoServer(async (upstream) => {
        const needs = new Set(['delay'] as const);
        const { links } = await engine.open([{ name: 'doctor', upstream, transport: 'stream', needs }]);
        const [link] = links;
        const proxied = await measureRoundTrips(link!.port, 300, stop);
        const changes: Ms[] = [];
        for (let i = 0; i < 50; i++) {
          stop.throwIfAborted();
          const since = performance.now();
          await link!.set({ delay: i % 2 });
          changes.push(performance.now() - since);
        }
        return { proxied, change: computePercentiles(changes) };
      });
    } finally {
      await engine.close();
    }
  } finally {
    await reaper.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Runs a TCP echo server on loopback while `use` runs. */
async function withEchoServer<T>(use: (port: number) => Promise<T>): Promise<T> {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.pipe(socket);
  });
  await new Promise<void>((resolve) => server.listen({ port: 0, host: '127.0.0.1' }, resolve));
  try {
    return await use((server.address() as { port: number }).port);
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}

async function measureRoundTrips(
  port: number,
  count: number,
  signal: AbortSignal,
): Promise<LatencyPercentiles> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true });
  const times: Ms[] = [];
  try {
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject));
    for (let i = 0; i < count; i++) {
      const since = performance.now();
      const echoed = new Promise((resolve) => socket.once('data', resolve));
      socket.write(Buffer.alloc(64, 1));
      await echoed;
      times.push(performance.now() - since);
      await sleep(1, undefined, { signal });
    }
  } finally {
    socket.destroy();
  }
  return computePercentiles(times);
}

function computePercentiles(values: readonly Ms[]): LatencyPercentiles {
  const sorted = [...values].sort((a, b) => a - b);
  const quantile = (fraction: number): Ms =>
    sorted[Math.min(sorted.length - 1, Math.floor(fraction * sorted.length))]!;
  return { p50: quantile(0.5), p99: quantile(0.99), max: sorted.at(-1)! };
}

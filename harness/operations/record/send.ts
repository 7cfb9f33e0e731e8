/** Sends heartbeats to a recorder, as a node would. */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { connect, type Socket } from 'node:net';
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { LiveClock } from '../../trace/live-clock.ts';

/** The number of bytes that a connection may queue before further heartbeats are dropped. */
const MAX_QUEUED_BYTES = 1 << 20;
const RECONNECT_DELAY_MS = { min: 100, max: 5000 };
/** How long to wait for queued heartbeats to be sent when the connection closes. */
const CLOSE_TIMEOUT_MS: Ms = 1000;

interface SendOptions {
  readonly host: string;
  readonly port: number;
  readonly transport: 'udp' | 'tcp';
  readonly peer: string;
  readonly interval: Ms;
  /** The maximum number of heartbeats to send, or Infinity for no limit. */
  readonly count: number;
  readonly for: Ms;
  /** The minimum size of a heartbeat in bytes. Shorter heartbeats are padded with spaces. */
  readonly bytes: number;
  readonly stop: AbortSignal;
  say(line: string): void;
}

interface SendSummary {
  readonly sent: number;
  /** The number of heartbeats that were skipped because this process was paused. */
  readonly missed: number;
  /** The number of heartbeats that were dropped because there was no connection, or its queue was full. */
  readonly unsent: number;
  readonly length: Ms;
}

/** Sends heartbeats on a fixed schedule. A late heartbeat does not shift the following heartbeats. */
export async function sendHeartbeats(options: SendOptions): Promise<SendSummary> {
  const { interval, peer, stop, bytes } = options;
  const address = await lookup(options.host).catch((error: unknown) => {
    throw new FlatlineError('network-unavailable', `cannot resolve host "${options.host}"`, {
      where: 'argument <host:port>',
      cause: error,
    });
  });
  const channel = options.transport === 'udp' ? openUdp(options, address) : await openTcp(options, address);
  // Use the raw monotonic clock, so that a recorder on the same host can use the timestamps as they are.
  const clock = new LiveClock(0n);
  const start = clock.now();
  let slot = 0;
  let sent = 0;
  let missed = 0;
  let unsent = 0;
  const { promise: ended, resolve: end } = Promise.withResolvers<void>();
  let cancel: () => void = () => undefined;
  const scheduleNext = (): void => {
    const due = slot * interval;
    if (slot >= options.count || due >= options.for) {
      end();
      return;
    }
    cancel = clock.at(start + due, () => {
      const now = clock.now();
      const current = Math.floor((now - start) / interval);
      missed += Math.max(0, current - slot);
      slot = Math.max(slot, current);
      const line = `${peer} ${slot} ${now.toFixed(3)}`.padEnd(bytes - 1);
      if (channel.send(Buffer.from(`${line}\n`))) sent++;
      else unsent++;
      slot++;
      scheduleNext();
    });
  };
  stop.addEventListener('abort', () => end());
  if (stop.aborted) end();
  else scheduleNext();
  await ended;
  cancel();
  await channel.close();
  return { sent, missed, unsent, length: clock.now() - start };
}

interface Channel {
  /** Sends a heartbeat. Returns false if it was dropped. */
  send(bytes: Buffer): boolean;
  close(): Promise<void>;
}

interface Address {
  readonly address: string;
  readonly family: number;
}

function openUdp({ port }: SendOptions, { address, family }: Address): Channel {
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  let last = Promise.resolve();
  // Ignore errors, because datagrams may be lost, for example when no recorder is listening.
  socket.on('error', () => undefined);
  return {
    send(bytes) {
      last = new Promise((sent) => socket.send(bytes, port, address, () => sent()));
      return true;
    },
    async close() {
      await last;
      socket.close();
    },
  };
}

/**
 * Opens a TCP channel that reconnects with exponential backoff. Resolves after the first connection attempt.
 */
async function openTcp({ port, say }: SendOptions, { address }: Address): Promise<Channel> {
  let connected = false;
  let closed = false;
  let delay = RECONNECT_DELAY_MS.min;
  let reconnect: NodeJS.Timeout | undefined;
  let lastLine = '';
  const sayOnce = (line: string): void => {
    if (line !== lastLine) say(line);
    lastLine = line;
  };
  const { promise: tried, resolve: setTried } = Promise.withResolvers<void>();
  const open = (): Socket => {
    const opening = connect({ port, host: address, noDelay: true });
    opening.on('connect', () => {
      connected = true;
      delay = RECONNECT_DELAY_MS.min;
      sayOnce(`connected to ${address}:${port}`);
      setTried();
    });
    opening.on('error', ({ message }) => sayOnce(`cannot connect: ${message}; retrying`));
    opening.on('close', () => {
      setTried();
      if (connected && !closed) sayOnce('connection closed; reconnecting');
      connected = false;
      if (closed) return;
      reconnect = setTimeout(() => {
        socket = open();
      }, delay);
      delay = Math.min(RECONNECT_DELAY_MS.max, 2 * delay);
    });
    return opening.resume();
  };
  let socket = open();
  await tried;
  return {
    send(bytes) {
      if (!connected || socket.writableLength > MAX_QUEUED_BYTES) return false;
      socket.write(bytes);
      return true;
    },
    async close() {
      closed = true;
      clearTimeout(reconnect);
      const flushed = new Promise<void>((resolve) => (connected ? socket.end(resolve) : resolve()));
      await Promise.race([flushed, new Promise((resolve) => setTimeout(resolve, CLOSE_TIMEOUT_MS).unref())]);
      socket.destroy();
    },
  };
}

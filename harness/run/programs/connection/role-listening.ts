/** Finds out when the server of a connection system listens. */
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import type { RoleAddress, RoleStart } from './role-messages.ts';
import { readSocketTable } from './socket-table.ts';

const POLL_INTERVAL_MS: Ms = 50;
/** The time that a server gets to forget the probe's connection. A judgement call. */
const PROBE_SETTLE_TIME_MS: Ms = 500;

export class ListenerWatch {
  readonly #ports = new Set<number>();
  #onListen: () => void = () => undefined;

  /** @param onChange called when a server in this process begins or ceases to listen on a port */
  constructor(onChange: (port: number, isListening: boolean) => void) {
    subscribe('tracing:net.server.listen:asyncEnd', (message) => {
      const { server } = message as { server: Server };
      const address = server.address();
      if (typeof address !== 'object' || !address) return;
      this.#ports.add(address.port);
      this.#onListen();
      onChange(address.port, true);
      watchClosing(server, () => onChange(address.port, false));
    });
  }

  /**
   * Resolves when something listens at the address. A server in this process is seen directly. A server in
   * another process is probed with one empty connection, once the role has started.
   */
  async waitFor({ address, carriesUdp }: RoleStart, started: Promise<void>): Promise<void> {
    const isSeen = (): boolean => this.#ports.has(address.port);
    const seen = new Promise<void>((resolve) => {
      this.#onListen = () => isSeen() && resolve();
    });
    if (!isSeen()) await Promise.race([seen, started]);
    while (!isSeen()) {
      await Promise.race([seen, sleep(POLL_INTERVAL_MS)]);
      if (carriesUdp && isBoundToUdp(address)) return;
      if (!isSeen() && (await acceptsConnection(address))) return sleep(PROBE_SETTLE_TIME_MS);
    }
  }
}

/** The event `close` comes only when the last connection has ended, but the handle closes at once. */
function watchClosing(server: Server, onClose: () => void): void {
  const handle = Reflect.get(server, '_handle') as { close(...values: unknown[]): unknown };
  const { close } = handle;
  handle.close = (...values) => {
    onClose();
    return Reflect.apply(close, handle, values);
  };
}

function isBoundToUdp({ port }: RoleAddress): boolean {
  return Boolean(
    readSocketTable('udp')?.some(({ localPort, isOnLoopback }) => localPort === port && !isOnLoopback),
  );
}

async function acceptsConnection({ host, port }: RoleAddress): Promise<boolean> {
  const socket = connect(port, host);
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

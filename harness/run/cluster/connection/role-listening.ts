/** Finds out when the server of a connection system listens. */
import { subscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model.ts';
import type { RoleAddress } from './role-messages.ts';

const POLL_INTERVAL_MS: Ms = 50;
/** The time that a server gets to forget the probe's connection. A judgement call. */
const PROBE_SETTLE_TIME_MS: Ms = 500;

export class ListenerWatch {
  readonly #ports = new Set<number>();
  #onListen: () => void = () => undefined;

  constructor() {
    subscribe('tracing:net.server.listen:asyncEnd', (message) => {
      const address = (message as { server: Server }).server.address();
      if (typeof address === 'object' && address) this.#ports.add(address.port);
      this.#onListen();
    });
  }

  /**
   * Resolves when something listens at the address. A server in this process is seen directly. A server in
   * another process is probed with one empty connection, once the role has started.
   */
  async waitFor(address: RoleAddress, started: Promise<void>): Promise<void> {
    const isSeen = (): boolean => this.#ports.has(address.port);
    const seen = new Promise<void>((resolve) => {
      this.#onListen = () => isSeen() && resolve();
    });
    if (!isSeen()) await Promise.race([seen, started]);
    while (!isSeen()) {
      await Promise.race([seen, sleep(POLL_INTERVAL_MS)]);
      if (!isSeen() && (await acceptsConnection(address))) return sleep(PROBE_SETTLE_TIME_MS);
    }
  }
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

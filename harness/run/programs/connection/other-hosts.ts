/**
 * Keeps a client's connectivity probes from counting as its connection, although they reach the same server.
 */
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import type { Socket } from 'node:net';
import type { Ms } from '../../../base/model/cluster.ts';
import { setBrowserTimer } from '../../../catalogue/systems/connection/page/browser-timer.ts';

/**
 * A client closes a probe as soon as it opens. An unused socket that stays open this long therefore counts as
 * a connection, which may only receive. A judgement call.
 */
const MAX_PROBE_LIFE_MS: Ms = 100;

/** A socket that has opened, and may still turn out to be a probe. */
export interface OpenedSocket {
  onUsed(): void;
  onClosed(by: 'owner' | 'other'): void;
}

export class OtherHostFilter {
  readonly #hostBySocket = new WeakMap<object, string>();
  /**
   * The host of the first WebSocket. It counts as the server, unless the client has closed a probe of it and
   * has used another host.
   */
  #firstHost: { readonly name: string; isProbed: boolean } | undefined;
  /** The hosts on which a WebSocket was used, or stayed open. */
  readonly #serverHosts = new Set<string>();

  constructor() {
    subscribe('http.client.request.start', (message) => {
      const { request } = message as { request: ClientRequest };
      if (!request.hasHeader('upgrade')) return;
      const add = (socket: Socket): void => this.#addHandshake(socket, String(request.getHeader('host')));
      if (request.socket) add(request.socket);
      else request.once('socket', add);
    });
    subscribe('undici:client:sendHeaders', (message) => {
      const { request, socket } = message as {
        request: { origin: string | URL; upgrade: unknown };
        socket: Socket;
      };
      if (request.upgrade) this.#addHandshake(socket, new URL(request.origin).host);
    });
  }

  /**
   * Calls `reportUp` at once, unless the socket is a WebSocket to a host that does not count as the server
   * yet. Such a socket is reported when it is used or stays open.
   */
  admit(socket: Socket, reportUp: () => void): OpenedSocket | undefined {
    const host = this.#hostBySocket.get(socket);
    if (host === undefined || this.#serverHosts.has(host)) {
      reportUp();
      return undefined;
    }
    const first = this.#firstHost!;
    const isPresumed = host === first.name && !(first.isProbed && this.#serverHosts.size > 0);
    if (isPresumed) reportUp();
    let isDecided = false;
    const decide = (): void => {
      isDecided = true;
      cancelTimer();
    };
    const onUsed = (): void => {
      if (isDecided) return;
      decide();
      this.#serverHosts.add(host);
      if (!isPresumed) reportUp();
    };
    const cancelTimer = setBrowserTimer(onUsed, MAX_PROBE_LIFE_MS);
    const onClosed = (by: 'owner' | 'other'): void => {
      first.isProbed ||= isPresumed && !isDecided && by === 'owner';
      decide();
    };
    return { onUsed, onClosed };
  }

  #addHandshake(socket: Socket, host: string): void {
    this.#hostBySocket.set(socket, host);
    this.#firstHost ??= { name: host, isProbed: false };
  }
}

/** The client of a file that exports only a server. It sends no heartbeats of its own. */
import { WebSocket } from 'ws';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getPromise } from '../../../../base/subject.ts';
import type { ConnectionFunction } from '../../../../catalogue/systems/connection/define.ts';
import { converse, type PeerScript } from './conversation.ts';
import { watchSilence } from './silence.ts';

/**
 * The client gives up after this many times the interval plus the timeout. A server must detect a silence
 * within 5 times, so the client's close never does that for it.
 */
export const PATIENCE_FACTOR = 6;
export const MAX_RETRY_DELAY_MS: Ms = 1000;

export function createBuiltInClient(script: PeerScript): ConnectionFunction {
  return ({ host, port, up, down }, { interval, timeout }) => {
    const promise = getPromise({ interval, timeout });
    const retryDelay = Math.min(MAX_RETRY_DELAY_MS, interval);

    const open = (): void => {
      const url = `ws://${host}:${port}${script.exports.path ?? '/'}`;
      const socket = new WebSocket(url, { handshakeTimeout: 2 * promise });
      socket.on('error', () => undefined);
      socket.on('open', () => {
        up(socket);
        converse(socket, script);
        if (script.protocol.expectsHeartbeats)
          watchSilence(socket, PATIENCE_FACTOR * promise, () => socket.terminate());
      });
      socket.on('close', (code, reason) => {
        down(socket, `closed with code ${code}${reason.length > 0 ? `: ${reason}` : ''}`);
        setTimeout(open, retryDelay);
      });
    };
    open();
  };
}

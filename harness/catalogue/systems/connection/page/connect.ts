/** Opens the TCP connections of a page, with the socket options of Chromium. */
import { connect, type Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { PageServer } from './context.ts';

/** How long Chromium 156 took to fail a WebSocket while the machine was offline. */
export const OFFLINE_FAILURE_DELAY_MS: Ms = 7;

/** Chromium's idle time and probe interval. With the 9 probes of Linux, a dead connection ends after 450 s. */
const KEEPALIVE_PERIOD_MS: Ms = 45_000;
const KEEPALIVE_PROBES = 9;

export function connectLikeChromium({ host, port }: PageServer): Socket {
  const socket = connect({ host, port, noDelay: true });
  socket.once('connect', () =>
    socket.setKeepAlive(true, KEEPALIVE_PERIOD_MS, KEEPALIVE_PERIOD_MS, KEEPALIVE_PROBES),
  );
  return socket;
}

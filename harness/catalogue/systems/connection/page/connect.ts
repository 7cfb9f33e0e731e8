/** Opens the TCP connections of a page, with the socket options of Chromium. */
import { connect, type Socket } from 'node:net';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { PageServer } from './context.ts';

/** How long Chromium 156 took to fail a WebSocket while the machine was offline. */
export const OFFLINE_FAILURE_DELAY_MS: Ms = 7;

/** Chromium's idle time and probe interval. With the 9 probes of Linux, a dead connection ends after 450 s. */
const KEEPALIVE_PERIOD_MS: Ms = 45_000;
const KEEPALIVE_PROBES = 9;
/** Ends a dead connection after 450 s too, where Node.js always sends 10 probes a second apart. */
const KEEPALIVE_IDLE_WITH_FIXED_PROBES_MS: Ms = 440_000;

type SetKeepAlive = (isOn: boolean, idle: Ms, interval?: Ms, probes?: number) => void;

export function connectLikeChromium({ host, port }: PageServer): Socket {
  const socket = connect({ host, port, noDelay: true });
  socket.once('connect', () => {
    const setKeepAlive: SetKeepAlive = socket.setKeepAlive.bind(socket);
    if (setKeepAlive.length > 2)
      setKeepAlive(true, KEEPALIVE_PERIOD_MS, KEEPALIVE_PERIOD_MS, KEEPALIVE_PROBES);
    else setKeepAlive(true, KEEPALIVE_IDLE_WITH_FIXED_PROBES_MS);
  });
  return socket;
}

/** The values that flatline supplies when the file of a connection system leaves something out. */

import type { Ms } from '../model/cluster.ts';
import type { MeasuredHeartbeat, PeerProtocol } from '../model/connection.ts';
import { getPromise } from '../subject.ts';

/**
 * The interval and the timeout by which faults are timed if no ping is seen. Five times their sum, the usual
 * deadline for a detection, is `MAX_UNTIMED_SILENCE_MS`.
 */
export const PLACEHOLDER_TIME_MS: Ms = 30_000;

/** The scenarios warn of a detection that takes 1.5 times the interval plus the timeout. This leaves a margin. */
const MAX_PROMISES_OF_SLOWER_END = 1.4;

/** Returns the interval and the timeout by which faults are timed. One pair must suit both ends. */
export function getMeasuredTimes(measured: MeasuredHeartbeat): {
  readonly interval: Ms;
  readonly timeout: Ms;
} {
  switch (measured.kind) {
    case 'gives-up': {
      const { interval, other = measured, faultTimeout: timeout = measured.timeout } = measured;
      const slowest = Math.max(getPromise(measured), getPromise(other));
      const promise = slowest / MAX_PROMISES_OF_SLOWER_END;
      return {
        interval: Math.max(interval, Math.round(Number((promise - timeout).toPrecision(2)))),
        timeout,
      };
    }
    case 'ambiguous':
      return { interval: measured.silence, timeout: measured.timeout };
    case 'never-gives-up':
      return { interval: measured.interval, timeout: measured.interval };
    case 'no-ping':
      return { interval: PLACEHOLDER_TIME_MS, timeout: PLACEHOLDER_TIME_MS };
  }
}

/** Stands for `Infinity` in the settings of a connection system, because JSON has no such number. */
export const STORED_INFINITY: number = Number.MAX_VALUE;

/** Returns the silence after which a built-in server drops a client. By default, it forgives one heartbeat. */
export function getServerTimeout({ serverTimeout }: PeerProtocol, interval: Ms, timeout: Ms): Ms {
  return serverTimeout ?? 2 * interval + timeout;
}

export const PEER_EXPORTS = ['greeting', 'answer', 'path', 'heartbeat', 'message'] as const;

/** Returns the names of the exports that a built-in peer needs from the user's file. */
export function listPeerExports(protocol: PeerProtocol): string[] {
  const isUsed = {
    greeting: protocol.greeting === 'exported',
    answer: protocol.answer === 'exported',
    path: protocol.hasPath,
    heartbeat: protocol.heartbeatInterval !== undefined,
    message: protocol.hasMessage,
  };
  return PEER_EXPORTS.filter((name) => isUsed[name]);
}

/** The reason for which the scenarios that call offered functions are skipped. */
export const NO_OFFER =
  'the client passes no function to offer(), so its use during a reconnect is untested; offer its usual action, such as sending a message';

/** Returns how long a probe may take on a healthy link, where a live run is slower. A judgement call. */
export function getMaxProbeLife(measuredLife: Ms): Ms {
  return 2 * measuredLife + 200;
}

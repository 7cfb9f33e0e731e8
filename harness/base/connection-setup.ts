/** The values that flatline supplies when the file of a connection system leaves something out. */
import type { Ms, PeerProtocol } from './model.ts';

/**
 * The interval and the timeout by which faults are timed if no ping is seen. With them, the silence of `silent`
 * lasts five minutes.
 */
export const PLACEHOLDER_TIME_MS: Ms = 30_000;

/** Stands for `Infinity` in the settings of a connection system, because JSON has no such number. */
export const STORED_INFINITY: number = Number.MAX_VALUE;

/** Returns the silence after which a built-in server drops a client. By default, it forgives one heartbeat. */
export function getServerTimeout({ serverTimeout }: PeerProtocol, interval: Ms, timeout: Ms): Ms {
  return serverTimeout ?? 2 * interval + timeout;
}

/** Returns the names of the exports that a built-in peer needs from the user's file. */
export function listPeerExports(protocol: PeerProtocol): string[] {
  const isUsed = {
    greeting: protocol.greeting === 'exported',
    answer: protocol.answer === 'exported',
    path: protocol.hasPath,
    heartbeat: protocol.heartbeatInterval !== undefined,
    message: protocol.hasMessage,
  };
  return Object.entries(isUsed).flatMap(([name, used]) => (used ? name : []));
}

/** The reason for which the scenarios that call offered functions are skipped. */
export const NO_OFFER = 'the client passes no function to offer(), such as connect or reconnect';

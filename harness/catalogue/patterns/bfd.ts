import type { Ms } from '../../base/model/cluster.ts';
import { defineIntegerParam, defineParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber, type PatternNode } from './define.ts';

const PACKET_BYTES = 24;

/**
 * Bidirectional Forwarding Detection in asynchronous mode, with one session per pair of nodes. When a session
 * goes down, it goes down on both sides.
 */
export default definePattern({
  name: 'bfd',
  description:
    'routers exchange control packets that also report whether the sender receives the peer’s packets',
  cite: 'RFC 5880, §6.8; FRRouting’s defaults, with 300 ms as the interval',
  counts: 'suspect',
  most: { nodes: 200, why: 'each pair of nodes has a session' },
  params: {
    multiplier: defineIntegerParam(
      3,
      'Time without a packet after which the session goes down, in intervals.',
    ),
    receive: defineParam(
      '0ms',
      'The shortest interval at which a node accepts packets. The slower side determines the rate.',
    ),
  },
  // After a recovery, the handshake takes longer because a session that is not up sends at most one packet
  // per second.
  allowance: ({ receive }, { size, interval }) =>
    defaultAllowance({ size, interval: Math.max(SLOW_INTERVAL_MS, interval, receive) }),
  create({ multiplier, receive }, node) {
    const sessions = Array.from({ length: node.size }, (_, peer) =>
      peer === node.self ? undefined : startSession(node, peer, multiplier, receive),
    );
    return { control: (from, packet: Packet) => sessions[from]!(packet) };
  },
});

type State = 'down' | 'init' | 'up';

interface Packet {
  readonly state: State;
  /** The shortest interval at which the sender wants to send. */
  readonly interval: Ms;
  readonly multiplier: number;
  readonly receive: Ms;
}

/** The session state machine: the next state, by local state and then by the state in the received packet. */
const TRANSITIONS: Readonly<Record<State, Partial<Record<State, State>>>> = {
  down: { down: 'init', init: 'up' },
  init: { init: 'up', up: 'up' },
  up: { down: 'down' },
};

/** The minimum time between packets while a session is not up. */
const SLOW_INTERVAL_MS: Ms = 1000;

/** Starts a BFD session with `peer`, and returns the handler for that peer's packets. */
function startSession(
  node: PatternNode,
  peer: NodeNumber,
  multiplier: number,
  receive: Ms,
): (packet: Packet) => void {
  let state: State = 'down';
  let peerMinInterval: Ms = 0;
  let cancel = (): void => undefined;
  const interval = (): Ms => (state === 'up' ? node.interval : Math.max(SLOW_INTERVAL_MS, node.interval));
  const enter = (next: State): void => {
    if (next === state) return;
    if (next === 'up') node.think(peer, 'trust');
    else if (state === 'up') node.think(peer, 'suspect');
    state = next;
  };
  const send = (): void => {
    node.send(
      peer,
      'control',
      { state, interval: interval(), multiplier, receive } satisfies Packet,
      PACKET_BYTES,
    );
    // Jitter shortens each interval by up to 25%. With a multiplier of 1, it is at least 10%, so that no
    // packet arrives just as the peer's timeout expires.
    const jitter = multiplier === 1 ? 0.1 + 0.15 * node.random() : 0.25 * node.random();
    node.after(Math.max(interval(), peerMinInterval) * (1 - jitter), send);
  };
  node.after(interval() * node.random(), send);
  return (packet) => {
    peerMinInterval = packet.receive;
    enter(TRANSITIONS[state][packet.state] ?? state);
    cancel();
    cancel = node.after(packet.multiplier * Math.max(receive, packet.interval), () => enter('down'));
  };
}

/** What flatline measures and supplies for the file of a connection system. */
import type { Ms } from './cluster.ts';

export type ConnectionEndName = 'server' | 'client';

/** How a built-in peer answers a ping if the file exports no `answer`. */
export type GuessedAnswer = 'text-pong' | 'binary-pong' | 'empty-object';

/** How the built-in end of a connection system behaves. */
export interface PeerProtocol {
  readonly answer: 'exported' | GuessedAnswer;
  readonly greeting: 'exported' | 'none' | 'empty-object';
  /** False if no ping was seen. The peer then keeps a quiet connection, unless `serverTimeout` is set. */
  readonly expectsHeartbeats: boolean;
  /** Set if no heartbeat was seen, and the built-in server had no answer to the client's first message. */
  readonly ignoresFirstMessage?: true;
  /** Set if the file exports a `path` for the built-in peer. It may hold a token, so it is not stored. */
  readonly hasPath?: true;
  /** The silence after which a built-in server drops a client. Set only if the file states it. */
  readonly serverTimeout?: Ms;
  /** The interval of the `heartbeat` that the file gives a built-in server to send. */
  readonly heartbeatInterval?: Ms;
  /** Set if a page gets no event for the built-in server's heartbeat: a ping frame or an SSE comment. */
  readonly hasHiddenHeartbeat?: true;
  /** Set if the file exports the sample `message` of a built-in server. */
  readonly hasMessage?: true;
}

/** The heartbeat that one end waits for, and the time from the first lost one until that end gives up. */
export interface MeasuredWatcher {
  readonly watcher: ConnectionEndName;
  readonly sender: ConnectionEndName;
  readonly interval: Ms;
  readonly timeout: Ms;
}

/** What the calibration has found out about the heartbeat of a file without `settings`. */
export type MeasuredHeartbeat =
  | { readonly kind: 'no-ping'; readonly watchedFor: Ms; readonly lastMessageAt?: Ms }
  | {
      readonly kind: 'never-gives-up';
      readonly sender: ConnectionEndName;
      readonly interval: Ms;
      readonly watchedFor: Ms;
      /** Set if the kernel, and not the program, ended the connection after this much silence. */
      readonly kernelTimeout?: Ms;
    }
  | {
      readonly kind: 'gives-up';
      readonly sender: ConnectionEndName;
      readonly interval: Ms;
      readonly timeout: Ms;
      /** The silence after which it gives up. Set only if that is longer than the interval plus the timeout. */
      readonly silence?: Ms;
      /** The shorter timeout by which faults are timed. Set if a slow link with other traffic needs one. */
      readonly faultTimeout?: Ms;
      /** The end that has this timeout. Set if it only listens, or if the two ends differ. */
      readonly watcher?: ConnectionEndName;
      /** The other watcher, if it differs. Its timeout is no shorter. */
      readonly other?: MeasuredWatcher;
    }
  /** A watcher gives up, but its heartbeat cannot be told from other traffic. */
  | {
      readonly kind: 'ambiguous';
      /** The longest silence that a watcher bore. */
      readonly silence: Ms;
      /** A cautious value by which faults are timed, and no measurement. */
      readonly timeout: Ms;
    };

/** What only a trial in virtual time can tell about a file. No trial of a run starts with open questions. */
export interface OpenQuestions {
  readonly lacksSettings: boolean;
  /** The ends whose source does not show whether they call `up()`. */
  readonly mayNotReport: readonly ConnectionEndName[];
  /** Set if the server is a watcher only because the file exports no `watchers`, and may never call `up()`. */
  readonly serverMayNotWatch?: true;
}

/** What flatline supplies to the file of a connection system. */
export interface ConnectionSetup {
  /** Set if the client runs in a page. The server is always a Node.js program. */
  readonly environment?: 'browser';
  /** Set if the calibration has found that the ends connect by an event stream, and not by a WebSocket. */
  readonly transport?: 'event-stream';
  /** The end that the file leaves out. */
  readonly builtInPeer?: ConnectionEndName;
  /** The ends that take no port from flatline, and whose addresses are redirected. */
  readonly hardCoded?: readonly ConnectionEndName[];
  /** Set with `builtInPeer`. */
  readonly protocol?: PeerProtocol;
  /** The ends whose connections are observed at their sockets, because they never call `up()`. */
  readonly observed?: readonly ConnectionEndName[];
  /** Set if the observed client reconnects only once the closing handshake that it began has ended. */
  readonly waitsForClose?: true;
  /** Set if the client closes a short first connection, a probe, before the one that lasts. How long it took. */
  readonly probeLife?: Ms;
  /** Set if the file has no `settings`. */
  readonly measured?: MeasuredHeartbeat;
  /** Set until the calibration has answered them. */
  readonly questions?: OpenQuestions;
}

/** The source of a client `mentions` `offer`, or passes its context on, so that its use is `unknown`. */
export type OfferingHint = 'mentions' | 'unknown';

/** The offered functions that keep a healthy connection open, and need not connect. */
export interface OfferedActions {
  readonly names: readonly string[];
  /** The `names` that were seen neither to send data nor to connect. The others send data. */
  readonly quietNames?: readonly string[];
  /** When the client comes back without a call: even after a long outage, only after a reset, or never. */
  readonly reconnects: 'after-outage' | 'after-reset' | 'never';
}

/**
 * The functions that a client has passed to `offer()` to stop it: each has a name such as `disconnect`, and
 * closes a healthy connection.
 */
export interface OfferedStopFunctions {
  readonly names: readonly string[];
  /** Whether the client offers no other function. */
  readonly areOnlyOffers: boolean;
}

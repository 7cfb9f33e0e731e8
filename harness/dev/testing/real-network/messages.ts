/**
 * The IPC messages of a network test. They pass between the test, the process in its sandbox that creates the
 * network (lab.ts), and the nodes. All processes share a clock.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';

/** A series of evenly spaced messages from one node to another. */
export interface NetworkTestProbe {
  readonly from: number;
  readonly to: number;
  readonly transport: 'tcp' | 'udp';
  readonly count: number;
  readonly every: Ms;
  readonly bytes: number;
  /** How long to wait for messages that have not arrived. */
  readonly patience: Ms;
}

export interface ProbeArrivals {
  /** The sequence number, arrival time and delay of each message, in order of arrival. */
  readonly arrived: readonly { readonly seq: number; readonly at: Ms; readonly delay: Ms }[];
  /** The error that ended the connection, such as `ECONNRESET`. */
  readonly error?: string;
}

export type NetworkTestCommand =
  | {
      readonly do: 'impair';
      readonly links: readonly [number, number][];
      readonly impairment: LinkImpairment;
    }
  | { readonly do: 'heal' }
  /**
   * Kills a node. With `silent`, the node is also cut off until the next `heal` command, so that its peers do
   * not see its sockets close. `heal` does not restart the node.
   */
  | { readonly do: 'crash'; readonly member: number; readonly silent: boolean }
  | { readonly do: 'probe'; readonly probe: NetworkTestProbe }
  /**
   * Sends one datagram from node 1 to node 3, and waits until it arrives. A later `look` command ignores this
   * datagram.
   */
  | { readonly do: 'fence' }
  /** Returns the messages of the last `probe` command that have arrived so far. */
  | { readonly do: 'look' };

/** A request to a node. `count` and `list` take a probe ID, and ask which of its messages have arrived. */
export type TestNodeRequest =
  | { readonly send: NetworkTestProbe & { readonly id: number; readonly address: string } }
  | { readonly count: number }
  | { readonly list: number };

/**
 * A node's reply to a `TestNodeRequest`: which messages of a test series have arrived, and any connection
 * error.
 */
export interface TestNodeResponse {
  readonly count?: number;
  readonly error?: string;
  readonly arrived?: ProbeArrivals['arrived'];
}

/**
 * The IPC messages between a test, the lab process in its sandbox, and the nodes there. All processes share a
 * clock.
 */
import type { LinkImpairment, Ms } from '../../../base/model.ts';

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
  /** Kills a node. `heal` ends the silence of a silent crash, but does not restart the node. */
  | { readonly do: 'crash'; readonly member: number; readonly silent: boolean }
  | { readonly do: 'probe'; readonly probe: NetworkTestProbe }
  /** Sends one datagram from node 1 to node 3, and waits for it. The datagram does not count as a probe. */
  | { readonly do: 'fence' }
  /** Returns the messages of the last probe that have arrived so far. */
  | { readonly do: 'look' };

/** A request to a node. `count` and `list` take a probe ID, and ask which of its messages have arrived. */
export type TestNodeRequest =
  | { readonly send: NetworkTestProbe & { readonly id: number; readonly address: string } }
  | { readonly count: number }
  | { readonly list: number };

/** A node's reply, which describes a probe's progress at that node. */
export interface TestNodeResponse {
  readonly count?: number;
  readonly error?: string;
  readonly arrived?: ProbeArrivals['arrived'];
}

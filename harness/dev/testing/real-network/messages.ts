/** What a test, its laboratory in the sandbox, and the members there tell one another. All processes share a clock. */
import type { Impairment, Ms } from '../../../base/model.ts';

/** Sends messages from one member to another, evenly. */
export interface Probe {
  readonly from: number;
  readonly to: number;
  readonly transport: 'tcp' | 'udp';
  readonly count: number;
  readonly every: Ms;
  readonly bytes: number;
  /** How long to wait for what has not arrived. */
  readonly patience: Ms;
}

export interface Arrivals {
  /** In the order of arrival: the number of the message, the time, and how long it took. */
  readonly arrived: readonly { readonly seq: number; readonly at: Ms; readonly delay: Ms }[];
  /** What ended the connection, such as `ECONNRESET`. */
  readonly error?: string;
}

export type TestStep =
  | { readonly do: 'impair'; readonly links: readonly [number, number][]; readonly impairment: Impairment }
  | { readonly do: 'heal' }
  /** A silent crash ends with `heal`, but the member does not start again. */
  | { readonly do: 'crash'; readonly member: number; readonly silent: boolean }
  | { readonly do: 'probe'; readonly probe: Probe }
  /** Sends one datagram from member 1 to member 3, and waits for it. It does not count as a probe. */
  | { readonly do: 'fence' }
  /** What has arrived of the last probe by now. */
  | { readonly do: 'look' };

/** `count` and `list` ask for what has arrived of a probe. */
export type ToMember =
  | { readonly send: Probe & { readonly id: number; readonly address: string } }
  | { readonly count: number }
  | { readonly list: number };

/** How a probe went at one end so far. */
export interface FromMember {
  readonly count?: number;
  readonly error?: string;
  readonly arrived?: Arrivals['arrived'];
}

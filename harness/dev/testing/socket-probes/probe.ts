/** A pair of small programs that tries one thing in virtual time, and what came of it. */

export interface Probe {
  readonly server?: () => unknown;
  readonly client: () => unknown;
}

export interface ProbeOrder {
  readonly name: string;
  /** A partition of the two nodes, or a stall of the client. The times are in milliseconds. */
  readonly fault?: { readonly kind: 'partition' | 'stall'; readonly from: number; readonly until: number };
}

export interface ProbeResult {
  /** The output of both nodes, as `client 2 s: text`, with the time rounded to seconds. */
  readonly lines: string[];
  readonly refusal?: string;
  readonly warnings?: string[];
}

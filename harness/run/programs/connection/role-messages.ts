/** The messages between the harness and the process of a role. */
import type { ObservedAction, SendCounts } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Callee } from '../../../base/model/fault.ts';
import type { RoleNotice } from '../../../base/notice.ts';
import type { ServerTraits } from '../../../catalogue/systems/connection/addresses/rules.ts';
import type { PageConditions } from '../../../catalogue/systems/connection/page/state.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { ProgramObservation, SocketPorts } from '../event-log/program-probe.ts';
import type { OpeningStep } from './opening.ts';
import type { RoleSelection } from './role-definition.ts';

/** A call of `up()` or `down()` that changed the state of a connection. */
export interface RoleEvent {
  readonly kind: 'up' | 'down';
  /** Numbers the connections of one process from 0. A socket that comes up again gets a new number. */
  readonly connection: number;
  /** The value of `process.hrtime.bigint()`, which all processes of a machine share. */
  readonly at: bigint;
  /** Why the connection is down, in the words of the user's code. Empty if it gave no reason. */
  readonly reason: string;
  /** Set if the connection has ended on purpose. */
  readonly isPlanned?: true;
  /** Whether `up()` was given a function that sends on the connection. */
  readonly canSend: boolean;
  /** The port of the other end, if the value that was passed to `up()` shows it. */
  readonly remotePort?: number;
  readonly localPort?: number;
}

/** Returns a call of `up()` or `down()` as the event log records it. */
export function toProgramReport({ kind, connection: report, reason, remotePort, localPort }: RoleEvent): {
  readonly action: ObservedAction;
  readonly ports: SocketPorts;
} {
  const action: ObservedAction = kind === 'up' ? { kind, report } : { kind, report, reason };
  return { action, ports: [remotePort, localPort].filter((port) => port !== undefined) };
}

export interface RoleUsage {
  /** The CPU time since the role was started. */
  readonly cpuTime: Ms;
  /** The current resident set size in bytes, including the runtime itself. */
  readonly rss: number;
}

export interface RoleCounters {
  /** Undefined for a role that has not started, and for a command elsewhere than on Linux. */
  readonly usage: RoleUsage | undefined;
  /** The latest delays of the event loop, or of a command's thread, apart from stalls and freezes. */
  readonly recentDelays: readonly TimeSpan[];
  /** The pending timers of the user's code. Undefined if they cannot be seen, as in a command. */
  readonly timers: number | undefined;
  /** How many of those timers repeat. */
  readonly intervals: number;
  readonly upCalls: number;
  readonly sends?: SendCounts | undefined;
  /** Whether the role has returned a function that shuts it down. */
  readonly canClose: boolean;
  /** Whether the role has passed a function to `offer()`. */
  readonly hasOffered: boolean;
  /** What the latest order `check-wall-clock` has found. */
  readonly wallClockProblem: string | undefined;
}

export interface RoleAddress {
  readonly host: string;
  readonly port: number;
  /** For a client: what the program at this address has shown, if it was watched. */
  readonly serverTraits?: ServerTraits | undefined;
}

export interface RoleTraffic {
  /** The size of each message. */
  readonly bytes: number;
  /** The number of messages per second after the burst. */
  readonly perSecond?: number | undefined;
  /** The number of messages to send at once, at the start. */
  readonly burst?: number | undefined;
}

export interface RoleStart {
  readonly address: RoleAddress;
  readonly carriesUdp: boolean;
  readonly wallClockLibrary: string | undefined;
}

export type RoleOrder =
  | ({ readonly kind: 'load' } & RoleSelection)
  | ({ readonly kind: 'start' } & RoleStart)
  | { readonly kind: 'call-close' }
  | { readonly kind: 'call'; readonly callee: Callee }
  | { readonly kind: 'end-streams-mid-event' }
  | { readonly kind: 'stall'; readonly length: Ms }
  | { readonly kind: 'check-wall-clock' }
  | { readonly kind: 'step-wall-clock'; readonly by: Ms }
  | { readonly kind: 'update-page'; readonly conditions: PageConditions }
  | { readonly kind: 'start-traffic'; readonly traffic: RoleTraffic }
  | { readonly kind: 'stop-traffic'; readonly startedBy: number }
  | { readonly kind: 'read-counters' };

export interface MessageToRole {
  readonly id: number;
  readonly order: RoleOrder;
}

export type MessageFromRole =
  | { readonly kind: 'role-event'; readonly event: RoleEvent }
  | { readonly kind: 'observations'; readonly observations: readonly ProgramObservation[] }
  | { readonly kind: 'unmatched-down' }
  | { readonly kind: 'secrets'; readonly values: readonly string[] }
  | { readonly kind: 'server-traits'; readonly traits: ServerTraits }
  | { readonly kind: 'notice'; readonly notice: RoleNotice }
  | { readonly kind: 'opening-step'; readonly step: OpeningStep }
  | { readonly kind: 'listening'; readonly isListening: boolean }
  | { readonly kind: 'stall-began'; readonly id: number; readonly length: Ms }
  | { readonly kind: 'order-done'; readonly id: number; readonly counters: RoleCounters }
  | {
      readonly kind: 'role-failed';
      readonly message: string;
      readonly stack: string;
      /** Set if the error says that this port is in use. */
      readonly takenPort: number | undefined;
    };

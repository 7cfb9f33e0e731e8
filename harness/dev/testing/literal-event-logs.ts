/**
 * Builds event logs from short lists of events, for the tests of the diagnoses. The interval is 1 s and the
 * timeout is 2 s. There is no warm-up. An event is about connection 1 unless it names another.
 */
import {
  EVENT_LOG_SCHEMA,
  type EventLog,
  type EventTrigger,
  type LoggedCallSite,
  type MessageLabel,
  type NetworkAction,
  type ObservedAction,
  type TrialEvent,
} from '../../base/event-log.ts';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { FaultEffect } from '../../base/model/fault.ts';
import { SourceLocator } from '../../judge/failures/locate.ts';
import { EventLogIndex } from '../../judge/failures/log-index.ts';
import type { RuleContext, RuleFinding } from '../../judge/failures/rules/rule.ts';

/** Site n is line n of `app.mjs`, which does not exist. By default, timer n is set at site n. */
export const CALL_SITES = {
  up: 10,
  down: 11,
  end: 12,
  destroy: 13,
  goaway: 14,
  clock: 15,
  write: 16,
  /** `node:net` made the call for the program. */
  inSocket: 17,
  inOtherFile: 18,
  connect: 19,
  /** The only frame is in the package `ws`. */
  inTransport: 20,
  withoutFrames: 21,
} as const;

/** Events in any order. Those with the same time keep the order of the list. */
export type LiteralEvents = readonly (TrialEvent | readonly TrialEvent[])[];

interface LiteralFault {
  readonly effect: FaultEffect;
  readonly from: Ms;
  readonly until?: Ms;
}

export interface LiteralLogOptions {
  readonly faults?: readonly LiteralFault[];
  readonly needs?: RuleContext['needs'];
  /** In a live log, events up to 15 ms apart count as simultaneous. */
  readonly mode?: EventLog['mode'];
  readonly gaps?: EventLog['gaps'];
  readonly warmup?: Ms;
  readonly builtInPeer?: RuleContext['builtInPeer'];
}

interface CallDetails {
  readonly connection?: number;
  /** `unknown` stands for a call whose line was not looked up. */
  readonly site?: number | 'unknown';
  /** The timer in whose callback the call was made. */
  readonly inTimer?: number;
  /** The connection whose input led to the call. */
  readonly onInput?: number;
}

/** Writes the events of one node about one peer. */
export class LiteralNode {
  readonly #node: NodeId;
  readonly #peer: NodeId;

  constructor(node: NodeId, peer: NodeId) {
    this.#node = node;
    this.#peer = peer;
  }

  start(at: Ms): TrialEvent {
    return { kind: 'started', node: this.#node, at };
  }

  exit(at: Ms): TrialEvent {
    return { kind: 'exited', node: this.#node, at };
  }

  attempt(at: Ms, connection = 1): TrialEvent {
    return this.#inKernel(at, { kind: 'connect' }, connection);
  }

  callConnect(at: Ms, site: number = CALL_SITES.connect): TrialEvent {
    return this.#inProgram(at, { kind: 'connect-called' }, { site });
  }

  open(at: Ms, connection = 1): TrialEvent {
    return this.#inKernel(at, { kind: 'open' }, connection);
  }

  /** The socket opens, and the program calls `up()`. A client makes its attempt at the same time. */
  connect(at: Ms, connection = 1): TrialEvent[] {
    const attempts = this.#node === 'server' ? [] : [this.attempt(at, connection)];
    return [...attempts, this.open(at, connection), this.up(at, connection)];
  }

  closed(at: Ms, connection = 1): TrialEvent {
    return this.#inKernel(at, { kind: 'closed' }, connection);
  }

  socketError(at: Ms, code: string, connection = 1): TrialEvent {
    return this.#inKernel(at, { kind: 'socket-error', code }, connection);
  }

  /** A message belongs to the timer that has fired just before it, if there is one. */
  send(at: Ms, connection = 1, label?: MessageLabel): TrialEvent {
    return this.#inKernel(at, { kind: 'sent', message: 0, bytes: 1, ...(label && { label }) }, connection);
  }

  /** Data reaches the node's kernel. */
  receive(at: Ms, connection = 1): TrialEvent {
    return this.#inKernel(at, { kind: 'delivered', message: 0 }, connection);
  }

  read(at: Ms, connection = 1): TrialEvent {
    return this.#onSocket(at, { kind: 'read', bytes: 1 }, { connection });
  }

  write(at: Ms, details: CallDetails = {}): TrialEvent {
    return this.#onSocket(at, { kind: 'write', bytes: 1 }, { site: CALL_SITES.write, ...details });
  }

  up(at: Ms, connection = 1): TrialEvent {
    return this.#onSocket(at, { kind: 'up', report: connection }, { site: CALL_SITES.up, connection });
  }

  down(at: Ms, details: CallDetails = {}): TrialEvent {
    const action = { kind: 'down', report: details.connection ?? 1, reason: 'lost' } as const;
    return this.#onSocket(at, action, { site: CALL_SITES.down, ...details });
  }

  end(at: Ms, details: CallDetails = {}): TrialEvent {
    return this.#onSocket(at, { kind: 'end-called' }, { site: CALL_SITES.end, ...details });
  }

  destroy(at: Ms, details: CallDetails = {}): TrialEvent {
    return this.#onSocket(at, { kind: 'destroy-called' }, { site: CALL_SITES.destroy, ...details });
  }

  goaway(at: Ms, details: CallDetails = {}): TrialEvent {
    return this.#onSocket(at, { kind: 'goaway-called' }, { site: CALL_SITES.goaway, ...details });
  }

  readClock(at: Ms, details: CallDetails = {}): TrialEvent {
    return this.#inProgram(at, { kind: 'wall-clock-read' }, { site: CALL_SITES.clock, ...details });
  }

  setTimeout(at: Ms, timer: number, delay: Ms, details: CallDetails = {}): TrialEvent {
    const action = { kind: 'timer-set', timer, delay, repeats: false } as const;
    return this.#inProgram(at, action, { site: timer, ...details });
  }

  setInterval(at: Ms, timer: number, delay: Ms, details: CallDetails = {}): TrialEvent {
    const action = { kind: 'timer-set', timer, delay, repeats: true } as const;
    return this.#inProgram(at, action, { site: timer, ...details });
  }

  /** The program asks for a delay of 2 ** 31 ms, which Node.js replaces by 1 ms. */
  setOverflowingTimeout(at: Ms, timer: number, details: CallDetails = {}): TrialEvent {
    const action = { kind: 'timer-set', timer, delay: 1, repeats: false, overflowedDelay: 2 ** 31 } as const;
    return this.#inProgram(at, action, { site: timer, ...details });
  }

  fire(at: Ms, timer: number): TrialEvent {
    return this.#inProgram(at, { kind: 'timer-fired', timer }, {});
  }

  refresh(at: Ms, timer: number, details: CallDetails = {}): TrialEvent {
    return this.#inProgram(at, { kind: 'timer-refreshed', timer }, details);
  }

  clear(at: Ms, timer: number, details: CallDetails = {}): TrialEvent {
    return this.#inProgram(at, { kind: 'timer-cleared', timer }, details);
  }

  unref(at: Ms, timer: number, hasRef = false): TrialEvent {
    return this.#inProgram(at, { kind: 'timer-ref-changed', timer, hasRef }, {});
  }

  fireAndSend(at: Ms, timer: number, connection = 1): TrialEvent[] {
    return [this.fire(at, timer), this.send(at, connection)];
  }

  fireAndAttempt(at: Ms, timer: number, connection = 1): TrialEvent[] {
    return [this.fire(at, timer), this.attempt(at, connection)];
  }

  fireAndDestroy(at: Ms, timer: number, connection = 1): TrialEvent[] {
    return [this.fire(at, timer), this.destroy(at, { inTimer: timer, connection })];
  }

  #inKernel(at: Ms, action: NetworkAction, connection: number): TrialEvent {
    return { ...action, at, node: this.#node, peer: this.#peer, connection };
  }

  #onSocket(at: Ms, action: ObservedAction, details: CallDetails): TrialEvent {
    const event = this.#inProgram(at, action, details);
    return Object.assign(event, { peer: this.#peer, connection: details.connection ?? 1 });
  }

  #inProgram(at: Ms, action: ObservedAction, details: CallDetails): TrialEvent {
    const { site } = details;
    const trigger = buildTrigger(details);
    return {
      ...action,
      at,
      node: this.#node,
      ...(typeof site === 'number' && { site }),
      ...(trigger && { trigger }),
    };
  }
}

function buildTrigger({ inTimer, onInput }: CallDetails): EventTrigger | undefined {
  if (inTimer !== undefined) return { kind: 'timer', timer: inTimer };
  return onInput === undefined ? undefined : { kind: 'input', connection: onInput };
}

export function stepWallClockAt(from: Ms, by: Ms, node = 'client'): LiteralFault {
  return { effect: { kind: 'wall-clock', node, by }, from };
}

export function stallDuring(from: Ms, until: Ms, node = 'client'): LiteralFault {
  return { effect: { kind: 'stalled', node }, from, until };
}

export function throttleDuring(from: Ms, until: Ms): LiteralFault {
  return { effect: { kind: 'impairment', links: [], impairment: { rate: 10 } }, from, until };
}

export function omitEventsDuring(at: Ms, until: Ms): TrialEvent {
  return { kind: 'omitted', at, until, events: 1, messages: 0, attempts: 0 };
}

function buildCallSite(site: number): LoggedCallSite {
  if (site === CALL_SITES.withoutFrames) return { frames: [] };
  if (site === CALL_SITES.inTransport)
    return { frames: [{ file: 'node_modules/ws/index.js', line: site, column: 1 }] };
  const file = site === CALL_SITES.inOtherFile ? 'other.mjs' : 'app.mjs';
  const frames = [{ file, line: site, column: 1 }];
  return site === CALL_SITES.inSocket ? { frames, isInSocket: true } : { frames };
}

function listFaultChanges({ from, until }: LiteralFault, fault: number): TrialEvent[] {
  const began: TrialEvent = { kind: 'fault-began', fault, at: from };
  return until === undefined ? [began] : [began, { kind: 'fault-ended', fault, at: until }];
}

export function buildRuleContext(events: LiteralEvents, options: LiteralLogOptions = {}): RuleContext {
  const { faults = [], needs = {}, mode = 'simulated', gaps = [], warmup = 0, builtInPeer } = options;
  const log: EventLog = {
    schema: EVENT_LOG_SCHEMA,
    mode,
    nodes: ['server', 'client', 'client2'],
    warmup,
    faults: faults.map(({ effect }) => ({ name: effect.kind, effect })),
    gaps,
    sites: Array.from({ length: CALL_SITES.withoutFrames + 1 }, (_, site) => buildCallSite(site)),
    events: [...faults.flatMap(listFaultChanges), ...events.flat()].sort((a, b) => a.at - b.at),
  };
  const locator = new SourceLocator(log);
  return {
    index: new EventLogIndex(log, locator),
    locator,
    interval: 1000,
    timeout: 2000,
    needs,
    builtInPeer,
  };
}

/** A finding whose events are written as in `timer-fired at 5000`. */
export type ReadableFinding = Omit<RuleFinding, 'events'> & { readonly events: string[] };

export function toReadableFinding(finding: RuleFinding | undefined): ReadableFinding | undefined {
  if (!finding) return undefined;
  const events = finding.events.flatMap((event) => (event ? `${event.kind} at ${event.at}` : []));
  return { ...finding, events };
}

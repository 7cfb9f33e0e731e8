/**
 * Turns the events of the nodes that a timeline shows into rows, one for each event that is worth reading.
 */
import { getCalledNode } from '../../../base/effects.ts';
import type { EventOfKind, KernelEvent, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { EFFECTS_AFTER_CLOSE } from '../../../base/result/defects.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import type { SourceLocator } from '../locate.ts';
import { type EventLogIndex, getConnection, type TimerHistory } from '../log-index.ts';
import { type ClusterRows, describePartition, isClusterRowEvent } from './cluster-rows.ts';
import type { EventCategory, EventDraft, FaultDraft, RowDraft } from './draft.ts';
import { describeFault, listFaultNodes } from './fault-text.ts';

/** A read gets a row of its own if the data has waited this long, as during a stall. */
const MIN_SHOWN_WAIT_MS: Ms = 50;
/**
 * The most characters in a timeline row that joins several log lines. That is enough for the first properties
 * of an object, and the event log has the rest.
 */
const MAX_JOINED_LOG_CHARACTERS = 100;
const DECISION_KINDS: readonly TrialEvent['kind'][] = [
  'connect',
  'goaway-called',
  'end-called',
  'destroy-called',
  'down',
  'uncaught-error',
];

const CLOSING_VERBS = {
  'goaway-called': 'closes session',
  'end-called': 'ends socket',
  'destroy-called': 'destroys socket',
} as const;

type NodeScopedEvent = TrialEvent & { readonly node: NodeId };

export class RowBuilder {
  readonly #index: EventLogIndex;
  readonly #locator: SourceLocator;
  readonly #columns: readonly NodeId[];
  readonly #evidence: ReadonlySet<TrialEvent>;
  /** Undefined unless the trial is that of a cluster. */
  readonly #clusterRows: ClusterRows | undefined;
  /** The timers that led to a decision or are evidence. All others are routine, and get no rows. */
  readonly #shownTimers = new Set<TimerHistory>();
  readonly #shownFirings = new Set<TrialEvent>();
  #lastFaultRow: FaultDraft | undefined;
  readonly #lastLogRows = new Map<NodeId, EventDraft>();
  readonly #fullLogRows = new Set<EventDraft>();
  readonly #closedSockets = new Set<string>();
  readonly #faultStarts = new Map<number, FaultDraft>();
  /** By sender and connection: the rows of what is under way, in order. */
  readonly #underWay = new Map<
    string,
    { readonly number: number; readonly name: string; readonly row: EventDraft }[]
  >();
  /** By receiver and connection: when the oldest unread data arrived. */
  readonly #unreadSince = new Map<string, Ms>();

  constructor(
    index: EventLogIndex,
    locator: SourceLocator,
    columns: readonly NodeId[],
    evidence: ReadonlySet<TrialEvent>,
    clusterRows?: ClusterRows,
  ) {
    this.#clusterRows = clusterRows;
    this.#index = index;
    this.#locator = locator;
    this.#columns = columns;
    this.#evidence = evidence;
    for (const event of index.log.events) {
      const decider = DECISION_KINDS.includes(event.kind) ? index.getTriggeringTimer(event) : undefined;
      const fired = decider?.changes.findLast(({ kind, at }) => kind === 'timer-fired' && at <= event.at);
      if (fired) this.#shownFirings.add(fired);
      const timer = decider ?? (evidence.has(event) ? index.getChangedTimer(event) : undefined);
      if (timer) this.#shownTimers.add(timer);
    }
  }

  build(): RowDraft[] {
    return this.#index.log.events.flatMap((event): RowDraft | [] => this.#buildRow(event) ?? []);
  }

  #buildRow(event: TrialEvent): RowDraft | undefined {
    // The periods of a cluster's traffic already count its omitted messages.
    if (event.kind === 'omitted' && this.#clusterRows)
      return {
        kind: 'collapsed',
        at: event.at,
        until: event.until,
        messages: new Map(),
        lostMessages: 0,
        attempts: 0,
        events: event.events,
      };
    if (event.kind === 'omitted') {
      // What was under way may have arrived among the omitted events.
      for (const { row } of [...this.#underWay.values()].flat()) row.arrow!.arrival = 'not-shown';
      this.#underWay.clear();
      const { at, until, messages, attempts, events } = event;
      return {
        kind: 'collapsed',
        at,
        until,
        messages: new Map([['message', messages]]),
        lostMessages: 0,
        attempts,
        events,
      };
    }
    if ('fault' in event) return this.#buildFaultRow(event);
    if (event.kind === 'called') return this.#buildCallRow(event, event.name);
    if (event.kind === 'close-called') return this.#buildCallRow(event, event.name ?? 'close');
    const isShown =
      this.#columns.includes(event.node) &&
      this.#columns.includes(('peer' in event && event.peer) || event.node);
    return isShown || (this.#evidence.has(event) && this.#columns.includes(event.node))
      ? this.#buildEventRow(event)
      : undefined;
  }

  #buildCallRow(event: NodeScopedEvent, name: string): FaultDraft | undefined {
    if (!this.#columns.includes(event.node)) return undefined;
    return {
      kind: 'fault',
      at: event.at,
      nodes: [event.node],
      effect: 'call',
      text: `application calls ${name}()`,
      isEvidence: this.#evidence.has(event),
    };
  }

  #buildFaultRow(event: EventOfKind<'fault-began' | 'fault-ended'>): FaultDraft | undefined {
    const fault = this.#index.log.faults[event.fault]!;
    // Only the event of the call itself knows the function, and whether it was called.
    if (getCalledNode(fault.effect) !== undefined) return undefined;
    const all = listFaultNodes(fault.effect);
    const nodes = this.#columns.filter((node) => all.includes(node));
    const { start, end } =
      (this.#clusterRows && describePartition(fault)) ?? describeFault(fault, this.#index.log);
    const text = event.kind === 'fault-began' ? start : end;
    if (text === undefined || nodes.length < Math.min(2, all.length)) return undefined;
    const row: FaultDraft = {
      kind: 'fault',
      at: event.at,
      nodes,
      effect: fault.effect.kind,
      text,
      isEvidence: this.#evidence.has(event),
    };
    const previous = this.#lastFaultRow;
    // A fault on both directions of a link can consist of two events.
    if (
      previous?.text === text &&
      previous.nodes.join() === nodes.join() &&
      event.at - previous.at <= this.#index.sameMoment
    )
      return undefined;
    this.#lastFaultRow = row;
    const started = this.#faultStarts.get(event.fault);
    if (started) started.end = row;
    else if (end !== undefined) row.end = 'never';
    this.#faultStarts.set(event.fault, row);
    return row;
  }

  #buildEventRow(event: NodeScopedEvent): EventDraft | undefined {
    if (this.#clusterRows && isClusterRowEvent(event)) {
      const content = this.#clusterRows.describe(event);
      return content && { ...this.#createRow(event, content.category, content.text), ...content };
    }
    const row = (category: EventCategory, text: string): EventDraft => this.#createRow(event, category, text);
    const number = getConnection(event) === undefined ? '' : ` #${getConnection(event)}`;
    const ofPeer =
      'peer' in event && this.#index.log.nodes.length > 2 && event.peer !== 'server'
        ? ` (${event.peer})`
        : '';
    switch (event.kind) {
      case 'sent':
        return this.#buildSentRow(event);
      case 'delivered':
        return this.#buildDeliveredRow(event);
      case 'read':
        return this.#buildReadRow(event);
      case 'connect':
        return this.#send(
          event,
          { ...row('socket', `connects${number}`), tally: { kind: 'attempt' } },
          'SYN',
        );
      case 'open':
        return this.#listUnderWay(event, 'SYN').length > 0
          ? this.#arrive(event, row('socket', `accepts${number}`), 'SYN')
          : undefined;
      case 'fin-sent':
        return this.#send(event, row('socket', `sends FIN${number}`), 'FIN');
      case 'fin-received':
        return this.#arrive(event, row('socket', `receives FIN${number}`), 'FIN');
      case 'rst-sent':
        return this.#send(event, row('socket', `sends RST${number}`), 'RST');
      case 'socket-error':
        return this.#arrive(event, row('socket', `${event.code}${number && ` on${number}`}`), 'RST');
      case 'closed':
        this.#closedSockets.add(`${event.node} ${event.connection}`);
        return this.#evidence.has(event) ? row('socket', `socket${number} is closed`) : undefined;
      case 'goaway-called':
      case 'end-called':
      case 'destroy-called': {
        const place = this.#locator.format({
          site: event.site,
          decidedAt: this.#index.getTriggeringTimer(event)?.set.site,
        });
        const isDecision = this.#index.getTriggeringTimer(event) !== undefined || this.#evidence.has(event);
        return isDecision
          ? row('socket', `${CLOSING_VERBS[event.kind]}${number}${place ? `, ${place}` : ''}`)
          : undefined;
      }
      case 'up':
        return row('up', `UP${number}${ofPeer}`);
      case 'down':
        return row('down', `DOWN${number}${ofPeer}${event.reason && ` "${event.reason}"`}`);
      case 'trusts':
        return row('up', `TRUSTS ${event.peer}`);
      case 'suspects':
        return row('down', `SUSPECTS ${event.peer}`);
      case 'log':
        return this.#buildLogRow(event);
      case 'uncaught-error':
        return row('error', `uncaught error: ${event.message}`);
      case 'acted-after-close':
        return this.#evidence.has(event) ? row('log', EFFECTS_AFTER_CLOSE[event.effect]) : undefined;
      case 'call-refused':
        return row('log', `${event.name}() refuses: ${event.message}`);
      case 'failed-offline':
        return row('socket', `a ${event.subject} fails: the page is offline`);
      case 'token-refused':
        return row('log', 'answers 401: the token has expired');
      case 'wall-clock-read':
        return this.#evidence.has(event)
          ? row(
              'timer',
              `reads the wall clock, ${this.#locator.format({ site: event.site }) ?? 'line unknown'}`,
            )
          : undefined;
      case 'timer-set':
      case 'timer-refreshed':
      case 'timer-cleared':
      case 'timer-fired':
        return this.#buildTimerRow(event);
      case 'leads':
      case 'steps-down':
      case 'sending':
      case 'receiving':
      case 'offered':
      case 'called':
      case 'close-called':
      case 'timer-ref-changed':
      case 'connect-called':
      case 'listen-called':
      case 'quiet':
      case 'beat':
      case 'opening-messages':
      case 'goodbye':
      case 'dropped-in-silence':
      case 'closed-first':
      case 'page-closed':
      case 'opaque-traffic':
      case 'standard-websocket':
      case 'websocket-closing':
      case 'client-rejected':
      case 'pinged-on-offline':
      case 'browser-retried':
      case 'write':
      case 'counts':
      case 'started':
      case 'exited':
      case 'omitted':
      case 'fault-began':
      case 'fault-ended':
        return undefined;
    }
  }

  #createRow(event: NodeScopedEvent, category: EventCategory, text: string): EventDraft {
    return {
      kind: 'event',
      at: event.at,
      node: event.node,
      category,
      text,
      isEvidence: this.#evidence.has(event),
    };
  }

  /**
   * Returns the row for a log line. A line that continues a printed object or stack trace is appended to the
   * previous row instead.
   */
  #buildLogRow(event: EventOfKind<'log'>): EventDraft | undefined {
    if (event.text === '') return undefined;
    const previous = this.#lastLogRows.get(event.node);
    const isSameMoment = previous !== undefined && event.at - previous.at <= this.#index.sameMoment;
    if (event.continues && isSameMoment && !this.#evidence.has(event)) {
      const joined = `${previous.text} ${event.text}`;
      const fits = joined.length <= MAX_JOINED_LOG_CHARACTERS;
      if (!this.#fullLogRows.has(previous)) previous.text = fits ? joined : `${previous.text} …`;
      if (!fits) this.#fullLogRows.add(previous);
      return undefined;
    }
    const row = this.#createRow(event, 'log', `log: ${event.text}`);
    this.#lastLogRows.set(event.node, row);
    return row;
  }

  #buildSentRow(event: EventOfKind<'sent'>): EventDraft {
    const name = event.label ?? `${event.bytes} B`;
    const payload = event.payload ? ` "${event.payload}"` : '';
    const row = this.#createRow(event, 'message', `sends ${name}${payload}`);
    return this.#send(event, { ...row, tally: { kind: 'message', name } }, 'data', name, event.message);
  }

  #buildDeliveredRow(event: EventOfKind<'delivered'>): EventDraft {
    const key = `${event.node} ${event.connection}`;
    this.#unreadSince.getOrInsert(key, event.at);
    const waiting = this.#listUnderWay(event, 'data');
    const isArrived = ({ number }: { readonly number: number }): boolean =>
      event.connection === undefined ? number === event.message : number <= event.message;
    const arrived = waiting.filter(isArrived);
    this.#underWay.set(
      getChannel(event.peer, event, 'data'),
      waiting.filter((message) => !isArrived(message)),
    );
    const name = arrived.length > 1 ? `${arrived.length} messages` : (arrived[0]?.name ?? 'data');
    const row = this.#createRow(event, 'message', `receives ${name}`);
    for (const message of arrived) message.row.arrow!.arrival = row;
    return row;
  }

  #buildReadRow(event: EventOfKind<'read'>): EventDraft | undefined {
    const key = `${event.node} ${event.connection}`;
    const waited = event.at - (this.#unreadSince.get(key) ?? event.at);
    this.#unreadSince.delete(key);
    if (waited < MIN_SHOWN_WAIT_MS && !this.#evidence.has(event)) return undefined;
    return this.#createRow(
      event,
      'message',
      `reads ${event.bytes} B${waited < MIN_SHOWN_WAIT_MS ? '' : `, which waited ${formatLength(waited)}`}`,
    );
  }

  #buildTimerRow(event: NodeScopedEvent): EventDraft | undefined {
    const timer = this.#index.getChangedTimer(event);
    if (!timer) return undefined;
    const isShownEnd = event.kind === 'timer-set' && this.#shownTimers.has(timer);
    if (!this.#evidence.has(event) && !this.#shownFirings.has(event) && !isShownEnd) return undefined;
    const verbs: Partial<Record<TrialEvent['kind'], string>> = {
      'timer-set': timer.lineage[0] === timer ? 'set' : 'restarted',
      'timer-refreshed': 'restarted',
      'timer-cleared': 'cleared',
      'timer-fired': 'fires',
    };
    const { delay, repeats, overflowedDelay, site } = timer.set;
    const length =
      overflowedDelay === undefined ? formatLength(delay) : `${overflowedDelay} ms, which overflows`;
    const isOwnCall = event.kind === 'timer-refreshed' && event.site !== undefined;
    const place = this.#locator.format({ site: isOwnCall ? event.site : site });
    return this.#createRow(
      event,
      'timer',
      `${repeats ? 'interval' : 'timer'} ${verbs[event.kind]}: ${length}${place ? `, ${place}` : ''}`,
    );
  }

  /** Starts an arrow, which counts as lost until its arrival is seen. */
  #send(event: KernelEvent, row: EventDraft, channel: Channel, name = '', number = 0): EventDraft {
    // The kernel takes the answer to the FIN of a closed socket, and tells nobody.
    const isUnseen = channel === 'FIN' && this.#closedSockets.has(`${event.peer} ${event.connection}`);
    row.arrow = { peer: event.peer, arrival: isUnseen ? 'not-shown' : 'lost' };
    const key = getChannel(event.node, event, channel);
    const waiting = this.#underWay.getOrInsert(key, []);
    waiting.push({ number, name, row });
    return row;
  }

  #listUnderWay(
    event: KernelEvent,
    channel: Channel,
  ): { readonly number: number; readonly name: string; readonly row: EventDraft }[] {
    return this.#underWay.get(getChannel(event.peer, event, channel)) ?? [];
  }

  #arrive(event: KernelEvent, row: EventDraft, channel: Channel): EventDraft {
    for (const sent of this.#listUnderWay(event, channel)) sent.row.arrow!.arrival = row;
    this.#underWay.delete(getChannel(event.peer, event, channel));
    return row;
  }
}

type Channel = 'data' | 'SYN' | 'FIN' | 'RST';

function getChannel(sender: NodeId, { connection, node, peer }: KernelEvent, channel: Channel): string {
  return `${sender} ${sender === node ? peer : node} ${connection} ${channel}`;
}

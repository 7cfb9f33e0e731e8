/** Answers questions about the event log of a cluster: who led, who sent what, and which faults were in the way. */
import {
  getCrashedNode,
  getPartitionedLinks,
  getStalledNode,
  getWallClockStep,
  targetsLinks,
  targetsNode,
} from '../../../base/effects.ts';
import type { EventOfKind, TrafficPeriod, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { findMax, sum } from '../../../base/stats/arrays.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { EventLogIndex, FaultSpan } from '../log-index.ts';

/** A period in which a node led according to its own log. */
export interface LoggedTerm extends TimeSpan {
  readonly node: NodeId;
  readonly began: TrialEvent;
  /** Undefined if the node led until the end. */
  readonly ended: TrialEvent | undefined;
}

export interface PairTraffic {
  readonly messages: number;
  readonly first: Ms;
  readonly last: Ms;
}

type TimedPeriod = TrafficPeriod & { readonly at: Ms };

export class ClusterHistory {
  readonly index: EventLogIndex;
  /** The end of the trial. */
  readonly end: Ms;
  /** In the order of their beginnings. */
  readonly terms: readonly LoggedTerm[];

  readonly #key: string | undefined;

  /** @param key the only lease or role to look at, in a cluster that has several */
  constructor(index: EventLogIndex, end: Ms, key?: string) {
    this.#key = key;
    this.index = index;
    this.end = end;
    this.terms = this.#listTerms();
  }

  /** Whether the log has all changes and all traffic, so that the absence of one proves something. */
  get isComplete(): boolean {
    const { gaps } = this.index.log;
    return gaps.every((gap) => 'node' in gap) && this.index.list('sending').length > 0;
  }

  /** Sums the periods of sending that begin in a span. Returns undefined if there is none. */
  findSent(from: readonly NodeId[], to: readonly NodeId[], span: TimeSpan): PairTraffic | undefined {
    return sumPeriods(this.#listPeriods('sending', from, to), span);
  }

  /** Like `findSent`, for attempts to connect and messages on the node's own connections. Only in virtual time. */
  findInitiated(node: NodeId, peer: NodeId, span: TimeSpan): PairTraffic | undefined {
    const periods = this.#listPeriods('sending', [node], [peer]).flatMap((period) =>
      period.initiated === undefined ? [] : [{ ...period, messages: period.initiated }],
    );
    return sumPeriods(periods, span);
  }

  /** Returns the longest of the periods of sending that begin in a span. */
  findLongestSending(node: NodeId, peer: NodeId, { from, until }: TimeSpan): PairTraffic | undefined {
    const longest = this.#listPeriods('sending', [node], [peer])
      .filter(({ at }) => from <= at && at < until)
      .sort((a, b) => a.until - a.at - (b.until - b.at))
      .at(-1);
    return longest && { messages: longest.messages, first: longest.at, last: longest.until };
  }

  /** Like `findSent`. A live packet counts as arrived if no fault was on its link, and its receiver was up. */
  findArrived(from: readonly NodeId[], to: readonly NodeId[], span: TimeSpan): PairTraffic | undefined {
    if (this.index.log.mode === 'simulated')
      return sumPeriods(this.#listPeriods('receiving', to, from), span);
    const hasArrived = ({ node, peer, at }: TimedPeriod): boolean => !this.isLost(node, peer, at);
    return sumPeriods(this.#listPeriods('sending', from, to).filter(hasArrived), span);
  }

  /** Whether a fault keeps a message from its receiver for certain. */
  isLost(from: NodeId, to: NodeId, at: Ms): boolean {
    return this.listActiveFaults(at).some(
      (fault) => cutsLink(fault, from, to) || getCrashedNode(fault.effect) === to,
    );
  }

  listActiveFaults(at: Ms): FaultSpan[] {
    return this.index.faults.filter(({ from, until }) => from <= at && at < until);
  }

  /** Returns a fault that keeps two nodes from a dialogue: one is down or frozen, or a direction is cut. */
  findBarrier(a: NodeId, b: NodeId, at: Ms): FaultSpan | undefined {
    return this.listActiveFaults(at).find(
      (fault) => stopsNode(fault, a) || stopsNode(fault, b) || cutsLink(fault, a, b) || cutsLink(fault, b, a),
    );
  }

  /** Lists the faults on some nodes, or on the links between them. A step of a wall clock is none. */
  listFaultsAmong(nodes: readonly NodeId[]): FaultSpan[] {
    return this.index.faults.filter(({ effect }) => {
      if (targetsLinks(effect))
        return effect.links.some(({ from, to }) => nodes.includes(from) && nodes.includes(to));
      return !targetsNode(effect) || (nodes.includes(effect.node) && !getWallClockStep(effect));
    });
  }

  /**
   * Returns the span around a time in which some nodes and their links had no fault, or undefined if they had
   * one then. Without an earlier fault, it begins at -Infinity.
   */
  findCalm(nodes: readonly NodeId[], at: Ms): TimeSpan | undefined {
    const faults = this.listFaultsAmong(nodes);
    if (faults.some(({ from, until }) => from < at && at < until)) return undefined;
    const earlier = faults.filter(({ from }) => from < at).map(({ until }) => until);
    const later = faults.filter(({ from }) => from >= at).map(({ from }) => from);
    return { from: findMax([-Infinity, ...earlier]), until: Math.min(this.end, ...later) };
  }

  /** Returns the start of the process that a node had at a time. */
  findStart(node: NodeId, at: Ms): TrialEvent | undefined {
    return this.index.list('started', node, { after: -Infinity, until: at }).at(-1);
  }

  /** Returns the latest opinion of a peer that a node's present process has logged. */
  findOpinion(node: NodeId, peer: NodeId, at: Ms): EventOfKind<'suspects' | 'trusts'> | undefined {
    const startedAt = this.findStart(node, at)?.at ?? -Infinity;
    return this.#listOpinions(node, peer).findLast(
      (opinion) => startedAt <= opinion.at && opinion.at <= at + this.index.sameMoment,
    );
  }

  findNextOpinion(node: NodeId, peer: NodeId, at: Ms): EventOfKind<'suspects' | 'trusts'> | undefined {
    return this.#listOpinions(node, peer).find((opinion) => opinion.at > at + this.index.sameMoment);
  }

  /** Returns the node's latest term that overlaps a span. */
  findTerm(node: NodeId, { from, until }: TimeSpan): LoggedTerm | undefined {
    const { sameMoment } = this.index;
    return this.terms.findLast(
      (term) => term.node === node && term.from <= until + sameMoment && term.until > from,
    );
  }

  /** Returns the latest line in which a node has named a leader. */
  findAnnouncement(node: NodeId, at: Ms): EventOfKind<'leads'> | undefined {
    return this.index
      .list('leads', node, { after: -Infinity, until: at + this.index.sameMoment })
      .findLast((event) => !this.#isOfOtherKey(event));
  }

  #isOfOtherKey(event: TrialEvent): boolean {
    if (this.#key === undefined) return false;
    if (event.kind === 'leads') return event.key !== this.#key;
    return event.kind === 'steps-down' && event.key !== undefined && event.key !== this.#key;
  }

  #listOpinions(node: NodeId, peer: NodeId): EventOfKind<'suspects' | 'trusts'>[] {
    return this.index.log.events.filter(
      (event): event is EventOfKind<'suspects' | 'trusts'> =>
        (event.kind === 'suspects' || event.kind === 'trusts') && event.node === node && event.peer === peer,
    );
  }

  #listPeriods(
    kind: TrafficPeriod['kind'],
    nodes: readonly NodeId[],
    peers: readonly NodeId[],
  ): TimedPeriod[] {
    return this.index.list(kind).filter(({ node, peer }) => nodes.includes(node) && peers.includes(peer));
  }

  #listTerms(): LoggedTerm[] {
    const terms: LoggedTerm[] = [];
    const open = new Map<NodeId, TrialEvent>();
    const close = (node: NodeId, ended: TrialEvent | undefined): void => {
      const began = open.get(node);
      if (began) terms.push({ node, from: began.at, until: ended?.at ?? this.end, began, ended });
      open.delete(node);
    };
    for (const event of this.index.log.events) {
      if (this.#isOfOtherKey(event)) continue;
      if (event.kind === 'leads' && event.leader === event.node)
        open.set(event.node, open.get(event.node) ?? event);
      else if (event.kind === 'leads' || event.kind === 'steps-down' || event.kind === 'exited')
        close(event.node, event);
    }
    for (const node of open.keys()) close(node, undefined);
    return terms.sort((a, b) => a.from - b.from);
  }
}

export function cutsLink({ effect }: FaultSpan, sender: NodeId, receiver: NodeId): boolean {
  return getPartitionedLinks(effect).some(({ from, to }) => from === sender && to === receiver);
}

/** Whether a fault takes a node down or freezes it. */
export function stopsNode({ effect }: FaultSpan, node: NodeId): boolean {
  return (getCrashedNode(effect) ?? getStalledNode(effect)) === node;
}

export function spanUntil(until: Ms): TimeSpan {
  return { from: -Infinity, until };
}

function sumPeriods(all: readonly TimedPeriod[], { from, until }: TimeSpan): PairTraffic | undefined {
  const periods = all.filter(({ at }) => from <= at && at < until);
  if (periods.length === 0) return undefined;
  return {
    messages: sum(periods.map(({ messages }) => messages)),
    first: periods[0]!.at,
    last: findMax(periods.map((period) => period.until)),
  };
}

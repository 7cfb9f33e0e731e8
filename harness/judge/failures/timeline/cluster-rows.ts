/** The rows that only the timeline of a cluster has: roles, periods of traffic, and the sides of a partition. */

import { getPartitionedLinks, targetsLinks } from '../../../base/effects.ts';
import type { EventOfKind, LoggedFault, TrafficPeriod, TrialEvent } from '../../../base/event-log.ts';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import { formatTruncatedList, pluralize } from '../../../base/util/text.ts';
import { NamedLeaders } from '../../../trace/programs/event-log/named-leaders.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import type { ClusterHistory } from '../cluster/history.ts';
import type { EventDraft } from './draft.ts';
import type { FaultText } from './fault-text.ts';

/** What the timeline needs to know of a cluster. */
export interface ShownCluster {
  readonly history: ClusterHistory;
  readonly stores: readonly NodeId[];
}

type RowContent = Pick<EventDraft, 'category' | 'text' | 'arrow' | 'changesRole'>;
type Sending = TrafficPeriod & { readonly at: Ms };

/** The kinds of event that `ClusterRows` describes. Single messages get no rows, because periods stand for them. */
const CLUSTER_ROW_KINDS: ReadonlySet<TrialEvent['kind']> = new Set([
  'leads',
  'steps-down',
  'exited',
  'sending',
  'sent',
  'delivered',
  'read',
]);

const STACK_FRAME = /^at .*:\d+\)?$/;

/** Whether only `ClusterRows` may give an event a row. The frames of a stack get none. */
export function isClusterRowEvent(event: TrialEvent): boolean {
  return CLUSTER_ROW_KINDS.has(event.kind) || (event.kind === 'log' && STACK_FRAME.test(event.text));
}

export class ClusterRows {
  readonly #cluster: ShownCluster;
  /** By its first period: all that a node sends to a peer until the next fault begins or ends. */
  readonly #stretches = new Map<TrialEvent, Sending>();
  /** The leader that each node has named last, so that a repeated line gets no row. */
  readonly #namedLeaders = new NamedLeaders();

  constructor(cluster: ShownCluster) {
    this.#cluster = cluster;
    const firstPeriods = new Map<string, TrialEvent>();
    for (const event of cluster.history.index.log.events) {
      if ('fault' in event) firstPeriods.clear();
      if (event.kind !== 'sending') continue;
      const key = `${event.node} ${event.peer}`;
      const first = firstPeriods.getOrInsert(key, event);
      const messages = (this.#stretches.get(first)?.messages ?? 0) + event.messages;
      this.#stretches.set(first, { ...event, at: first.at, messages });
    }
  }

  /** Must be called in the order of the log. */
  describe(event: TrialEvent): RowContent | undefined {
    const hasStore = this.#cluster.stores.length > 0;
    if (!this.#namedLeaders.add(event)) return undefined;
    if (event.kind === 'steps-down')
      return {
        category: 'down',
        text: appendScope(hasStore ? 'GIVES UP the lease' : 'STEPS DOWN', event),
        changesRole: true,
      };
    if (event.kind === 'exited')
      return event.reason === undefined
        ? undefined
        : { category: 'error', text: `EXITS: ${event.reason}`, changesRole: true };
    if (event.kind === 'leads') return this.#describeLeader(event, hasStore);
    const stretch = this.#stretches.get(event);
    return stretch && this.#describeStretch(stretch);
  }

  #describeLeader(event: EventOfKind<'leads'>, hasStore: boolean): RowContent {
    const { node, leader } = event;
    if (leader !== node) return { category: 'log', text: appendScope(`follows ${leader}`, event) };
    return {
      category: 'up',
      text: appendScope(hasStore ? 'OWNS the lease' : 'LEADS', event),
      changesRole: true,
    };
  }

  #describeStretch({ node, peer, at, until, messages }: Sending): RowContent {
    const { history } = this.#cluster;
    const amount = pluralize(messages, history.index.log.mode === 'live' ? 'packet' : 'message');
    const length = until - at < 1 ? '' : ` in ${formatLength(until - at)}`;
    return {
      category: 'message',
      text: `sends ${amount} to ${peer}${length}`,
      arrow: { peer, arrival: history.isLost(node, peer, at) ? 'lost' : 'not-shown' },
    };
  }
}

/** Names the sides of a partition. Returns undefined for any other fault. */
export function describePartition({ name, effect }: LoggedFault): FaultText | undefined {
  const links = getPartitionedLinks(effect);
  const isReset = targetsLinks(effect) && (effect.impairment.reset || effect.impairment.middlebox);
  if (links.length === 0 || isReset) return undefined;
  const [first] = links as [Link];
  const receivers = links.filter(({ from }) => from === first.from).map(({ to }) => to);
  const senders = links.filter(({ to }) => to === first.to).map(({ from }) => from);
  const isAcross = (from: NodeId, to: NodeId): boolean => senders.includes(from) && receivers.includes(to);
  const pairs = senders.length * receivers.length;
  if (links.length === pairs && links.every(({ from, to }) => isAcross(from, to))) {
    const way = `from ${formatTruncatedList(senders)} to ${formatTruncatedList(receivers)}`;
    return { start: `nothing gets ${way}`, end: `the way ${way} heals` };
  }
  if (links.length !== 2 * pairs || !links.every(({ from, to }) => isAcross(from, to) || isAcross(to, from)))
    return { start: `${name} begins`, end: `${name} ends` };
  const [smaller, larger] = senders.length <= receivers.length ? [senders, receivers] : [receivers, senders];
  const side = `${formatTruncatedList(smaller)} ${smaller.length === 1 ? 'is' : 'are'}`;
  return { start: `${side} cut off from ${formatTruncatedList(larger)}`, end: `${side} connected again` };
}

function appendScope(text: string, { key, term }: EventOfKind<'leads' | 'steps-down'>): string {
  const parts = [key, term && `term ${term}`].filter(Boolean);
  return parts.length === 0 ? text : `${text} (${parts.join(', ')})`;
}

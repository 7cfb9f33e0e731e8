/** Tells a node that has given up on its store from one that is silent by design, as with a blocking lock. */
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { type ClusterContext, MIN_CONTACT_MESSAGES } from './rule.ts';
import type { NodeSilence } from './silence.ts';

/** Traffic that ends sooner can be a login and a single request. A judgement call. */
const MIN_POLLING_MS: Ms = 2000;

/** Whether a node used to send to a store again and again, without a fault that made it reconnect. */
export function hasPolledStore({ history, stores }: ClusterContext, node: NodeId, until: Ms): boolean {
  const calm = history.findCalm([node, ...stores], until);
  const sent = calm && history.findSent([node], stores, { from: calm.from, until });
  if (!sent) return false;
  return sent.messages >= MIN_CONTACT_MESSAGES && sent.last - sent.first >= MIN_POLLING_MS;
}

/** Whether a silent candidate can still have a request or a watch at the store. */
export function canBeWaiting(context: ClusterContext, { node, since }: NodeSilence, at: Ms): boolean {
  const { history, stores } = context;
  const { index } = history;
  if (since === undefined) return false;
  if (stores.every((store) => (history.findStart(store, at)?.at ?? -Infinity) > since)) return false;
  const before = { after: -Infinity, until: at };
  if (index.list('omitted').some((gap) => gap.at <= at)) return true;
  const opened = index.list('connect', node, before).filter(({ peer }) => stores.includes(peer));
  const closed = new Set(index.list('closed', node, before).map(({ connection }) => connection));
  return opened.length === 0 || opened.some(({ connection }) => !closed.has(connection));
}

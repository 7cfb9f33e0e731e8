/** The ways in which a node can violate a rule with its sockets, its timers or its leadership. */
import type { EffectAfterClose } from '../event-log.ts';

/** The label of each defect in a timeline, where it follows `FAILS:` in the column of the node. */
export const DEFECT_TEXTS = {
  'no-leader': 'no leader',
  'needless-election': 'needless election',
  'several-leaders': 'several leaders',
  'shared-term': 'wins a term that is taken',
  'minority-election': 'elected without a majority',
  'isolated-leader': 'still leads without a majority',
  'disputed-leader': 'names another leader',
  'forgotten-peer': 'has not found its peer again',
  'duplicate-connection': 'has one connection too many',
  'open-socket': 'leaves the socket open',
  'growing-timers': 'has leaked timers',
  'timer-flood': 'has too many timers',
  'growing-traffic': 'sends more than before',
  'high-traffic': 'sends far too often',
  'stopped-heartbeats': 'still sends no heartbeat',
  'attempt-storm': 'retries without a pause',
  'excess-attempt': 'exceeds its limit on attempts',
  'attempts-in-step': 'comes back with all others',
  'long-retry-delay': 'still has not retried',
  'kept-retry-delay': 'retries as late as before',
  'unlimited-attempt': 'never gave the attempt up',
  'attempt-after-close': 'connects after close()',
  'alive-after-close': 'is still active',
  'fewer-opening-messages': 'has sent less than at first',
  'more-opening-messages': 'has sent more than at first',
  'changed-calls': 'does not behave as before',
  'unsettled-send': 'send() is still pending',
};

export type Defect = keyof typeof DEFECT_TEXTS;

/** The wording of each effect. A message puts it after the client's name: "the client called send()". */
export const EFFECTS_AFTER_CLOSE: Readonly<Record<EffectAfterClose, string>> = {
  send: 'called send()',
  'send-on-closed': 'called send() on a closed socket',
  error: 'threw an uncaught error',
  'heartbeat-timer': 'repeated its heartbeat timer',
};

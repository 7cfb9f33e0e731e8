/**
 * Tells from the name of a function whether it stops a client, or asks for a connection. `init` and `offer()`
 * must agree on that.
 */

/** The verbs of functions that stop a client, in the order in which `init` prefers them. */
export const STOP_VERBS: readonly string[] = [
  'disconnect',
  'close',
  'stop',
  'destroy',
  'dispose',
  'shutdown',
  'deactivate',
  'teardown',
  'cleanup',
  'terminate',
  'end',
];

/** Words that can precede a verb without changing its meaning, as in `wsConnect`. */
const TRANSPORT_WORDS = ['ws', 'web', 'socket', 'websocket', 'sse'];
/** Words that show that a function opens the connection again, as in `closeAndRetry`. */
const REOPENING_WORD = /^(?:re)?(?:connect|open|start)$|^retry$/;
/** Words that show that a function controls only a part of a client, as in `stopHeartbeat`. */
const PART_WORD =
  /^(?:heart|heartbeat|ping|pong|keep|keepalive|timer|timeout|interval|handler?|listener|reconnect|on)s?$/;
/** Verbs that ask for a connection, unless they have another object, as in `startTyping`. */
const CONNECTING_VERB = /^(?:re)?(?:connect|open|start)$|^(?:retry|resume)$/;
/** Words that leave the meaning of such a verb as it is, as in `handleRetryClick`. */
const NEUTRAL_WORD =
  /^(?:connection|client|stream|force|try|do|ensure|manual|manually|now|again|and|handle|on|click|button)$/;
const TWO_PART_VERB = /(?:[dD]is|^re|Re)Connect|(?:[sS]hut|[tT]ear)Down|(?:[cC]lean|[sS]et)Up(?![a-z])/g;

/**
 * Splits an identifier into lower-case words.
 * @example splitName('disConnectWSClient') // ['disconnect', 'ws', 'client']
 */
export function splitName(name: string): string[] {
  const joined = name.replace(TWO_PART_VERB, (verb) => verb[0] + verb.slice(1).toLowerCase());
  return (joined.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? []).map((word) => word.toLowerCase());
}

/**
 * Returns the first word of a name that does not name a transport: `close` for `Close`, `closeFeed` and
 * `wsClose`, but `on` for `onClose`.
 */
export function findLeadingVerb(name: string): string {
  return splitName(name).find((word) => !TRANSPORT_WORDS.includes(word)) ?? '';
}

export function isStopFunctionName(name: string): boolean {
  const reopens = splitName(name).some((word) => REOPENING_WORD.test(word));
  return STOP_VERBS.includes(findLeadingVerb(name)) && !reopens && !isNamedAfterClientPart(name);
}

/** Whether a name asks for a connection, as `retry` and `reconnectFeed` do, but not `retryUpload`. */
export function isConnectFunctionName(name: string): boolean {
  if (/^(?:re)?connect$/.test(findLeadingVerb(name))) return true;
  const words = splitName(name).filter((word) => !TRANSPORT_WORDS.includes(word) && !NEUTRAL_WORD.test(word));
  return words.length > 0 && words.every((word) => CONNECTING_VERB.test(word));
}

/** Whether a name refers to only a part of a client, such as its heartbeat in `stopHeartbeat`. */
export function isNamedAfterClientPart(functionName: string): boolean {
  return splitName(functionName).some((word) => PART_WORD.test(word));
}

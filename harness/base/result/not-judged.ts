/** The reasons for not judging a rule that results store as a code, with a remedy. */

interface ReasonText {
  readonly why: string;
  /** Absent if the scenario that is made for the rule would judge it. */
  readonly remedy?: string;
}

/**
 * In the order in which reports prefer them. What stands in the way in every scenario comes first, then what
 * spoiled a trial that exercised the rule, and last what a scenario did not exercise.
 */
const REASON_TEXTS = {
  'no-trust-pattern': {
    why: 'the definition has no `trust` pattern',
    remedy: 'add a `trust` pattern to `log`',
  },
  'unknown-monitoring': {
    why: 'the logs do not show whether the suspected node is still monitored',
    remedy: 'needs `leads` and `judges`, which say who monitors whom',
  },
  'timers-unseen': {
    why: 'the timers of an end are not visible',
    remedy: 'needs visible timers, which only Node.js functions have',
  },
  'refused-attempts-unseen': {
    why: 'Toxiproxy cannot see the refused attempts of a command',
    remedy: 'run with --kernel-network',
  },
  'exit-means-down': {
    why: 'a command exits when it loses its connection, as it would in a crash',
    remedy: 'needs a command that prints a line for down',
  },
  'client-does-not-watch': {
    why: 'the client is not among the watchers',
    remedy: 'add the client to the watchers',
  },
  'no-known-timeout': { why: 'no timeout was seen', remedy: 'needs a heartbeat, or `settings`' },
  'built-in-client': { why: 'the client is built in', remedy: 'needs a client of your own' },
  'browser-retries': {
    why: 'the browser retries by itself',
    remedy: 'needs a client that makes its own attempts',
  },
  'no-send-promise': { why: 'send returned no promise', remedy: 'needs a send that returns a promise' },
  'listeners-not-reached': {
    why: 'the server had no message to send to its listeners',
    remedy: 'listeners were not judged: export a `message`, or pass `send` to up() in your server',
  },
  'unsteady-connection': { why: 'the client did not reconnect after each deployment, and stay connected' },
  'none-settled': { why: 'no promise of send settled before the fault' },
  'not-connected': { why: 'the client had no working connection after the faults' },
  'still-draining': { why: 'the pending promises of send were still settling one by one' },
  'extra-sockets': {
    why: 'an end has more sockets than before, which may own its extra timers or traffic',
    remedy: 'needs ends that close the sockets of lost connections',
  },
  'timers-grow-while-calm': {
    why: 'the number of timers also grows without a reconnect',
    remedy: 'needs a steady number of timers on an idle connection',
  },
  'possible-pool': {
    why: 'the extra connections may belong to a pool',
    remedy: 'needs a client that calls up() once for each connection',
  },
  'peer-sends': {
    why: 'an end may have skipped its heartbeats because its peer kept sending',
    remedy: 'needs a peer that only answers',
  },
  'short-silence': { why: 'an end fell silent, but may only have lengthened its interval' },
  'lost-while-hidden': {
    why: 'a hidden page lost its connection, so nothing shows whether its heartbeats resume',
    remedy: 'needs a server that keeps the connection of a hidden page',
  },
  'connection-cut': { why: 'the silent connection could no longer carry heartbeats' },
  'drop-without-fault': {
    why: 'a connection was dropped before the first fault',
    remedy: 'needs connections that last without faults',
  },
  'ended-early': { why: 'the trial ended early', remedy: 'needs a trial that runs to its end' },
  'events-omitted': {
    why: 'the trial had too many events to keep them all',
    remedy: 'needs a trial with fewer connections',
  },
  'still-closing': { why: 'the trial ended while the process may still have been closing' },
  'openings-unseen': {
    why: 'the opening messages of the first and a later connection could not be counted',
    remedy: 'needs WebSocket or TCP without TLS, and connections that open without a fault',
  },
  'application-traffic': { why: "the application's traffic may explain what the ends did" },
  'fresh-suspicion': { why: 'a suspicion began shortly before the trial ended' },
  'ends-too-soon': { why: 'the trial ends too soon after its faults' },
  'endless-fault': { why: 'a fault lasts until the trial ends' },
  'no-trust-line': { why: 'no log line matched a `trust` pattern' },
  'no-baseline': { why: 'the ends were not idle for long enough before the first fault' },
  'no-heartbeats-seen': { why: 'no messages on an idle connection could be told to be heartbeats' },
  'few-reconnects': { why: 'there were too few reconnects to show growth' },
  'no-reconnect': { why: 'no client reconnected' },
  'no-retry': { why: 'no client tried to connect after a fault' },
  'limit-not-reached': { why: 'no client used up its attempts' },
  'no-long-outage': { why: 'no client tried to connect in an outage of an hour or more' },
  'no-second-outage': { why: 'no client kept retrying in two outages with a stable connection between them' },
  'no-unanswered-attempt': { why: 'no unanswered attempt to connect was seen to end' },
  'few-clients': { why: 'too few clients lost the server together and came back' },
  'no-spared-client': { why: 'no fault struck one client and spared another' },
  'no-silenced-connection': { why: 'no connection went silent for good while both ends ran' },
  'calls-not-counted': { why: 'the calls of functions were not counted' },
  'no-close': { why: 'close() was not called' },
  'no-messages': { why: 'no fault met messages of the application' },
  'not-idle': { why: 'the trial has a fault, or is shorter than two intervals' },
  'other-end': { why: 'the other end violated the rule first' },
} satisfies Record<string, ReasonText>;

export type NotJudgedReason = keyof typeof REASON_TEXTS;

const NOT_JUDGED_REASONS = Object.keys(REASON_TEXTS) as NotJudgedReason[];

export function getReasonText(reason: NotJudgedReason): ReasonText {
  return REASON_TEXTS[reason];
}

/** Returns the reason that says most about why a rule was not judged, or undefined if there is none. */
export function selectMainReason(reasons: readonly NotJudgedReason[]): NotJudgedReason | undefined {
  return NOT_JUDGED_REASONS.find((reason) => reasons.includes(reason));
}

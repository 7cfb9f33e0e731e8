/** Why a trial could not judge a rule for connection systems, or `suspicion-ends`. */

/**
 * In the order in which reports prefer them. What stands in the way in every scenario comes first, then what
 * spoiled a trial that exercised the rule, and last what a scenario did not exercise.
 */
const NOT_JUDGED_REASONS = [
  'no-trust-pattern',
  'unknown-monitoring',
  'timers-unseen',
  'refused-attempts-unseen',
  'exit-means-down',
  'client-does-not-watch',
  'built-in-client',
  'no-send-promise',
  'none-settled',
  'not-connected',
  'still-draining',
  'extra-sockets',
  'timers-grow-while-calm',
  'possible-pool',
  'peer-sends',
  'short-silence',
  'lost-while-hidden',
  'connection-cut',
  'drop-without-fault',
  'ended-early',
  'events-omitted',
  'still-closing',
  'application-traffic',
  'fresh-suspicion',
  'ends-too-soon',
  'endless-fault',
  'no-trust-line',
  'no-baseline',
  'no-heartbeats-seen',
  'few-reconnects',
  'no-reconnect',
  'no-retry',
  'few-clients',
  'no-spared-client',
  'no-silenced-connection',
  'no-close',
  'no-messages',
  'not-idle',
  'other-end',
] as const;

export type NotJudgedReason = (typeof NOT_JUDGED_REASONS)[number];

/** Returns the reason that says most about why a rule was not judged, or undefined if there is none. */
export function selectMainReason(reasons: readonly NotJudgedReason[]): NotJudgedReason | undefined {
  return NOT_JUDGED_REASONS.find((reason) => reasons.includes(reason));
}

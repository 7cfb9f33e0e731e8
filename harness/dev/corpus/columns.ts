/** The columns of the grid in docs/libraries.md. */

/**
 * The scenarios and rules that each column covers. `no-crash` has no column, because a crash counts as a failure
 * of its scenario.
 */
export const CHECKS_BY_COLUMN: Readonly<Record<string, readonly string[]>> = {
  healthy: ['idle', 'only-sends', 'only-receives', 'jitter', 'idle-timeout', 'idle-traffic'],
  silence: ['silent', 'silent-sending', 'silent-receiving', 'frozen', 'sleep', 'nat', 'no-dead-connection'],
  'slow link': ['slow-upload', 'slow-download'],
  stalls: ['short-stall', 'client-stall', 'server-stall'],
  clocks: ['clock-forward', 'clock-back'],
  reconnect: [
    'reset-mid-ping',
    'reset-backlog',
    'send-settles',
    'reconnect',
    'server-restart',
    'deployment',
    'session-restored',
    'after-recovery',
    'steady-calls',
    'long-outage',
    'accept-and-close',
    'fifty-reconnects',
    'many-clients',
    'heartbeat-steps',
    'no-collateral-damage',
    'heartbeats-continue',
  ],
  handshake: ['no-answer', 'slow-handshake', 'handshake-steps', 'reconnect-steps', 'connect-deadline'],
  backoff: ['no-storm', 'retry-jitter', 'two-hour-outage', 'backoff-capped', 'backoff-resets'],
  leaks: ['no-leak', 'one-connection'],
  'close()': ['client-close', 'server-close', 'close-steps', 'stays-closed', 'clean-shutdown'],
};

/** The warnings about a user's programs that belong to no check. A project can name them like rules. */
export const PROGRAM_WARNING_IDS: readonly string[] = [
  'call-always-refused',
  'call-awaits-close',
  'hidden-heartbeat-gap',
  'kernel-timeout',
  'send-refused',
  'unfired-timer',
  'unjudged-return',
  'unreached-steps',
  'unstated-server-timeout',
];

/** The traffic of an application hides none of ten planted bugs. */
import { defineBusyClientTests } from '../../dev/testing/across-tiers/busy-client.ts';

defineBusyClientTests([
  'stale-timer',
  'sending',
  'socket-timeout',
  'too-long',
  'graceful',
  'no-effect',
  'unreported',
  'gives-up',
  'first-backoff',
  'two-retries',
]);

/** The rules for connection systems and clusters. */

import { ATTEMPT_LIMIT_RULE } from './connection-rules/attempt-limit.ts';
import { NO_STORM_RULE, RETRY_JITTER_RULE } from './connection-rules/attempts.ts';
import { BACKOFF_CAPPED_RULE, BACKOFF_RESETS_RULE } from './connection-rules/backoff.ts';
import { CONNECT_DEADLINE_RULE } from './connection-rules/connect-deadline.ts';
import { ONE_CONNECTION_RULE } from './connection-rules/duplicates.ts';
import { HEARTBEATS_CONTINUE_RULE } from './connection-rules/heartbeats.ts';
import { NO_LEAK_RULE } from './connection-rules/leaks.ts';
import {
  NO_COLLATERAL_DAMAGE_RULE,
  NO_CRASH_RULE,
  NO_DEAD_CONNECTION_RULE,
} from './connection-rules/losses.ts';
import { SEND_SETTLES_RULE } from './connection-rules/sends.ts';
import { SESSION_RESTORED_RULE } from './connection-rules/session.ts';
import { CLEAN_SHUTDOWN_RULE, STAYS_CLOSED_RULE } from './connection-rules/shutdown.ts';
import { STEADY_CALLS_RULE } from './connection-rules/steady-calls.ts';
import { IDLE_TRAFFIC_RULE } from './connection-rules/traffic.ts';
import { LEADER_AGREED_RULE } from './leadership/leader-agreed.ts';
import { LEADER_ELECTED_RULE } from './leadership/leader-elected.ts';
import { LEADER_STEPS_DOWN_RULE } from './leadership/leader-steps-down.ts';
import { MAJORITY_ELECTED_RULE } from './leadership/majority-elected.ts';
import { ONE_LEADER_PER_TERM_RULE } from './leadership/one-leader-per-term.ts';
import { SINGLE_LEADER_RULE } from './leadership/single-leader.ts';
import { SINGLE_OWNER_RULE } from './leadership/single-owner.ts';
import { FAILURES_EXPIRE_RULE } from './trust/failures-expire.ts';
import { SUSPICION_ENDS_RULE } from './trust/rule.ts';

export const PROGRAM_RULES = {
  'no-crash': NO_CRASH_RULE,
  'no-collateral-damage': NO_COLLATERAL_DAMAGE_RULE,
  'no-dead-connection': NO_DEAD_CONNECTION_RULE,
  'heartbeats-continue': HEARTBEATS_CONTINUE_RULE,
  'one-connection': ONE_CONNECTION_RULE,
  'no-leak': NO_LEAK_RULE,
  'no-storm': NO_STORM_RULE,
  'attempt-limit': ATTEMPT_LIMIT_RULE,
  'stays-closed': STAYS_CLOSED_RULE,
  'clean-shutdown': CLEAN_SHUTDOWN_RULE,
  'send-settles': SEND_SETTLES_RULE,
  'session-restored': SESSION_RESTORED_RULE,
  'steady-calls': STEADY_CALLS_RULE,
  'idle-traffic': IDLE_TRAFFIC_RULE,
  'retry-jitter': RETRY_JITTER_RULE,
  'backoff-capped': BACKOFF_CAPPED_RULE,
  'backoff-resets': BACKOFF_RESETS_RULE,
  'connect-deadline': CONNECT_DEADLINE_RULE,
  'leader-elected': LEADER_ELECTED_RULE,
  'single-leader': SINGLE_LEADER_RULE,
  'single-owner': SINGLE_OWNER_RULE,
  'one-leader-per-term': ONE_LEADER_PER_TERM_RULE,
  'majority-elected': MAJORITY_ELECTED_RULE,
  'leader-agreed': LEADER_AGREED_RULE,
  'leader-steps-down': LEADER_STEPS_DOWN_RULE,
  'suspicion-ends': SUSPICION_ENDS_RULE,
  'failures-expire': FAILURES_EXPIRE_RULE,
};

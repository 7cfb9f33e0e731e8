/** The rules that hold for a connection system in every scenario, whatever its own checks are. */
import {
  type Candidate,
  CONNECTION_RULE_NAMES,
  type ConnectionEndName,
  type ConnectionRule,
  type Expectation,
  type Scenario,
} from '../../../base/model.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import { getNodeRole } from '../../../catalogue/systems/connection/define.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { NO_STORM_RULE, RETRY_JITTER_RULE } from './attempts.ts';
import type { ConnectionRuleDefinition } from './definition.ts';
import { ONE_CONNECTION_RULE } from './duplicates.ts';
import { HEARTBEATS_CONTINUE_RULE } from './heartbeats.ts';
import { ConnectionHistory } from './history.ts';
import { NO_LEAK_RULE } from './leaks.ts';
import { NO_COLLATERAL_DAMAGE_RULE, NO_CRASH_RULE, NO_DEAD_CONNECTION_RULE } from './losses.ts';
import { notJudged, type RuleOutcome } from './outcome.ts';
import { SEND_SETTLES_RULE } from './sends.ts';
import { CLEAN_SHUTDOWN_RULE, STAYS_CLOSED_RULE } from './shutdown.ts';
import { IDLE_TRAFFIC_RULE } from './traffic.ts';

export const CONNECTION_RULES: Readonly<Record<ConnectionRule['name'], ConnectionRuleDefinition>> = {
  'no-crash': NO_CRASH_RULE,
  'no-collateral-damage': NO_COLLATERAL_DAMAGE_RULE,
  'no-dead-connection': NO_DEAD_CONNECTION_RULE,
  'heartbeats-continue': HEARTBEATS_CONTINUE_RULE,
  'one-connection': ONE_CONNECTION_RULE,
  'no-leak': NO_LEAK_RULE,
  'no-storm': NO_STORM_RULE,
  'stays-closed': STAYS_CLOSED_RULE,
  'clean-shutdown': CLEAN_SHUTDOWN_RULE,
  'send-settles': SEND_SETTLES_RULE,
  'idle-traffic': IDLE_TRAFFIC_RULE,
  'retry-jitter': RETRY_JITTER_RULE,
};

const histories = new WeakMap<RecordedTrial, ConnectionHistory>();

/** Returns no rules unless the candidates are connection systems. */
export function listConnectionExpectations(
  { phases, warmup }: Scenario,
  candidates: readonly Candidate[],
): Expectation[] {
  if (!candidates.some(({ pattern }) => pattern?.kind === 'connection')) return [];
  return CONNECTION_RULE_NAMES.map((name) => ({
    phase: phases.at(-1)!.name,
    opinion: 'trust',
    nodes: [],
    by: 'all',
    from: warmup,
    until: warmup,
    text: `${name}: ${CONNECTION_RULES[name].demand}`,
    level: CONNECTION_RULES[name].level,
    rule: { name },
    path: [],
  }));
}

/** @param end judges only this end */
export function judgeConnectionRule(
  { name }: ConnectionRule,
  trial: RecordedTrial,
  end?: ConnectionEndName,
): RuleOutcome {
  if (trial.end.how !== 'complete') return notJudged('ended-early');
  if (!histories.has(trial)) histories.set(trial, new ConnectionHistory(trial));
  const history = histories.get(trial)!;
  const rule = CONNECTION_RULES[name];
  const exemptRole =
    rule.appliesTo === 'all-ends'
      ? undefined
      : requireConnectionSystem(trial.plan.pattern).setup?.builtInPeer;
  if (exemptRole === 'client' && rule.appliesTo === 'own-client') return notJudged('built-in-client');
  const judged = history.nodes.filter((node) => {
    const role = getNodeRole(node);
    return role === (end ?? role) && role !== exemptRole;
  });
  const outcome = rule.judge(history, judged);
  const isOfOtherEnd = outcome.kind === 'violated' && !judged.includes(outcome.symptom.node);
  return isOfOtherEnd ? notJudged('other-end') : outcome;
}

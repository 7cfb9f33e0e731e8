/** Defines a rule that holds for a connection system in every scenario, whatever its own checks are. */

import type { NodeId } from '../../../../base/model/cluster.ts';
import type { ConnectionRule } from '../../../../base/model/rules.ts';
import { requireConnectionSystem } from '../../../../base/subject.ts';
import { getNodeRole } from '../../../../base/watching.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import type { RuleDefinition, RuleInput } from '../../rules/definition.ts';
import { notJudged, type RuleOutcome } from '../../rules/outcome.ts';
import { ConnectionHistory } from './history.ts';

export type ConnectionRuleDefinition = RuleDefinition<ConnectionRule>;

interface ConnectionRuleOptions extends Pick<RuleDefinition, 'level' | 'scenario' | 'needsSimulation'> {
  /** What must hold, in lower case. Reports show it after the rule's name, and results store it. */
  readonly demand: string;
  /**
   * The ends that can violate the rule.
   * - `own-client`: only a client of the user's. The rule is not judged if the client is built in.
   * - `own-ends`: the user's server and clients, but no built-in peer.
   * - `all-ends`: a built-in peer too.
   */
  readonly appliesTo: 'own-client' | 'own-ends' | 'all-ends';
  /** When the rule is among the checks (default: `if-violated`). */
  readonly shown?: RuleDefinition['shown'];
  /**
   * Judges one complete trial.
   * @param nodes the nodes to judge, which can include the server even for `own-client`. A violation by another
   * node counts as not judged, so a rule that both ends can violate in one trial must look only at these.
   */
  judge(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome;
}

const histories = new WeakMap<RecordedTrial, ConnectionHistory>();

export function defineConnectionRule(options: ConnectionRuleOptions): ConnectionRuleDefinition {
  const { demand, level, scenario, needsSimulation, shown = 'if-violated' } = options;
  return {
    family: 'connection',
    level,
    scenario,
    needsSimulation,
    shown,
    plan: ({ candidate }) =>
      candidate.pattern?.kind === 'connection' ? { demand, settings: {} } : undefined,
    judge: (_rule, input) => judgeEnds(options, input),
  };
}

function judgeEnds(rule: ConnectionRuleOptions, { trial, end }: RuleInput): RuleOutcome {
  if (trial.end.how !== 'complete') return notJudged('ended-early');
  if (!histories.has(trial)) histories.set(trial, new ConnectionHistory(trial));
  const history = histories.get(trial)!;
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
  const isOfOtherEnd =
    outcome.kind === 'violated' && outcome.symptom && !judged.includes(outcome.symptom.node);
  return isOfOtherEnd ? notJudged('other-end') : outcome;
}

/** What a rule for connection systems declares. The rest of flatline derives its behaviour from this. */
import type { Expectation, NodeId } from '../../../base/model.ts';
import type { ConnectionHistory } from './history.ts';
import type { RuleOutcome } from './outcome.ts';

export interface ConnectionRuleDefinition {
  /** What must hold, in lower case. Reports show it after the rule's name, and results store it. */
  readonly demand: string;
  readonly level: Expectation['level'];
  /**
   * The ends that can violate the rule.
   * - `own-client`: only a client of the user's. The rule is not judged if the client is built in.
   * - `own-ends`: the user's server and clients, but no built-in peer.
   * - `all-ends`: a built-in peer too.
   */
  readonly appliesTo: 'own-client' | 'own-ends' | 'all-ends';
  /** The built-in scenario that exercises the rule. Reports advise it if no trial could judge the rule. */
  readonly scenario: string;
  /** Set if the rule is among the checks of a scenario even if it held. */
  readonly isShownIfHeld?: true;
  /**
   * Judges one complete trial.
   * @param nodes the nodes to judge, which can include the server even for `own-client`. A violation by another
   * node counts as not judged, so a rule that both ends can violate in one trial must look only at these.
   */
  judge(history: ConnectionHistory, nodes: readonly NodeId[]): RuleOutcome;
}

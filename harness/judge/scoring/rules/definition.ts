/** What every rule declares. Planning, scoring and reports derive their behaviour from this. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ConnectionEndName } from '../../../base/model/connection.ts';
import type { ChaosBounds, TrialRule } from '../../../base/model/rules.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { JudgedPair } from '../checks/chaos-pairs.ts';
import type { LeadershipEvidence } from '../programs/leadership/evidence.ts';
import type { RuleOutcome } from './outcome.ts';
import type { OutcomeTotals } from './totals.ts';

export interface RuleDefinition<Rule extends TrialRule = TrialRule> {
  /**
   * - `chaos`: a check of a search. Rules of the other families hold in every scenario.
   * - `connection`: is planned once for all configurations.
   * - `leadership`: reads who leads a cluster, or owns its lease.
   * - `trust`: reads the suspicions of a cluster. Like `chaos`, it is left out if the logs show none.
   */
  readonly family: 'chaos' | 'connection' | 'leadership' | 'trust';
  readonly level: Expectation['level'];
  /** The opinion of its peers that the rule demands from a node (default: `trust`). */
  readonly opinion?: Expectation['opinion'];
  /** The built-in scenario that exercises the rule. Reports advise it if no trial could judge the rule. */
  readonly scenario: string;
  /** Set if the advice to run `scenario` must add `--simulate`. */
  readonly needsSimulation?: true | undefined;
  /** When the rule is among the checks. A scenario for clusters shows every rule that was judged. */
  readonly shown: 'always' | 'if-judged' | 'if-violated';
  /** Set if a violation stands even though a trial of its scenario ended with an error. */
  readonly isSafetyRule?: true;
  /** Returns undefined if the rule does not apply to the subject. */
  plan(subject: RuleSubject): RulePlan<Rule> | undefined;
  judge(rule: Rule, input: RuleInput): RuleOutcome;
  /** Whether a check that the scenario states already reports the rule's violation, and so takes its place. */
  isCoveredBy?(check: CheckResult): boolean;
  /** Warns of what the trials left open. It is not called for a violated rule. */
  warn?(rule: Rule, context: RuleWarningContext): ResultWarning | undefined;
}

/** What decides which rules a scenario has. */
export interface RulePlanningContext {
  readonly scenario: Scenario;
  readonly systems: ResolvedRealSystems | undefined;
  /** The bounds of each configuration, by label. Undefined unless the scenario is a search. */
  readonly chaosBounds: ReadonlyMap<string, ChaosBounds> | undefined;
  /** Whether the scenario has durations in allowances. */
  readonly isTimedForCluster: boolean;
}

export interface RuleSubject extends RulePlanningContext {
  readonly candidate: Candidate;
  /** The rules of this configuration that earlier families have planned. */
  readonly earlierRules: readonly TrialRule[];
}

export interface RulePlan<Rule extends TrialRule> {
  /** What must hold, in lower case. Reports show it after the rule's name, and results store it. */
  readonly demand: string;
  /** What `judge` needs besides a trial. The manifest stores it, so that the run can be scored again. */
  readonly settings: Omit<Rule, 'name'>;
}

/** One trial of one configuration. */
export interface RuleInput {
  readonly trial: RecordedTrial;
  readonly pairs: readonly JudgedPair[];
  /** The time that the trial must reach: its planned end for `chaos`, and otherwise the end of the warm-up. */
  readonly until: Ms;
  /** Set to judge only this end of a connection system. */
  readonly end?: ConnectionEndName | undefined;
}

export interface RuleWarningContext {
  readonly scenario: Scenario;
  readonly row: string;
  readonly totals: OutcomeTotals;
  readonly leadership: LeadershipEvidence | undefined;
}

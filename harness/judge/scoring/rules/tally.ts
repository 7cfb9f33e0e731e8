/** Decides what a scenario's result says about each rule. No rule is known here by its name. */

import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { isInvariant, type TrialRule } from '../../../base/model/rules.ts';
import type { CheckResult, HeldRule, UncheckedRule } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import {
  buildInconclusiveCheck,
  buildJudgedCheck,
  type CountedExpectation,
} from '../checks/expectation-check.ts';
import {
  hasUnexplainedSilence,
  isLeadsOnly,
  type LeadershipEvidence,
} from '../programs/leadership/evidence.ts';
import type { RuleDefinition } from './definition.ts';
import { getRuleDefinition } from './index.ts';
import type { RuleNotJudged } from './outcome.ts';
import { mayHideViolation } from './reasons.ts';
import { findMainNotJudged, type OutcomeTotals } from './totals.ts';
import { describeNotJudged, describeUncheckedRule } from './unchecked.ts';

/** What the trials of a scenario showed about one configuration. */
export interface RowOutcomes {
  readonly label: string;
  /** The checks of the thresholds and expectations that the scenario states. */
  readonly stated: readonly CheckResult[];
  readonly rules: readonly CountedExpectation[];
  readonly leadership: LeadershipEvidence | undefined;
}

export interface TalliedRules {
  /** The stated checks of each row, followed by the rules that it shows. */
  readonly checks: CheckResult[];
  readonly held: HeldRule[];
  readonly unchecked: UncheckedRule[];
  readonly warnings: ResultWarning[];
}

type Planned = Pick<PlannedScenario, 'scenario' | 'isTimedForCluster'>;

/** The verdict on a rule over all trials. */
type RuleVerdict =
  | { readonly kind: 'held' | 'violated' }
  | { readonly kind: 'doubtful'; readonly cause: RuleNotJudged }
  | { readonly kind: 'not-judged'; readonly cause: RuleNotJudged | undefined };

interface DecidedRule extends CountedExpectation {
  readonly rule: TrialRule;
  readonly definition: RuleDefinition;
  readonly verdict: RuleVerdict;
}

export function tallyRules(rows: readonly RowOutcomes[], planned: Planned): TalliedRules {
  const checks: CheckResult[] = [];
  const doubtful: CheckResult[] = [];
  const held: HeldRule[] = [];
  const unchecked: UncheckedRule[] = [];
  const warnings: ResultWarning[] = [];
  for (const row of rows) {
    const rules = row.rules.map(decideRule);
    unchecked.push(...rules.flatMap((decided) => describeIfUnchecked(decided, row) ?? []));
    warnings.push(...rules.flatMap((decided) => findWarning(decided, row, planned) ?? []));
    checks.push(...row.stated);

    const applicable = rules.filter(({ definition }) => !lacksInput(definition, row));
    for (const decided of applicable) {
      const { rule, verdict, totals } = decided;
      if (verdict.kind === 'held' && isInvariant(rule))
        held.push({ name: rule.name, row: row.label, trials: totals.judged });
      if (!isShown(decided, applicable, row, planned)) continue;
      const list = verdict.kind === 'doubtful' ? doubtful : checks;
      list.push(buildCheck(decided, row.label));
    }
  }
  const coded = unchecked.filter(({ reason }) => reason !== undefined);
  const uncoded = unchecked.filter(({ reason }) => reason === undefined);
  return { checks: [...checks, ...doubtful], held, unchecked: [...coded, ...uncoded], warnings };
}

function decideRule(counted: CountedExpectation): DecidedRule {
  const rule = counted.expectation.rule!;
  return {
    ...counted,
    rule,
    definition: getRuleDefinition(rule.name),
    verdict: decideVerdict(counted.totals),
  };
}

/** A rule held only if a trial says so, and no trial violated it or may have. */
function decideVerdict(totals: OutcomeTotals): RuleVerdict {
  if (totals.firstViolation) return { kind: 'violated' };
  const doubt = totals.notJudged.find(({ reason }) => mayHideViolation(reason));
  if (doubt) return { kind: 'doubtful', cause: doubt };
  if (totals.held > 0) return { kind: 'held' };
  const main = findMainNotJudged(totals);
  return { kind: 'not-judged', cause: main?.reason === 'not-recorded' ? undefined : main };
}

/** Whether a rule reads suspicions, of which no trial's logs said anything. */
function lacksInput({ family }: RuleDefinition, { leadership }: RowOutcomes): boolean {
  return (family === 'chaos' || family === 'trust') && isLeadsOnly(leadership);
}

/**
 * Most rules are among the checks only if they were violated, so that the stated checks stand out.
 * @param all the applicable rules of the row
 */
function isShown(
  { definition, verdict, totals }: DecidedRule,
  all: readonly DecidedRule[],
  { stated }: RowOutcomes,
  { scenario, isTimedForCluster }: Planned,
): boolean {
  // A shrunk file keeps only the faults that one rule needs, so the others may have nothing to judge.
  const isShrunk = scenario.chaos?.trial !== undefined;
  if (isShrunk && totals.judged === 0 && all.some((other) => other.totals.judged > 0)) return false;

  switch (verdict.kind) {
    case 'violated':
      return !stated.some((check) => definition.isCoveredBy?.(check));
    case 'doubtful':
      return true;
    case 'held':
      return definition.shown !== 'if-violated' || isTimedForCluster === true;
    case 'not-judged': {
      if (definition.shown === 'always') return findMainNotJudged(totals)?.reason !== 'not-recorded';
      // A scenario for clusters must not pass with an open suspicion, or without any evidence.
      const hasVerdict = stated.length > 0 || all.some(givesVerdict);
      return isTimedForCluster === true && (totals.firstOpenSuspicion !== undefined || !hasVerdict);
    }
  }
}

function givesVerdict({ definition, verdict }: DecidedRule): boolean {
  return verdict.kind === 'held' || verdict.kind === 'violated' || definition.shown === 'always';
}

function buildCheck(decided: DecidedRule, row: string): CheckResult {
  const { rule, verdict } = decided;
  if (!('cause' in verdict)) return buildJudgedCheck(decided, row);
  const unexercised = 'no trial exercised this rule';
  // More trials of a search draw other faults, which may exercise its rules.
  if (!isInvariant(rule)) return buildInconclusiveCheck(decided, row, unexercised);
  const why = verdict.cause ? `not judged, because ${describeNotJudged(verdict.cause)}` : unexercised;
  return { ...buildInconclusiveCheck(decided, row, why), moreObservedTime: null };
}

function describeIfUnchecked(
  { rule, definition, verdict, totals }: DecidedRule,
  row: RowOutcomes,
): UncheckedRule | undefined {
  if (!isInvariant(rule) || totals.judged > 0 || !('cause' in verdict)) return undefined;
  if (lacksInput(definition, row) && !hasUnexplainedSilence(row.leadership)) return undefined;
  return verdict.cause && describeUncheckedRule(rule, row.label, verdict.cause);
}

function findWarning(
  { rule, definition, verdict, totals }: DecidedRule,
  { label, leadership }: RowOutcomes,
  { scenario }: Planned,
): ResultWarning | undefined {
  if (verdict.kind === 'violated') return undefined;
  return definition.warn?.(rule, { scenario, row: label, totals, leadership });
}

/** Judges and tallies rules without a scenario file, for their tests. */
import type { ConnectionEndName } from '../../base/model/connection.ts';
import type { TrialRule } from '../../base/model/rules.ts';
import type { CountedExpectation } from '../../judge/scoring/checks/expectation-check.ts';
import { judgeRule } from '../../judge/scoring/rules/index.ts';
import type { RuleOutcome } from '../../judge/scoring/rules/outcome.ts';
import { type RowOutcomes, type TalliedRules, tallyRules } from '../../judge/scoring/rules/tally.ts';
import { OutcomeTally } from '../../judge/scoring/rules/totals.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { buildLiteralScenario } from './literal-trials.ts';

/** Judges a rule that reads no opinions: one for connections, leaders or leases. */
export function judgeEventRule(rule: TrialRule, trial: RecordedTrial, end?: ConnectionEndName): RuleOutcome {
  return judgeRule(rule, { trial, pairs: [], until: trial.plan.scenario.warmup, end });
}

/** @param outcomes one for each trial */
export function countRuleOutcomes(rule: TrialRule, ...outcomes: RuleOutcome[]): CountedExpectation {
  const tally = new OutcomeTally();
  for (const [i, outcome] of outcomes.entries()) tally.add(outcome, i + 1);
  return {
    expectation: {
      phase: 'main',
      opinion: 'trust',
      nodes: [],
      by: 'all',
      from: 0,
      until: 0,
      text: rule.name,
      level: 'fail',
      rule,
      path: [],
      where: 'test.yaml:1:1',
    },
    totals: tally.all,
  };
}

/** Tallies the rules of one configuration, whose label is `mine`. */
export function tallyTestRow(
  row: Partial<RowOutcomes>,
  planned: Partial<Parameters<typeof tallyRules>[1]> = {},
): TalliedRules {
  const outcomes: RowOutcomes = { label: 'mine', stated: [], rules: [], leadership: undefined, ...row };
  return tallyRules([outcomes], { scenario: buildLiteralScenario({}), ...planned });
}

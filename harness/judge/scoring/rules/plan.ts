/** States the rules that apply to a scenario as expectations, which its manifest stores. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import { RULE_NAMES, type TrialRule } from '../../../base/model/rules.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import type { RulePlanningContext, RuleSubject } from './definition.ts';
import { getRuleDefinition } from './index.ts';

/** Returns the rules by family, and within a family by configuration. */
export function planRules(candidates: readonly Candidate[], context: RulePlanningContext): Expectation[] {
  const planned: Expectation[] = [];
  const families = Map.groupBy(RULE_NAMES, (name) => getRuleDefinition(name).family);
  for (const names of families.values()) {
    for (const candidate of candidates) {
      const earlierRules = planned
        .filter(({ configuration = candidate.label }) => configuration === candidate.label)
        .flatMap(({ rule }) => rule ?? []);
      const missing = names.filter((name) => !earlierRules.some((rule) => rule.name === name));
      planned.push(
        ...missing.flatMap((name) => planRule(name, { ...context, candidate, earlierRules }) ?? []),
      );
    }
  }
  return planned;
}

/** A rule finds its own nodes and times in each trial, so the expectation names none. */
function planRule(name: TrialRule['name'], subject: RuleSubject): Expectation | undefined {
  const definition = getRuleDefinition(name);
  const plan = definition.plan(subject);
  if (!plan) return undefined;
  const { family, level, opinion = 'trust' } = definition;
  const { phases, warmup } = subject.scenario;
  return {
    phase: phases.at(-1)!.name,
    opinion,
    nodes: [],
    by: 'all',
    from: warmup,
    until: family === 'chaos' ? warmup + sumBy(phases, (phase) => phase.for) : warmup,
    text: `${name}: ${plan.demand}`,
    level,
    ...(family !== 'connection' && { configuration: subject.candidate.label }),
    // The type of the registry ties each name to its settings.
    rule: { name, ...plan.settings } as TrialRule,
    path: family === 'chaos' ? ['chaos'] : [],
  };
}

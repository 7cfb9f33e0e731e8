/** The names by which a known failure refers to a check. Unlike a condition, they hold no limit or time. */
import type { Expectation, Threshold } from '../../../base/model/checks.ts';
import { IMPLICIT_PHASE_NAME } from '../../../base/model/trial-plan.ts';

/** Returns the metric, with the phase if there is one: `false_positives@recovery`. */
export function nameThreshold({ metric, tags }: Threshold): string {
  return tags.phase === undefined ? metric : `${metric}@${tags.phase}`;
}

/** Returns the rule, or what an expectation demands, with its phase if the scenario has named it. */
export function nameExpectation({ rule, opinion, phase }: Expectation): string {
  if (rule) return rule.name;
  const demand = opinion === 'suspect' ? 'detection' : 'recovery';
  return phase === IMPLICIT_PHASE_NAME || phase === demand ? demand : `${demand}@${phase}`;
}

/**
 * Adds `metric`, `tags` and `shared` to the checks of old results. Until 0.7.0, these were only implied by
 * the texts in `condition` and `where`.
 */
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { metricAliases } from '../../scoring/totals/metrics.ts';

export function backfillCheckFields(scenario: ScenarioResult): ScenarioResult {
  const checks = scenario.checks.map((check): CheckResult => {
    if (check.where === 'failOnWarnings') return { ...check, shared: true };
    if (check.kind !== 'threshold' || check.metric !== undefined) return check;
    const isShared = !check.where.startsWith(scenario.file);
    return { ...check, ...parseCondition(check.condition), ...(isShared && { shared: true }) };
  });
  return { ...scenario, checks };
}

/** Reads the start of a condition such as `false_positive_rate{detector:phi} < 5/h`. */
export function parseCondition(condition: string): Pick<CheckResult, 'metric' | 'tags'> {
  const [, name = '', written] = /^\s*(\w*)\s*(?:\{([^}]*)\})?/.exec(condition)!;
  const metric = metricAliases.get(name) ?? name;
  if (written === undefined) return { metric };
  const tags = [...written.matchAll(/(\w+)\s*:([^,]*)/g)].map(([, tag, value]) => [tag!, value!.trim()]);
  return { metric, tags: Object.fromEntries(tags) };
}

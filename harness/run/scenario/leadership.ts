/** States the rules for leadership as expectations of a scenario. */
import {
  type Expectation,
  LEADERSHIP_RULE_NAMES,
  type LeadershipRule,
  type Ms,
  type Scenario,
} from '../../base/model.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import type { ResolvedRealSystems } from '../../judge/candidates/real-systems.ts';
import { findChaosRule } from '../../judge/scoring/checks/chaos-rules.ts';

/** The limit if neither a model nor a setting suggests an allowance. A judgement call. */
export const FALLBACK_LIMIT_MS: Ms = 30_000;

/**
 * Returns the rules of each system that declares `leads`. Their limit is the allowance, and in a chaos search
 * at least the detection bound.
 * @param others the scenario's other expectations
 */
export function listLeadershipExpectations(
  { phases, warmup, truth }: Scenario,
  systems: ResolvedRealSystems | undefined,
  others: readonly Expectation[],
): Expectation[] {
  return (systems?.electing ?? []).flatMap(({ label, allowance = FALLBACK_LIMIT_MS }) => {
    const chaosRule = findChaosRule(others, label);
    // A shrunk file keeps the bounds of its search, but not its `truth`.
    const within = chaosRule
      ? Math.max(allowance, chaosRule.bounds.detection)
      : (truth.allowance ?? allowance);
    const limit = formatDurationSpaced(within);
    const demands: Record<LeadershipRule['name'], string> = {
      'leader-elected': `a connected majority has a leader within ${limit}`,
      'single-leader': `of the leaders of a connected majority, one remains within ${limit}`,
    };
    return LEADERSHIP_RULE_NAMES.map(
      (name): Expectation => ({
        phase: phases.at(-1)!.name,
        opinion: 'trust',
        nodes: [],
        by: 'all',
        from: warmup,
        until: warmup,
        text: `${name}: ${demands[name]}`,
        level: 'fail',
        configuration: label,
        rule: { name, within },
        path: [],
      }),
    );
  });
}

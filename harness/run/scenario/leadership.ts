/** States the rules for leadership as expectations of a scenario. */
import type { Expectation, LeadershipRule, Scenario } from '../../base/model.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import type { ResolvedRealSystems } from '../../judge/candidates/real-systems.ts';
import { findChaosRule } from '../../judge/scoring/checks/chaos-rules.ts';
import { FALLBACK_LIMIT_MS } from '../../judge/scoring/leadership/limit.ts';

/**
 * Returns the rules of each system that declares `leads`. Their limit is the allowance, and in a chaos search
 * at least the detection bound.
 * @param others the scenario's other expectations
 * @param isTimedForCluster whether the scenario has durations in allowances
 */
export function listLeadershipExpectations(
  { phases, warmup, truth, topology }: Scenario,
  systems: ResolvedRealSystems | undefined,
  others: readonly Expectation[],
  isTimedForCluster: boolean,
): Expectation[] {
  return (systems?.electing ?? []).flatMap(({ label, allowance = FALLBACK_LIMIT_MS }) => {
    const chaosRule = findChaosRule(others, label);
    // A shrunk file keeps the bounds of its search, but not its `truth`.
    const within = chaosRule
      ? Math.max(allowance, chaosRule.bounds.detection)
      : (truth.allowance ?? allowance);
    const limit = formatDurationSpaced(within);
    const demands: [LeadershipRule['name'], string][] =
      'stores' in topology
        ? [
            ['leader-elected', `a candidate that can reach the store owns the lease within ${limit}`],
            ['single-owner', 'no two running nodes own the lease at once'],
          ]
        : [
            ['leader-elected', `a connected majority has a leader within ${limit}`],
            ['single-leader', `of the leaders of a connected majority, one remains within ${limit}`],
          ];
    return demands.map(
      ([name, demand]): Expectation => ({
        phase: phases.at(-1)!.name,
        opinion: 'trust',
        nodes: [],
        by: 'all',
        from: warmup,
        until: warmup,
        text: `${name}: ${demand}`,
        level: 'fail',
        configuration: label,
        rule: { name, within, ...(isTimedForCluster && !chaosRule && { holdsDuringClockSteps: true }) },
        path: [],
      }),
    );
  });
}

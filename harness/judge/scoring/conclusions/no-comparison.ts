/** Finds the reason why the configurations of a group cannot be compared at all. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Failover } from '../../../base/result/failovers.ts';
import type { Finding } from '../../../base/result/findings.ts';
import { countUntimedCrashes } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { median } from '../../../base/stats/arrays.ts';
import { countRowTrials } from '../length/scored.ts';
import { isTimedByPartitions } from '../totals/partition-detection.ts';
import { type ConfigurationSummary, lacksLivePeers, type ScenarioGroup } from '../totals/summary.ts';
import { hasAbsentFault } from './absent-faults.ts';

type NothingToCompare = Extract<Finding, { readonly kind: 'nothing to compare' }>;

/**
 * Returns whether a configuration has any crash to be judged by. A replayed trace has no real crashes, but
 * counts too because it has detection times.
 */
export function hasScoredCrash({ crashes, slowest }: ConfigurationSummary): boolean {
  return crashes > 0 || slowest !== null;
}

/** Returns the reason why no configurations can be compared, or undefined if a comparison is possible. */
export function explainNoComparison(
  configurations: readonly ConfigurationSummary[],
  contenders: readonly ConfigurationSummary[],
  group: ScenarioGroup,
): (Partial<NothingToCompare> & Pick<NothingToCompare, 'reason'>) | undefined {
  if (!configurations.some(({ isComparable }) => isComparable)) return { reason: 'live peers suspected' };
  if (contenders.length === 0) return { reason: 'all ruled out' };
  const scored = contenders.filter(hasScoredCrash);
  if (scored.length === 0) return { reason: explainNoScoredCrashes(group.scenarios) };
  if (hasAbsentFault(group.scenarios)) return { reason: 'fault never occurred' };
  if (isTimedByPartitions(group))
    return scored.every(({ slowest }) => slowest === null) ? { reason: 'none noticed' } : undefined;
  return (
    explainUndetectedCrashes(scored) ??
    (lacksLivePeers(group) ? { reason: 'live peers unobserved' } : undefined)
  );
}

const NODE_DOWN_KINDS: readonly Failover['kind'][] = ['killed', 'silent', 'stopped'];

function explainNoScoredCrashes(scenarios: readonly ScenarioResult[]): NothingToCompare['reason'] {
  const rows = scenarios.flatMap((scenario) => scenario.rows);
  const has = (metric: string): boolean => rows.some(({ metrics }) => (metrics[metric]?.value ?? 0) > 0);
  if (has('crashes_discarded')) return 'crashes discarded';
  if (has('crashes_unobserved')) return 'crashes unobserved';
  const wentDown = rows.some(({ failovers = [] }) =>
    failovers.some(({ kind }) => NODE_DOWN_KINDS.includes(kind)),
  );
  return wentDown ? 'crashes unwatched' : 'no crashes';
}

/**
 * Explains why every configuration missed more than half of the crashes, in which case the detection times of
 * the remaining crashes mean little. Returns undefined if any configuration detected at least half.
 */
function explainUndetectedCrashes(
  configurations: readonly ConfigurationSummary[],
): ReturnType<typeof explainNoComparison> {
  if (configurations.some((configuration) => countUntimedCrashes(configuration) <= configuration.crashes / 2))
    return undefined;
  if (configurations.every(({ exceedsCeiling }) => exceedsCeiling)) return { reason: 'none noticed' };
  const causes = configurations.map((configuration) => ({
    configuration,
    ...findMissedCrashCause(configuration),
  }));
  const reasons = (['restarted first', 'ended first', 'watchers crashed'] as const).filter((possibleReason) =>
    causes.some(({ reason }) => reason === possibleReason),
  );
  const labelsWithReason = (wanted: NothingToCompare['reason']): string[] =>
    causes.flatMap(({ reason, configuration }) => (reason === wanted ? configuration.label : []));
  const [reason = 'none noticed'] = reasons;
  const waits = causes.flatMap((cause) => (cause.reason === reason ? cause.waits : []));
  return {
    reason,
    candidates: labelsWithReason(reason),
    ...(waits.length > 0 && { within: median(waits)! }),
    ...(reasons.length > 1 && { unwatched: labelsWithReason('watchers crashed') }),
  };
}

/**
 * Returns the main reason why a configuration missed crashes, and how long its observers had to detect each
 * of those crashes.
 */
function findMissedCrashCause({ rows, unnoticed }: ConfigurationSummary): {
  reason: NothingToCompare['reason'];
  waits: readonly Ms[];
} {
  // The keys are the letters with which a stored row encodes undetected crashes: `m` if the node restarted
  // first (missed), and `c` if the trial ended first (censored).
  const waitsByOutcome = { m: [] as Ms[], c: [] as Ms[] };
  const crashes = { m: new Set<string>(), c: new Set<string>() };
  // A long run stores per-crash outcomes only for its first trials, so track the fraction of trials that were
  // stored.
  let storedFraction = 0;
  for (const scored of rows) {
    const { row, scenario } = scored;
    storedFraction = Math.max(storedFraction, (row.trials?.outcomes.length ?? 0) / countRowTrials(scored));
    const names = (row.trials?.observed ?? scenario.trials).crashes;
    for (const [trial, letters] of (row.trials?.outcomes ?? []).entries())
      for (const [i, letter] of [...letters].entries())
        if (letter === 'm' || letter === 'c') {
          waitsByOutcome[letter].push(row.trials!.detection[trial]![i]!);
          crashes[letter].add(`${scenario.id} ${trial} ${names[trial]![i]}`);
        }
  }
  const restarted = crashes.m.size;
  const ended = crashes.c.size;
  if (storedFraction * unnoticed > 2 * (restarted + ended)) return { reason: 'watchers crashed', waits: [] };
  return restarted >= ended
    ? { reason: 'restarted first', waits: waitsByOutcome.m }
    : { reason: 'ended first', waits: waitsByOutcome.c };
}

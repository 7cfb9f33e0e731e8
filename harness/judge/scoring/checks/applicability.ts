/**
 * Decides where a shared threshold applies. One that the config file, `--threshold` or `run()` sets for a whole
 * run is skipped where it has nothing to measure, provided that it applies elsewhere in that run.
 */
import { getCrashedNode, getPartitionedLinks } from '../../../base/effects.ts';
import type { Threshold } from '../../../base/model/checks.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { PlannedTrials, TrialPlan } from '../../../base/model/trial-plan.ts';
import { isJudgedOnAssumedCrashes } from '../assumed-crashes/scenarios.ts';
import { requireMetric } from '../totals/metrics.ts';
import { doesThresholdApplyToRow, explainInapplicableSubject } from './checks.ts';
import { sampleTrialPlans } from './planned-sample.ts';

export type PlannedSubjects = PlannedTrials & Pick<PlannedScenario, 'candidates' | 'cluster'>;

/** Whether the threshold has something to measure for at least one configuration of the scenario. */
export function appliesToScenario(threshold: Threshold, planned: PlannedSubjects): boolean {
  const { candidates, cluster } = planned;
  const hasSubject = candidates.some(
    (candidate) =>
      candidate.modelOf === undefined &&
      doesThresholdApplyToRow(threshold, candidate) &&
      explainInapplicableSubject(threshold, { candidate, cluster }) === undefined,
  );
  return hasSubject && !lacksFaultsToMeasure(threshold, planned);
}

/**
 * Marks the shared thresholds of a scenario that scoring may skip.
 * @param appliesElsewhere whether another scenario or configuration of the run measures a threshold
 */
export function markSkippedThresholds(
  planned: PlannedScenario,
  appliesElsewhere: (threshold: PlannedScenario['checks']['thresholds'][number]) => boolean,
): PlannedScenario {
  const { checks, candidates, cluster } = planned;
  const thresholds = checks.thresholds.map((threshold) => {
    if (!threshold.shared || !appliesElsewhere(threshold)) return threshold;
    if (lacksFaultsToMeasure(threshold, planned))
      return { ...threshold, skipped: 'unless measured' as const };
    const hasOtherSubjects = candidates.some(
      (candidate) => explainInapplicableSubject(threshold, { candidate, cluster }) !== undefined,
    );
    return hasOtherSubjects ? { ...threshold, skipped: 'for other subjects' as const } : threshold;
  });
  return { ...planned, checks: { ...checks, thresholds } };
}

function lacksFaultsToMeasure(threshold: Threshold, planned: PlannedSubjects): boolean {
  if (isJudgedOnAssumedCrashes(planned, threshold)) return false;
  const { needs, ofWrites } = requireMetric(threshold.metric);
  const needed = needs?.(threshold).of;
  if (needed !== 'crashes' && needed !== 'restarts' && needed !== 'partitions') return false;
  const isMeasured = ({ effect, until }: TrialPlan['faultEvents'][number], { end }: TrialPlan): boolean => {
    // Any fault can interrupt writes.
    if (ofWrites) return true;
    if (needed === 'partitions') return getPartitionedLinks(effect).length > 0;
    return getCrashedNode(effect) !== undefined && (needed === 'crashes' || until < end);
  };
  return !sampleTrialPlans(planned).some((plan) => plan.faultEvents.some((event) => isMeasured(event, plan)));
}

import { showsOnlyLeadership } from '../../../harness/base/result/subject.ts';
import { lacksLivePeers, type ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { hasDetectionTimes } from '../../charts/tradeoff/data.ts';

/** Whether a group has more to show than the numbers that its headline states. */
export function needsChart(group: ScenarioGroup): boolean {
  if (lacksLivePeers(group)) return false;
  if (isUndetectedSystemRun(group) || showsOnlyLeadership(group.scenarios)) return false;
  return hasDetectionTimes(group) || group.configurations.length > 1;
}

/** Whether real systems missed every crash and had no false positives, so that neither axis has a value. */
function isUndetectedSystemRun({ scenarios, configurations }: ScenarioGroup): boolean {
  return (
    scenarios.every(({ cluster }) => cluster === 'real') &&
    configurations.every(
      ({ crashes, slowest, falsePositives }) => crashes > 0 && slowest === null && falsePositives === 0,
    )
  );
}

/** Divides the limits that are written `per cluster` among the links, so that all later steps work per link. */
import type { ScenarioChecks } from '../../base/model/checks.ts';
import type { ScenarioBody } from '../../base/model/scenario.ts';
import type { ScenarioIdentity } from '../../base/model/scenario-identity.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import type { Rate } from '../../base/util/rate.ts';
import { planRateUnit } from '../../judge/scoring/totals/rate-unit.ts';

/** A number of directed links, or the kind of subject that has no fixed number. */
type ClusterSize = number | 'a protocol or a system' | 'a trace';

interface LinkLimits {
  readonly thresholds: ScenarioChecks['thresholds'];
  readonly identity: Pick<ScenarioIdentity, 'budget' | 'rateUnit' | 'clusterLinks'>;
}

/** Counts the links of all nodes, including those that a sample leaves out. */
export function countDirectedLinks({ topology }: ScenarioBody): number {
  return topology.shape === 'star' ? topology.senders : topology.nodes * (topology.nodes - 1);
}

/** Converts a budget and thresholds that are written `per cluster` to limits per link. */
export function divideClusterLimitsAmongLinks(
  budget: Rate | undefined,
  written: ScenarioChecks['thresholds'],
  size: ClusterSize,
): LinkLimits {
  const thresholds = written.map((threshold) => {
    if (!threshold.clusterLinks) return threshold;
    const clusterLinks = requireLinkCount(size, threshold.where);
    return { ...threshold, value: threshold.value / clusterLinks, clusterLinks };
  });
  const unit = planRateUnit(budget, thresholds);
  if (!budget) {
    // Without a budget, the strictest threshold on the false-positive rate decides whether rates are shown
    // per cluster. A threshold on only some detectors or phases does not count.
    const [strictest] = thresholds
      .filter(({ metric, tags }) => metric === 'false_positive_rate' && Object.keys(tags).length === 0)
      .sort((a, b) => a.value - b.value);
    const clusterLinks = strictest?.clusterLinks;
    return { thresholds, identity: { ...unit, ...(clusterLinks && { clusterLinks }) } };
  }
  if (budget.scope !== 'cluster') return { thresholds, identity: { budget: budget.perHour, ...unit } };
  const clusterLinks = requireLinkCount(size, 'the budget');
  return { thresholds, identity: { budget: budget.perHour / clusterLinks, ...unit, clusterLinks } };
}

function requireLinkCount(size: ClusterSize, where: string): number {
  if (typeof size === 'number') return size;
  throw new FlatlineError(
    'conflicting-options',
    `\`per cluster\` needs a fixed number of links, which ${size} lacks`,
    {
      where,
      fix: 'give the limit per link: 1/day in a cluster of 20 links is 1/20d',
    },
  );
}

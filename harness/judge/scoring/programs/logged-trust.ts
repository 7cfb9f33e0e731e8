/** Tells a cluster whose nodes trust each other from one that never formed, and therefore suspects nobody. */
import { getCrashedNode, getPartitionedLinks } from '../../../base/effects.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import { linkName } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

export function buildNoLoggedTrustWarning(label: string): ResultWarning {
  return {
    id: 'no-logged-trust',
    message: `no log line of ${label} matched a \`trust\` pattern, so recovery cannot pass`,
    advice:
      'the patterns are wrong, the nodes never formed a cluster, or no fault was long enough for a suspicion (inspect the logs with --keep-logs)',
    candidate: label,
  };
}

/**
 * Whether the subject is a cluster, and none of its log lines matched a `trust` pattern. Such a line either
 * ends a suspicion, or is an opinion of a peer that was never suspected.
 */
export function lacksLoggedTrust({ plan, product, observations }: RecordedTrial): boolean {
  if (!asClusterSystem(plan.pattern) || product?.greetings) return false;
  const suspectedLinks = new Set<string>();
  for (const { link, opinions } of observations) {
    const states = (opinions[0] ?? []).map(({ state }) => state);
    const firstSuspicion = states.findIndex((state) => state !== 'trust');
    if (firstSuspicion === -1) continue;
    if (states.includes('trust', firstSuspicion)) return false;
    suspectedLinks.add(linkName(link));
  }
  return (product?.reported ?? []).every((link) => suspectedLinks.has(linkName(link)));
}

/**
 * Whether an expectation demands trust after a crash or a partition, from a cluster whose log never showed
 * trust. The absence of suspicions then proves no recovery.
 */
export function isRecoveryUnproven({ opinion, from }: Expectation, trial: RecordedTrial): boolean {
  const followsOutage = trial.plan.faultEvents.some(
    ({ effect, until }) =>
      until <= from && (getCrashedNode(effect) !== undefined || getPartitionedLinks(effect).length > 0),
  );
  return opinion === 'trust' && followsOutage && lacksLoggedTrust(trial);
}

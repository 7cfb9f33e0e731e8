/** Diagnoses a cluster that had a leader or an owner, but none after all its nodes had been down at once. */
import { getCrashedNode } from '../../../base/effects.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { type ClusterContext, type ClusterFinding, formatClusterTime } from './rule.ts';

export function diagnoseFailedBootstrap(
  context: ClusterContext,
  { at }: Symptom,
): ClusterFinding | undefined {
  const { history, stores } = context;
  const { nodes } = history.index.log;
  // The crash that left all nodes down must be the latest fault, because a later one could be the cause.
  const crash = history.index.faults.findLast(({ from }) => from < at);
  if (!crash || history.listActiveFaults(at).length > 0) return undefined;
  const down = history.listActiveFaults(crash.from).map(({ effect }) => getCrashedNode(effect));
  if (!nodes.every((node) => down.includes(node))) return undefined;
  const term = history.terms.findLast(({ from }) => from < at);
  if (!term || term.from > crash.from) return undefined;

  const role = stores.length > 0 ? 'owner' : 'leader';
  return {
    diagnosis: {
      rule: 'no-bootstrap',
      cause: `The cluster finds no ${role} after all its nodes have restarted.`,
      evidence: `${term.node} was the last ${role} before all nodes were down at ${formatClusterTime(context, crash.from)}. All had restarted by ${formatClusterTime(context, at)}, and none had become the ${role}.`,
      fix: `Let a restarted node try to become the ${role} without word from a running one, and let stored leases expire. If your cluster needs a manual bootstrap by design, accept this failure.`,
    },
    events: [term.began, crash.began, crash.ended],
    nodes,
  };
}

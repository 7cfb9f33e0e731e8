/** Diagnoses a leader or an owner that was still shutting down when its successor began. */
import { getCrashedNode, getCrashKind } from '../../../base/effects.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import type { Rivals } from './rivals.ts';
import { type ClusterContext, type ClusterFinding, formatClusterTime } from './rule.ts';

export function diagnoseShutdown(
  context: ClusterContext,
  { first, second, overlap }: Rivals,
): ClusterFinding | undefined {
  const { history, stores } = context;
  const shutdown = history
    .listActiveFaults(second.from)
    .find(({ effect }) => getCrashKind(effect) === 'stopped' && getCrashedNode(effect) === first.node);
  if (!shutdown) return undefined;
  const hasStore = stores.length > 0;
  return {
    diagnosis: {
      rule: 'leads-during-shutdown',
      cause: `${hasStore ? 'An owner' : 'A leader'} works on during its shutdown, beside its successor.`,
      evidence: `${first.node} was asked to shut down at ${formatClusterTime(context, shutdown.from)}. ${second.node} took over at ${formatClusterTime(context, second.from)}, and ${first.node} went on for another ${formatLength(overlap.until - overlap.from)}.`,
      fix: hasStore
        ? 'On SIGTERM, first finish or abandon the work, and keep renewing the lease meanwhile. Release it last.'
        : 'On SIGTERM, first finish or abandon the work, and keep sending heartbeats meanwhile. Hand over last.',
    },
    events: [first.began, shutdown.began, second.began, first.ended],
  };
}

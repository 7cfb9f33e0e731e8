/** Diagnoses a term with two leaders, an election in a minority, and nodes that name different leaders. */
import type { Symptom } from '../../../base/result/failure.ts';
import {
  type ClusterContext,
  type ClusterFinding,
  formatClusterTime,
  formatTraffic,
  listReachable,
  MIN_CONTACT_MESSAGES,
} from './rule.ts';

/** The log does not show votes, so the cause does not say which of them was wrong. */
export function diagnoseSharedTerm(
  context: ClusterContext,
  { node, peer, since, at }: Symptom,
): ClusterFinding {
  const first = context.history.findAnnouncement(peer, since);
  const second = context.history.findAnnouncement(node, at);
  const events = [first, second];
  if (second?.term === undefined || first?.term !== second.term) return { events };
  return {
    diagnosis: {
      rule: 'term-won-twice',
      cause: 'A node can win a term that another node has won.',
      evidence: `${node} announced term ${second.term} at ${formatClusterTime(context, at)}, as ${peer} had done before.`,
      fix:
        context.stores.length > 0
          ? 'Let the store raise the term with each new owner, and keep it through a restart.'
          : 'Check that a node votes once in a term, and saves its term and vote before it answers. A candidate must count each voter once, only for its present term, and needs more than half of all members.',
    },
    events,
  };
}

export function diagnoseMinorityElection(
  context: ClusterContext,
  { node, peer, since, at }: Symptom,
): ClusterFinding {
  const { history } = context;
  return {
    diagnosis: {
      rule: 'elected-without-majority',
      cause: 'A node becomes the leader without a majority.',
      evidence: `${node} announced itself at ${formatClusterTime(context, at)}, when its side had ${listReachable(context, node, at).length} of ${history.index.log.nodes.length} nodes. It had heard no majority since ${formatClusterTime(context, since)}.`,
      fix: 'Lead only with the votes of more than half of all members, including those that are down. Count the votes anew in each election.',
    },
    events: [history.findBarrier(node, peer, at)?.began, history.findAnnouncement(node, at)],
  };
}

export function diagnoseDisputedLeader(
  context: ClusterContext,
  { node, peer, since, at }: Symptom,
): ClusterFinding {
  const { history } = context;
  const view = history.findAnnouncement(node, at);
  const events = [view, history.findAnnouncement(peer, at)];
  const period = { from: since, until: at };
  if (!view || !history.findTerm(peer, period) || history.findTerm(view.leader, period)) return { events };
  const heard = history.findArrived([peer], [node], { from: since, until: history.end });
  if (!heard || heard.messages < MIN_CONTACT_MESSAGES) return { events };
  return {
    diagnosis: {
      rule: 'leader-ignored',
      cause: 'A node hears the leader, but its log still names another.',
      evidence: `${node} got ${formatTraffic(context, heard)} from ${peer} while ${peer} led, and last named ${view.leader}.`,
      fix: 'Update the known leader on each message of a current leader. If the node does, check that it logs the change in a line that `leads` matches.',
    },
    events,
  };
}

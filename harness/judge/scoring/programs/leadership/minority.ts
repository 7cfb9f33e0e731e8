/** Finds the periods in which the faults of a trial keep a running node from a majority. */
import { getCrashedNode, getPartitionedLinks, getStalledNode } from '../../../../base/effects.ts';
import type { NodeId } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import { mergeSpans, type TimeSpan } from '../../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';

/** The smallest cluster in which a leader needs a majority. The survivor of a pair has to take over alone. */
export const MIN_VOTERS = 3;

/** Returns the periods in which a node ran, and for certain could hear at most half of the voters. */
export function findMinoritySpans(trial: RecordedTrial, voters: readonly NodeId[], node: NodeId): TimeSpan[] {
  const faults = trial.faultRecords.map(({ faultEvent, began, ended }) => ({
    from: began[1],
    until: Math.min(ended[0], trial.end.end),
    effect: trial.plan.faultEvents[faultEvent]!.effect,
  }));
  const edges = [...new Set(faults.flatMap(({ from, until }) => [from, until]))].sort((a, b) => a - b);
  const spans = edges.slice(1).map((until, i) => ({ from: edges[i]!, until }));
  return mergeSpans(
    spans.filter(({ from: at }) => {
      const effects = faults
        .filter(({ from, until }) => from <= at && at < until)
        .map(({ effect }) => effect);
      return runsInMinority(node, voters, effects);
    }),
  );
}

function runsInMinority(node: NodeId, voters: readonly NodeId[], effects: readonly FaultEffect[]): boolean {
  const stopped = effects.map((effect) => getCrashedNode(effect) ?? getStalledNode(effect));
  // A stopped node does not count as cut off, because on waking it may read votes from before its freeze.
  if (stopped.includes(node)) return false;
  const running = voters.filter((voter) => !stopped.includes(voter));
  const cut = effects.flatMap((effect) => getPartitionedLinks(effect));
  // The set grows while it is read, because a node can relay votes.
  const heard = new Set([node]);
  for (const receiver of heard) {
    const unheard = new Set(cut.filter(({ to }) => to === receiver).map(({ from }) => from));
    for (const sender of running) if (!unheard.has(sender)) heard.add(sender);
  }
  return 2 * heard.size <= voters.length;
}

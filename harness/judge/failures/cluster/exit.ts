/** Diagnoses a node of a cluster whose process ended on its own. */
import type { EventOfKind } from '../../../base/event-log.ts';
import { formatLength } from '../../scoring/trial-wording.ts';
import type { EventLogIndex } from '../log-index.ts';
import { listFaultNodes } from '../timeline/fault-text.ts';
import { type ClusterContext, type ClusterFinding, formatClusterTime } from './rule.ts';

/** Returns the first exit that no fault has caused. */
export function findUnexpectedExit(index: EventLogIndex): EventOfKind<'exited'> | undefined {
  return index.list('exited').find(({ reason }) => reason !== undefined);
}

export function diagnoseExit(context: ClusterContext): ClusterFinding | undefined {
  const { index } = context.history;
  const exit = findUnexpectedExit(index);
  const error = index.list('uncaught-error', exit?.node).at(exit ? -1 : 0);
  const call = { site: error?.site, skipsTransport: true } as const;
  if (!exit) return error && { events: [error], call };
  const { node, at, reason } = exit;
  const fault = index.faults.findLast(({ from }) => from <= at);
  const time = formatClusterTime(context, at);
  const headline = error
    ? `${node} crashed at ${time}: ${error.message}`
    : `${node} exited at ${time} (${reason})`;
  // Before the first fault, the cause is in the command or the settings, and the error quotes the node's output.
  if (!fault) return { events: [error, exit], call };
  const change = fault.ended && fault.until <= at ? fault.ended : fault.began;
  const struck = listFaultNodes(fault.effect);
  const name = struck.length === 1 ? `${fault.name} of ${struck[0]}` : fault.name;
  return {
    headline,
    diagnosis: {
      rule: 'process-exited',
      cause: error ? 'A node threw an error that nothing handled.' : 'A node’s process exited on its own.',
      evidence: `${node} ended with ${reason}, ${formatLength(at - change.at)} after the ${change === fault.began ? 'start' : 'end'} of a fault (${name}).`,
      fix: 'Handle the error that the node’s last lines name, and carry on: in a cluster, peers and stores become unreachable and return.',
    },
    events: [change, error, exit],
    call,
  };
}

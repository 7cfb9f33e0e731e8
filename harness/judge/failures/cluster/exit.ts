/** Diagnoses a node of a cluster whose process ended on its own. */
import type { EventOfKind } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import type { EventLogIndex } from '../log-index.ts';
import { listFaultNodes } from '../timeline/fault-text.ts';
import { type ClusterContext, type ClusterFinding, formatClusterTime } from './rule.ts';

/** A line that is older has nothing to do with an exit. A judgement call. */
const MAX_LAST_WORDS_MS: Ms = 3000;
/** What names an error, from the most to the least certain: the head of a stack trace, a keyword, any line. */
const ERROR_LINES = [/^[\w.$]*(?:Error|Exception)\b|^panic:/, /error|fatal|panic/i, /\S/];
/** The frames of a stack, and what Node.js prints after them. */
const TRACE_LINE = /^\s*(?:at |Node\.js v\d)/;

const DECLARE_EXIT =
  'If a worker is meant to exit when it loses its lease, add `exitsOnSuspicion: true` next to its `command`: flatline then restarts it, as a supervisor would.';
const HANDLED_ERROR =
  'the error that the node’s last lines name, and carry on: in a cluster, peers and stores become unreachable and return.';

/** Returns the first exit that no fault has caused. */
export function findUnexpectedExit(index: EventLogIndex): EventOfKind<'exited'> | undefined {
  return index.list('exited').find(({ reason }) => reason !== undefined);
}

function findErrorLine(
  index: EventLogIndex,
  { node, at }: EventOfKind<'exited'>,
): EventOfKind<'log'> | undefined {
  const lines = index
    .list('log', node, { after: at - MAX_LAST_WORDS_MS, until: at + index.sameMoment })
    .filter(({ text }) => !TRACE_LINE.test(text));
  return ERROR_LINES.map((pattern) => lines.findLast(({ text }) => pattern.test(text))).find(Boolean);
}

function mayHaveLostLease({ history, stores }: ClusterContext, { node, at }: EventOfKind<'exited'>): boolean {
  const startedAt = history.findStart(node, at)?.at ?? -Infinity;
  return stores.length > 0 && history.findTerm(node, { from: startedAt, until: at }) !== undefined;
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
  const line = error ? undefined : findErrorLine(index, exit);
  const crashReason = error?.message ?? (line ? `${reason}: ${line.text}` : `${reason}`);
  // Before the first fault, the cause is in the command or the settings, and the error quotes the node's output.
  if (!fault) return { events: [error, line, exit], call, crashReason };
  const change = fault.ended && fault.until <= at ? fault.ended : fault.began;
  const struck = listFaultNodes(fault.effect);
  const name = struck.length === 1 ? `${fault.name} of ${struck[0]}` : fault.name;
  return {
    headline,
    diagnosis: {
      rule: 'process-exited',
      cause: error ? 'A node threw an error that nothing handled.' : 'A node’s process exited on its own.',
      evidence: `${node} ended with ${reason}, ${formatLength(at - change.at)} after the ${change === fault.began ? 'start' : 'end'} of a fault (${name}).${line ? ` It had logged: ${line.text}` : ''}`,
      fix: mayHaveLostLease(context, exit)
        ? `${DECLARE_EXIT} Otherwise, handle ${HANDLED_ERROR}`
        : `Handle ${HANDLED_ERROR}`,
    },
    events: [change, error, line, exit],
    call,
    crashReason,
  };
}

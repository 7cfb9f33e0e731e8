/** How diagnoses and timelines name times, nodes and connections. */
import type { EventLog } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';

/** Formats a time of a trial, counted from the end of the warm-up, as in `11.306 s`. */
export function formatTrialTime(time: Ms, { warmup }: Pick<EventLog, 'warmup'>): string {
  return `${((time - warmup) / 1000).toFixed(3).replace(/^-(?=0\.000)/, '')} s`;
}

export function formatLength(length: Ms): string {
  return formatDurationSpaced(Math.round(length));
}

/** Returns `the server` or `the client`, or a numbered name such as `client2`. */
export function nameNode(node: NodeId): string {
  return node === 'server' || node === 'client' ? `the ${node}` : node;
}

/** Like `nameNode`, at the start of a sentence. */
export function nameNodeFirst(node: NodeId): string {
  return nameNode(node).replace(/^the /, 'The ');
}

export function nameConnection(connection: number | undefined): string {
  return connection === undefined ? 'the connection' : `connection #${connection}`;
}

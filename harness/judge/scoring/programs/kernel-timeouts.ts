/** Says when the kernel, and not the program, detected that a connection had gone silent. */
import type { EventOfKind, KernelTimeLimit, TrialEvent } from '../../../base/event-log.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import { getNodeRole } from '../../../base/watching.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { formatTrialTime, nameConnection, nameNode } from './trial-wording.ts';

/**
 * A call of `down()` whose connection is unknown is the reaction to a socket's error if it comes this soon
 * after it. A judgement call.
 */
const MAX_REACTION_TIME_MS: Ms = 1000;

const WORDING: Readonly<Record<KernelTimeLimit, { readonly name: string; readonly advice: string }>> = {
  keepalive: {
    name: 'TCP keepalive',
    advice: 'that is enough on a direct path, but a proxy or the kernel of a frozen peer answers its probes',
  },
  retransmission: {
    name: 'retransmission limit',
    advice: 'that takes about 15 minutes on Linux, so give the heartbeat a timeout if that is too long',
  },
  unknown: {
    name: 'TCP keepalive or retransmission limit',
    advice: 'neither notices a frozen peer, and --simulate says which of the two it was',
  },
};

/** Returns a warning for the first connection that a watcher gave up only because its kernel did. */
export function warnOfKernelTimeout({ plan, product }: RecordedTrial): ResultWarning | undefined {
  const { watchers } = requireConnectionSystem(plan.pattern);
  const events = product?.events ?? [];
  for (const event of events) {
    if (event.kind !== 'socket-error' || !event.limit) continue;
    if (!watchers.includes(getNodeRole(event.node)) || !causedDown(event, events)) continue;
    const { name, advice } = WORDING[event.limit];
    const time = formatTrialTime(event.at, plan.scenario);
    return {
      id: 'kernel-timeout',
      message: `the kernel's ${name}, not ${nameNode(event.node)}, detected the silence of ${nameConnection(event.connection)} at ${time}`,
      advice,
    };
  }
  return undefined;
}

function causedDown(error: EventOfKind<'socket-error'>, events: readonly TrialEvent[]): boolean {
  return events.some(
    (event) =>
      event.kind === 'down' &&
      event.node === error.node &&
      event.at >= error.at &&
      (event.connection === undefined
        ? event.at <= error.at + MAX_REACTION_TIME_MS
        : event.connection === error.connection),
  );
}

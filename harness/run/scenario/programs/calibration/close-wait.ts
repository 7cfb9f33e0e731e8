/**
 * Finds out whether an observed client waits for its close event after it has called `close()`. Its handlers do
 * not show that, because many libraries leave one that does nothing. So two trials differ only in when that
 * event comes.
 */
import type { EventLog } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionSetup } from '../../../../base/model/connection.ts';
import type { CalibrationPhases } from './trials.ts';

/** How long Chromium and ws wait for the answer to a close frame. */
const CLOSING_TIMES_MS = { page: 60_000, node: 30_000 } as const;
/** Separates what `close()` causes from what the close event causes. */
const MARGIN_MS: Ms = 1000;
/** Beside a longer silence, the wait is not worth a trial. A judgement call. */
const MAX_PROMISE_MS: Ms = 600_000;
/** The lengths of the phases, in intervals plus timeouts. */
const PHASE_LENGTHS = { healthy: 1.13, untilClose: 2 } as const;

type Simulate = (phases: CalibrationPhases) => Promise<EventLog>;

/** @param promise the silence after which the client should give up */
export async function waitsForCloseEvent(
  { observed, environment, transport }: ConnectionSetup,
  promise: Ms,
  simulate: Simulate,
): Promise<boolean> {
  if (!observed?.includes('client') || transport === 'event-stream' || promise > MAX_PROMISE_MS) return false;
  const closingTime = CLOSING_TIMES_MS[environment === 'browser' ? 'page' : 'node'];
  const healthy = PHASE_LENGTHS.healthy * promise;
  const listPhases = (silence: Ms): CalibrationPhases => [
    { name: 'healthy', for: writeLength(healthy) },
    { name: 'silent', for: writeLength(silence), faults: [{ fault: 'partition', kind: 'drop' }] },
  ];

  const untilClose = PHASE_LENGTHS.untilClose * promise;
  const unanswered = await simulate(listPhases(untilClose + closingTime));
  const closedAt = unanswered.events.find(
    (event) => event.kind === 'sent' && event.node !== 'server' && event.label === 'close frame',
  )?.at;
  if (closedAt === undefined || closedAt < healthy || closedAt > healthy + untilClose) return false;
  const connectsWhileClosing = ({ events }: EventLog): boolean =>
    events.some(
      (event) =>
        event.kind === 'connect' &&
        event.peer !== event.node &&
        event.at > closedAt - MARGIN_MS &&
        event.at < closedAt + closingTime - MARGIN_MS,
    );
  if (connectsWhileClosing(unanswered)) return false;

  const cutShort = await simulate([
    ...listPhases(closedAt - healthy + MARGIN_MS),
    {
      name: 'reset',
      for: writeLength(closingTime),
      faults: [{ fault: 'reset', for: writeLength(MARGIN_MS) }],
    },
  ]);
  return connectsWhileClosing(cutShort);
}

function writeLength(length: Ms): string {
  return `${Math.ceil(length)}ms`;
}

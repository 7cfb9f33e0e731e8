/**
 * Aims faults as well as a live run can. Its timing does not repeat, so it cannot hit the gap between two
 * packets. But the relays can count messages, and strike in the middle of one.
 */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ConnectionEnding } from '../../../base/model/fault.ts';
import type { AimTarget } from '../../../base/model/scenario.ts';
import type { ChaosFault, TrialPlan } from '../../../base/model/trial-plan.ts';
import { getSettlingTime } from '../../../base/programs/aim-times.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import { buildCloseFault, buildLinkFault, buildRestartFault } from './aims.ts';
import { isCallTarget } from './call-aims.ts';
import { countLiveCallTrials, listLiveCallFaults } from './live-call-aims.ts';

// The following numbers are judgement calls.
/** Silence is left out, because a library may take minutes to give a silent handshake up. */
const ENDINGS = ['reset', 'close'] as const;
/** A request, its answer, and what follows. */
const STRUCK_MESSAGES = 3;
/** A fault waits for its message for one promise, and the client gets the rest of this to reconnect. */
const ROUND_PROMISES = 1.25;
/** A fault waits this long for the first message of a new process, which may be slow to load. */
const START_PROMISES = 6;

/** Before close() is called, the client is connected, hangs in a handshake, or waits to retry. */
const CLOSE_PRELUDES: readonly ((client: NodeId, at: Ms, length: Ms) => ChaosFault[])[] = [
  () => [],
  (client, at, length) => [
    buildLinkFault(client, 'hang', at, length),
    buildLinkFault(client, 'reset', at + 1),
  ],
  (client, at, length) => [{ ...buildLinkFault(client, 'partition', at, length), kind: 'refuse' }],
];

export function countLiveTrials(target: AimTarget): number {
  if (isCallTarget(target)) return countLiveCallTrials(target);
  return { handshake: ENDINGS.length, heartbeat: 1, reconnect: 1, close: CLOSE_PRELUDES.length }[target];
}

/** Returns the time by which every fault has ended. */
export function getLiveAimWindow(promise: Ms): Ms {
  return getSettlingTime(promise) + ENDINGS.length * STRUCK_MESSAGES * ROUND_PROMISES * promise;
}

export function listLiveFaults(target: AimTarget, plan: TrialPlan): ChaosFault[] {
  if (isCallTarget(target)) return listLiveCallFaults(target, plan);
  const { pattern, nodes, trialIndex, repetition = trialIndex } = plan;
  const promise = getPromise(requireConnectionSystem(pattern));
  const client = nodes.find(({ id }) => id !== 'server')!.id;
  const from = getSettlingTime(promise);
  const truncate = (at: Ms, ending: ConnectionEnding, skip: number): ChaosFault => ({
    ...buildLinkFault(client, 'truncate', at, promise),
    ending,
    skip,
  });
  if (target === 'close') {
    const prelude = CLOSE_PRELUDES[repetition % CLOSE_PRELUDES.length]!;
    return [...prelude(client, from, 2 * promise), buildCloseFault(client, from + promise)];
  }
  // A second restart would revive a client that has given up, so each ending has a trial of its own.
  if (target === 'handshake') {
    // The client stays down until the server has stopped sending on the old connection.
    const restart = { ...buildRestartFault(client, from), for: promise };
    const strike = truncate(from + promise, ENDINGS[repetition % ENDINGS.length]!, 0);
    return [{ ...strike, for: START_PROMISES * promise }, restart];
  }
  const strikes = ENDINGS.flatMap((ending) =>
    Array.from({ length: STRUCK_MESSAGES }, (_, skip) => ({ ending, skip })),
  );
  return strikes.flatMap(({ ending, skip }, round) => {
    const at = from + round * ROUND_PROMISES * promise;
    const prelude = target === 'reconnect' ? [buildLinkFault(client, 'reset', at)] : [];
    return [truncate(at, ending, skip), ...prelude];
  });
}

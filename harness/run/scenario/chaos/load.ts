/**
 * Draws the application's messages and a slow link for some trials of a connection system. They are added to
 * the other faults of a trial, because they break nothing on their own, and matter when a fault meets them.
 */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ChaosFault } from '../../../base/model/trial-plan.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { type ChaosSpace, drawChaosFault, drawLogUniform, pickAtRandom } from './draw.ts';

/** The share of trials with load. The rules on leaks see less while there is traffic. A judgement call. */
const LOADED_SHARE = 0.3;
/** The size that the built-in scenarios promise not to exceed. */
const LARGE_MESSAGE_BYTES = 1000;
/** The larger bursts exceed the send buffer of a simulated socket, and so cause backpressure. */
const BURSTS = [30, 300, 600];
/** The faults in which a process takes no orders. */
const INTERRUPTING_KINDS: readonly string[] = ['crash', 'pause', 'stall'];

/**
 * Returns the faults of a trial with its load, in the order of their start.
 * @param space with those kinds of load that may be drawn
 */
export function addDrawnLoad(faults: readonly ChaosFault[], space: ChaosSpace, random: Rng): ChaosFault[] {
  const { kinds, interval, window, instrumented } = space;
  if (kinds.length === 0 || (faults.length > 0 && random.float() >= LOADED_SHARE)) return [...faults];
  const { from: sender, to: receiver } = pickAtRandom(space.links, random);
  // The backlog builds up shortly before one of the faults.
  const struckAt = faults.length > 0 ? pickAtRandom(faults, random).at : interval;
  const slowAt = Math.max(1, Math.floor(struckAt - drawLogUniform(interval / 20, interval, random)));
  const slowLink = drawChaosFault('bandwidth', Math.min(struckAt, window - 1), space, random);
  const slowFor = Math.max(1, Math.min(slowLink.at + slowLink.for!, findCalm(faults)) - slowAt);
  const load: ChaosFault[] = [];
  if (kinds.includes('bandwidth'))
    load.push({ ...slowLink, at: slowAt, for: slowFor, from: sender, to: receiver, ways: 'one' });
  if (kinds.includes('traffic') && instrumented.includes(sender)) {
    const steady = { ...drawChaosFault('traffic', 0, space, random), node: sender, for: slowAt + slowFor };
    const burst = {
      fault: 'traffic',
      at: slowAt + 1,
      for: 1,
      node: sender,
      bytes: LARGE_MESSAGE_BYTES,
      burst: pickAtRandom(BURSTS, random),
    };
    load.push(...[steady, burst].flatMap((traffic) => endBeforeInterruption(traffic, sender, faults)));
  }
  return [...load, ...faults].sort((a, b) => a.at - b.at);
}

/**
 * Returns when the last fault ends, or Infinity if there is none. A slow link that lasted longer would hide the
 * reconnect from the rule on stability, which judges only what opens afterwards.
 */
function findCalm(faults: readonly ChaosFault[]): Ms {
  const ends = faults.map(({ fault, at, for: length = 0 }) => (fault === 'reset' ? at : at + length));
  return ends.length > 0 ? Math.max(...ends) : Infinity;
}

/** Returns no traffic if its sender is interrupted at its start. */
function endBeforeInterruption(
  traffic: ChaosFault & { readonly for: Ms },
  sender: NodeId,
  faults: readonly ChaosFault[],
): ChaosFault[] {
  const next = faults.find(
    ({ fault, node, at, for: length = Infinity }) =>
      INTERRUPTING_KINDS.includes(fault) && node === sender && at + length >= traffic.at,
  );
  const length = Math.min(traffic.for, (next?.at ?? Infinity) - 1 - traffic.at);
  return length >= 1 ? [{ ...traffic, for: length }] : [];
}

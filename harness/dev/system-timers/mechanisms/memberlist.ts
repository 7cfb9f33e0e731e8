/**
 * Every member of a memberlist cluster probes the others in an order that it shuffles for each round (state.go).
 * A failed probe starts or confirms a suspicion (suspicion.go). Gossip takes only the delay of the link here.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { Rng } from '../../../base/stats/random.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';
import type { Timer, World } from '../world.ts';

function startProbes(world: World, interval: Ms, multiplier: number, nodes: number): void {
  const { observer: others, now, between, suspect } = world;
  const shortest = multiplier * Math.max(1, Math.log10(nodes)) * interval;
  const longest = 6 * shortest;
  const expected = multiplier - 2 <= nodes - 2 ? multiplier - 2 : 0;
  let suspicion: { since: Ms; accusers: Set<number>; timer?: Timer } | undefined;

  const accuse = (member: number): void => {
    suspicion ??= { since: now(), accusers: new Set() };
    suspicion.accusers.add(member);
    const confirmed = expected < 1 ? 1 : Math.log(suspicion.accusers.size) / Math.log(expected + 1);
    const timeout = Math.max(shortest, longest - confirmed * (longest - shortest));
    suspicion.timer?.cancel();
    suspicion.timer = others.after(Math.max(0, suspicion.since + timeout - now()), suspect);
    // A refutation answers only the suspicion that caused it.
    const refuted = suspicion;
    sendPing(world, () => {
      refuted.timer?.cancel();
      if (suspicion === refuted) suspicion = undefined;
    });
  };

  // The model's worst case is a p99.9, so the order of probes is never drawn from the extremes.
  const order = new Rng(Math.floor(between(0, 2 ** 31)));
  const drawPosition = (): number => Math.floor(order.float() * (nodes - 1));
  for (let member = 1; member < nodes; member++) {
    let position = drawPosition();
    let positionOfPeer = drawPosition();
    others.every(interval, () => {
      if (position === positionOfPeer) {
        const failure = others.after(interval, () => accuse(member));
        sendPing(world, failure.cancel);
      }
      position = (position + 1) % (nodes - 1);
      if (position === 0) positionOfPeer = drawPosition();
    });
  }
}

export default [
  {
    models: ['memberlist', 'memberlist:wan', 'memberlist:local'],
    otherNodes: 6,
    start: (world, values, nodes) =>
      startProbes(world, values['ProbeInterval']!, values['SuspicionMult']!, nodes),
  },
  {
    models: ['consul', 'consul:wan', 'consul:dev'],
    otherNodes: 20,
    start: (world, values, nodes) =>
      startProbes(world, values['probe_interval']!, values['suspicion_mult']!, nodes),
  },
] satisfies SystemTimers[];

/** Simulates a trial in which each node that has peers runs a user's observer. */

import type { WallClock } from '../../../base/detector-clock.ts';
import type { ObserverConfiguration } from '../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { Rng } from '../../../base/stats/random.ts';
import { getStreamName } from '../../../base/stream-name.ts';
import { messageWithSourceLocation } from '../../../base/util/error-place.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import { DetectorRefusal } from '../../../candidates/monitors/refusal.ts';
import type { ObserverOutput, RunningObserver } from '../../../candidates/observers/host.ts';
import { ObserverStore } from '../../../candidates/observers/store.ts';
import {
  hostTurns,
  VirtualObserver,
  type VirtualSurroundings,
} from '../../../candidates/observers/virtual-observer.ts';
import { drawTimeOfDay } from '../../../candidates/replay/drawn-context.ts';
import type { PatternNode } from '../../../catalogue/patterns/define.ts';
import { buildNodeClock, buildWallClock } from '../../../trace/clocks.ts';
import type { RecordedTrial, TrialEnd } from '../../../trace/trace.ts';
import { createObserverPattern } from '../observer-pattern.ts';
import { planObserverRoles } from '../observer-role.ts';
import { simulatePatternTrial } from './pattern-trial.ts';
import type { SimulationControl } from './run-events.ts';

/** @param oldObservers observers with a past, which take the place of each node's first life */
export async function simulateObserverTrial(
  plan: TrialPlan,
  configuration: ObserverConfiguration,
  control: SimulationControl,
  oldObservers?: ReadonlyMap<NodeId, VirtualObserver>,
): Promise<RecordedTrial> {
  const { label, name, file, params } = configuration;
  const { scenario, seed, faultEvents, trialIndex, repetition = trialIndex } = plan;
  const { interval, roundTrip } = scenario.heartbeat;
  const subject = { definition: await loadDetector({ detector: name, file }), params, interval, roundTrip };
  const nodes = plan.nodes.map(({ id }) => id);
  const roles = planObserverRoles(plan, configuration);
  const stores = new Map<NodeId, ObserverStore>();
  const failures: { readonly node: NodeId; readonly error: unknown }[] = [];
  const start = (node: PatternNode, output: ObserverOutput): RunningObserver => {
    const id = nodes[node.self]!;
    const random = new Rng(seed, getStreamName(scenario), 'observer', repetition, id, node.incarnation);
    const surroundings: VirtualSurroundings = {
      ...output,
      wall: buildWallClock(faultEvents, id, buildNodeClock(faultEvents, id)),
      random: () => random.float(),
      fail: (error) => void failures.push({ node: id, error }),
    };
    const old = node.incarnation === 0 ? oldObservers?.get(id) : undefined;
    if (old) return resumeOnNode(old, node, surroundings);
    const options = {
      peers: roles.get(id)!.peers,
      store: stores.getOrInsertComputed(id, () => new ObserverStore()),
      timeOfDay: drawTimeOfDay(plan),
      earlyTimers: scenario.simulated.earlyTimers,
    };
    const observer = new VirtualObserver(subject, options, surroundings);
    observer.start(node.now());
    return attachToNode(observer, node, 0);
  };
  const pattern = createObserverPattern({ configuration, nodes, getRole: (id) => roles.get(id)!, start });
  const trial = await simulatePatternTrial(plan, pattern, params, { ...control, host: hostTurns });
  const refusal = failures.find(({ error }) => error instanceof DetectorRefusal)?.error;
  if (refusal) throw (refusal as DetectorRefusal).about(label, file);
  const detectorFailures: TrialEnd['detectorFailures'] = failures.map(({ node, error }) => ({
    candidate: label,
    node,
    peer: 'its peers',
    message: messageWithSourceLocation(error),
  }));
  return { ...trial, end: { ...trial.end, detectorFailures } };
}

/** @param uptime how far the observer's clock is ahead of its node's */
function attachToNode(observer: VirtualObserver, node: PatternNode, uptime: Ms): RunningObserver {
  // All timers share one of the node. With a lag drawn for each, they could overtake one another.
  let armedFor: Ms = Number.POSITIVE_INFINITY;
  const arm = (): void => {
    if (observer.nextExpiry >= armedFor) return;
    armedFor = observer.nextExpiry;
    alarm.set(Math.max(0, armedFor - uptime - node.now()));
  };
  const alarm = node.timer(() => {
    // The queue rounds to microseconds.
    observer.fireDue(Math.max(uptime + node.now(), armedFor));
    armedFor = Number.POSITIVE_INFINITY;
    arm();
  });
  arm();
  return {
    heartbeat(peer, heartbeat) {
      observer.heartbeat(uptime + node.now(), peer, heartbeat);
      arm();
    },
    reply(peer, id) {
      observer.reply(uptime + node.now(), peer, id);
      arm();
    },
  };
}

/** Lets an observer go on in a new trial, as if that followed its past without a break. */
function resumeOnNode(
  observer: VirtualObserver,
  node: PatternNode,
  surroundings: VirtualSurroundings,
): RunningObserver {
  const uptime = observer.timers.now - node.now();
  observer.surroundings = {
    ...surroundings,
    wall: surroundings.wall && shiftWallClock(surroundings.wall, uptime),
  };
  for (const [peer, opinion] of observer.opinions) surroundings.think(peer, opinion);
  const attached = attachToNode(observer, node, uptime);
  return {
    ...attached,
    // A peer that seemed to restart would get a new instance of a monitor, and so lose its past.
    heartbeat(peer, { delay }) {
      const seq = Math.round((uptime + node.now() - delay) / node.interval);
      attached.heartbeat(peer, { seq, incarnation: 0, delay });
    },
  };
}

function shiftWallClock(wall: WallClock, uptime: Ms): WallClock {
  return {
    read: (at) => uptime + wall.read(at - uptime),
    reached: (reading, since) => uptime + wall.reached(reading - uptime, since - uptime),
  };
}

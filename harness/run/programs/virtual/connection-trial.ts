/** Runs one trial of a connection system in virtual time. */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { getPromise } from '../../../base/subject.ts';
import type { EndRecorder } from '../connection/end-recorder.ts';
import { type ClientLinks, mustTellClientsApart, unknownClientError } from '../connection/peers.ts';
import { waitUntilReady } from '../connection/startup.ts';
import { getTestedSystem } from '../connection/tested-system.ts';
import type { VirtualTrialOutcome } from './channel.ts';
import { VirtualCluster } from './cluster.ts';
import { VirtualEnd } from './connection-end.ts';
import { ResourceGuard } from './resource-guard.ts';
import { RunawayGuard } from './runaway-guard.ts';
import type { ProgramSimulation } from './simulation.ts';
import type { VirtualTrialClock } from './trial-clock.ts';

/** Bounds the size of the summary. */
const MAX_SAMPLES = 32;

export async function runVirtualConnectionTrial(
  simulation: ProgramSimulation,
  onBegin?: (clock: VirtualTrialClock, ends: readonly EndRecorder[]) => void,
): Promise<VirtualTrialOutcome> {
  const { plan, queue } = simulation;
  const links = createClientLinks(simulation);
  const guard = new RunawayGuard(simulation);
  const resources = new ResourceGuard(simulation);
  const ends = plan.nodes.map(({ id }) => new VirtualEnd(id, simulation, links, guard));
  for (const end of ends) simulation.defer(() => end.close());
  for (const end of ends) await end.start();

  const startupClock = { now: () => queue.now(), sleep: (length: Ms) => simulation.sleep(length) };
  const reason = await waitUntilReady(ends, plan, startupClock);
  if (reason !== undefined) return { how: 'skipped', reason };

  const clock = simulation.begin();
  resources.begin();
  guard.watchTimers(ends.map(({ machine }) => machine));
  for (const end of ends) end.go(clock);
  onBegin?.(
    clock,
    ends.map(({ recorder }) => recorder),
  );
  // The timers of a client at that moment show whether it would ever have sent a heartbeat again.
  ends.find(({ recorder }) => recorder.role === 'server')!.onSilentPeerDropped = () => {
    for (const end of ends) if (end.recorder.role === 'client') end.recordCounts();
  };
  for (const time of listSampleTimes(plan)) {
    clock.at(time, () => {
      for (const end of ends) end.recordCounts();
      guard.recordMessages(sumBy(ends, ({ machine }) => machine.host.traffic.writes));
    });
  }
  const nodes = new Map(ends.map((end) => [end.recorder.node, end]));
  await simulation.injectFaults(new VirtualCluster(simulation, nodes));
  const opening = ends.flatMap(({ recorder }) => recorder.opening);
  return { how: 'complete', ...(opening.length > 0 && { opening }) };
}

/** Returns when to count timers and traffic: evenly over the trial, and just before its first fault. */
function listSampleTimes(plan: TrialPlan): Ms[] {
  const period = Math.ceil(Math.max(getPromise(getTestedSystem(plan)), plan.end / MAX_SAMPLES));
  const even = Array.from({ length: Math.ceil(plan.end / period) - 1 }, (_, i) => (i + 1) * period);
  return [...even, ...plan.faultEvents.slice(0, 1).map(({ from }) => Math.max(0, from - 1))];
}

function createClientLinks({ plan, network }: ProgramSimulation): ClientLinks {
  const clients = plan.nodes.map(({ id }) => id).filter((id) => id !== 'server');
  const mustTellApart = mustTellClientsApart(plan);
  return {
    identifyClient(remotePort): NodeId {
      if (!mustTellApart) return clients[0]!;
      const owner = remotePort === undefined ? undefined : network.findPortOwner(remotePort)?.name;
      if (owner === undefined || owner === 'server') throw unknownClientError(remotePort);
      return owner;
    },
    acceptsWhileSilent: () => false,
  };
}

/** Runs one trial of a connection system in virtual time. */

import type { Ms, NodeId } from '../../../base/model.ts';
import { type ClientLinks, mustTellClientsApart, unknownClientError } from '../connection/peers.ts';
import { waitUntilReady } from '../connection/startup.ts';
import type { VirtualTrialOutcome } from './channel.ts';
import { VirtualCluster } from './cluster.ts';
import { VirtualEnd } from './connection-end.ts';
import type { ProgramSimulation } from './simulation.ts';

export async function runVirtualConnectionTrial(simulation: ProgramSimulation): Promise<VirtualTrialOutcome> {
  const { plan, queue } = simulation;
  const links = createClientLinks(simulation);
  const ends = plan.nodes.map(({ id }) => new VirtualEnd(id, simulation, links));
  for (const end of ends) simulation.defer(() => end.close());
  for (const end of ends) await end.start();

  const recorders = ends.map(({ recorder }) => recorder);
  const startupClock = { now: () => queue.now(), sleep: (length: Ms) => simulation.sleep(length) };
  const reason = await waitUntilReady(recorders, plan, startupClock);
  if (reason !== undefined) return { how: 'skipped', reason };

  const clock = simulation.begin();
  for (const end of ends) end.go(clock);
  const nodes = new Map(ends.map((end) => [end.recorder.node, end]));
  await simulation.injectFaults(new VirtualCluster(simulation, nodes));
  return { how: 'complete' };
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

/** Assembles a simulated cluster whose observers ping their peers. */
import { type Link, linkName, type NodeId, reverseLink } from '../../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../../base/model/trial-plan.ts';
import { sumBy } from '../../../../base/stats/arrays.ts';
import { MessageLog } from '../../../../trace/message-log.ts';
import { isSelfCheckedTrial } from '../../../../trace/trial.ts';
import type { TrialRecorder } from '../../../../trace/trial-recorder.ts';
import { SimulatedCluster } from '../cluster.ts';
import { findIndependentSenders } from '../independent.ts';
import type { SimulatedLink } from '../link.ts';
import { SimulatedNetwork } from '../network.ts';
import { type AssembledCluster, ClusterParts } from '../parts.ts';
import { Leg, Pinger, type RoundTripMessage, SimulatedRoundTripNode } from './pinger.ts';

export function assembleRoundTripCluster(plan: TrialPlan, recorder: TrialRecorder): AssembledCluster {
  const { interval, bytes } = plan.scenario.heartbeat;
  const parts = new ClusterParts(plan, findIndependentPeers(plan));
  const ids = plan.nodes.map(({ id }) => id);
  const members = new Map(
    plan.nodes.map(({ id, offset }, index) => {
      const environment = { queue: parts.getQueue(id), interval, wait: parts.host.wait };
      return [id, { node: new SimulatedRoundTripNode(environment, id, parts.getTiming(id)), offset, index }];
    }),
  );
  const nodes = new Map([...members].map(([id, { node }]) => [id, node]));
  // Both directions use the queue of the peer, if it has one.
  const getQueue = ({ from, to }: Link) => parts.senderQueues.get(from) ?? parts.getQueue(to);
  const network = new SimulatedNetwork(plan, (link): SimulatedLink => {
    const receiver = nodes.get(link.to)!;
    const carrier = parts.createCarrier(link, getQueue(link), {
      arrived: (message: RoundTripMessage) => receiver.receive(message),
      lost: (message: RoundTripMessage) => message.pinger.lost(message),
      willArrive: () => undefined,
      opened: parts.trackConnections(link),
      listening: () => receiver.alive,
    });
    receiver.incoming.push(carrier);
    nodes.get(link.from)!.outgoing.push(carrier);
    return carrier;
  });
  // A row does not say which direction lost or delayed it, so the check of the faults needs the messages.
  const log = isSelfCheckedTrial(plan, 'simulated') ? new MessageLog(ids.length) : undefined;
  const createLeg = (link: Link, stream: 'link' | 'ping'): Leg => {
    const carrier = network.create(link);
    const logged = log && { log, from: members.get(link.from)!.index, to: members.get(link.to)!.index };
    return new Leg(carrier, parts.createSlotRandomness(link, stream), logged);
  };
  const pingers = plan.links.map((link) => {
    const observer = nodes.get(link.to)!;
    const { node: peer, offset } = members.get(link.from)!;
    const pinger = new Pinger({
      link,
      observer,
      peer,
      out: createLeg(reverseLink(link), 'ping'),
      back: createLeg(link, 'link'),
      queue: getQueue(link),
      recorder,
      timers: parts.createTimerRandomness(link.to, linkName(link)),
      interval,
      offset,
    });
    observer.pingers.push(pinger);
    return pinger;
  });
  return {
    parts,
    cluster: new SimulatedCluster(nodes, network, parts.host),
    start() {
      for (const node of nodes.values()) node.start();
    },
    finish(end, changes) {
      for (const node of nodes.values()) node.end();
      const pings = sumBy(pingers, (pinger) => pinger.pings);
      const replies = sumBy(pingers, (pinger) => pinger.replies);
      return {
        ...recorder.finish(end, changes, parts.opened),
        ...(log && { messages: log.messages(ids) }),
        traffic: {
          ping: { messages: pings, bytes: pings * bytes },
          reply: { messages: replies, bytes: replies * bytes },
        },
      };
    },
  };
}

/** Returns the peers whose round trips affect nothing else. Only in a star does no link carry two kinds of message. */
function findIndependentPeers(plan: TrialPlan): Set<NodeId> {
  if (plan.scenario.topology.shape !== 'star') return new Set();
  const independent = findIndependentSenders(plan);
  for (const { to } of plan.links) independent.delete(to);
  return independent;
}

/** Builds trials of a cluster of three nodes with `leads` by hand. The warm-up ends at 1000 ms, and the trial at 3000 ms. */
import { getCrashedNode } from '../../base/effects.ts';
import type { ClusterSystemConfiguration } from '../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { FaultEvent, LinkImpairment } from '../../base/model/fault.ts';
import type { LeadershipEvent, LeadershipLog, NodeHistory, RecordedTrial } from '../../trace/trace.ts';
import { buildTestClusterSystem } from './literal-patterns.ts';
import {
  buildLiteralTrial,
  buildTestFaultEvent,
  buildTestNodeHistory,
  buildTestNodeLife,
} from './literal-trials.ts';

const NODES = ['n1', 'n2', 'n3'];

export function announceLeader(node: NodeId, at: Ms, leader: NodeId = node): LeadershipEvent {
  return { kind: 'announced', node, at, leader };
}

export function logStepDown(node: NodeId, at: Ms): LeadershipEvent {
  return { kind: 'stepped-down', node, at };
}

export function crashMember(node: NodeId, from: Ms, until: Ms): FaultEvent {
  return buildTestFaultEvent({ kind: 'down', node }, from, until);
}

/** Impairs all links of a node, in both directions. */
export function impairMember(
  node: NodeId,
  from: Ms,
  until: Ms,
  impairment: LinkImpairment = { cut: 'drop' },
): FaultEvent {
  const links = NODES.filter((other) => other !== node).flatMap((other) => [
    { from: node, to: other },
    { from: other, to: node },
  ]);
  return buildTestFaultEvent({ kind: 'impairment', links, impairment }, from, until);
}

export function buildLeadershipTrial(
  stepDowns: LeadershipLog['stepDowns'],
  faultEvents: readonly FaultEvent[],
  events: readonly LeadershipEvent[],
  system: Partial<ClusterSystemConfiguration> = { roles: ['leader'] },
): RecordedTrial {
  const pattern = buildTestClusterSystem(system);
  return buildLiteralTrial(
    { faultEvents, pattern, links: [], nodes: NODES.map((id) => ({ id, offset: 0 })) },
    {
      nodes: NODES.map((node) => buildHistory(node, faultEvents)),
      product: { blind: [], leaders: [{ node: 'n1', at: 0 }], leadership: { stepDowns, events } },
    },
  );
}

function buildHistory(node: NodeId, faults: readonly FaultEvent[]): NodeHistory {
  const crashes = faults.filter(({ effect }) => getCrashedNode(effect) === node);
  const lives = [0, ...crashes.map(({ until }) => until)].map((from, i) =>
    buildTestNodeLife(from, crashes[i]?.from ?? 3000, { crashed: i < crashes.length, incarnation: i }),
  );
  return buildTestNodeHistory(node, { lives });
}

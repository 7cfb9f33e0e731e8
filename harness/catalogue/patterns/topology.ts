/** Who sends to whom, and what the names in a scenario mean. */
import type { Link, NodeId, ScenarioBody } from '../../base/model.ts';
import type { Problem } from '../../base/util/problems.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { someOf } from '../../base/util/text.ts';

export interface Topology {
  readonly nodes: readonly NodeId[];
  readonly links: readonly Link[];
  /** All names that a scenario may use, groups included. */
  readonly names: ReadonlyMap<string, readonly NodeId[]>;
  /** A fault strikes `senders` one after another: without a majority, a real system could do nothing. */
  readonly inTurn?: true;
}

/** Whoever leads a real system when a fault strikes; the first sender of other clusters. */
export const LEADER = 'leader';

/** Larger clusters have no list of links, so faults can strike only their nodes. */
const MOST_LINKED = 201;

export function topologyOf(scenario: ScenarioBody): { topology: Topology; problems: Problem[] } {
  const { shape } = scenario.topology;
  const count = scenario.topology.shape === 'star' ? scenario.topology.senders : scenario.topology.nodes;
  const numbered = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  const star = shape === 'star';
  const nodes = star ? ['observer', ...numbered] : numbered;
  // with a heartbeat pattern, any node may send to any other
  const isStar = star && scenario.heartbeat.pattern.length === 0;
  const links = isStar
    ? numbered.map((from) => ({ from, to: 'observer' }))
    : nodes.length > MOST_LINKED
      ? []
      : nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
  const names = new Map<string, readonly NodeId[]>(nodes.map((node) => [node, [node]]));
  names.set('all', nodes);
  const areMembers = shape === 'members';
  names.set('senders', areMembers ? numbered.slice(1) : numbered);
  names.set('observers', star ? ['observer'] : areMembers ? numbered.slice(0, 1) : numbered);
  if (areMembers) names.set('observer', numbered.slice(0, 1));
  const problems = addGroups(scenario.groups, nodes, names);
  // scenarios may have a group of that name
  if (!names.has(LEADER)) names.set(LEADER, names.get('senders')!.slice(0, 1));
  return { topology: { nodes, links, names, ...(areMembers && { inTurn: true }) }, problems };
}

function addGroups(
  groups: ScenarioBody['groups'],
  nodes: readonly NodeId[],
  names: Map<string, readonly NodeId[]>,
): Problem[] {
  const problems: Problem[] = [];
  for (const [group, members] of Object.entries(groups)) {
    if (names.has(group)) {
      const message = `the name "${group}" already refers to ${someOf(names.get(group)!)}`;
      problems.push({ path: ['groups', group], key: group, message });
      continue;
    }
    members.forEach((member, i) => {
      if (nodes.includes(member)) return;
      const message = `unknown node "${member}"${didYouMean(member, nodes)} (nodes: ${someOf(nodes)})`;
      problems.push({ path: ['groups', group, i], message });
    });
    names.set(group, members);
  }
  return problems;
}

/** The nodes that a selector names. Adds a problem for each unknown name. */
export function nodesOf(
  selector: string | readonly string[],
  topology: Topology,
  path: readonly (string | number)[],
  problems: Problem[],
): NodeId[] {
  const chosen = new Set<NodeId>();
  const listed = typeof selector === 'string' ? [selector] : selector;
  listed.forEach((wanted, i) => {
    const members = topology.names.get(wanted);
    if (members) for (const node of members) chosen.add(node);
    else {
      const known = [...topology.names.keys()];
      const message = `unknown node or group "${wanted}"${didYouMean(wanted, known)} (known: ${someOf(known)})`;
      problems.push({ path: typeof selector === 'string' ? path : [...path, i], message });
    }
  });
  return topology.nodes.filter((node) => chosen.has(node));
}

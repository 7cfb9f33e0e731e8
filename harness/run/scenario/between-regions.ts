/** Spreads the nodes of a scenario over regions: each link takes half of the round trip between the regions at its ends. */
import type { FaultSpec, NodeId, ScenarioBody } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { topologyOf } from '../../catalogue/patterns/topology.ts';
import { MEDIANS, type Regions } from '../../trace/generate/regions/regions.ts';

/** Every link gets a delay of its own, and their number grows with the square of this. */
const MOST_NODES = 200;

/** Nodes take the regions in turn, the observer first. */
export function betweenRegions(body: ScenarioBody, { source, regions, pairs }: Regions): ScenarioBody {
  const { nodes, links } = topologyOf(body).topology;
  if (links.length === 0 && nodes.length > MOST_NODES)
    throw new FlatlineError('too-large', `cannot place ${nodes.length} nodes in regions`, {
      where: 'flag --network',
      fix: `use a scenario with at most ${MOST_NODES} nodes`,
    });
  const regionOf = new Map(nodes.map((node, i) => [node, regions[i % regions.length]!]));
  const nodesIn = Map.groupBy(nodes, (node) => regionOf.get(node)!);
  const linked = new Set(links.map(({ from, to }) => `${regionOf.get(from)}\n${regionOf.get(to)}`));
  const late = (from: string, to: string, delay: number): FaultSpec[] =>
    delay < 1 || !linked.has(`${from}\n${to}`)
      ? []
      : [{ fault: 'latency', from: nodesIn.get(from)!, to: nodesIn.get(to)!, delay, jitter: 0, at: 0 }];
  // delays are whole milliseconds, so one direction gets the odd one
  const delays = pairs.flatMap(({ between: [one, other], roundTrip }) => [
    ...late(one, other, Math.floor(Math.round(roundTrip) / 2)),
    ...late(other, one, Math.ceil(Math.round(roundTrip) / 2)),
  ]);
  const places = regions.map((region) => `${region} has ${listed(nodesIn.get(region) ?? [])}`).join('; ');
  const longest = pairs.find(({ between }) => between.every((region) => nodesIn.has(region)))?.roundTrip ?? 0;
  return {
    ...body,
    description: `${body.description} Placement: ${places}. The longest round-trip time between these regions is ${formatDuration(longest)} (${source}). ${MEDIANS}`,
    background: [...body.background, ...delays],
  };
}

function listed(nodes: readonly NodeId[]): string {
  if (nodes.length === 0) return 'no node';
  return nodes.length > 4 ? `${nodes.slice(0, 3).join(', ')} and ${nodes.length - 3} more` : nodes.join(', ');
}

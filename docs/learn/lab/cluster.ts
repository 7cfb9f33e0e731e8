/** Shared drawing code for pictures of a cluster whose nodes monitor each other. */
import type { SimulatedClusterHistory, SimulatedClusterMessage, TutorialProtocolName } from './patterns.ts';
import { formatSvgPoint, interpolatePoints, type SvgPoint, svgCircle, svgPath } from './svg.ts';

export const PROTOCOL_DISPLAY_NAMES: Readonly<Record<TutorialProtocolName, string>> = {
  push: 'all-to-all',
  star: 'star',
  ring: 'ring',
  gossip: 'gossip',
  swim: 'SWIM',
};

/** Playback options that loop over the last five seconds before the fault, while the cluster is healthy. */
export const HEALTHY_CLUSTER_PLAYBACK = { from: -5000, until: 0, speed: 0.6, loops: true } as const;

/**
 * Returns a node's position on a circle, with node 0 at the top. An index such as 2.5 lies between two nodes.
 */
export function nodePositionOnCircle(
  node: number,
  nodes: number,
  [x, y]: SvgPoint,
  radius: number,
): SvgPoint {
  const angle = (2 * Math.PI * node) / nodes - Math.PI / 2;
  return [x + radius * Math.cos(angle), y + radius * Math.sin(angle)];
}

export const layOutNodesOnCircle = (nodes: number, centre: SvgPoint, radius: number): SvgPoint[] =>
  Array.from({ length: nodes }, (_, node) => nodePositionOnCircle(node, nodes, centre, radius));

/** How long a message is drawn in flight. Its real latency of about 100 ms would be too fast to follow. */
const FLIGHT_MS = 600;
/**
 * How long a message's path stays visible. One heartbeat interval is enough to show which nodes talk to
 * which.
 */
const TRAIL_MS = 1000;

/**
 * Draws the messages that are in flight at time `at`, and their trails.
 * @param reach returns the fraction of its path that a lost message travels
 */
export function drawMessagesInFlight(
  { messages }: SimulatedClusterHistory,
  at: number,
  positions: readonly SvgPoint[],
  reach: (message: SimulatedClusterMessage) => number = () => 1,
): string {
  const trails = new Set<string>();
  const dots = { flying: '', lost: '' };
  for (const message of messages) {
    const age = at - message.sentAt;
    if (age < 0 || age >= TRAIL_MS) continue;
    const from = positions[message.from]!;
    const to = positions[message.to]!;
    const isLost = message.at === undefined;
    if (!isLost) trails.add(`M${[formatSvgPoint(from), formatSvgPoint(to)].sort().join('L')}`);
    if (age < FLIGHT_MS)
      dots[isLost ? 'lost' : 'flying'] +=
        `M${formatSvgPoint(interpolatePoints(from, to, Math.min(age / FLIGHT_MS, isLost ? reach(message) : 1)))}h0`;
  }
  return (
    svgPath('way', [...trails].join('')) + svgPath('flying', dots.flying) + svgPath('flying lost', dots.lost)
  );
}

/**
 * Draws a server as a circle.
 * @param kind a CSS class; `dead` also adds a cross
 */
export function drawServerCircle(kind: string, [x, y]: SvgPoint, radius: number): string {
  const arm = Math.round(radius * 4.5) / 10;
  const cross = `M${formatSvgPoint([x - arm, y - arm])}l${2 * arm} ${2 * arm}m0 ${-2 * arm}l${-2 * arm} ${2 * arm}`;
  return svgCircle(`server ${kind}`, [x, y], radius) + (kind === 'dead' ? svgPath('cross', cross) : '');
}

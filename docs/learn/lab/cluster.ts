/** The parts of a picture of a cluster whose nodes watch one another. */
import type { Film, Message, PatternName } from './patterns.ts';
import { between, circle, type Place, path, point } from './svg.ts';

export const PATTERNS: Readonly<Record<PatternName, string>> = {
  push: 'all-to-all',
  star: 'star',
  ring: 'ring',
  gossip: 'gossip',
  swim: 'SWIM',
};

/** Seconds of a cluster before its fault, which a page shows again and again. */
export const QUIET = { from: -5000, until: 0, speed: 0.6, loops: true } as const;

/** Where the node with this number is: in a circle, the first on top. Halves are between two nodes. */
export function placeOf(node: number, nodes: number, [x, y]: Place, radius: number): Place {
  const angle = (2 * Math.PI * node) / nodes - Math.PI / 2;
  return [x + radius * Math.cos(angle), y + radius * Math.sin(angle)];
}

export const places = (nodes: number, centre: Place, radius: number): Place[] =>
  Array.from({ length: nodes }, (_, node) => placeOf(node, nodes, centre, radius));

/** Nobody could follow a message that takes a tenth of a second, so it is drawn for so long. */
const FLIGHT = 600;
/** Its way stays for an interval, which shows the shape of the pattern. */
const TRACE = 1000;

/** Messages on their way. @param reach the share of its way after which a message is lost */
export function drawTraffic(
  { messages }: Film,
  at: number,
  where: readonly Place[],
  reach: (message: Message) => number = () => 1,
): string {
  const ways = new Set<string>();
  const dots = { flying: '', lost: '' };
  for (const message of messages) {
    const age = at - message.sentAt;
    if (age < 0 || age >= TRACE) continue;
    const from = where[message.from]!;
    const to = where[message.to]!;
    const isLost = message.at === undefined;
    if (!isLost) ways.add(`M${[point(from), point(to)].sort().join('L')}`);
    if (age < FLIGHT)
      dots[isLost ? 'lost' : 'flying'] +=
        `M${point(between(from, to, Math.min(age / FLIGHT, isLost ? reach(message) : 1)))}h0`;
  }
  return path('way', [...ways].join('')) + path('flying', dots.flying) + path('flying lost', dots.lost);
}

/** @param kind `dead` gets a cross */
export function drawServer(kind: string, [x, y]: Place, radius: number): string {
  const arm = Math.round(radius * 4.5) / 10;
  const cross = `M${point([x - arm, y - arm])}l${2 * arm} ${2 * arm}m0 ${-2 * arm}l${-2 * arm} ${2 * arm}`;
  return circle(`server ${kind}`, [x, y], radius) + (kind === 'dead' ? path('cross', cross) : '');
}

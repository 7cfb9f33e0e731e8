/**
 * The split-brain experiment of chapter 6: a partition splits the cluster of a shop that has one ticket left.
 * The simulator decides who suspects whom and when. The rules in this file derive leaders and sales from
 * that.
 */

import { sumBy } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { drawServer, drawTraffic, placeOf, places } from './cluster.ts';
import type { Film, Message } from './patterns.ts';
import { between, box, line, moved, type Place, path, picture, text } from './svg.ts';

export const SERVERS = 10;
/** The index of the server that leads before the partition. */
const INITIAL_LEADER = 0;
const ELECTION_MS = 1000;
/** The customer on each side of the partition, and the time in ms at which the order reaches that side. */
const ORDERS = [
  { customer: 'Ana', at: 7500 },
  { customer: 'Ben', at: 9000 },
] as const;
/** How long the animation shows an order in flight. */
const ORDER_FLIGHT_MS = 1000;
export const STORY = { from: 0, until: 10_000, speed: 1.25 } as const;

const ALL_SERVERS = Array.from({ length: SERVERS }, (_, node) => node);
/** Returns the indices of the first `count` servers. */
export const firstServers = (count: number): number[] => ALL_SERVERS.slice(0, count);

export interface Side {
  readonly servers: readonly number[];
  /** For each server on this side, the time in ms from which it suspects every server on the other side. */
  readonly alone: ReadonlyMap<number, number>;
  /** The time in ms from which all servers on this side suspect the whole other side. */
  readonly sure: number;
  /** False if the majority rule is on and this side has no majority. */
  readonly mayAct: boolean;
  /** The index of the server that ends up leading this side, if the side may act. */
  readonly leader: number;
}

/**
 * Returns the two sides of a partition. The side with the initial leader comes first.
 * @param apart the servers on either side of the partition
 */
export function sidesOf({ suspicions }: Film, apart: readonly number[], needsMajority: boolean): Side[] {
  const buildSide = (hasLeader: boolean): Side => {
    const servers = ALL_SERVERS.filter(
      (node) => (apart.includes(node) === apart.includes(INITIAL_LEADER)) === hasLeader,
    );
    const lastSuspicionStart = (node: number): number =>
      Math.max(...suspicions.filter(({ by }) => by === node).map(({ from }) => from));
    const alone = new Map(servers.map((node) => [node, lastSuspicionStart(node)]));
    return {
      servers,
      alone,
      sure: Math.max(...alone.values()),
      mayAct: !needsMajority || servers.length > SERVERS / 2,
      leader: hasLeader ? INITIAL_LEADER : servers[Math.floor(servers.length / 2)]!,
    };
  };
  return [buildSide(true), buildSide(false)];
}

/**
 * Returns the leader of a side at time `at`, if any. On a side that may not act, the old leader steps down as
 * soon as it suspects the whole other side.
 */
export function leaderAt({ leader, mayAct, alone, sure }: Side, at: number): number | undefined {
  const leads =
    leader === INITIAL_LEADER
      ? mayAct || at < alone.get(INITIAL_LEADER)!
      : mayAct && at >= sure + ELECTION_MS;
  return leads ? leader : undefined;
}

/** Returns how many times the last ticket has been sold by time `at`. Two sales mean a split brain. */
export const soldAt = (sides: readonly Side[], at: number): number =>
  sides.filter((side, i) => ORDERS[i]!.at <= at && leaderAt(side, ORDERS[i]!.at) !== undefined).length;

export function outcomeOf(sides: readonly Side[]): string {
  const [many, few] = sides.map(({ servers }) => servers.length).sort((a, b) => b - a);
  return [
    'Not sold at all. Five out of ten is not a majority, so both sides stop, although all ten servers are healthy. That is the price of the rule.',
    `Sold once. ${many} of 10 are a majority and carry on. The side with ${few} stops and refuses its order. Now cut five from five.`,
    'Sold twice. Each side suspects the other, has its own leader, and had one ticket left. Now switch on “Only a majority may act”.',
  ][soldAt(sides, STORY.until)]!;
}

const CLUSTER_SIZE_PX = 300;
const CARD = { width: 172, height: 104 } as const;
const TOP = 44;
const RADIUS = 112;
const hasRoom = (width: number): boolean => width >= CLUSTER_SIZE_PX + 2 * CARD.width;
const clusterCentre = (width: number): Place => [width / 2, TOP + CLUSTER_SIZE_PX / 2];

/** Returns a cross product whose sign tells on which side of the line from a to b a point lies. */
const sideOfLine = ([ax, ay]: Place, [bx, by]: Place, [x, y]: Place): number =>
  (bx - ax) * (y - ay) - (by - ay) * (x - ax);

/**
 * Returns the servers on one side of a line that the reader drew. Returns undefined if the stroke is only a
 * tap, or if the line misses the cluster.
 */
export function cutBy(from: Place, to: Place, width: number): number[] | undefined {
  if (Math.hypot(to[0] - from[0], to[1] - from[1]) < 30) return undefined;
  const positions = places(SERVERS, clusterCentre(width), RADIUS);
  const apart = ALL_SERVERS.filter((node) => sideOfLine(from, to, positions[node]!) > 0);
  return apart.length % SERVERS === 0 ? undefined : apart;
}

/** Returns the ends of a line that crosses the cluster through the two gaps between the sides. */
function partitionLine(servers: readonly number[], centre: Place): [Place, Place] {
  const [a, b] = ALL_SERVERS.filter(
    (node) => servers.includes(node) !== servers.includes((node + 1) % SERVERS),
  ).map((node) => placeOf(node + 0.5, SERVERS, centre, RADIUS)) as [Place, Place];
  const overhang = 30 / Math.hypot(a[0] - b[0], a[1] - b[1]);
  return [between(a, b, -overhang), between(a, b, 1 + overhang)];
}

const drawCrown = (at: Place): string => moved(at, [path('crown', 'M-9 6l-1-11 6 5 4-8 4 8 6-5-1 11z')]);

/**
 * Draws a customer's order as it approaches the leader. An accepted order stays visible beside the leader.
 */
function drawOrder({ leader, mayAct }: Side, i: number, at: number, centre: Place): string {
  const { customer, at: ordered } = ORDERS[i]!;
  const ahead = Math.max(0, (ordered - at) / ORDER_FLIGHT_MS);
  if (ahead > 1 || (ahead === 0 && !mayAct)) return '';
  return moved(placeOf(leader, SERVERS, centre, RADIUS + 36 + 24 * ahead), [
    box(`card side-${i}`, [-19, -10], 38, 20, 10),
    text('strong', [0, 4], customer, 'middle'),
  ]);
}

/** Draws a side's status card: its size, what it believes about the other side, its leader and its order. */
function drawCard(side: Side, i: number, at: number, corner: Place, width: number): string {
  const { servers, sure, mayAct } = side;
  const { customer, at: ordered } = ORDERS[i]!;
  const others = SERVERS - servers.length;
  const isLed = leaderAt(side, at) !== undefined;
  const leaderlessStatus =
    at < sure ? 'waiting for the leader' : mayAct ? 'electing a leader …' : 'no majority: stopped';
  const order =
    at < ordered ? `${customer} orders …` : mayAct ? `Sold to ${customer}` : `${customer} is refused`;
  return moved(corner, [
    box(at < sure ? 'card' : `card side-${i}`, [0, 0], width, CARD.height, 6),
    text('strong', [12, 22], pluralize(servers.length, 'server')),
    text(
      '',
      [12, 42],
      at < sure ? `no news from ${others}` : `“The other ${others === 1 ? 'one is' : `${others} are`} dead.”`,
    ),
    text('', [12, 60], isLed ? `has ${i === 0 ? 'the old' : 'a new'} leader` : leaderlessStatus),
    at < ordered - ORDER_FLIGHT_MS ? '' : text('large', [12, 88], order),
  ]);
}

export interface Shop {
  readonly film: Film;
  /** The two sides of the partition. Empty while the network is intact. */
  readonly sides: readonly Side[];
  /** The ends of the line that the reader is currently drawing, if any. */
  readonly stroke?: readonly [Place, Place] | undefined;
}

export function drawShop({ film, sides, stroke }: Shop, at: number, width: number): string {
  const centre = clusterCentre(width);
  const positions = places(SERVERS, centre, RADIUS);
  const cut = sides[0] && partitionLine(sides[0].servers, centre);
  const reach = ({ from, to }: Message): number => {
    if (!cut) return 1;
    const before = sideOfLine(...cut, positions[from]!);
    const behind = sideOfLine(...cut, positions[to]!);
    return before / (before - behind);
  };
  const sold = soldAt(sides, at);
  const stock = ['1 ticket left', '1 ticket, sold once', '1 ticket, sold twice'][sold]!;
  const parts = [
    text(sold > 1 ? 'large bad' : 'large', [0, 20], stock),
    cut ? text('soft', [width, 20], `${formatMeasuredSecondsNoBreak(at)} after the cut`, 'end') : '',
    drawTraffic(film, at, positions, reach),
  ];
  if (cut) parts.push(line('cut', ...cut));
  if (stroke) parts.push(line('cut', ...stroke));
  else if (!cut)
    parts.push(
      line('hint', ...partitionLine(firstServers(4), centre)),
      text('halo', [centre[0], TOP + CLUSTER_SIZE_PX + 8], 'Draw a line through the cluster', 'middle'),
    );

  const middles = sides.map(({ servers }) => sumBy(servers, (node) => positions[node]![0]) / servers.length);
  const cardWidth = Math.min(CARD.width, width / 2 - 4);
  sides.forEach((side, i) => {
    const isLeft = middles[0]! < middles[1]! === (i === 0);
    const x = isLeft ? 0 : width - cardWidth;
    const y = hasRoom(width) ? centre[1] - CARD.height / 2 : TOP + CLUSTER_SIZE_PX;
    parts.push(drawOrder(side, i, at, centre), drawCard(side, i, at, [x, y], cardWidth));
  });

  const leaders = cut ? sides.map((side) => leaderAt(side, at)) : [INITIAL_LEADER];
  positions.forEach((place, node) => {
    const i = sides.findIndex(({ alone }) => (alone.get(node) ?? Number.POSITIVE_INFINITY) <= at);
    const kind = i < 0 ? '' : `side-${i}${sides[i]!.mayAct ? '' : ' stopped'}`;
    const leads = leaders.includes(node);
    parts.push(drawServer(kind, place, leads ? 19 : 13), leads ? drawCrown(place) : '');
  });
  const count = leaders.filter((node) => node !== undefined).length;
  const label = `Ten servers${cut ? `, cut into ${sides.map(({ servers }) => servers.length).join(' and ')}` : ''}. Leaders: ${count}. ${stock}.`;
  return picture(width, TOP + CLUSTER_SIZE_PX + (hasRoom(width) ? 14 : CARD.height + 2), label, parts);
}

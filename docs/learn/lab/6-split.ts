/**
 * A shop with one ticket left, whose cluster is cut in two. The simulator says who suspects whom, and when. Leaders and orders
 * follow from that by the rules in this file.
 */

import { sumBy } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { drawServer, drawTraffic, placeOf, places } from './cluster.ts';
import type { Film, Message } from './patterns.ts';
import { between, box, line, moved, type Place, path, picture, text } from './svg.ts';

export const SERVERS = 10;
/** It leads before the cut. */
const LEADER = 0;
const ELECTION = 1000;
/** When the order of each side arrives, and how long it is on its way. */
const ORDERS = [
  { customer: 'Ana', at: 7500 },
  { customer: 'Ben', at: 9000 },
] as const;
const ORDERING = 1000;
export const STORY = { from: 0, until: 10_000, speed: 1.25 } as const;

const ALL = Array.from({ length: SERVERS }, (_, node) => node);
/** The first so many servers. */
export const firstServers = (count: number): number[] => ALL.slice(0, count);

export interface Side {
  readonly servers: readonly number[];
  /** When each of them takes the whole other side for dead. */
  readonly alone: ReadonlyMap<number, number>;
  /** When all of them do. */
  readonly sure: number;
  readonly mayAct: boolean;
  /** Who leads it in the end, if it may act. */
  readonly leader: number;
}

/** The side of the old leader is the first. @param apart the servers on one side of the cut */
export function sidesOf({ suspicions }: Film, apart: readonly number[], needsMajority: boolean): Side[] {
  return [true, false].map((hasLeader) => {
    const servers = ALL.filter((node) => (apart.includes(node) === apart.includes(LEADER)) === hasLeader);
    const lastOf = (node: number): number =>
      Math.max(...suspicions.filter(({ by }) => by === node).map(({ from }) => from));
    const alone = new Map(servers.map((node) => [node, lastOf(node)]));
    return {
      servers,
      alone,
      sure: Math.max(...alone.values()),
      mayAct: !needsMajority || servers.length > SERVERS / 2,
      leader: hasLeader ? LEADER : servers[Math.floor(servers.length / 2)]!,
    };
  });
}

/** Who leads a side at a moment. Without a majority, the old leader stops as soon as it knows. */
export function leaderAt({ leader, mayAct, alone, sure }: Side, at: number): number | undefined {
  const leads = leader === LEADER ? mayAct || at < alone.get(LEADER)! : mayAct && at >= sure + ELECTION;
  return leads ? leader : undefined;
}

/** How often the last ticket has been sold at a moment. */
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

const CLUSTER = 300;
const CARD = { width: 172, height: 104 } as const;
const TOP = 44;
const RADIUS = 112;
const hasRoom = (width: number): boolean => width >= CLUSTER + 2 * CARD.width;
const centreOf = (width: number): Place => [width / 2, TOP + CLUSTER / 2];

/** Positive on one side of the line from a to b, negative on the other. */
const offLine = ([ax, ay]: Place, [bx, by]: Place, [x, y]: Place): number =>
  (bx - ax) * (y - ay) - (by - ay) * (x - ax);

/** The servers on one side of a stroke. undefined if it is a mere tap, or its line misses the cluster. */
export function cutBy(from: Place, to: Place, width: number): number[] | undefined {
  if (Math.hypot(to[0] - from[0], to[1] - from[1]) < 30) return undefined;
  const where = places(SERVERS, centreOf(width), RADIUS);
  const apart = ALL.filter((node) => offLine(from, to, where[node]!) > 0);
  return apart.length % SERVERS === 0 ? undefined : apart;
}

/** From edge to edge of the cluster, through the two gaps between the sides. */
function cutLine(servers: readonly number[], centre: Place): [Place, Place] {
  const [a, b] = ALL.filter((node) => servers.includes(node) !== servers.includes((node + 1) % SERVERS)).map(
    (node) => placeOf(node + 0.5, SERVERS, centre, RADIUS),
  ) as [Place, Place];
  const more = 30 / Math.hypot(a[0] - b[0], a[1] - b[1]);
  return [between(a, b, -more), between(a, b, 1 + more)];
}

const drawCrown = (at: Place): string => moved(at, [path('crown', 'M-9 6l-1-11 6 5 4-8 4 8 6-5-1 11z')]);

/** A customer's order, on its way to the leader from outside. The name stays there if it is accepted. */
function drawOrder({ leader, mayAct }: Side, i: number, at: number, centre: Place): string {
  const { customer, at: ordered } = ORDERS[i]!;
  const ahead = Math.max(0, (ordered - at) / ORDERING);
  if (ahead > 1 || (ahead === 0 && !mayAct)) return '';
  return moved(placeOf(leader, SERVERS, centre, RADIUS + 36 + 24 * ahead), [
    box(`card side-${i}`, [-19, -10], 38, 20, 10),
    text('strong', [0, 4], customer, 'middle'),
  ]);
}

/** What a side believes and does, in four lines. */
function drawCard(side: Side, i: number, at: number, corner: Place, width: number): string {
  const { servers, sure, mayAct } = side;
  const { customer, at: ordered } = ORDERS[i]!;
  const others = SERVERS - servers.length;
  const isLed = leaderAt(side, at) !== undefined;
  const without =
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
    text('', [12, 60], isLed ? `has ${i === 0 ? 'the old' : 'a new'} leader` : without),
    at < ordered - ORDERING ? '' : text('large', [12, 88], order),
  ]);
}

export interface Shop {
  readonly film: Film;
  /** None while the cable is whole. */
  readonly sides: readonly Side[];
  /** What the reader is drawing. */
  readonly stroke?: readonly [Place, Place] | undefined;
}

export function drawShop({ film, sides, stroke }: Shop, at: number, width: number): string {
  const centre = centreOf(width);
  const where = places(SERVERS, centre, RADIUS);
  const cut = sides[0] && cutLine(sides[0].servers, centre);
  const reach = ({ from, to }: Message): number => {
    if (!cut) return 1;
    const before = offLine(...cut, where[from]!);
    const behind = offLine(...cut, where[to]!);
    return before / (before - behind);
  };
  const sold = soldAt(sides, at);
  const stock = ['1 ticket left', '1 ticket, sold once', '1 ticket, sold twice'][sold]!;
  const parts = [
    text(sold > 1 ? 'large bad' : 'large', [0, 20], stock),
    cut ? text('soft', [width, 20], `${formatMeasuredSecondsNoBreak(at)} after the cut`, 'end') : '',
    drawTraffic(film, at, where, reach),
  ];
  if (cut) parts.push(line('cut', ...cut));
  if (stroke) parts.push(line('cut', ...stroke));
  else if (!cut)
    parts.push(
      line('hint', ...cutLine(firstServers(4), centre)),
      text('halo', [centre[0], TOP + CLUSTER + 8], 'Draw a line through the cluster', 'middle'),
    );

  const middles = sides.map(({ servers }) => sumBy(servers, (node) => where[node]![0]) / servers.length);
  const cardWidth = Math.min(CARD.width, width / 2 - 4);
  sides.forEach((side, i) => {
    const isLeft = middles[0]! < middles[1]! === (i === 0);
    const x = isLeft ? 0 : width - cardWidth;
    const y = hasRoom(width) ? centre[1] - CARD.height / 2 : TOP + CLUSTER;
    parts.push(drawOrder(side, i, at, centre), drawCard(side, i, at, [x, y], cardWidth));
  });

  const leaders = cut ? sides.map((side) => leaderAt(side, at)) : [LEADER];
  where.forEach((place, node) => {
    const i = sides.findIndex(({ alone }) => (alone.get(node) ?? Number.POSITIVE_INFINITY) <= at);
    const kind = i < 0 ? '' : `side-${i}${sides[i]!.mayAct ? '' : ' stopped'}`;
    const leads = leaders.includes(node);
    parts.push(drawServer(kind, place, leads ? 19 : 13), leads ? drawCrown(place) : '');
  });
  const count = leaders.filter((node) => node !== undefined).length;
  const label = `Ten servers${cut ? `, cut into ${sides.map(({ servers }) => servers.length).join(' and ')}` : ''}. Leaders: ${count}. ${stock}.`;
  return picture(width, TOP + CLUSTER + (hasRoom(width) ? 14 : CARD.height + 2), label, parts);
}

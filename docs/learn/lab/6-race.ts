/** Five clusters lose the same server at the same moment: who knows when, and what it costs. */

import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import { drawServer, drawTraffic, PATTERNS, places } from './cluster.ts';
import type { Film, PatternName } from './patterns.ts';
import { box, line, moved, type Place, path, picture, point, text } from './svg.ts';

export const NAMES = Object.keys(PATTERNS) as PatternName[];
/** The server that crashes in the table of the chapter, and at the first press. */
export const CRASHED = 2;

export interface Runner {
  readonly name: PatternName;
  readonly film: Film;
  readonly crashed: number;
  /** When each server that ever notices the crash does so, the earliest first. */
  readonly knew: ReadonlyMap<number, number>;
  /** When all know; Infinity if they never do. */
  readonly finish: number;
}

export function runnerOf(name: PatternName, film: Film, crashed: number): Runner {
  const knew = new Map<number, number>();
  for (const { by, of, from } of film.suspicions.toSorted((a, b) => a.from - b.from))
    if (of === crashed && !knew.has(by)) knew.set(by, from);
  const finish = knew.size === film.nodes - 1 ? Math.max(...knew.values()) : Number.POSITIVE_INFINITY;
  return { name, film, crashed, knew, finish };
}

/** Those in which all get to know it, the soonest first. */
export const ranking = (runners: readonly Runner[]): Runner[] =>
  runners.filter(({ finish }) => Number.isFinite(finish)).sort((a, b) => a.finish - b.finish);

/** From 0. Those whose times read the same share a place. */
const rankOf = ({ finish }: Runner, all: readonly Runner[]): number =>
  ranking(all).findIndex(
    (one) => formatMeasuredSecondsNoBreak(one.finish) === formatMeasuredSecondsNoBreak(finish),
  );

const STEP = 5000;
/** The race is over at the first mark of the axis after the last news. */
export const endOf = (runners: readonly Runner[]): number =>
  STEP * Math.ceil(Math.max(STEP, ...runners.flatMap(({ knew }) => [...knew.values()])) / STEP);

const knownAt = ({ knew }: Runner, at: number): number[] => [...knew.values()].filter((one) => one <= at);

/** How far a cluster is at a moment. It says nothing about later ones. */
export function standing(runner: Runner, all: readonly Runner[], at: number): string {
  if (at < 0) return 'all is well';
  if (at >= runner.finish) return `${['1st', '2nd', '3rd', '4th', '5th'][rankOf(runner, all)]}: all know`;
  const { length } = knownAt(runner, at);
  return `${length} of ${runner.film.nodes - 1} ${length === 1 ? 'knows' : 'know'}`;
}

export const priceOf = ({ film }: Runner): string =>
  `${Math.round(film.bytes).toLocaleString('en')}\u00a0B/s`;

/** @param bet what the reader chose before the crash */
export function verdictOf(runners: readonly Runner[], bet: PatternName | undefined): string {
  const winner = ranking(runners)[0]!;
  const cheapest = runners.toSorted((a, b) => a.film.bytes - b.film.bytes)[0]!;
  const isWon = runners.some((one) => one.name === bet && rankOf(one, runners) === 0);
  const { nodes, bytes } = winner.film;
  const times = Math.round(bytes / cheapest.film.bytes);
  return [
    bet && (isWon ? 'You won your bet.' : 'You lost your bet.'),
    `The winner is “${PATTERNS[winner.name]}”: every server knows after ${formatMeasuredSecondsNoBreak(winner.finish)}.`,
    times > 1 &&
      `It sends ${times} times as much as “${PATTERNS[cheapest.name]}”, where only ${cheapest.knew.size} of ${nodes - 1} ever finds out.`,
    winner.crashed === 0 &&
      'You crashed the centre of the star, so nothing watches its other servers any more.',
    nodes < 30 && 'Now try forty servers.',
  ]
    .filter(Boolean)
    .join(' ');
}

const LANE = 140;
const placesIn = (nodes: number, size: number): Place[] => places(nodes, [size / 2, size / 2], size / 2 - 10);

/** The server that is nearest to a press, given in shares of the picture's size. So a finger need not hit it. */
export function serverAt([x, y]: Place, nodes: number): number {
  const distances = placesIn(nodes, LANE).map(([px, py]) => Math.hypot(px - x * LANE, py - y * LANE));
  return distances.indexOf(Math.min(...distances));
}

function clusterParts({ film, crashed, knew }: Runner, at: number, size: number): string[] {
  const where = placesIn(film.nodes, size);
  const radius = Math.min(size / 18, (1.1 * size) / film.nodes);
  const kindOf = (node: number): string =>
    at >= 0 && node === crashed ? 'dead' : (knew.get(node) ?? Number.POSITIVE_INFINITY) <= at ? 'knows' : '';
  return [
    `<g class="${film.nodes > 20 ? 'crowd' : 'few'}">`,
    drawTraffic(film, at, where),
    ...where.map((place, node) => drawServer(kindOf(node), place, radius)),
    '</g>',
  ];
}

export const drawLane = (runner: Runner, at: number): string =>
  picture(
    LANE,
    LANE,
    `${runner.film.nodes} servers, ${PATTERNS[runner.name]}`,
    clusterParts(runner, at, LANE),
  );

const TRACK = 42;
const TRACKS = NAMES.length * TRACK + 20;

/** A curve for each cluster: the share of its servers that know. The price stands there at the end. */
function trackParts(runners: readonly Runner[], at: number, width: number, mine?: PatternName): string[] {
  const end = endOf(runners);
  const now = Math.max(0, Math.min(at, end));
  const wide = width - (width > 500 ? 150 : 76);
  const x = (ms: number): number => (wide * ms) / end;
  const dearest = Math.max(...runners.map(({ film }) => film.bytes));
  const parts: string[] = [];
  for (let ms = 0; ms <= end; ms += STEP)
    parts.push(
      text('tick', [x(ms), TRACKS - 4], `${ms / 1000} s`, ms === 0 ? 'start' : ms === end ? 'end' : 'middle'),
    );
  runners.forEach((runner, i) => {
    const floor = TRACK * (i + 1) - 2;
    const y = (count: number): number => floor - (22 * count) / (runner.film.nodes - 1);
    const known = knownAt(runner, at);
    const steps = known.map((ms, count) => `L${point([x(ms), y(count)])}L${point([x(ms), y(count + 1)])}`);
    const tip = point([x(now), y(known.length)]);
    const isMine = runner.name === mine;
    const result =
      at >= runner.finish
        ? `all after ${formatMeasuredSecondsNoBreak(runner.finish)}`
        : standing(runner, runners, at);
    parts.push(
      box('course', [0, floor - 22], wide, 22, 0),
      path(isMine ? 'news mine' : 'news', `M0 ${floor}${steps.join('')}L${tip}V${floor}z`),
      text(isMine ? 'strong mine' : 'strong', [0, floor - 26], PATTERNS[runner.name]),
      at < 0 ? '' : text(at >= runner.finish ? 'strong' : 'soft', [wide, floor - 26], result, 'end'),
    );
    if (at >= end)
      parts.push(
        text('', [wide + 14, floor - 26], priceOf(runner)),
        box('wrong', [wide + 14, floor - 22], ((width - wide - 14) * runner.film.bytes) / dearest, 22, 0),
      );
  });
  if (at >= 0 && at < end) parts.push(line('now', [x(now), 16], [x(now), TRACKS - 20]));
  parts.push(text('tick', [wide + 14, TRACKS - 4], at >= end ? 'each sends' : 'the price: ?'));
  return parts;
}

const labelOf = (runners: readonly Runner[], at: number): string =>
  `Who knows of the crash. ${runners.map((one) => `${PATTERNS[one.name]}: ${standing(one, runners, at)}`).join('; ')}`;

export const drawTracks = (
  runners: readonly Runner[],
  at: number,
  width: number,
  mine?: PatternName,
): string => picture(width, TRACKS, labelOf(runners, at), trackParts(runners, at, width, mine));

/** The end of the race in one picture. */
export function drawRace(runners: readonly Runner[], width: number): string {
  const end = endOf(runners);
  const size = Math.floor(width / runners.length);
  const clusters = runners.map((runner, i) => {
    return moved(
      [i * size, 0],
      [
        ...clusterParts(runner, end, size),
        text('soft', [size / 2, size + 12], PATTERNS[runner.name], 'middle'),
      ],
    );
  });
  return picture(width, size + 28 + TRACKS, labelOf(runners, end), [
    ...clusters,
    moved([0, size + 28], trackParts(runners, end, width)),
  ]);
}

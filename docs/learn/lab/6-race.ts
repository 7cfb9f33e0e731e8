/**
 * The protocol race of chapter 6: five clusters lose the same server at the same time. The race shows when
 * each node detects the crash, and how much traffic each protocol needs.
 */

import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import {
  drawMessagesInFlight,
  drawServerCircle,
  layOutNodesOnCircle,
  PROTOCOL_DISPLAY_NAMES,
} from './cluster.ts';
import type { SimulatedClusterHistory, TutorialProtocolName } from './patterns.ts';
import {
  formatSvgPoint,
  type SvgPoint,
  svgLine,
  svgPath,
  svgRect,
  svgRootElement,
  svgText,
  svgTranslatedGroup,
} from './svg.ts';

export const RACING_PROTOCOL_NAMES = Object.keys(PROTOCOL_DISPLAY_NAMES) as TutorialProtocolName[];
/**
 * The index of the server that crashes in the chapter's table, and on the first press of the crash button.
 */
export const DEFAULT_CRASHED_SERVER_INDEX = 2;

/** One protocol's cluster in the race, with its detection times. */
export interface ProtocolRaceEntry {
  readonly name: TutorialProtocolName;
  readonly film: SimulatedClusterHistory;
  readonly crashed: number;
  /** The detection time in ms of each server that detects the crash, by server index, earliest first. */
  readonly knew: ReadonlyMap<number, number>;
  /** The time in ms by which all surviving servers have detected the crash, or Infinity if some never do. */
  readonly finish: number;
}

export function buildProtocolRaceEntry(
  name: TutorialProtocolName,
  film: SimulatedClusterHistory,
  crashed: number,
): ProtocolRaceEntry {
  const knew = new Map<number, number>();
  for (const { by, of, from } of film.suspicions.toSorted((a, b) => a.from - b.from))
    if (of === crashed && !knew.has(by)) knew.set(by, from);
  const finish = knew.size === film.nodes - 1 ? Math.max(...knew.values()) : Number.POSITIVE_INFINITY;
  return { name, film, crashed, knew, finish };
}

/** Returns the entries in which every server detects the crash, fastest first. */
export const rankRaceFinishers = (runners: readonly ProtocolRaceEntry[]): ProtocolRaceEntry[] =>
  runners.filter(({ finish }) => Number.isFinite(finish)).sort((a, b) => a.finish - b.finish);

/** Returns an entry's zero-based rank. Entries tie if their finish times are displayed as the same text. */
const findRank = ({ finish }: ProtocolRaceEntry, runners: readonly ProtocolRaceEntry[]): number =>
  rankRaceFinishers(runners).findIndex(
    (rival) => formatMeasuredSecondsNoBreak(rival.finish) === formatMeasuredSecondsNoBreak(finish),
  );

const TICK_STEP_MS = 5000;
/** Returns the end of the race in ms: the last detection, rounded up to the next axis tick. */
export const raceEndTime = (runners: readonly ProtocolRaceEntry[]): number =>
  TICK_STEP_MS *
  Math.ceil(Math.max(TICK_STEP_MS, ...runners.flatMap(({ knew }) => [...knew.values()])) / TICK_STEP_MS);

const detectionsUntil = ({ knew }: ProtocolRaceEntry, at: number): number[] =>
  [...knew.values()].filter((detectedAt) => detectedAt <= at);

/** Describes a cluster's progress at time `at`, as in "3 of 9 know", without revealing later events. */
export function formatRaceProgress(
  runner: ProtocolRaceEntry,
  runners: readonly ProtocolRaceEntry[],
  at: number,
): string {
  if (at < 0) return 'all is well';
  if (at >= runner.finish)
    return `${['1st', '2nd', '3rd', '4th', '5th'][findRank(runner, runners)]}: all know`;
  const { length } = detectionsUntil(runner, at);
  return `${length} of ${runner.film.nodes - 1} ${length === 1 ? 'knows' : 'know'}`;
}

export const formatTrafficPerNode = ({ film }: ProtocolRaceEntry): string =>
  `${Math.round(film.bytes).toLocaleString('en')}\u00a0B/s`;

/**
 * Describes the result of the race for the reader.
 * @param bet the protocol that the reader picked before the crash, if any
 */
export function describeRaceResult(
  runners: readonly ProtocolRaceEntry[],
  bet: TutorialProtocolName | undefined,
): string {
  const winner = rankRaceFinishers(runners)[0]!;
  const cheapest = runners.toSorted((a, b) => a.film.bytes - b.film.bytes)[0]!;
  const isWon = runners.some((runner) => runner.name === bet && findRank(runner, runners) === 0);
  const { nodes, bytes } = winner.film;
  const trafficRatio = Math.round(bytes / cheapest.film.bytes);
  return [
    bet && (isWon ? 'You won your bet.' : 'You lost your bet.'),
    `The winner is “${PROTOCOL_DISPLAY_NAMES[winner.name]}”: every server knows after ${formatMeasuredSecondsNoBreak(winner.finish)}.`,
    trafficRatio > 1 &&
      `It sends ${trafficRatio} times as much as “${PROTOCOL_DISPLAY_NAMES[cheapest.name]}”, where only ${cheapest.knew.size} of ${nodes - 1} ever finds out.`,
    winner.crashed === 0 &&
      'You crashed the centre of the star, so nothing watches its other servers any more.',
    nodes < 30 && 'Now try forty servers.',
  ]
    .filter(Boolean)
    .join(' ');
}

const LANE_SIZE_PX = 140;
const layOutServers = (nodes: number, size: number): SvgPoint[] =>
  layOutNodesOnCircle(nodes, [size / 2, size / 2], size / 2 - 10);

/**
 * Returns the index of the server nearest to a click, so that a finger need not hit it exactly. The
 * coordinates are fractions of the picture's size.
 */
export function findServerNearestClick([x, y]: SvgPoint, nodes: number): number {
  const distances = layOutServers(nodes, LANE_SIZE_PX).map(([px, py]) =>
    Math.hypot(px - x * LANE_SIZE_PX, py - y * LANE_SIZE_PX),
  );
  return distances.indexOf(Math.min(...distances));
}

function clusterParts({ film, crashed, knew }: ProtocolRaceEntry, at: number, size: number): string[] {
  const positions = layOutServers(film.nodes, size);
  const radius = Math.min(size / 18, (1.1 * size) / film.nodes);
  const serverClass = (node: number): string =>
    at >= 0 && node === crashed ? 'dead' : (knew.get(node) ?? Number.POSITIVE_INFINITY) <= at ? 'knows' : '';
  return [
    `<g class="${film.nodes > 20 ? 'crowd' : 'few'}">`,
    drawMessagesInFlight(film, at, positions),
    ...positions.map((place, node) => drawServerCircle(serverClass(node), place, radius)),
    '</g>',
  ];
}

export const drawRacingCluster = (runner: ProtocolRaceEntry, at: number): string =>
  svgRootElement(
    LANE_SIZE_PX,
    LANE_SIZE_PX,
    `${runner.film.nodes} servers, ${PROTOCOL_DISPLAY_NAMES[runner.name]}`,
    clusterParts(runner, at, LANE_SIZE_PX),
  );

const TRACK_HEIGHT_PX = 42;
const CHART_HEIGHT_PX = RACING_PROTOCOL_NAMES.length * TRACK_HEIGHT_PX + 20;

/**
 * Draws a step curve per cluster of how many servers have detected the crash. Once the race ends, a bar
 * beside each curve shows the traffic.
 */
function trackParts(
  runners: readonly ProtocolRaceEntry[],
  at: number,
  width: number,
  bet?: TutorialProtocolName,
): string[] {
  const end = raceEndTime(runners);
  const now = Math.max(0, Math.min(at, end));
  const trackWidth = width - (width > 500 ? 150 : 76);
  const x = (ms: number): number => (trackWidth * ms) / end;
  const maxTraffic = Math.max(...runners.map(({ film }) => film.bytes));
  const parts: string[] = [];
  for (let ms = 0; ms <= end; ms += TICK_STEP_MS)
    parts.push(
      svgText(
        'tick',
        [x(ms), CHART_HEIGHT_PX - 4],
        `${ms / 1000} s`,
        ms === 0 ? 'start' : ms === end ? 'end' : 'middle',
      ),
    );
  runners.forEach((runner, i) => {
    const floor = TRACK_HEIGHT_PX * (i + 1) - 2;
    const y = (count: number): number => floor - (22 * count) / (runner.film.nodes - 1);
    const detections = detectionsUntil(runner, at);
    const steps = detections.map(
      (ms, count) => `L${formatSvgPoint([x(ms), y(count)])}L${formatSvgPoint([x(ms), y(count + 1)])}`,
    );
    const tip = formatSvgPoint([x(now), y(detections.length)]);
    const isBet = runner.name === bet;
    const result =
      at >= runner.finish
        ? `all after ${formatMeasuredSecondsNoBreak(runner.finish)}`
        : formatRaceProgress(runner, runners, at);
    parts.push(
      svgRect('course', [0, floor - 22], trackWidth, 22, 0),
      svgPath(isBet ? 'news mine' : 'news', `M0 ${floor}${steps.join('')}L${tip}V${floor}z`),
      svgText(isBet ? 'strong mine' : 'strong', [0, floor - 26], PROTOCOL_DISPLAY_NAMES[runner.name]),
      at < 0 ? '' : svgText(at >= runner.finish ? 'strong' : 'soft', [trackWidth, floor - 26], result, 'end'),
    );
    if (at >= end)
      parts.push(
        svgText('', [trackWidth + 14, floor - 26], formatTrafficPerNode(runner)),
        svgRect(
          'wrong',
          [trackWidth + 14, floor - 22],
          ((width - trackWidth - 14) * runner.film.bytes) / maxTraffic,
          22,
          0,
        ),
      );
  });
  if (at >= 0 && at < end) parts.push(svgLine('now', [x(now), 16], [x(now), CHART_HEIGHT_PX - 20]));
  parts.push(
    svgText('tick', [trackWidth + 14, CHART_HEIGHT_PX - 4], at >= end ? 'each sends' : 'the price: ?'),
  );
  return parts;
}

const describeProgress = (runners: readonly ProtocolRaceEntry[], at: number): string =>
  `Who knows of the crash. ${runners.map((runner) => `${PROTOCOL_DISPLAY_NAMES[runner.name]}: ${formatRaceProgress(runner, runners, at)}`).join('; ')}`;

export const drawRaceProgressChart = (
  runners: readonly ProtocolRaceEntry[],
  at: number,
  width: number,
  bet?: TutorialProtocolName,
): string =>
  svgRootElement(width, CHART_HEIGHT_PX, describeProgress(runners, at), trackParts(runners, at, width, bet));

/** Draws the final state of the race as one static picture: the five clusters and their progress curves. */
export function drawFinishedRace(runners: readonly ProtocolRaceEntry[], width: number): string {
  const end = raceEndTime(runners);
  const size = Math.floor(width / runners.length);
  const clusters = runners.map((runner, i) => {
    return svgTranslatedGroup(
      [i * size, 0],
      [
        ...clusterParts(runner, end, size),
        svgText('soft', [size / 2, size + 12], PROTOCOL_DISPLAY_NAMES[runner.name], 'middle'),
      ],
    );
  });
  return svgRootElement(width, size + 28 + CHART_HEIGHT_PX, describeProgress(runners, end), [
    ...clusters,
    svgTranslatedGroup([0, size + 28], trackParts(runners, end, width)),
  ]);
}

/**
 * Draws the heartbeats before a false positive or a detection as an ASCII timeline of at most 80 columns.
 * Each row shows one heartbeat, the gap until the next heartbeat, and the timeout.
 */
import type { Ms } from '../../harness/base/model/cluster.ts';
import type { Incident, IncidentHeartbeat } from '../../harness/base/result/incident.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatDurationCoarse, formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';

const TIMELINE_COLUMNS = 45;
const TARGET_TICK_COUNT = 4;
const TICK_STEPS_MS: readonly Ms[] = [1, 2, 5].flatMap((step) =>
  [1, 10, 100, 1000, 10_000].map((power) => step * power),
);
const LONG_TICK_STEPS_MS: readonly Ms[] = [60, 120, 300, 600, 1200, 3600, 7200, 21_600, 86_400].map(
  (seconds) => 1000 * seconds,
);

/**
 * Computes the length and the ticks of the timeline's time axis, for both the ASCII and the HTML version.
 * Each row starts at the arrival of its heartbeat. The gap that is being explained sets the scale, and much
 * longer gaps or timeouts are cut off.
 */
export function computeTimelineScale({ heartbeats, silence, allowed }: Incident) {
  const last = findMax([silence ?? 0, Math.min(allowed ?? 0, 5 * (silence ?? allowed ?? 0))]);
  const others = findMax(heartbeats.map(({ next }) => next ?? 0));
  const deadlines = findMax(
    heartbeats.map(({ deadline }) => Math.min(deadline ?? 0, 5 * Math.max(last, others))),
  );
  const longest = 1.04 * Math.max(last, Math.min(others, 20 * last), deadlines, 1);
  const step =
    [...TICK_STEPS_MS, ...LONG_TICK_STEPS_MS]
      .sort((a, b) => a - b)
      .find((size) => longest / size <= TARGET_TICK_COUNT + 1) ?? longest;
  return { longest, ticks: Array.from({ length: Math.floor(longest / step) + 1 }, (_, i) => i * step) };
}

/** A segment of one timeline row. Its times count from the heartbeat's arrival. */
export interface TimelineSegment {
  readonly what: 'waiting' | 'suspected' | 'observer paused' | 'peer paused' | 'link cut';
  readonly from: Ms;
  readonly until: Ms;
}

/** Returns the segments of a heartbeat's timeline row, in drawing order. */
export function buildTimelineSegments(
  { next, deadline, met = [] }: IncidentHeartbeat,
  longest: Ms,
): TimelineSegment[] {
  const end = Math.min(next ?? longest, longest);
  const waited = Math.min(deadline ?? end, end);
  const bars: TimelineSegment[] = [
    { what: 'waiting', from: 0, until: waited },
    { what: 'suspected', from: waited, until: end },
    ...met.map((span) => ({ ...span, from: Math.max(0, span.from), until: Math.min(end, span.until) })),
  ];
  return bars.filter(({ from, until }) => until > from);
}

/**
 * Returns the times at which lost heartbeats were due, except those that a pause or partition already
 * explains.
 */
export function findLostHeartbeatTimes(
  { lost, next, met = [] }: IncidentHeartbeat,
  interval: Ms,
  longest: Ms,
): Ms[] {
  const end = Math.min(next ?? longest, longest);
  const due = Array.from({ length: Math.min(lost, 100) }, (_, i) => (i + 1) * interval);
  return due.filter((time) => time < end && !met.some(({ from, until }) => from <= time && time < until));
}

const SEGMENT_SYMBOLS = {
  waiting: ['-', 'waiting'],
  suspected: ['#', 'suspected'],
  'observer paused': ['=', 'observer paused'],
  'peer paused': ['~', 'peer paused'],
  'link cut': ['/', 'partition'],
} as const;

/**
 * Renders the timeline with its axis and legend.
 * @param formatTime formats a heartbeat's arrival time in at most 11 characters
 */
export function renderAsciiTimeline(incident: Incident, formatTime: (at: Ms) => string): string[] {
  const { heartbeats, interval } = incident;
  const { longest, ticks } = computeTimelineScale(incident);
  const toColumn = (time: Ms): number =>
    Math.max(0, Math.min(TIMELINE_COLUMNS - 1, Math.round((time / longest) * (TIMELINE_COLUMNS - 1))));
  const digits = interval < 1000 ? 2 : 1;
  const seconds = (time: Ms | null): string =>
    time === null ? 'never' : formatMeasuredSeconds(time, { decimals: time < 100_000 ? digits : 0 });
  const used = new Set<string>();
  const rows = heartbeats.map((heartbeat) => {
    const { at, next, deadline } = heartbeat;
    const cells = Array.from({ length: TIMELINE_COLUMNS }, () => ' ');
    const put = (column: number, sign: string): void => {
      cells[column] = sign;
    };
    for (const { what, from, until } of buildTimelineSegments(heartbeat, longest))
      cells.fill(SEGMENT_SYMBOLS[what][0], toColumn(from), toColumn(until) + 1);
    if (toColumn(interval) > 2)
      for (const time of findLostHeartbeatTimes(heartbeat, interval, longest)) put(toColumn(time), 'x');
    if (deadline !== null && deadline <= longest)
      put(toColumn(deadline), next === null || next > deadline ? '!' : '|');
    if (next !== null)
      put(next > longest ? TIMELINE_COLUMNS - 1 : toColumn(next), next > longest ? '>' : 'o');
    for (const sign of cells) used.add(sign);
    const timeout = deadline === null && incident.hasUnknownDeadlines ? '' : seconds(deadline);
    return `${formatTime(at).padStart(11)}${seconds(next).padStart(10)}${timeout.padStart(10)}   ${cells.join('').trimEnd()}`;
  });
  const legend = [
    ['o', 'next heartbeat'],
    ['|', 'timeout'],
    ['!', 'timeout expired'],
    ['x', 'missing'],
    ...Object.values(SEGMENT_SYMBOLS).filter(([sign]) => sign !== '-'),
    ['>', 'later'],
  ].filter(([sign]) => used.has(sign!));
  return [
    `${'arrival'.padStart(11)}${'gap'.padStart(10)}${'timeout'.padStart(10)}   ${renderAxis(ticks, toColumn)}`,
    ...rows,
    '',
    ...wrapLegend(legend.map(([sign, what]) => `${sign} ${what}`)),
  ];
}

/** Renders the labels of the time axis, skipping ticks whose labels do not fit. */
function renderAxis(ticks: readonly Ms[], toColumn: (time: Ms) => number): string {
  let line = '';
  for (const tick of ticks) {
    const label = tick === 0 ? '0 s' : formatDurationCoarse(tick);
    const column = toColumn(tick);
    if (column < line.length + (line === '' ? 0 : 2) || column + label.length > TIMELINE_COLUMNS) continue;
    line = `${line.padEnd(column)}${label}`;
  }
  return line;
}

function wrapLegend(parts: readonly string[]): string[] {
  const lines = [''];
  for (const part of parts) {
    const longer = lines.at(-1) === '' ? part : `${lines.at(-1)}   ${part}`;
    if (longer.length > 80) lines.push(part);
    else lines.splice(-1, 1, longer);
  }
  return lines;
}

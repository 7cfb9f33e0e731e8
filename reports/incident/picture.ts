/** Heartbeats as rows of text: when the next one came, and how long the setting would have waited for it. At most 80 columns. */
import type { Ms } from '../../harness/base/model.ts';
import type { Incident, IncidentHeartbeat } from '../../harness/base/result.ts';
import { greatest } from '../../harness/base/stats/arrays.ts';
import { formatDurationTwoUnits, formatSeconds } from '../../harness/base/util/format-time.ts';

const COLUMNS = 45;
const TICKS = 4;
const STEPS: readonly Ms[] = [1, 2, 5].flatMap((step) =>
  [1, 10, 100, 1000, 10_000].map((power) => step * power),
);
const LONG_STEPS: readonly Ms[] = [60, 120, 300, 600, 1200, 3600, 7200, 21_600, 86_400].map(
  (one) => 1000 * one,
);

/**
 * The end of the axis and its ticks, whoever draws the picture. Times count from the arrival of each heartbeat. The silence that is
 * explained decides the scale; what lasts much longer is cut off.
 */
export function scaleOf({ heartbeats, silence, allowed }: Incident) {
  const last = greatest([silence ?? 0, Math.min(allowed ?? 0, 5 * (silence ?? allowed ?? 0))]);
  const others = greatest(heartbeats.map(({ next }) => next ?? 0));
  const deadlines = greatest(
    heartbeats.map(({ deadline }) => Math.min(deadline ?? 0, 5 * Math.max(last, others))),
  );
  const longest = 1.04 * Math.max(last, Math.min(others, 20 * last), deadlines, 1);
  const step =
    [...STEPS, ...LONG_STEPS].sort((a, b) => a - b).find((one) => longest / one <= TICKS + 1) ?? longest;
  return { longest, ticks: Array.from({ length: Math.floor(longest / step) + 1 }, (_, i) => i * step) };
}

/** A part of the time after a heartbeat. */
export interface IncidentBar {
  readonly what: 'waiting' | 'suspected' | 'observer paused' | 'peer paused' | 'link cut';
  readonly from: Ms;
  readonly until: Ms;
}

/** In the order of drawing. */
export function barsOf({ next, deadline, met = [] }: IncidentHeartbeat, longest: Ms): IncidentBar[] {
  const end = Math.min(next ?? longest, longest);
  const waited = Math.min(deadline ?? end, end);
  const bars: IncidentBar[] = [
    { what: 'waiting', from: 0, until: waited },
    { what: 'suspected', from: waited, until: end },
    ...met.map((one) => ({ ...one, from: Math.max(0, one.from), until: Math.min(end, one.until) })),
  ];
  return bars.filter(({ from, until }) => until > from);
}

/** When lost heartbeats were due, as far as nothing else explains why they are missing. */
export function lostIn({ lost, next, met = [] }: IncidentHeartbeat, interval: Ms, longest: Ms): Ms[] {
  const end = Math.min(next ?? longest, longest);
  const due = Array.from({ length: Math.min(lost, 100) }, (_, i) => (i + 1) * interval);
  return due.filter((time) => time < end && !met.some(({ from, until }) => from <= time && time < until));
}

const SIGNS = {
  waiting: ['-', 'waiting'],
  suspected: ['#', 'suspected'],
  'observer paused': ['=', 'observer paused'],
  'peer paused': ['~', 'peer paused'],
  'link cut': ['/', 'partition'],
} as const;

/** @param clock when a heartbeat came, in up to 11 characters */
export function picture(incident: Incident, clock: (at: Ms) => string): string[] {
  const { heartbeats, interval } = incident;
  const { longest, ticks } = scaleOf(incident);
  const place = (time: Ms): number =>
    Math.max(0, Math.min(COLUMNS - 1, Math.round((time / longest) * (COLUMNS - 1))));
  const digits = interval < 1000 ? 2 : 1;
  const seconds = (time: Ms | null): string =>
    time === null ? 'never' : formatSeconds(time, time < 100_000 ? digits : 0);
  const used = new Set<string>();
  const rows = heartbeats.map((heartbeat) => {
    const { at, next, deadline } = heartbeat;
    const cells = Array.from({ length: COLUMNS }, () => ' ');
    const put = (column: number, sign: string): void => {
      cells[column] = sign;
    };
    for (const { what, from, until } of barsOf(heartbeat, longest))
      cells.fill(SIGNS[what][0], place(from), place(until) + 1);
    if (place(interval) > 2) for (const time of lostIn(heartbeat, interval, longest)) put(place(time), 'x');
    if (deadline !== null && deadline <= longest)
      put(place(deadline), next === null || next > deadline ? '!' : '|');
    if (next !== null) put(next > longest ? COLUMNS - 1 : place(next), next > longest ? '>' : 'o');
    for (const sign of cells) used.add(sign);
    return `${clock(at).padStart(11)}${seconds(next).padStart(10)}${seconds(deadline).padStart(10)}   ${cells.join('').trimEnd()}`;
  });
  const legend = [
    ['o', 'next heartbeat'],
    ['|', 'timeout'],
    ['!', 'timeout expired'],
    ['x', 'missing'],
    ...Object.values(SIGNS).filter(([sign]) => sign !== '-'),
    ['>', 'later'],
  ].filter(([sign]) => used.has(sign!));
  return [
    `${'arrival'.padStart(11)}${'gap'.padStart(10)}${'timeout'.padStart(10)}   ${axis(ticks, place)}`,
    ...rows,
    '',
    ...wrapLegend(legend.map(([sign, what]) => `${sign} ${what}`)),
  ];
}

/** Ticks whose labels do not fit are left out. */
function axis(ticks: readonly Ms[], place: (time: Ms) => number): string {
  let line = '';
  for (const tick of ticks) {
    const label = tick === 0 ? '0 s' : formatDurationTwoUnits(tick);
    const column = place(tick);
    if (column < line.length + (line === '' ? 0 : 2) || column + label.length > COLUMNS) continue;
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

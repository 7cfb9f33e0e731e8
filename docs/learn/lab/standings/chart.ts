/** The charts of the standings, as SVG. */

import { formatDurationCoarseNoBreak } from '../../../../harness/base/util/format-time.ts';
import { STEPS, systemNamed } from '../../../../harness/dev/standings/data.ts';
import { networks, titles } from './names.ts';
import { type Board, givesUp, type Shown, SLACK } from './ranks.ts';
import { amount, escaped } from './words.ts';

const round = (value: number): number => Math.round(value * 10) / 10;

interface Axes {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly w: number;
  readonly h: number;
  /** Where settings without a false alarm are. */
  readonly zero: number;
  /** The longest time, in seconds. */
  readonly until: number;
  x(ms: number): number;
  y(perDay: number): number;
}

/** Powers of ten of false alarms a day. */
const TOP = 4.5;
const LOWEST = -1.3;

function axesOf(
  w: number,
  h: number,
  { left = 40, right = 12, top = 26, bottom = 42, until = 100 } = {},
): Axes {
  const zero = h - bottom - 10;
  const end = zero - 16;
  return {
    left,
    right,
    top,
    zero,
    w,
    h,
    until,
    x: (ms) =>
      left + ((w - left - right) * Math.log(Math.min(Math.max(ms / 1000, 1), until))) / Math.log(until),
    y: (perDay) => {
      if (perDay === 0) return zero;
      const power = Math.min(Math.max(Math.log10(perDay), LOWEST), TOP);
      return end - ((end - top) * (power - LOWEST)) / (TOP - LOWEST);
    },
  };
}

function frame(a: Axes, times: readonly number[], days: readonly number[], isNamed = true): string {
  const out: string[] = [];
  for (const seconds of times) {
    const x = round(a.x(seconds * 1000));
    out.push(
      `<line class="grid" x1="${x}" x2="${x}" y1="${a.top}" y2="${a.zero + 10}"/><text class="tick" x="${x}" y="${a.zero + 24}" text-anchor="middle">${seconds}</text>`,
    );
  }
  for (const perDay of days) {
    const y = round(a.y(perDay));
    const line = `<line class="grid" x1="${a.left}" x2="${a.w - a.right}" y1="${y}" y2="${y}"/>`;
    const text = perDay >= 1000 ? `${perDay / 1000}k` : perDay;
    out.push(
      `${perDay ? line : ''}<text class="tick" x="${a.left - 7}" y="${y + 4}" text-anchor="end">${text}</text>`,
    );
  }
  if (isNamed)
    out.push(
      `<text class="tick" x="0" y="11">↑ false positives per day</text><text class="tick" x="${a.w - a.right}" y="${a.h - 2}" text-anchor="end">p99 detection time, s →</text>`,
    );
  return out.join('');
}

/** Where no detector gets. */
function unreachable(a: Axes, steps: readonly Shown[]): string {
  if (steps.length === 0) return '';
  const path = steps.map(({ perDay }, i) => {
    const next = steps[i + 1];
    return `V${round(a.y(perDay))}H${round(next ? a.x(next.p99) : a.w - a.right)}`;
  });
  return `<path class="never" d="M${a.left} ${a.zero + 10}V${a.top}H${round(a.x(steps[0]!.p99))}${path.join('')}V${a.zero + 10}z"/>`;
}

const place = (a: Axes, { p99, perDay }: Shown): [number, number] => [round(a.x(p99)), round(a.y(perDay))];

const curve = (a: Axes, points: readonly Shown[]): string =>
  points.length === 0
    ? ''
    : `<path class="curve mine" d="M${points.map((point) => place(a, point).join(' ')).join('L')}"/>`;

const dots = (a: Axes, points: readonly Shown[], kind: string, radius: number): string =>
  points
    .map((point) => place(a, point))
    .map(([x, y]) => `<circle class="${kind}" cx="${x}" cy="${y}" r="${radius}"/>`)
    .join('');

export interface Choice {
  readonly network: string;
  readonly seconds: number;
  /** The detector whose curve is drawn. */
  readonly own: string;
  /** A system to mark. */
  readonly system?: string | undefined;
}

export const chartHeight = (width: number): number => (width < 500 ? 380 : 440);

/** All settings of all detectors on one network. */
export function chart(board: Board, w: number, { network, seconds, own, system }: Choice): string {
  const a = axesOf(w, chartHeight(w));
  const isSeen = ({ p99 }: Shown): boolean => p99 <= a.until * 1000;
  const { best } = board.ranking(network, seconds);
  const mine = board.points(network, own).filter(isSeen);
  const others = board.detectors
    .filter((name) => name !== own)
    .flatMap((name) => board.points(network, name));
  const limit = round(a.x(seconds * 1000 + SLACK));
  const names = new Names(a);
  const out = [
    unreachable(a, board.frontier(network)),
    frame(
      a,
      w > 500 ? [1, 2, 3, 5, 10, 20, 30, 60, 100] : [1, 2, 5, 10, 30, 100],
      [0, 0.1, 1, 10, 100, 1000, 10_000],
    ),
    dots(a, others.filter(isSeen), 'other', 2.5),
    `<line class="limit" x1="${limit}" x2="${limit}" y1="${a.top}" y2="${a.zero + 10}"/>`,
    curve(a, mine),
    ...mine.map((point) => whisker(a, point)),
    dots(a, mine, 'setting', 3),
  ];
  if (best) {
    const [x, y] = place(a, best);
    names.keepFree(x, y);
    out.push(`<circle class="here" cx="${x}" cy="${y}" r="7"/>`);
    out.push(names.write(x, y, `${w > 500 ? 'best: ' : ''}${amount(best.perDay)} a day`, 'here-name', BELOW));
  }
  const [marked] = system === undefined ? [] : board.points(network, system);
  if (system !== undefined && marked && !givesUp(marked)) {
    const [x, y] = place(a, marked);
    const title = systemNamed(board.data, system)!.title;
    names.keepFree(x, y);
    out.push(`<circle class="was" cx="${x}" cy="${y}" r="6"/>`);
    out.push(
      names.write(
        x,
        y,
        `${title}${isSeen(marked) ? '' : `, ${formatDurationCoarseNoBreak(marked.p99)} →`}`,
        'was-name',
        ABOVE,
      ),
    );
  }
  // a curve falls, so there is room to the right above it
  const name = titles[own] ?? own;
  const named = mine.findLast((point) => a.x(point.p99) + 10 + widthOf(name) <= w) ?? mine[0];
  if (named) out.push(names.write(...place(a, named), name, 'own-name', ABOVE));
  out.push(`<text class="tick" x="${a.left + 8}" y="${a.zero - 18}">no detector gets here</text>`);
  const title = networks[network]!.title;
  const about = `False positives per day against detection time, ${title}. Within ${seconds} s, the best configuration has ${best ? amount(best.perDay) : 'no value'} a day.`;
  return `<svg class="tradeoff" viewBox="0 0 ${w} ${a.h}" width="${w}" height="${a.h}" role="img" aria-label="${escaped(about)}">${out.join('')}</svg>`;
}

/** The 95 % interval, where it is wide enough to see. */
function whisker(a: Axes, { p99, low, high, count }: Shown): string {
  if (count === 0 || high <= low * 1.3) return '';
  const x = round(a.x(p99));
  return `<line class="whisker" x1="${x}" x2="${x}" y1="${round(a.y(high))}" y2="${round(a.y(Math.max(low, 0.05)))}"/>`;
}

const widthOf = (text: string): number => text.length * 6.8 + 4;

const BELOW = [18, 34, -8, -24];
const ABOVE = [-8, -24, -40, 18, 34];

/** Writes names beside points, so that none covers another. */
class Names {
  readonly #a: Axes;
  readonly #taken: { readonly left: number; readonly right: number; readonly y: number }[] = [];

  constructor(a: Axes) {
    this.#a = a;
  }

  keepFree(x: number, y: number): void {
    this.#taken.push({ left: x - 7, right: x + 7, y: y + 4 });
  }

  /** @param offsets from the point, the best one first */
  write(x: number, y: number, text: string, kind: string, offsets: readonly number[]): string {
    const width = widthOf(text);
    const spots = offsets.flatMap((offset) =>
      (offset > 0 ? [x - 10 - width, x + 10] : [x + 10, x - 10 - width]).map((left) => ({
        left,
        right: left + width,
        y: y + offset,
      })),
    );
    const isFree = (spot: (typeof spots)[number]): boolean =>
      spot.left >= this.#a.left &&
      spot.right <= this.#a.w &&
      spot.y > this.#a.top + 6 &&
      spot.y < this.#a.zero + 8 &&
      this.#taken.every(
        ({ left, right, y: other }) =>
          spot.right < left || spot.left > right || Math.abs(other - spot.y) > 14,
      );
    const spot = spots.find(isFree) ?? spots[0]!;
    this.#taken.push(spot);
    return `<text class="halo ${kind}" x="${round(Math.max(this.#a.left, spot.left))}" y="${round(spot.y)}">${escaped(text)}</text>`;
  }
}

/** One detector on one network, small. */
export function panel(board: Board, network: string, own: string): string {
  const a = axesOf(352, 190, { left: 30, right: 6, top: 8, bottom: 30, until: 60 });
  const points = board.points(network, own).filter(({ p99 }) => p99 <= a.until * 1000 + SLACK);
  const about = `${titles[own] ?? own}, ${networks[network]!.title}`;
  return `<svg viewBox="0 0 ${a.w} ${a.h}" role="img" aria-label="${escaped(about)}">${unreachable(a, board.frontier(network))}${frame(a, [1, 2, 5, 10, 30, 60], [0, 1, 100, 10_000], false)}${curve(a, points)}${dots(a, points, 'setting', 2.5)}</svg>`;
}

/** What a plain timeout costs, step by step. */
export function stairs(board: Board, w: number, network: string): string {
  const left = 40;
  const top = 26;
  const bottom = 40;
  const right = w > 500 ? 150 : 104;
  const h = w > 500 ? 340 : 300;
  const x = (ms: number): number => round(left + ((w - left - right) * (ms - 1000)) / 5000);
  const y = (perDay: number): number =>
    round(h - bottom - ((h - bottom - top) * (Math.log10(Math.max(perDay, 0.1)) + 1)) / 4.5);
  const out = [1, 2, 3, 4, 5, 6].map(
    (seconds) =>
      `<line class="grid" x1="${x(seconds * 1000)}" x2="${x(seconds * 1000)}" y1="${top}" y2="${h - bottom}"/><text class="tick" x="${x(seconds * 1000)}" y="${h - bottom + 16}" text-anchor="middle">${seconds}</text>`,
  );
  for (const perDay of [0.1, 1, 10, 100, 1000])
    out.push(
      `<line class="grid" x1="${left}" x2="${w - right}" y1="${y(perDay)}" y2="${y(perDay)}"/><text class="tick" x="${left - 7}" y="${y(perDay) + 4}" text-anchor="end">${perDay === 1000 ? '1k' : perDay}</text>`,
    );
  out.push(
    `<text class="tick" x="0" y="11">↑ false positives per day</text><text class="tick" x="${w - right}" y="${h - 4}" text-anchor="end">fixed timeout, s →</text>`,
  );
  const ends = board.networks
    .toSorted((a, b) => Number(a === network) - Number(b === network))
    .flatMap((name) => {
      const seen = board.points(name, STEPS).filter(({ perDay }) => perDay >= 0.1);
      if (seen.length === 0) return [];
      const line = seen.map(({ settings, perDay }) => `${x(timeoutOf(settings))} ${y(perDay)}`).join('L');
      out.push(`<path class="curve${name === network ? ' mine' : ''}" d="M${line}"/>`);
      const last = seen.at(-1)!;
      return [{ name, x: x(timeoutOf(last.settings)), y: y(last.perDay) }];
    });
  let free = 0;
  for (const end of ends.sort((a, b) => a.y - b.y)) {
    const at = Math.max(end.y + 4, free);
    free = at + 15;
    out.push(
      `<text class="halo ${end.name === network ? 'own-name' : 'soft'}" x="${end.x + 8}" y="${round(at)}">${escaped(networks[end.name]!.title)}</text>`,
    );
  }
  return `<svg class="tradeoff" viewBox="0 0 ${w} ${h}" width="${w}" height="${h}" role="img" aria-label="False positives per day of a fixed timeout from one to six seconds. They fall in steps, at whole seconds.">${out.join('')}</svg>`;
}

/** In ms. */
export function timeoutOf(settings: string): number {
  const [, value, unit] = /^timeout=([\d.]+)(ms|s)/.exec(settings)!;
  return Number(value) * (unit === 's' ? 1000 : 1);
}

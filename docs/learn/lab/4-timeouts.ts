/** The experiments of chapter 4 without their page. */

import { upperBound } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import {
  beats,
  type Ms,
  plan,
  type Recording,
  Rng,
  record,
  type ScenarioInput,
} from '../../../harness/run/lab.ts';
import { drawPhi, phiPatience } from './4-phi.ts';
import { type Losses, type Row, rows, type Span, type Stills, ticksOf, type Values } from './draw.ts';

const n = (value: number): string => value.toFixed(1);

// 1. The gaps of a day

/** A day in which some heartbeats are late, some are lost one after the other, and the server pauses now and then. */
export async function dayOfGaps(): Promise<Float64Array> {
  const { pairs } = await record(
    plan('gaps', {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: '1s' },
      warmup: '10s',
      background: [
        { fault: 'latency', law: 'lognormal:median=80ms,sigma=0.6' },
        { fault: 'loss', rate: '0.5%' },
      ],
      phases: [
        {
          name: 'day',
          for: '23h',
          faults: [{ fault: 'pause', node: 'n1', every: { mean: '30m' }, for: { mean: '900ms' } }],
        },
      ],
    } as ScenarioInput),
  );
  const { at } = pairs[0]!.fresh;
  return Float64Array.from({ length: at.length - 1 }, (_, i) => at[i + 1]! - at[i]!).sort();
}

export function longerThan(gaps: Float64Array, timeout: Ms): number {
  return gaps.length - upperBound(gaps, timeout);
}

/** The shortest timeout, to 50 ms, that takes at most one gap of the day for a crash. */
export function shortestFor(gaps: Float64Array): Ms {
  return Math.ceil(gaps.at(-2)! / 50) * 50;
}

const GAPS = { from: 500, until: 8000, step: 100, height: 260 } as const;
const gapAxis = (width: number) => ({
  x: (ms: Ms): number =>
    ((Math.min(Math.max(ms, GAPS.from), GAPS.until) - GAPS.from) / (GAPS.until - GAPS.from)) * width,
  at: (x: number): Ms => GAPS.from + (x / width) * (GAPS.until - GAPS.from),
});
export const timeoutAt = (width: number, x: number): Ms => gapAxis(width).at(x);

/** How often each gap occurred, on a scale on which one is as visible as ten thousand. */
export function drawGaps(gaps: Float64Array, timeout: Ms, width: number): string {
  const { x } = gapAxis(width);
  const bottom = GAPS.height - 24;
  const parts: string[] = [];
  for (let ms = 1000; ms <= GAPS.until; ms += 1000)
    parts.push(
      `<line class="grid" x1="${n(x(ms))}" x2="${n(x(ms))}" y1="20" y2="${bottom}"/><text class="tick" x="${n(x(ms))}" y="${bottom + 16}" text-anchor="${ms === GAPS.until ? 'end' : 'middle'}">${ms / 1000}${ms === GAPS.until ? ' s' : ''}</text>`,
    );
  const most = Math.log10(gaps.length) + 1;
  const heightOf = (count: number): number => ((Math.log10(count) + 1) / most) * (bottom - 30);
  for (const [count, text] of [
    [1, 'once'],
    [100, '100 times'],
    [10_000, '10,000 times'],
  ] as const) {
    const y = bottom - heightOf(count);
    parts.push(
      `<line class="grid" x1="0" x2="${width}" y1="${n(y)}" y2="${n(y)}"/><text class="tick" x="${width}" y="${n(y - 4)}" text-anchor="end">${text}</text>`,
    );
  }
  for (let ms = GAPS.from; ms < GAPS.until; ms += GAPS.step) {
    const count = longerThan(gaps, ms) - longerThan(gaps, ms + GAPS.step);
    if (count === 0) continue;
    const height = heightOf(count);
    const kind = ms >= timeout ? 'wrong' : 'state';
    parts.push(
      `<rect class="${kind}" x="${n(x(ms) + 0.5)}" y="${n(bottom - height)}" width="${n(x(ms + GAPS.step) - x(ms) - 1)}" height="${n(height)}"/>`,
    );
  }
  const at = x(timeout);
  parts.push(
    `<g class="handle"><line x1="${n(at)}" x2="${n(at)}" y1="20" y2="${bottom}"/><circle cx="${n(at)}" cy="28" r="8"/></g>`,
    `<text class="tick" x="0" y="11">↑ how often a gap of this length came</text>`,
  );
  return `<svg viewBox="0 0 ${width} ${GAPS.height}" width="${width}" height="${GAPS.height}" role="img" aria-label="Gaps between heartbeats of a day. ${longerThan(gaps, timeout)} are longer than the timeout.">${parts.join('')}</svg>`;
}

// 2. One long wait, or three tries

const LOST = 0.1;
/** Seconds that a group of losses lasts, on average. */
const GROUP = 5;
export const TRIES: Span = { from: 0, until: 60_000 };
const CHECKS = 30_000;

/** Whether the network loses a question that is sent in a given second. */
function network(losses: Losses): boolean[] {
  const random = new Rng(42, 'tries', losses);
  let isBad = false;
  return Array.from({ length: 3 * CHECKS }, () => {
    if (losses === 'alone') return random.float() < LOST;
    isBad = isBad ? random.float() > 1 / GROUP : random.float() < LOST / (1 - LOST) / GROUP;
    return isBad;
  });
}

export interface Tries {
  /** Checks of a living server that fail, of a thousand. */
  readonly one: number;
  readonly three: number;
  readonly lost: readonly boolean[];
}

/** Every three seconds, one observer asks once and waits for 3 s; the other asks three times, and waits for 1 s each time. */
export function tries(losses: Losses): Tries {
  const lost = network(losses);
  let one = 0;
  let three = 0;
  for (let i = 0; i < lost.length; i += 3) {
    if (lost[i]) one++;
    if (lost[i] && lost[i + 1] && lost[i + 2]) three++;
  }
  return { one: (1000 * one) / CHECKS, three: (1000 * three) / CHECKS, lost };
}

function triesRows({ lost }: Tries): Row[] {
  const all = Array.from({ length: 20 }, (_, i) => 3 * i);
  const alarms = (failed: (i: number) => boolean) =>
    all
      .filter(failed)
      .map((i) => ({ from: 1000 * i, until: 1000 * (i + 3), kind: 'wrong' as const, texts: ['false', '!'] }));
  const isLost = (i: number): boolean => lost[i]!;
  return [
    {
      name: 'network',
      states: lost
        .slice(0, 60)
        .flatMap((bad, i) => (bad ? [{ from: 1000 * i, until: 1000 * (i + 1), text: '' }] : [])),
    },
    { name: 'A: once', dots: all.map((i) => 1000 * i), blocks: alarms(isLost) },
    {
      name: 'B: thrice',
      dots: all.flatMap((i) =>
        [0, 1, 2]
          .filter(
            (k) =>
              k === 0 ||
              (all.includes(i) && Array.from({ length: k }, (_, j) => isLost(i + j)).every(Boolean)),
          )
          .map((k) => 1000 * (i + k)),
      ),
      blocks: alarms((i) => isLost(i) && isLost(i + 1) && isLost(i + 2)),
    },
  ];
}

export const drawTries = (losses: Losses, width: number): string =>
  rows(triesRows(tries(losses)), {
    ...TRIES,
    width,
    label: 'A minute of two observers that ask whether a server is alive',
  });

// 3. A network that changes

export const CHANGE: Span = { from: 60_000, until: 240_000 };
export const LEARNERS = {
  fixed: { title: 'fixed timeout', detector: 'fixed', params: { timeout: '2s' } },
  chen: { title: 'Chen', detector: 'chen', params: { alpha: '1s', window: 30 } },
  phi: { title: 'φ accrual', detector: 'phi', params: { threshold: 5, window: 30 } },
} as const;

/** Calm at first, then slower by up to a second, then an outage. */
export function recordChange(slower: Ms): Promise<Recording> {
  return record(
    plan('change', {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: '1s' },
      warmup: '60s',
      background: [{ fault: 'latency', delay: '100ms', jitter: '50ms' }],
      phases: [
        {
          name: 'change',
          for: '180s',
          faults: [
            ...(slower > 0
              ? [{ fault: 'latency', delay: `${slower}ms`, jitter: `${slower}ms`, at: '40s', for: '60s' }]
              : []),
            { fault: 'partition', from: 'n1', at: '120s', for: '8s' },
          ],
        },
      ],
    } as ScenarioInput),
  );
}

const PATIENCE = { most: 8000, height: 280, top: 38 } as const;

const LOOKS = {
  fixed: { line: 'steady', name: 'soft', at: 205_000, above: false },
  chen: { line: 'follows', name: 'follows-name', at: 205_000, above: true },
  phi: { line: 'mine', name: 'strong', at: 205_000, above: true },
} as const;

/** For how long each detector would wait, heartbeat by heartbeat. */
export function drawChange(recording: Recording, width: number): string {
  const bottom = PATIENCE.height - 24;
  const gutter = width > 700 ? 84 : 0;
  const x = (at: Ms): number =>
    gutter + ((at - CHANGE.from) / (CHANGE.until - CHANGE.from)) * (width - gutter);
  const y = (ms: Ms): number =>
    bottom - (Math.min(ms, PATIENCE.most) / PATIENCE.most) * (bottom - PATIENCE.top);
  const parts = ticksOf(CHANGE).map(
    ({ at, text, anchor }) =>
      `<line class="grid" x1="${n(x(at))}" x2="${n(x(at))}" y1="${PATIENCE.top}" y2="${bottom}"/><text class="tick" x="${n(x(at))}" y="${bottom + 16}" text-anchor="${anchor}">${text}</text>`,
  );
  for (const ms of [2000, 4000, 6000, 8000])
    parts.push(
      `<line class="grid" x1="${gutter}" x2="${width}" y1="${n(y(ms))}" y2="${n(y(ms))}"/><text class="tick" x="${Math.max(0, gutter - 26)}" y="${n(y(ms) + (gutter ? 4 : -6))}">${ms / 1000} s</text>`,
    );
  for (const { from, until } of recording.pairs[0]!.truth.blocked)
    parts.push(
      `<rect class="strip" x="${n(x(from))}" y="${PATIENCE.top}" width="${n(x(until) - x(from))}" height="${bottom - PATIENCE.top}"/><text class="tick" x="${n(x(from) - 4)}" y="${bottom - 6}" text-anchor="end">outage</text>`,
    );
  for (const { title, detector, params } of Object.values(LEARNERS)) {
    const seen = beats(recording, detector, params).filter(
      ({ at }) => at !== undefined && at >= CHANGE.from && at < CHANGE.until,
    );
    const line = seen.map(({ at, deadline }) => `${n(x(at!))} ${n(y(deadline! - at!))}`).join('L');
    parts.push(`<path class="curve ${LOOKS[detector].line}" d="M${line}"/>`);
    // each name stands where its line is apart from the others
    const { name, at: named, above } = LOOKS[detector];
    const { at, deadline } = seen.find((beat) => beat.at! > named)!;
    parts.push(
      `<text class="halo ${name}" x="${n(x(at!))}" y="${n(y(deadline! - at!) + (above ? -8 : 17))}" text-anchor="middle">${title}</text>`,
    );
  }
  parts.push(`<text class="tick" x="0" y="11">↑ timeout after each heartbeat</text>`);
  return `<svg viewBox="0 0 ${width} ${PATIENCE.height}" width="${width}" height="${PATIENCE.height}" role="img" aria-label="How long three detectors would wait while the network changes">${parts.join('')}</svg>`;
}

/** The longest patience in the quarter of a minute after the outage. */
export function patienceAfter(recording: Recording, name: keyof typeof LEARNERS): Ms {
  const { detector, params } = LEARNERS[name];
  const healed = recording.pairs[0]!.truth.blocked.at(-1)!.until;
  const after = beats(recording, detector, params).filter(
    ({ at }) => at !== undefined && at > healed && at < healed + 15_000,
  );
  return Math.max(...after.map(({ at, deadline }) => deadline! - at!));
}

// Pictures and numbers of the text

export const stills: Stills = {
  phi: drawPhi,
  async gaps(width) {
    const gaps = await dayOfGaps();
    return drawGaps(gaps, shortestFor(gaps), width);
  },
  async tries(width) {
    return drawTries('groups', width);
  },
  async change(width) {
    return drawChange(await recordChange(300), width);
  },
};

const perMille = (value: number): string => (value < 9.5 ? value.toFixed(1) : String(Math.round(value)));

export const values: Values = {
  shortest: async () => formatMeasuredSecondsNoBreak(shortestFor(await dayOfGaps())),
  'shortest-ms': async () => String(shortestFor(await dayOfGaps())),
  longest: async () => formatMeasuredSecondsNoBreak((await dayOfGaps()).at(-1)!),
  'alone-one': async () => perMille(tries('alone').one),
  'alone-three': async () => perMille(tries('alone').three),
  'groups-one': async () => perMille(tries('groups').one),
  'groups-three': async () => perMille(tries('groups').three),
  'phi-calm': () => phiPatience('calm'),
  'phi-rough': () => phiPatience('rough'),
  'after-fixed': async () => formatMeasuredSecondsNoBreak(patienceAfter(await recordChange(300), 'fixed')),
  'after-chen': async () => formatMeasuredSecondsNoBreak(patienceAfter(await recordChange(300), 'chen')),
  'after-phi': async () => formatMeasuredSecondsNoBreak(patienceAfter(await recordChange(300), 'phi')),
};

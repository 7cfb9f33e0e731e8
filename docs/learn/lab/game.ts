/** “Is it dead?” without its page: the heart line, and how a reader did against three programs. The server is that of chapter 2. */
import { suspicionsFrom, WATCH, type Watched, watch, watchRows } from './2-failure-detection.ts';
import { momentAxis, type Row, rows, type Span, type Stills, type Values } from './draw.ts';

/** One beat: milliseconds after it arrived, and how far the line goes up. */
const BEAT = [
  [0, 0],
  [50, -0.12],
  [115, 1],
  [190, -0.32],
  [250, 0],
  [330, 0],
  [400, 0.12],
  [470, 0],
] as const;

/** The line beats when a heartbeat arrives. It lies at `base`, and a beat is `tall`. */
export function heartLine(
  heard: readonly number[],
  { from, until }: Span,
  x: (at: number) => number,
  base: number,
  tall: number,
): string {
  const points = heard
    .flatMap((at, i) =>
      BEAT.filter(([after]) => at + after < (heard[i + 1] ?? Number.POSITIVE_INFINITY)).map(
        ([after, up]) => [at + after, up] as const,
      ),
    )
    .filter(([at]) => at > from && at < until);
  const path = [[from, 0] as const, ...points, [until, 0] as const].map(
    ([at, up]) => `${x(at).toFixed(1)} ${(base - up * tall).toFixed(1)}`,
  );
  return `<path class="pulse" d="M${path.join('L')}"/>`;
}

const tenths = (ms: number): string => (ms / 1000).toFixed(1);

/** The last seconds, as a reader sees them who does not know what happened. */
export function monitor(
  watched: Watched,
  presses: readonly number[],
  now: number,
  width: number,
  height: number,
): string {
  const past = width > 700 ? 10_000 : 7000;
  const tip = 0.88 * width;
  const base = 0.7 * height;
  const x = (at: number): number => tip * (1 - (now - at) / past);
  const claims = suspicionsFrom(presses, watched)
    .filter(({ from }) => from > now - past)
    .map(({ from, until }, i, all) => {
      const [kind, words] = until <= now ? ['mistake', 'it was alive'] : ['claim', 'dead?'];
      // words of quick presses would cover one another
      const name = i === all.length - 1 && x(from) > 50 ? words : '';
      return `<g class="${kind}"><rect x="${x(from)}" y="26" width="${Math.max(2, x(Math.min(until, now)) - x(from))}" height="${height - 52}"/><text x="${x(from)}" y="18" text-anchor="middle">${name}</text></g>`;
    });
  const silence = now - (watched.heard.findLast((at) => at <= now) ?? now);
  const silent =
    silence > 1400
      ? `<text class="silence" x="${width}" y="${height - 4}" text-anchor="end">silent for ${tenths(silence)} s</text>`
      : '';
  const line = heartLine(watched.heard, { from: now - past, until: now }, x, base, 0.54 * height);
  return `<svg viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="A line that beats when a heartbeat arrives">${claims.join('')}${line}<circle class="tip" cx="${tip}" cy="${base}" r="6"/>${silent}</svg>`;
}

/** Whether the reader has said “dead” for the last time. Who says it just before the crash waits a moment for the answer. */
export function isDecided(watched: Watched, presses: readonly number[], now: number): boolean {
  const last = suspicionsFrom(presses, watched).at(-1);
  if (!last) return false;
  return last.from > watched.crash || (last.until === WATCH.until && now > watched.crash + 2000);
}

export interface GameScore {
  /** From the crash until it was noticed, ms; undefined if it never was. */
  readonly took: number | undefined;
  readonly alarms: number;
}

function scoreOf({ blocks = [] }: Row, crash: number): GameScore {
  const noticed = blocks.findLast(
    ({ kind, from, until }) => kind === 'right' && (from > crash || until >= WATCH.until),
  );
  return {
    took: noticed && noticed.from - crash,
    alarms: blocks.filter(({ kind }) => kind === 'wrong').length,
  };
}

function rowsOf(watched: Watched, presses: readonly number[]): { you: Row; programs: Row[] } {
  // as in a run, an alarm that began during the warm-up does not count
  const all = watchRows(watched, presses).flatMap((row) =>
    row.blocks ? [{ ...row, blocks: row.blocks.filter(({ from }) => from >= WATCH.from) }] : [],
  );
  return { you: all.find(({ strong }) => strong)!, programs: all.filter(({ strong }) => !strong) };
}

/** The programs are in the order of their patience. */
export function scoresOf(
  watched: Watched,
  presses: readonly number[],
): { readonly you: GameScore; readonly programs: readonly GameScore[] } {
  const { you, programs } = rowsOf(watched, presses);
  return { you: scoreOf(you, watched.crash), programs: programs.map((row) => scoreOf(row, watched.crash)) };
}

const times = (count: number): string => (count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`);
const wrong = (alarms: number): string => (alarms === 0 ? 'never wrong' : `wrong ${times(alarms)}`);

/** What the reader did, after “You” or “I”. */
export function deedOf({ took, alarms }: GameScore): string {
  const buried =
    alarms === 0 ? 'never declared a live server dead' : `declared a live server dead ${times(alarms)}`;
  if (took === undefined) return alarms === 0 ? 'missed the crash' : `missed the crash, and ${buried}`;
  if (took === 0) return `said “dead” just before the crash, and ${buried}`;
  return `detected the crash after ${tenths(took)}\u00a0s and ${buried}`;
}

export function programsDid(programs: readonly GameScore[]): string {
  const [hasty, calm] = [programs[0]!, programs.at(-1)!].map(
    ({ took = 0, alarms }) => `took ${tenths(took)}\u00a0s and was ${wrong(alarms)}`,
  );
  return `The program with the shortest timeout ${hasty}. The one with the longest ${calm}.`;
}

/** What `rows` keeps free for its notes. */
const notesIn = (width: number): number => (width > 700 ? 132 : 0);

/** The same seconds three times. Without `presses`, nobody has played. */
export function story(watched: Watched, presses: readonly number[] | undefined, width: number): string {
  const { you, programs } = rowsOf(watched, presses ?? []);
  const scored = (row: Row): Row => {
    const { took, alarms } = scoreOf(row, watched.crash);
    const note = `${took === undefined ? 'missed' : `${tenths(took)} s`}, ${wrong(alarms)}`;
    return { ...row, name: row.name.replace(/(.*) timeout/, 'waits $1'), note };
  };
  const part = (title: string, shown: readonly Row[], above = ''): string =>
    `<div><h2>${title}</h2>${above}${rows(shown, { ...WATCH, width, label: shown.map(({ name, note }) => `${name}: ${note}`).join('. ') })}</div>`;
  const height = width > 700 ? 84 : 52;
  const { x } = momentAxis(width - notesIn(width), WATCH, width > 700 ? 84 : 0);
  const line = `<svg class="whole" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" aria-hidden="true">${heartLine(watched.heard, WATCH, x, 0.75 * height, 0.7 * height)}</svg>`;
  const note = `crashed at ${tenths(watched.crash - WATCH.from)} s`;
  return `<div class="story">${[
    part('What happened', [{ name: 'server', states: watched.states, note }], line),
    presses ? part('What you pressed', [scored(you)]) : '',
    part('What three programs said', programs.map(scored)),
  ].join(
    '',
  )}<p class="key"><span><i class="k wrong"></i>false positive</span><span><i class="k unnoticed"></i>not yet detected</span><span><i class="k right"></i>detected</span></p></div>`;
}

export const stills: Stills = { game: async (width) => story(await watch(0), undefined, width) };
export const values: Values = { programs: async () => programsDid(scoresOf(await watch(0), []).programs) };

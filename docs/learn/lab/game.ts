/**
 * Drawing and scoring for the game “Is it dead?”, which compares the reader with three fixed timeouts. The
 * simulated server comes from chapter 2. This file uses no DOM.
 */
import {
  buildObserverGameRows,
  OBSERVER_GAME_WINDOW,
  type ObserverGameRound,
  pressesToSuspicions,
  simulateObserverGameRound,
} from './2-failure-detection.ts';
import {
  createTimelineScale,
  drawTimelineRows,
  type LabelledTimelineRow,
  type StaticPictureRenderers,
  type TextPlaceholderValues,
  type TimelineSpan,
} from './draw.ts';

/** The shape of one ECG spike, as pairs of ms since the heartbeat's arrival and relative height. */
const SPIKE_SHAPE = [
  [0, 0],
  [50, -0.12],
  [115, 1],
  [190, -0.32],
  [250, 0],
  [330, 0],
  [400, 0.12],
  [470, 0],
] as const;

/**
 * Draws an ECG line with a spike at each heartbeat arrival.
 * @param base the y coordinate of the flat line
 * @param spikeHeight the height of a spike, in pixels
 */
export function drawEcgLine(
  arrivals: readonly number[],
  { from, until }: TimelineSpan,
  x: (at: number) => number,
  base: number,
  spikeHeight: number,
): string {
  const points = arrivals
    .flatMap((at, i) =>
      SPIKE_SHAPE.filter(([after]) => at + after < (arrivals[i + 1] ?? Number.POSITIVE_INFINITY)).map(
        ([after, up]) => [at + after, up] as const,
      ),
    )
    .filter(([at]) => at > from && at < until);
  const path = [[from, 0] as const, ...points, [until, 0] as const].map(
    ([at, up]) => `${x(at).toFixed(1)} ${(base - up * spikeHeight).toFixed(1)}`,
  );
  return `<path class="pulse" d="M${path.join('L')}"/>`;
}

const formatTenths = (ms: number): string => (ms / 1000).toFixed(1);

/**
 * Draws the live view of the game: the last few seconds of heartbeats, and the times at which the reader
 * declared the server dead. The server's true state stays hidden.
 */
export function drawLiveHeartMonitor(
  round: ObserverGameRound,
  presses: readonly number[],
  now: number,
  width: number,
  height: number,
): string {
  const visibleMs = width > 700 ? 10_000 : 7000;
  const tip = 0.88 * width;
  const base = 0.7 * height;
  const x = (at: number): number => tip * (1 - (now - at) / visibleMs);
  const claims = pressesToSuspicions(presses, round)
    .filter(({ from }) => from > now - visibleMs)
    .map(({ from, until }, i, visible) => {
      const [kind, words] = until <= now ? ['mistake', 'it was alive'] : ['claim', 'dead?'];
      // Label only the latest press, because the labels of quick presses would overlap.
      const name = i === visible.length - 1 && x(from) > 50 ? words : '';
      return `<g class="${kind}"><rect x="${x(from)}" y="26" width="${Math.max(2, x(Math.min(until, now)) - x(from))}" height="${height - 52}"/><text x="${x(from)}" y="18" text-anchor="middle">${name}</text></g>`;
    });
  const silence = now - (round.heard.findLast((at) => at <= now) ?? now);
  const silent =
    silence > 1400
      ? `<text class="silence" x="${width}" y="${height - 4}" text-anchor="end">silent for ${formatTenths(silence)} s</text>`
      : '';
  const line = drawEcgLine(round.heard, { from: now - visibleMs, until: now }, x, base, 0.54 * height);
  return `<svg viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="A line that beats when a heartbeat arrives">${claims.join('')}${line}<circle class="tip" cx="${tip}" cy="${base}" r="6"/>${silent}</svg>`;
}

/**
 * Returns whether the round is over, which it is once the reader declares the server dead after the crash. If
 * the reader did so just before the crash and no heartbeat followed, the round ends 2 s after the crash.
 */
export function isGameRoundOver(round: ObserverGameRound, presses: readonly number[], now: number): boolean {
  const last = pressesToSuspicions(presses, round).at(-1);
  if (!last) return false;
  return last.from > round.crash || (last.until === OBSERVER_GAME_WINDOW.until && now > round.crash + 2000);
}

export interface GameScore {
  /** The detection time in ms, or undefined if the crash was missed. */
  readonly took: number | undefined;
  /** The number of false positives. */
  readonly alarms: number;
}

function scoreRow({ blocks = [] }: LabelledTimelineRow, crash: number): GameScore {
  const detection = blocks.findLast(
    ({ kind, from, until }) => kind === 'right' && (from > crash || until >= OBSERVER_GAME_WINDOW.until),
  );
  return {
    took: detection && detection.from - crash,
    alarms: blocks.filter(({ kind }) => kind === 'wrong').length,
  };
}

function buildPlayerRows(
  round: ObserverGameRound,
  presses: readonly number[],
): { you: LabelledTimelineRow; programs: LabelledTimelineRow[] } {
  // As in a real run, a false positive that began during the warm-up does not count.
  const scoredRows = buildObserverGameRows(round, presses).flatMap((row) =>
    row.blocks
      ? [{ ...row, blocks: row.blocks.filter(({ from }) => from >= OBSERVER_GAME_WINDOW.from) }]
      : [],
  );
  return {
    you: scoredRows.find(({ strong }) => strong)!,
    programs: scoredRows.filter(({ strong }) => !strong),
  };
}

/** Scores a round for the reader (`you`) and for the fixed timeouts (`programs`, shortest timeout first). */
export function scoreGameRound(
  round: ObserverGameRound,
  presses: readonly number[],
): { readonly you: GameScore; readonly programs: readonly GameScore[] } {
  const { you, programs } = buildPlayerRows(round, presses);
  return { you: scoreRow(you, round.crash), programs: programs.map((row) => scoreRow(row, round.crash)) };
}

const formatTimes = (count: number): string =>
  count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`;
const formatTimesWrong = (alarms: number): string =>
  alarms === 0 ? 'never wrong' : `wrong ${formatTimes(alarms)}`;

/** Describes the reader's score as a phrase that follows "You" or "I", as in "missed the crash". */
export function describeReaderScore({ took, alarms }: GameScore): string {
  const falsePositivesText =
    alarms === 0 ? 'never declared a live server dead' : `declared a live server dead ${formatTimes(alarms)}`;
  if (took === undefined)
    return alarms === 0 ? 'missed the crash' : `missed the crash, and ${falsePositivesText}`;
  if (took === 0) return `said “dead” just before the crash, and ${falsePositivesText}`;
  return `detected the crash after ${formatTenths(took)}\u00a0s and ${falsePositivesText}`;
}

export function describeTimeoutScores(programs: readonly GameScore[]): string {
  const describe = ({ took = 0, alarms }: GameScore): string =>
    `took ${formatTenths(took)}\u00a0s and was ${formatTimesWrong(alarms)}`;
  const shortest = describe(programs[0]!);
  const longest = describe(programs.at(-1)!);
  return `The program with the shortest timeout ${shortest}. The one with the longest ${longest}.`;
}

/** Returns the width in pixels that the timeline rows reserve for notes on the right. */
const notesWidth = (width: number): number => (width > 700 ? 132 : 0);

/**
 * Renders the summary of a round as HTML: what happened, what the reader pressed, and what the timeouts
 * decided. Without `presses`, the reader's part is left out.
 */
export function renderGameRoundSummary(
  round: ObserverGameRound,
  presses: readonly number[] | undefined,
  width: number,
): string {
  const { you, programs } = buildPlayerRows(round, presses ?? []);
  const scored = (row: LabelledTimelineRow): LabelledTimelineRow => {
    const { took, alarms } = scoreRow(row, round.crash);
    const note = `${took === undefined ? 'missed' : `${formatTenths(took)} s`}, ${formatTimesWrong(alarms)}`;
    return { ...row, name: row.name.replace(/(.*) timeout/, 'waits $1'), note };
  };
  const part = (title: string, shown: readonly LabelledTimelineRow[], above = ''): string =>
    `<div><h2>${title}</h2>${above}${drawTimelineRows(shown, { ...OBSERVER_GAME_WINDOW, width, label: shown.map(({ name, note }) => `${name}: ${note}`).join('. ') })}</div>`;
  const height = width > 700 ? 84 : 52;
  const { x } = createTimelineScale(width - notesWidth(width), OBSERVER_GAME_WINDOW, width > 700 ? 84 : 0);
  const line = `<svg class="whole" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" aria-hidden="true">${drawEcgLine(round.heard, OBSERVER_GAME_WINDOW, x, 0.75 * height, 0.7 * height)}</svg>`;
  const note = `crashed at ${formatTenths(round.crash - OBSERVER_GAME_WINDOW.from)} s`;
  return `<div class="story">${[
    part('What happened', [{ name: 'server', states: round.states, note }], line),
    presses ? part('What you pressed', [scored(you)]) : '',
    part('What three programs said', programs.map(scored)),
  ].join(
    '',
  )}<p class="key"><span><i class="k wrong"></i>false positive</span><span><i class="k unnoticed"></i>not yet detected</span><span><i class="k right"></i>detected</span></p></div>`;
}

export const stills: StaticPictureRenderers = {
  game: async (width) => renderGameRoundSummary(await simulateObserverGameRound(0), undefined, width),
};
export const values: TextPlaceholderValues = {
  programs: async () =>
    describeTimeoutScores(scoreGameRound(await simulateObserverGameRound(0), []).programs),
};

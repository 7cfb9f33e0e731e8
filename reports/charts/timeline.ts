import type { TopLevelSpec } from 'vega-lite';
import type { PositionFieldDef } from 'vega-lite/types_unstable/channeldef.d.ts';
import type { LinkTimeline, TruthSpan } from '../../harness/base/result/timeline.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { findLastStartedSpanIndex, findMax } from '../../harness/base/stats/arrays.ts';
import { createShortNameLookup } from './names.ts';
import { DEFAULT_CHART_WIDTH_PX, themeColour, VEGA_THEME_CONFIG } from './theme.ts';

const ROW_HEIGHT_PX = 15;
/**
 * The colour of each kind of suspicion in the timeline. The legend lists only these kinds. Bars for a node's
 * state and for faults carry their own labels.
 */
const SUSPICION_COLOURS = {
  suspected: 'ink',
  'false positive': 'bad',
  'suspected in partition': 'muted',
  'not scored': 'line',
} as const;
const STATE_COLOURS = {
  up: 'line',
  down: 'ink',
  stalled: 'soft',
  partitioned: 'soft',
  fault: 'soft',
} as const;
/**
 * The axis labels of the rows that show a node's true state. Each label says what a dark bar in that row
 * means.
 */
const ROW_TITLES: Readonly<Record<string, string>> = {
  truth: 'peer unreachable',
  observer: 'observer stalled',
};
const MARGIN_PX = 30;
const CHAR_WIDTH_PX = 6.5;
const LEGEND_ENTRY_WIDTH_PX = 170;

/**
 * Builds the timeline of one link: the peer's true state, the faults, and the correct and false suspicions of
 * each configuration.
 */
export function buildTimelineChart(
  scenario: ScenarioResult,
  link: LinkTimeline,
  width: number = DEFAULT_CHART_WIDTH_PX,
): TopLevelSpec {
  const getShortName = createShortNameLookup(scenario);
  const observerFailed = link.observer.some(({ state }) => state !== 'up');
  const labels = link.suspected.map(({ label }) => getShortName(label));
  const rows = ['truth', ...(observerFailed ? ['observer'] : []), 'faults', ...labels];
  const observedTime = link.observedTime.map(([from, until]) => ({ from, until }));
  const end = link.end / 1000;
  const longest = CHAR_WIDTH_PX * findMax(rows.map((row) => (ROW_TITLES[row] ?? row).length));
  const length = Math.round(width - Math.min(longest, width / 3) - MARGIN_PX);
  const bars = [
    ...buildStateBars('truth', link.truth),
    ...(observerFailed ? buildStateBars('observer', link.observer) : []),
    ...link.faults.map(({ fault, from, until }) => ({
      row: 'faults',
      kind: 'fault',
      from,
      until,
      what: fault,
    })),
    ...link.suspected.flatMap(({ label, spans }) =>
      spans.flatMap(([from, until]) =>
        splitByTruth(link.truth, observedTime, from, until).map((part) => ({
          row: getShortName(label),
          ...part,
        })),
      ),
    ),
  ].map((bar) => ({ ...bar, from: bar.from / 1000, until: bar.until / 1000 }));
  const colourByKind = { ...SUSPICION_COLOURS, ...STATE_COLOURS };
  const kinds = Object.keys(colourByKind) as (keyof typeof colourByKind)[];
  const labelledBars = bars.filter(
    ({ kind, what, from, until }) =>
      kind in STATE_COLOURS &&
      kind !== 'up' &&
      ((until - from) / end) * length > CHAR_WIDTH_PX * what.length + 6,
  );
  const x = {
    field: 'from',
    type: 'quantitative',
    scale: { domain: [0, end], nice: false },
    axis: { title: 'Seconds since the start of the trial', tickCount: length / 80 },
  } satisfies PositionFieldDef<string>;
  const y = {
    field: 'row',
    type: 'nominal',
    scale: { domain: rows },
    axis: {
      title: null,
      labelLimit: width / 3,
      grid: false,
      labelExpr: `${JSON.stringify(ROW_TITLES)}[datum.value] || datum.value`,
    },
  } satisfies PositionFieldDef<string>;
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: `Peer state, faults and suspicions on the link from ${link.from} to ${link.to}.`,
    padding: 4,
    width: length,
    height: ROW_HEIGHT_PX * rows.length,
    data: { values: bars },
    layer: [
      {
        // This layer shades the warm-up.
        data: { values: [{ from: 0, until: scenario.warmup / 1000 }] },
        mark: { type: 'rect', color: themeColour('strip') },
        encoding: { x, x2: { field: 'until' } },
      },
      {
        transform: [{ filter: "datum.kind === 'fault'" }],
        mark: { type: 'rect', color: themeColour('muted'), opacity: 0.14 },
        encoding: { x, x2: { field: 'until' } },
      },
      {
        mark: { type: 'bar', height: { band: 0.72 }, minBandSize: 2 },
        encoding: {
          x,
          x2: { field: 'until' },
          y,
          color: {
            field: 'kind',
            type: 'nominal',
            scale: { domain: kinds, range: kinds.map((kind) => themeColour(colourByKind[kind])) },
            legend: {
              values: Object.keys(SUSPICION_COLOURS).filter((opinion) =>
                bars.some(({ kind }) => kind === opinion),
              ),
              symbolType: 'square',
              columns: Math.max(1, Math.floor(length / LEGEND_ENTRY_WIDTH_PX)),
            },
          },
        },
      },
      {
        data: { values: labelledBars },
        mark: { type: 'text', align: 'left', dx: 3, fontSize: 11, color: themeColour('paper') },
        encoding: { x, y, text: { field: 'what' } },
      },
    ],
    config: VEGA_THEME_CONFIG,
  };
}

const STATES = { up: 'up', down: 'down', stalled: 'stalled', cut: 'partitioned' } as const;

function buildStateBars(row: string, spans: readonly TruthSpan[]) {
  return spans.map(({ state, from, until }) => ({
    row,
    kind: STATES[state],
    from,
    until,
    what: STATES[state],
  }));
}

/**
 * Splits a suspicion wherever the peer's true state changes, and wherever scoring starts or stops. Scoring
 * excludes the warm-up and the periods in which the scenario's `truth` key allows a suspicion.
 */
function splitByTruth(
  truth: readonly TruthSpan[],
  observedTime: readonly Period[],
  from: number,
  until: number,
) {
  const states = findOverlappingSpans(truth, from, until);
  const observed = findOverlappingSpans(observedTime, from, until);
  const edges = [...states, ...observed].flatMap((span) => [span.from, span.until]);
  const inside = edges.filter((at) => at > from && at < until);
  const initialState = states[0]?.state === 'cut' ? 'cut' : 'up';
  const boundaries = [...new Set([from, ...inside, until])].sort((a, b) => a - b);
  return boundaries.slice(1).map((end, i) => {
    const start = boundaries[i]!;
    const state = states.find((span) => span.from <= start && start < span.until)?.state ?? 'down';
    const isScored = observed.some((span) => span.from <= start && start < span.until);
    // A suspicion that began during a partition is attributed to the partition until the next heartbeat ends
    // it.
    return {
      kind: classifySuspicion(state === 'up' ? initialState : state, isScored),
      from: start,
      until: end,
      what: `the peer was ${STATES[state]}`,
    };
  });
}

/**
 * Classifies a part of a suspicion. A detector cannot tell a partitioned peer from a dead peer, so a
 * suspicion during a partition is never shown as a false positive.
 */
function classifySuspicion(state: TruthSpan['state'], isScored: boolean): keyof typeof SUSPICION_COLOURS {
  if (state === 'cut') return 'suspected in partition';
  if (isScored) return 'false positive';
  return state === 'down' ? 'suspected' : 'not scored';
}

type Period = Pick<TruthSpan, 'from' | 'until'>;

/**
 * Returns the spans that overlap a period. Uses binary search, because a long trial has thousands of spans.
 */
function findOverlappingSpans<T extends Period>(
  spans: readonly T[],
  from: number,
  until: number,
): readonly T[] {
  return spans.slice(
    Math.max(0, findLastStartedSpanIndex(spans, from)),
    findLastStartedSpanIndex(spans, until) + 1,
  );
}

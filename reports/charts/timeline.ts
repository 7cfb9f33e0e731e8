import type { TopLevelSpec } from 'vega-lite';
import type { PositionFieldDef } from 'vega-lite/types_unstable/channeldef.d.ts';
import type { LinkPicture, ScenarioResult, TruthSpan } from '../../harness/base/result.ts';
import { greatest, lastStartedIndex } from '../../harness/base/stats/arrays.ts';
import { namesIn } from './names.ts';
import { colour, config, WIDTH } from './theme.ts';

const ROW = 15;
/** What the bars of settings mean. All other bars are named where they are. */
const OPINIONS = {
  suspected: 'ink',
  'false positive': 'bad',
  'suspected in partition': 'muted',
  'not scored': 'line',
} as const;
const OTHERS = { up: 'line', down: 'ink', stalled: 'soft', partitioned: 'soft', fault: 'soft' } as const;
/** The meaning of dark bars in rows that are no settings. */
const TITLES: Readonly<Record<string, string>> = {
  truth: 'peer unreachable',
  observer: 'observer stalled',
};
const MARGIN = 30;
const LETTER = 6.5;
const LEGEND_ENTRY = 170;

/** A link over time: the truth, the faults, and when each setting suspected, rightly or wrongly. */
export function timelineChart(
  scenario: ScenarioResult,
  link: LinkPicture,
  width: number = WIDTH,
): TopLevelSpec {
  const nameOf = namesIn(scenario);
  const observerFailed = link.observer.some(({ state }) => state !== 'up');
  const labels = link.suspected.map(({ label }) => nameOf(label));
  const rows = ['truth', ...(observerFailed ? ['observer'] : []), 'faults', ...labels];
  const observedTime = link.observedTime.map(([from, until]) => ({ from, until }));
  const end = link.end / 1000;
  const longest = LETTER * greatest(rows.map((row) => (TITLES[row] ?? row).length));
  const length = Math.round(width - Math.min(longest, width / 3) - MARGIN);
  const bars = [
    ...stateBars('truth', link.truth),
    ...(observerFailed ? stateBars('observer', link.observer) : []),
    ...link.faults.map(({ fault, from, until }) => ({
      row: 'faults',
      kind: 'fault',
      from,
      until,
      what: fault,
    })),
    ...link.suspected.flatMap(({ label, spans }) =>
      spans.flatMap(([from, until]) =>
        splitByTruth(link.truth, observedTime, from, until).map((part) => ({ row: nameOf(label), ...part })),
      ),
    ),
  ].map((bar) => ({ ...bar, from: bar.from / 1000, until: bar.until / 1000 }));
  const shown = { ...OPINIONS, ...OTHERS };
  const kinds = Object.keys(shown) as (keyof typeof shown)[];
  const named = bars.filter(
    ({ kind, what, from, until }) =>
      kind in OTHERS && kind !== 'up' && ((until - from) / end) * length > LETTER * what.length + 6,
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
      labelExpr: `${JSON.stringify(TITLES)}[datum.value] || datum.value`,
    },
  } satisfies PositionFieldDef<string>;
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: `Peer state, faults and suspicions on the link from ${link.from} to ${link.to}.`,
    padding: 4,
    width: length,
    height: ROW * rows.length,
    data: { values: bars },
    layer: [
      {
        // the warm-up
        data: { values: [{ from: 0, until: scenario.warmup / 1000 }] },
        mark: { type: 'rect', color: colour('strip') },
        encoding: { x, x2: { field: 'until' } },
      },
      {
        transform: [{ filter: "datum.kind === 'fault'" }],
        mark: { type: 'rect', color: colour('muted'), opacity: 0.14 },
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
            scale: { domain: kinds, range: kinds.map((kind) => colour(shown[kind])) },
            legend: {
              values: Object.keys(OPINIONS).filter((opinion) => bars.some(({ kind }) => kind === opinion)),
              symbolType: 'square',
              columns: Math.max(1, Math.floor(length / LEGEND_ENTRY)),
            },
          },
        },
      },
      {
        data: { values: named },
        mark: { type: 'text', align: 'left', dx: 3, fontSize: 11, color: colour('paper') },
        encoding: { x, y, text: { field: 'what' } },
      },
    ],
    config,
  };
}

const STATES = { up: 'up', down: 'down', stalled: 'stalled', cut: 'partitioned' } as const;

function stateBars(row: string, spans: readonly TruthSpan[]) {
  return spans.map(({ state, from, until }) => ({
    row,
    kind: STATES[state],
    from,
    until,
    what: STATES[state],
  }));
}

/**
 * Splits a suspicion where the state of the peer changes, and where scoring begins and ends: it leaves out the warm-up, and what
 * the truth policy excuses.
 */
function splitByTruth(
  truth: readonly TruthSpan[],
  observedTime: readonly Stretch[],
  from: number,
  until: number,
) {
  const states = during(truth, from, until);
  const observed = during(observedTime, from, until);
  const edges = [...states, ...observed].flatMap((span) => [span.from, span.until]);
  const inside = edges.filter((at) => at > from && at < until);
  const since = states[0]?.state === 'cut' ? 'cut' : 'up';
  const cuts = [...new Set([from, ...inside, until])].sort((a, b) => a - b);
  return cuts.slice(1).map((end, i) => {
    const start = cuts[i]!;
    const state = states.find((span) => span.from <= start && start < span.until)?.state ?? 'down';
    const wrong = observed.some((span) => span.from <= start && start < span.until);
    // a suspicion that began while the peer was cut off ends with the next heartbeat
    return {
      kind: kindOf(state === 'up' ? since : state, wrong),
      from: start,
      until: end,
      what: `the peer was ${STATES[state]}`,
    };
  });
}

/** Nobody can tell a peer that is cut off from a dead one, so suspecting it is never shown as wrong. */
function kindOf(state: TruthSpan['state'], isScored: boolean): keyof typeof OPINIONS {
  if (state === 'cut') return 'suspected in partition';
  if (isScored) return 'false positive';
  return state === 'down' ? 'suspected' : 'not scored';
}

type Stretch = Pick<TruthSpan, 'from' | 'until'>;

/** The spans that overlap a time. A long trial has thousands. */
function during<T extends Stretch>(spans: readonly T[], from: number, until: number): readonly T[] {
  return spans.slice(Math.max(0, lastStartedIndex(spans, from)), lastStartedIndex(spans, until) + 1);
}

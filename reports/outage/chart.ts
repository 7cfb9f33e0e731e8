import type { TopLevelSpec } from 'vega-lite';
import type { PositionFieldDef } from 'vega-lite/types_unstable/channeldef.d.ts';
import { greatest } from '../../harness/base/stats/arrays.ts';
import type { TriedSetting, TryResult } from '../../harness/judge/outage/tries.ts';
import { colour, config, PHONE, WIDTH } from '../charts/theme.ts';

const ROW = 22;
const MARGIN = 70;
/** What clients wait for, in the order in which it happens. */
const PHASES = {
  'not yet detected': 'muted',
  'no new leader yet': 'soft',
  'clients reconnecting': 'bad',
  'writes failing': 'bad',
  'after --heal': 'ink',
} as const;
type PhaseName = keyof typeof PHASES;

interface Bar {
  readonly row: string;
  readonly from: number;
  readonly until: number;
  readonly what: PhaseName;
}

/**
 * When writes failed in each try, and what they waited for.
 * @param all settings, which share an axis
 */
export function triesChart(
  { tries }: TriedSetting,
  all: readonly TriedSetting[],
  isNarrow = false,
): TopLevelSpec {
  const rows = tries.map((_, i) => `trial ${i + 1}`);
  const bars = tries.flatMap((one, i) => barsOf(one, rows[i]!));
  const ends = all.flatMap((setting) =>
    setting.tries.flatMap((one) => barsOf(one, '').map(({ until }) => until)),
  );
  const end = Math.max(1, 1.04 * greatest(ends));
  const length = (isNarrow ? PHONE : WIDTH) - MARGIN;
  const kinds = Object.keys(PHASES) as PhaseName[];
  const x = {
    field: 'from',
    type: 'quantitative',
    scale: { domain: [0, end], nice: false },
    axis: { title: 'Seconds since the last successful write', tickCount: length / 80 },
  } satisfies PositionFieldDef<string>;
  return {
    $schema: 'https://vega.github.io/schema/vega-lite/v6.json',
    description: 'Write downtime in each trial.',
    padding: 4,
    width: length,
    height: ROW * rows.length,
    data: { values: bars },
    mark: { type: 'bar', height: { band: 0.6 }, minBandSize: 2 },
    encoding: {
      x,
      x2: { field: 'until' },
      y: { field: 'row', type: 'nominal', scale: { domain: rows }, axis: { title: null, grid: false } },
      color: {
        field: 'what',
        type: 'nominal',
        scale: { domain: kinds, range: kinds.map((kind) => colour(PHASES[kind])) },
        legend: {
          values: kinds.filter((kind) => bars.some(({ what }) => what === kind)),
          symbolType: 'square',
          columns: isNarrow ? 1 : 4,
        },
      },
    },
    config,
  };
}

function barsOf({ gaps, noticed, tookOver, healed }: TryResult, row: string): Bar[] {
  const cuts = [noticed, tookOver].filter((at) => at !== undefined);
  const phaseAt = (at: number): PhaseName => {
    if (noticed === undefined) return 'writes failing';
    if (at < noticed) return 'not yet detected';
    return tookOver !== undefined && at < tookOver ? 'no new leader yet' : 'clients reconnecting';
  };
  const bars = gaps.flatMap(({ from, until }) => {
    const edges = [from, ...cuts.filter((at) => at > from && at < until), until].sort((a, b) => a - b);
    return edges.slice(1).map((end, i) => ({ row, from: edges[i]!, until: end, what: phaseAt(edges[i]!) }));
  });
  const after: Bar[] = healed?.failed
    ? [{ row, from: healed.at, until: healed.at + healed.failed, what: 'after --heal' }]
    : [];
  return [...bars, ...after].map((bar) => ({ ...bar, from: bar.from / 1000, until: bar.until / 1000 }));
}

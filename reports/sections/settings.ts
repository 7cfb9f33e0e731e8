/** The figures of a setting in the reports of `flatline tune`: the columns of their tables. */
import type { Ms, Unit } from '../../harness/base/model.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { formatDuration } from '../../harness/base/util/format-time.ts';
import { round } from '../../harness/base/util/units.ts';
import { systems } from '../../harness/catalogue/systems/index.ts';
import { defaultsOf, settingNamed } from '../../harness/catalogue/systems/model/define.ts';
import { SYSTEM } from '../../harness/judge/candidates/lineups.ts';
import { parseDetector } from '../../harness/judge/candidates/parse.ts';
import type { SettingResult } from '../../harness/judge/tuning/result.ts';
import { type ColumnOf, figures } from '../model.ts';
import { estimateCell } from '../text.ts';

/** Models of systems that this recording cannot show as they are keep their number of heartbeats, so their times change. */
export function scalingNotes(specs: readonly string[], interval: Ms): string[] {
  return specs.flatMap((spec) => {
    const { use, with: given } = parseDetector(spec);
    const system = systems[use.slice(SYSTEM.length)];
    if (!use.startsWith(SYSTEM) || !system || 'scale' in given) return [];
    const own = system.model(defaultsOf(system)).interval;
    const isModel = Object.keys(given).some((name) => settingNamed(system, name) === undefined);
    if (own === interval || (own > interval && !isModel)) return [];
    return [
      `${spec} expects a heartbeat interval of ${formatDuration(own)}, but this trace has ${formatDuration(interval)}. All of the model’s times are scaled by ${round(interval / own)}. Add :scale=1 to turn scaling off.`,
    ];
  });
}

export type Figure = ColumnOf<{ readonly point: SettingResult }>;

function figure(
  head: string,
  unit: Unit,
  definition: string,
  of: (point: SettingResult) => Estimate,
): Figure {
  return figures(head, ({ point }) => estimateCell(of(point), unit), definition);
}

function detectionTime(name: 'p50' | 'p99' | 'mean', definition: string): Figure {
  return figure(`${name} ms`, 'ms', definition, ({ detection }) => ({
    value: detection[name],
    ...detection.intervals?.[name],
  }));
}

export const p50 = detectionTime(
  'p50',
  'Median detection time: half of the crashes are detected within this time.',
);
export const p99 = detectionTime(
  'p99',
  'Detection time, 99th percentile: 99 of 100 crashes are detected within this time.',
);
const mean = detectionTime('mean', 'Mean detection time.');
const worst = figure(
  'worst phase ms',
  'ms',
  'Mean detection time of crashes right after a heartbeat was sent, as papers plot it.',
  ({ detection }) => ({ value: detection.worst }),
);
const falsePositives: Figure = figures(
  'false positives',
  ({ point }) => countText(point.falsePositives),
  'How often a live peer was suspected.',
);
export const rate: Figure = {
  ...figure(
    'per hour',
    '1/h',
    'False positives per link-hour. If there were none, < marks the upper bound.',
    (point) => point.rate,
  ),
  small: '95% CI',
};
const accuracy = figure(
  'accuracy',
  'share',
  'Share of the observed time in which the peer was trusted.',
  (point) => ({ value: point.accuracy, ...point.bounds?.accuracy }),
);
export const lasts = figure('duration ms', 'ms', 'Mean duration of a false positive.', (point) => ({
  value: point.falsePositiveDuration,
  ...point.bounds?.falsePositiveDuration,
}));

export const FEW_FIGURES: readonly Figure[] = [p50, p99, falsePositives, rate];
export const MAIN_FIGURES: readonly Figure[] = [...FEW_FIGURES, accuracy];
export const ALL_FIGURES: readonly Figure[] = [p50, p99, mean, worst, falsePositives, rate, accuracy, lasts];

/** Counts are means over all ways in which checks can fall between heartbeats, so they need not be whole. */
export function isNone(count: number): boolean {
  return count < 0.05;
}

export function countText(count: number): string {
  if (isNone(count)) return '0';
  return count < 0.5 ? '0–1' : Math.round(count).toLocaleString('en');
}

/** Marks the settings in use today. */
export const TODAY = '▸';

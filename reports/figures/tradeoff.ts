/** The figure of detection time against false positives, or against the metrics that `--metric` names. */
import { basename, extname } from 'node:path';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { FlatlineError } from '../../harness/base/util/errors.ts';
import { didYouMean } from '../../harness/base/util/suggest.ts';
import { budgetOf } from '../../harness/judge/scoring/budget.ts';
import { statisticOf, tradeoffData } from '../charts/tradeoff/data.ts';
import { RATE_TITLE } from '../charts/tradeoff/index.ts';
import type { TradeoffData, TradeoffPoint } from '../charts/tradeoff/model.ts';
import { tradeoffSheet } from '../charts/tradeoff/sheet.ts';
import { headWithUnit } from '../text.ts';
import type { Measure } from './measures.ts';
import type { Plot, PlottedSetting } from './plots.ts';

/** The metrics that replace those of the page's chart. */
interface Axes {
  readonly x: Measure | undefined;
  readonly y: Measure | undefined;
}

/** undefined if no configuration has a value on both axes. */
export function tradeoffFigure(
  plots: readonly Plot[],
  measures: readonly Measure[],
  inFront: readonly string[],
  width: number,
): object | undefined {
  const { x, y } = axesOf(measures);
  const panels = plots.map((plot) => ({
    title: plot.title,
    xTitle: x?.title ?? `Detection time, ${plot.group ? statisticOf(plot.group) : 'p99'}`,
    yTitle: y ? axisTitle(y) : RATE_TITLE,
    data: chartOf(plot, { x, y }, inFront),
  }));
  if (panels.every(({ data }) => data.points.every((point) => point.x.value === null))) return undefined;
  return tradeoffSheet(panels, width);
}

function axesOf(measures: readonly Measure[]): Axes {
  const [x, secondTime] = measures.filter(({ isTime }) => isTime);
  const [y, secondAmount] = measures.filter(({ isTime }) => !isTime);
  const second = secondTime ?? secondAmount;
  if (second)
    throw new FlatlineError(
      'conflicting-options',
      `too many metrics: the chart has no axis for “${second.title}”`,
      {
        where: 'flag --metric',
        fix: 'choose one time metric and one other metric, such as detection_time_mean,query_accuracy; for more metrics, write a table with -o table.tex',
      },
    );
  return { x, y: y?.id === 'false_positive_rate' ? undefined : y };
}

function chartOf({ group, settings }: Plot, axes: Axes, inFront: readonly string[]): TradeoffData {
  const chart = group ? tradeoffData(group, [budgetOf(group)]) : recordingData(settings);
  const settingOf = new Map(settings.map((setting) => [setting.label, setting]));
  const points = chart.points.flatMap((point) => {
    const setting = settingOf.get(point.id);
    return setting ? onAxes(point, setting, axes) : [];
  });
  const { budget, choices, isUndecided = false } = chart.views[0]!;
  const view = {
    ...(!axes.y && budget !== undefined && { budget }),
    // the note is a value of the default axis
    choices: axes.x ? choices.map(({ id }) => ({ id })) : choices,
    isUndecided,
    highlighted: points
      .filter(({ id }) => inFront.includes(settingOf.get(id)!.detector))
      .map(({ curve }) => curve),
  };
  return { ...chart, points, views: [view] };
}

/** `tune` has targets instead of a budget. Its rings mark the current settings. */
function recordingData(settings: readonly PlottedSetting[]): TradeoffData {
  const points = settings.map((setting): TradeoffPoint => {
    const p99 = setting.metrics?.['detection_time_p99']?.value ?? null;
    return {
      id: setting.label,
      name: setting.label,
      curve: setting.title,
      x: { value: p99 === null ? null : p99 / 1000 },
      y: setting.figures.perHour,
    };
  });
  const choices = settings
    .filter(({ isChosen }) => isChosen)
    .map(({ label }) => ({ id: label, note: 'current' }));
  return { points, views: [{ choices, highlighted: [] }] };
}

/** Empty if the configuration has no value for one of the metrics. */
function onAxes(point: TradeoffPoint, setting: PlottedSetting, axes: Axes): TradeoffPoint[] {
  const x = axes.x ? valueOn(axes.x, setting) : point.x;
  const y = axes.y ? valueOn(axes.y, setting) : point.y;
  if (!x || !y) return [];
  if (y.value !== null || !axes.y) return [{ ...point, x, y }];
  // without false positives, they have no duration
  return axes.y.unit === 'ms' ? [{ ...point, x, y: { value: 0 } }] : [];
}

/** Times in seconds. Of shares that should be high, what is missing: 99.9% and 99.99% look alike on any other axis. */
function valueOn(measure: Measure, setting: PlottedSetting): Estimate | undefined {
  const estimate = measure.of(setting);
  if (!estimate) return undefined;
  const { value, low, high } = estimate;
  const isComplement = measure.unit === 'share' && measure.better === 'higher';
  const shown = (one: number | null | undefined): number | null =>
    typeof one !== 'number' ? null : measure.unit === 'ms' ? one / 1000 : isComplement ? 1 - one : one;
  const [from, until] = isComplement ? [high, low] : [low, high];
  return { value: shown(value), low: shown(from), high: shown(until) };
}

function axisTitle({ title, unit, better }: Measure): string {
  if (unit === 'ms') return `${title}, seconds`;
  if (unit === '1/h') return `${title} per link-hour`;
  if (unit === 'share' && better === 'higher') return `1 − ${title.toLowerCase()}`;
  return headWithUnit(title, unit);
}

/**
 * The detectors that `--highlight` names, as in `-d`.
 * @param names (default: those that the run says to choose)
 */
export function highlighted(names: readonly string[] | undefined, plots: readonly Plot[]): string[] {
  const settings = plots.flatMap((plot) => plot.settings);
  const detectorsOf = (some: readonly PlottedSetting[]): string[] => [
    ...new Set(some.map(({ detector }) => detector)),
  ];
  if (!names) return detectorsOf(settings.filter(({ isChosen }) => isChosen));
  const found = names.flatMap((name) => {
    const file = basename(name, extname(name));
    const own = settings.filter(
      // a label says how the times of a system were scaled: `system:akka ×0.1`
      ({ detector, plain }) => [name, file].includes(plain) || `${detector} `.startsWith(`${name} `),
    );
    if (own.length > 0) return detectorsOf(own);
    const known = detectorsOf(settings);
    throw new FlatlineError('unknown-name', `this run has no detector "${name}"${didYouMean(name, known)}`, {
      where: 'flag --highlight',
      fix: `use one of ${known.join(', ')}`,
    });
  });
  return [...new Set(found)];
}

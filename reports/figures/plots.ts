/** What figures and tables show: the settings of a run or of `flatline tune`, with their estimates. */
import type { Pooled, Row, ScenarioResult } from '../../harness/base/result.ts';
import { partsOfLabel } from '../../harness/judge/candidates/label.ts';
import { SYSTEM } from '../../harness/judge/candidates/lineups.ts';
import { winnersOf } from '../../harness/judge/scoring/answer.ts';
import { recordedRow } from '../../harness/judge/scoring/row.ts';
import { type Group, groupsOf } from '../../harness/judge/scoring/summary.ts';
import { frontiersOf, thinned } from '../../harness/judge/tuning/frontier.ts';
import type { TraceCurves } from '../../harness/judge/tuning/result.ts';
import { withFew } from '../text.ts';
import { type Measure, type MeasuredRow, measureNamed, slowest } from './measures.ts';

/** A panel of a figure, or a group of columns in a table. */
export interface Plot {
  /** Of the scenario or recording; empty if it shows all that there is. */
  readonly title: string;
  /** Number of crashes. A recording has one at every instant. */
  readonly crashes?: number;
  /** How long live peers were watched, ms. */
  readonly observedTime: number;
  readonly settings: readonly PlottedSetting[];
  /** Absent for the recordings of `tune`. */
  readonly group?: Group;
}

export interface PlottedSetting extends MeasuredRow {
  /** As its label names it: `phi`, with a heartbeat pattern `push+phi`, of a real system `system:akka`. */
  readonly detector: string;
  /** The detector alone: `phi`. */
  readonly plain: string;
  /** The name of the detector for people. */
  readonly title: string;
  readonly label: string;
  /** The run says to choose it, or it is in use today. */
  readonly isChosen: boolean;
}

/** One plot for all scenarios that can be added up. */
export function overallPlots(scenarios: readonly ScenarioResult[], pooled: readonly Pooled[]): Plot[] {
  return groupsOf(scenarios).flatMap((group) => plotOf(group.title ?? '', group, pooled));
}

/** One plot for each scenario. */
export function scenarioPlots(scenarios: readonly ScenarioResult[]): Plot[] {
  return scenarios.flatMap((scenario) =>
    groupsOf([scenario]).flatMap((group) => plotOf(scenario.title, group, [])),
  );
}

function plotOf(title: string, group: Group, pooled: readonly Pooled[]): Plot[] {
  // without any crash there is nothing to compare
  const settings = group.settings.filter((one) => one.slowest !== null || one.unnoticed > 0);
  if (settings.length === 0) return [];
  const winners = winnersOf(group);
  const titles = group.scenarios.map((scenario) => scenario.title).join();
  const sums = pooled.find((one) => one.cluster === group.cluster && one.scenarios.join() === titles);
  return [
    {
      title,
      group,
      crashes: Math.max(...settings.map((one) => one.crashes)),
      observedTime: group.observedTime,
      settings: settings.map((one) => {
        const row =
          one.rows.length === 1 ? one.rows[0]!.row : sums?.rows.find((sum) => sum.label === one.label);
        return {
          ...nameOf(one),
          label: one.label,
          figures: one,
          ...(row && { metrics: row.metrics }),
          isChosen: winners.includes(one),
        };
      }),
    },
  ];
}

/**
 * The best settings of each detector, and those in use today.
 * @param most of each detector (default: all)
 */
export function recordingPlots(traces: readonly TraceCurves[], most = Number.POSITIVE_INFINITY): Plot[] {
  return traces.map((trace) => {
    const { about, observedTime, today } = trace;
    const best = frontiersOf(trace).detectors.flatMap((one) =>
      thinned(one.frontier.p99, 'p99', most).map(({ point }) => ({ title: withFew(one.name, one), point })),
    );
    const titles = new Map(best.map(({ title, point }) => [point.detector, title]));
    const inUse = today.map((point) => ({ title: titles.get(point.detector) ?? point.detector, point }));
    return {
      title: traces.length > 1 ? about.name : '',
      observedTime,
      settings: [...inUse, ...best.filter(({ point }) => !today.includes(point))].map(({ title, point }) => {
        const { detector, params } = point;
        const label = labelOf(point);
        const { figures, metrics } = recordedRow(
          { label, detector, title, params },
          { ...point, observedTime },
        );
        return {
          ...nameOf({ label, detector, title }),
          label,
          figures,
          metrics,
          isChosen: today.includes(point),
        };
      }),
    };
  });
}

function nameOf(
  row: Pick<Row, 'label' | 'detector' | 'title'>,
): Pick<PlottedSetting, 'detector' | 'plain' | 'title'> {
  const { name } = partsOfLabel(row);
  return { detector: name, plain: row.detector, title: name === row.detector ? row.title : name };
}

/** `chen:alpha=50ms,window=8` becomes `chen alpha=50ms window=8`. Of several typed at once, it is a label already. */
function labelOf({ spec, detector }: TraceCurves['today'][number]): string {
  if (spec.startsWith(`${detector} `)) return spec;
  const [, params = ''] = /:([\w-]+=.*)$/s.exec(spec) ?? [];
  const name = spec.startsWith(SYSTEM)
    ? spec.slice(0, spec.length - params.length).replace(/:$/, '')
    : detector;
  return [name, ...params.split(/,(?=[\w-]+=)/)].join(' ').trim();
}

/** All that the setting says, so that readers can repeat it. */
export function parametersOf(setting: PlottedSetting): string {
  return partsOfLabel(setting).params.join(', ');
}

/** A recording has no slowest detection, because it has a crash at every instant. */
export function slowestIn(plots: readonly Plot[]): Measure {
  const isRecorded = plots.some(({ crashes }) => crashes === undefined);
  return isRecorded ? measureNamed('detection_time_p99') : slowest;
}

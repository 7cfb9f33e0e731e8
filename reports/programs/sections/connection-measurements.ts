/** The times to detect and to reconnect, and the overhead of a connection system. */

import type { Ms } from '../../../harness/base/model/cluster.ts';
import type { TruthSpan } from '../../../harness/base/result/timeline.ts';
import type { Result, ScenarioResult } from '../../../harness/base/result.ts';
import { findMax, findMin, sumBy } from '../../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../harness/base/util/format-time.ts';
import { pluralize } from '../../../harness/base/util/text.ts';
import { groupScenarios } from '../../../harness/judge/scoring/totals/summary.ts';
import {
  buildTable,
  defineNumberColumn,
  defineTextColumn,
  type LabelledValue,
  type ReportBlock,
  type TableBlock,
} from '../../model.ts';
import { formatByteRate } from '../../wording/quantities.ts';
import { buildSystemOverheadTable } from './system-overhead.ts';

/** States the detection times of the first scenario that has any, the longest reconnect and the overhead. */
export function buildConnectionMeasurementBlocks(result: Result): ReportBlock[] {
  const facts = [...listDetectionFacts(result), ...listReconnectFacts(result)];
  const overhead = buildConnectionOverheadTable(result);
  return facts.length > 0 ? [{ kind: 'facts', facts }, ...overhead] : overhead;
}

/** States the same in one line each, with only the traffic as overhead. */
export function buildBriefConnectionMeasurements(result: Result): ReportBlock {
  const facts = [...listDetectionFacts(result), ...listReconnectFacts(result), ...listTrafficFacts(result)];
  return { kind: 'facts', facts };
}

function listTrafficFacts(result: Result): LabelledValue[] {
  const healthy = findHealthyScenario(result);
  const scenario = healthy ?? listValidScenarios(result)[0];
  const traffic = scenario && groupScenarios([scenario])[0]?.configurations[0]?.traffic;
  if (!traffic) return [];
  const rate = `${formatByteRate(traffic.wireBytes)} on the wire in ${scenario.title}`;
  return [['overhead per node', healthy ? rate : `${rate}, including faults`]];
}

function findHealthyScenario(result: Result): ScenarioResult | undefined {
  return listValidScenarios(result).find(({ links }) => links.every(({ faults }) => faults.length === 0));
}

function listReconnectFacts(result: Result): [label: string, value: string][] {
  const measured = listValidScenarios(result).flatMap(({ title, rows }) =>
    rows.flatMap(({ label, reconnects }) =>
      reconnects ? { ...reconnects, place: rows.length > 1 ? `${title} › ${label}` : title } : [],
    ),
  );
  const [slowest] = measured.toSorted((a, b) => b.longest - a.longest);
  if (!slowest) return [];
  const total = sumBy(measured, ({ count }) => count);
  const time = formatDurationSpaced(slowest.longest);
  return [
    [
      'longest time to reconnect',
      `${time} in ${slowest.place} (${pluralize(total, 'reconnect')} in the run)`,
    ],
  ];
}

function listDetectionFacts(result: Result): LabelledValue[] {
  const [first] = listDetections(result);
  if (!first) return [];
  const { scenario, times, isWorstCase } = first;
  const places = [
    ...(result.scenarios.length > 1 ? [scenario.title] : []),
    ...(scenario.trialCount.planned > 1 && !isWorstCase ? ['trial 1'] : []),
  ];
  const statistic = isWorstCase ? 'worst detection time' : 'detection time';
  const label = places.length > 0 ? `${statistic} in ${places.join(', ')}` : statistic;
  return [[label, formatDetectionTimes(times)]];
}

/** More watchers would not fit on a line. */
const MAX_LISTED_WATCHERS = 4;

function formatDetectionTimes(times: ScenarioDetections['times']): string {
  if (times.size <= MAX_LISTED_WATCHERS)
    return [...times].map(([watcher, time]) => `${watcher} ${formatDurationSpaced(time)}`).join(', ');
  const range = [findMin([...times.values()]), findMax([...times.values()])];
  return [...new Set(range.map((time) => formatDurationSpaced(time)))].join(' to ');
}

/** Builds a table with a row for each scenario in which a fault was detected, or no table. */
export function buildDetectionTimeTable(result: Result): TableBlock[] {
  const detections = listDetections(result);
  if (detections.length === 0) return [];
  const watchers = new Set(detections.flatMap(({ times }) => [...times.keys()]));
  const formatTime = (time: Ms | undefined): string =>
    time === undefined ? '–' : formatDurationSpaced(time);
  const columns =
    watchers.size > MAX_LISTED_WATCHERS
      ? [defineTextColumn<ScenarioDetections>('all sides', ({ times }) => formatDetectionTimes(times))]
      : [...watchers].map((watcher) =>
          defineNumberColumn<ScenarioDetections>(watcher, ({ times }) => formatTime(times.get(watcher))),
        );
  const notes = ['The time from the first fault of the first trial until each side gave its connection up.'];
  if (detections.some(({ isWorstCase }) => isWorstCase))
    notes.push('At the worst phase, the fault begins just after a sign of life.');
  for (const [label, value] of listReconnectFacts(result)) notes.push(`The ${label} was ${value}.`);
  const names = defineTextColumn<ScenarioDetections>('scenario', ({ scenario, isWorstCase }) =>
    isWorstCase ? `${scenario.title} (worst phase)` : scenario.title,
  );
  return [buildTable(detections, [names, ...columns], { notes })];
}

/** Shows the overhead in one scenario. One without faults is preferred, because faults change the traffic. */
export function buildConnectionOverheadTable(result: Result): TableBlock[] {
  const healthy = findHealthyScenario(result);
  const scenario = healthy ?? listValidScenarios(result)[0];
  if (!scenario) return [];
  const configurations = groupScenarios([scenario]).flatMap((group) => group.configurations);
  const source = result.scenarios.length > 1 ? [`Measured in the scenario ${scenario.title}.`] : [];
  if (!healthy) source.push('These figures include faults. The scenario idle shows normal traffic.');
  return buildSystemOverheadTable(configurations).map((table) => ({
    ...table,
    notes: [[...source, ...(table.notes ?? [])].join(' ')],
  }));
}

interface ScenarioDetections {
  readonly scenario: ScenarioResult;
  /** By watcher: how long it took to detect the first fault that it had to detect. */
  readonly times: ReadonlyMap<string, Ms>;
  /** Whether the times are those at the worst phase of the heartbeat. */
  readonly isWorstCase: boolean;
}

/** The measurements of an invalid scenario say nothing about the system. */
function listValidScenarios({ scenarios }: Result): ScenarioResult[] {
  return scenarios.filter(({ invalid }) => invalid.length === 0);
}

function listDetections(result: Result): ScenarioDetections[] {
  return listValidScenarios(result)
    .map(measureDetectionTimes)
    .filter(({ times }) => times.size > 0);
}

function measureDetectionTimes(scenario: ScenarioResult): ScenarioDetections {
  const { links, nodes = 2, worstDetections = [] } = scenario;
  const worstTimes = new Map<string, Ms>();
  const times = new Map<string, Ms>();
  for (const { from: peer, to: watcher, truth, suspected } of links) {
    const fault = truth.find((span) => shouldBeDetected(span, scenario));
    if (!fault) continue;
    const suspicion = suspected[0]?.spans.find(([from]) => fault.from <= from && from < fault.until);
    const name = nodes > 2 && watcher === 'server' ? `${watcher} (of ${peer})` : watcher;
    if (!suspicion) continue;
    times.set(name, suspicion[0] - fault.from);
    const worst = worstDetections.find(
      (other) => other.row === suspected[0]!.label && other.watcher === watcher && other.peer === peer,
    );
    if (worst) worstTimes.set(name, worst.time);
  }
  const isWorstCase = worstTimes.size === times.size;
  return { scenario, times: isWorstCase ? worstTimes : times, isWorstCase };
}

function shouldBeDetected({ state, from }: TruthSpan, { truth }: ScenarioResult): boolean {
  if (state === 'cut') return truth.partitioned === 'suspect';
  if (state === 'stalled') return truth.paused === 'suspect';
  return state === 'down' && from > 0;
}

/**
 * Describes who sends heartbeats to whom, and how often. A protocol can override both the interval and the
 * topology of its scenario.
 */

import type { Ms } from '../../harness/base/model/cluster.ts';
import { formatHeartbeatRhythm } from '../../harness/base/model/exchange.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatList } from '../../harness/base/util/text.ts';
import { formatSenderSample } from '../../harness/judge/scoring/totals/prose.ts';
import {
  getRowExchange,
  getRowHeartbeatInterval,
  getRowPatternName,
  listExchanges,
} from '../../harness/judge/scoring/totals/row-pattern.ts';
import type { RowInScenario } from '../../harness/judge/scoring/totals/summary.ts';
import { formatAbbreviatedList } from './text.ts';

/** The results to describe: the rows of one configuration, or a group of scenarios. */
type Scope = { readonly rows: readonly RowInScenario[] } | { readonly scenarios: readonly ScenarioResult[] };

/**
 * Lists the heartbeat intervals in use, as in `100 ms` or `50 ms or 250 ms`. Returns undefined for real
 * systems, whose interval flatline does not set.
 */
export function formatIntervalsInUse(scope: Scope): string | undefined {
  const intervals = listRows(scope).flatMap(
    ({ scenario, row }) => getRowHeartbeatInterval(scenario, row) ?? [],
  );
  return intervals.length === 0 ? undefined : formatIntervals(intervals);
}

/**
 * Returns sentences about the heartbeat interval and topology, for the notes below a table or chart.
 * Scenarios with real systems are not described.
 */
export function describeHeartbeatSetup(scope: Scope): string[] {
  const rows = listRows(scope).filter(({ scenario }) => scenario.cluster !== 'real');
  const withoutPattern = rows.filter(({ scenario }) => scenario.nodes === undefined);
  const withPattern = rows.filter(({ scenario }) => scenario.nodes !== undefined);
  return [
    ...(withoutPattern.length > 0 ? [describeLinks(withoutPattern, withPattern.length > 0)] : []),
    ...(withPattern.length > 0 ? [describePatterns(withPattern)] : []),
    ...describeTopologyChange(unique(withPattern.map(({ scenario }) => scenario))),
  ];
}

/** Says briefly how a scenario sends heartbeats, as in `push every 100 ms`. */
export function summarizeHeartbeatSetup(scenario: ScenarioResult): string {
  const { cluster, nodes, interval } = scenario;
  if (cluster === 'real') return 'the system’s own heartbeats';
  if (cluster === 'recorded') return `a heartbeat every ${formatIntervals([interval])}`;
  if (nodes !== undefined) return formatPatterns(listRows({ scenarios: [scenario] }));
  const intervals = formatIntervalsInUse({ scenarios: [scenario] }) ?? formatIntervals([interval]);
  return formatHeartbeatRhythm(listExchanges(scenario), intervals, 'push');
}

function describeLinks(rows: readonly RowInScenario[], isBesidePatterns: boolean): string {
  const topologies = unique(rows.map(({ scenario }) => formatTopology(scenario)));
  const topology = topologies.length === 1 ? ` (${topologies[0]})` : '';
  const subject = isBesidePatterns ? 'Without a protocol, each link' : 'Each link';
  const rhythm = formatHeartbeatRhythm(
    rows.map(({ scenario, row }) => getRowExchange(scenario, row)),
    formatIntervalsInUse({ rows })!,
  );
  return `${subject} carries a ${rhythm}${topology}.`;
}

/** Returns phrases such as `10 nodes` and `swim or ring with an interval of 100 ms`. */
export function summarizeProtocols(scenarios: readonly ScenarioResult[]): string[] {
  return [formatClusterSizes(scenarios), formatPatterns(listRows({ scenarios }))];
}

function describePatterns(rows: readonly RowInScenario[]): string {
  return `${formatClusterSizes(rows.map(({ scenario }) => scenario))} run ${formatPatterns(rows)}.`;
}

/** Lists protocols grouped by their intervals, as in `swim or ring with an interval of 100 ms`. */
function formatPatterns(rows: readonly RowInScenario[]): string {
  const byName = Map.groupBy(rows, ({ scenario, row }) => getRowPatternName(scenario, row));
  const byIntervals = Map.groupBy(byName, ([, patternRows]) => formatIntervalsInUse({ rows: patternRows }));
  const parts = [...byIntervals].map(([intervals, patterns]) => {
    const names = patterns.map(([name]) => name);
    return `${formatAlternatives(names)} with an interval of ${intervals}`;
  });
  return parts.join(', or ');
}

/** Returns a note if a protocol changed a scenario's star topology to all-to-all. */
export function describeTopologyChange(scenarios: readonly ScenarioResult[]): string[] {
  const changed = scenarios.filter(({ writtenTopology }) => writtenTopology === 'star');
  if (changed.length === 0) return [];
  const names = formatAbbreviatedList(unique(changed.map(({ name }) => name)));
  return [
    `The topology of ${names} changed from a star to all-to-all (${formatClusterSizes(changed)}), because a protocol needs a link between every pair of nodes.`,
  ];
}

function formatClusterSizes(scenarios: readonly ScenarioResult[]): string {
  const sizes = uniqueAscending(scenarios.flatMap(({ nodes }) => nodes ?? []));
  return `${formatAlternatives(sizes.map((nodes) => nodes.toLocaleString('en')))} nodes`;
}

const MAX_LISTED_INTERVALS = 4;

function formatIntervals(intervals: readonly Ms[]): string {
  const texts = uniqueAscending(intervals).map((interval) => formatDurationSpaced(interval));
  return texts.length > MAX_LISTED_INTERVALS ? `${texts[0]} to ${texts.at(-1)}` : formatAlternatives(texts);
}

function listRows(scope: Scope): readonly RowInScenario[] {
  if ('rows' in scope) return scope.rows;
  return scope.scenarios.flatMap((scenario) => scenario.rows.map((row) => ({ row, scenario })));
}

function formatAlternatives(texts: readonly string[]): string {
  return formatList(texts, 'or');
}

function uniqueAscending(values: readonly number[]): number[] {
  return unique(values).sort((a, b) => a - b);
}

export function formatTopology({ topology, sample }: Pick<ScenarioResult, 'topology' | 'sample'>): string {
  return sample ? `${formatSenderSample(sample)} → 1 observer` : topology;
}

/**
 * Counts the links of a scenario, including those of senders that were not simulated. Returns undefined for a
 * protocol or a real system, which chooses the peers that it monitors.
 */
export function countScenarioLinks({
  nodes,
  cluster,
  links,
  linksLeftOut,
  sample,
}: ScenarioResult): number | undefined {
  if (nodes !== undefined || cluster === 'real') return undefined;
  return sample?.senders ?? links.length + linksLeftOut;
}

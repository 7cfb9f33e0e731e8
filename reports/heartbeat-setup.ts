/** Who sends heartbeats to whom, and how often. A pattern can override both the interval and the topology of its scenario. */
import type { Ms } from '../harness/base/model.ts';
import type { ScenarioResult } from '../harness/base/result.ts';
import { formatDurationSpaced } from '../harness/base/util/format-time.ts';
import { formatList } from '../harness/base/util/text.ts';
import { heartbeatIntervalOf, patternNameOf } from '../harness/judge/scoring/row-pattern.ts';
import type { ScoredRow } from '../harness/judge/scoring/summary.ts';
import { fewOf } from './text.ts';

/** A configuration, or a group of scenarios. */
type Subject = { readonly rows: readonly ScoredRow[] } | { readonly scenarios: readonly ScenarioResult[] };

/** `100 ms`, or `50 ms or 250 ms`. Undefined for real systems, whose interval flatline does not set. */
export function heartbeatIntervalText(subject: Subject): string | undefined {
  const intervals = rowsOf(subject).flatMap(({ scenario, row }) => heartbeatIntervalOf(scenario, row) ?? []);
  return intervals.length === 0 ? undefined : intervalsText(intervals);
}

/** Sentences for the notes below a table or chart. Real systems have none. */
export function describeHeartbeats(subject: Subject): string[] {
  const rows = rowsOf(subject).filter(({ scenario }) => scenario.cluster !== 'real');
  const plain = rows.filter(({ scenario }) => scenario.nodes === undefined);
  const withPattern = rows.filter(({ scenario }) => scenario.nodes !== undefined);
  return [
    ...(plain.length > 0 ? [describeLinks(plain, withPattern.length > 0)] : []),
    ...(withPattern.length > 0 ? [describePatterns(withPattern)] : []),
    ...describeTopologyChange(unique(withPattern.map(({ scenario }) => scenario))),
  ];
}

/** `push every 100 ms`, or `swim or ring, interval 100 ms`: for the one-line setup of a scenario. */
export function summarizeHeartbeats(scenario: ScenarioResult): string {
  const { cluster, nodes, interval } = scenario;
  if (cluster === 'real') return 'the system’s own heartbeats';
  if (cluster === 'recorded') return `a heartbeat every ${intervalsText([interval])}`;
  if (nodes === undefined) return `push every ${intervalsText([interval])}`;
  return patternsText(rowsOf({ scenarios: [scenario] }));
}

function describeLinks(rows: readonly ScoredRow[], isBesidePatterns: boolean): string {
  const topologies = unique(rows.map(({ scenario }) => scenario.topology));
  const topology = topologies.length === 1 ? ` (${topologies[0]})` : '';
  const subject = isBesidePatterns ? 'Without a protocol, each link' : 'Each link';
  return `${subject} carries a heartbeat every ${heartbeatIntervalText({ rows })}${topology}.`;
}

function describePatterns(rows: readonly ScoredRow[]): string {
  return `${sizesText(rows.map(({ scenario }) => scenario))} run ${patternsText(rows)}.`;
}

/** `swim or ring with an interval of 100 ms`, once for each set of intervals. */
function patternsText(rows: readonly ScoredRow[]): string {
  const byName = Map.groupBy(rows, ({ scenario, row }) => patternNameOf(scenario, row));
  const byIntervals = Map.groupBy(byName, ([, own]) => heartbeatIntervalText({ rows: own }));
  const parts = [...byIntervals].map(([intervals, patterns]) => {
    const names = patterns.map(([name]) => name);
    return `${alternatives(names)} with an interval of ${intervals}`;
  });
  return parts.join(', or ');
}

/** Empty unless a pattern ran in a scenario with a star. */
export function describeTopologyChange(scenarios: readonly ScenarioResult[]): string[] {
  const changed = scenarios.filter(({ writtenTopology }) => writtenTopology === 'star');
  if (changed.length === 0) return [];
  const names = fewOf(unique(changed.map(({ name }) => name)));
  return [
    `The topology of ${names} changed from a star to all-to-all (${sizesText(changed)}), because a protocol needs a link between every pair of nodes.`,
  ];
}

function sizesText(scenarios: readonly ScenarioResult[]): string {
  const sizes = ascending(scenarios.flatMap(({ nodes }) => nodes ?? []));
  return `${alternatives(sizes.map((nodes) => nodes.toLocaleString('en')))} nodes`;
}

const MAX_LISTED_INTERVALS = 4;

function intervalsText(intervals: readonly Ms[]): string {
  const texts = ascending(intervals).map((interval) => formatDurationSpaced(interval));
  return texts.length > MAX_LISTED_INTERVALS ? `${texts[0]} to ${texts.at(-1)}` : alternatives(texts);
}

function rowsOf(subject: Subject): readonly ScoredRow[] {
  if ('rows' in subject) return subject.rows;
  return subject.scenarios.flatMap((scenario) => scenario.rows.map((row) => ({ row, scenario })));
}

function alternatives(texts: readonly string[]): string {
  return formatList(texts, 'or');
}

function ascending(values: readonly number[]): number[] {
  return unique(values).sort((a, b) => a - b);
}

function unique<T>(values: readonly T[]): T[] {
  return [...new Set(values)];
}

/**
 * Looks up the pattern and the heartbeat interval with which a row ran. A pattern can override the scenario's
 * interval, as in `-p push:interval=50ms`.
 */

import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import { getPatternIntervalOverride } from '../../../base/pattern-interval.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { unique } from '../../../base/stats/arrays.ts';
import { collectSystemNotes } from '../programs/system-notes.ts';

/**
 * Builds the fields that a result stores about a scenario's patterns. A scenario of real systems has no
 * `patterns` field.
 */
export function describeScenarioPatterns(
  { heartbeat, topology }: Scenario,
  candidates: readonly Candidate[],
): Pick<ScenarioResult, 'patterns' | 'writtenTopology' | 'defaultsNotice' | 'likelyStores'> {
  if (heartbeat.pattern.length === 0) return collectSystemNotes(candidates);
  const rows = candidates.flatMap(({ label, pattern }) => (pattern ? { label, pattern } : []));
  const patterns = [...Map.groupBy(rows, ({ pattern }) => pattern.label).values()].map((patternRows) => {
    const { pattern } = patternRows[0]!;
    return {
      label: pattern.label,
      name: pattern.name,
      interval: getPatternIntervalOverride(pattern) ?? heartbeat.interval,
      rows: patternRows.map(({ label }) => label),
    };
  });
  return { patterns, ...(topology.shape === 'star' && { writtenTopology: 'star' }) };
}

type RowLabel = Pick<Row, 'label' | 'interval'>;

/**
 * Returns the heartbeat interval with which a row ran. Returns undefined for real systems, whose interval
 * flatline does not set.
 */
export function getRowHeartbeatInterval(scenario: ScenarioResult, row: RowLabel): Ms | undefined {
  if (scenario.cluster === 'real') return undefined;
  return row.interval ?? findStoredPattern(scenario, row)?.interval ?? scenario.interval;
}

type StoredExchange = Pick<ScenarioResult, 'transport' | 'roundTrip' | 'jitter'>;

/** Returns how the heartbeats of a row travelled. */
export function getRowExchange(scenario: ScenarioResult, row: Pick<Row, 'exchange'>): StoredExchange {
  return row.exchange ?? scenario;
}

/** Returns how the heartbeats of a scenario travelled, once for each row if the rows differ. */
export function listExchanges(scenario: ScenarioResult): StoredExchange[] {
  const ofRows = scenario.rows.flatMap(({ exchange }) => exchange ?? []);
  return ofRows.length > 0 ? ofRows : [scenario];
}

export function listTransports(scenario: ScenarioResult): string[] {
  return unique(listExchanges(scenario).map(({ transport }) => transport));
}

/** Whether the rows of a scenario without a protocol had different heartbeats. */
export function haveRowsOwnHeartbeats({ rows }: Pick<ScenarioResult, 'rows'>): boolean {
  return rows.some(({ exchange }) => exchange) || new Set(rows.map(({ interval }) => interval)).size > 1;
}

/** Returns the name of a row's pattern without its parameters, such as `push`. */
export function getRowPatternName(scenario: ScenarioResult, row: RowLabel): string {
  return findStoredPattern(scenario, row)?.name ?? scenario.pattern;
}

/**
 * Returns the label of a row's pattern, such as `push interval=50ms`. Rows with the same pattern label share
 * their trials, and therefore their traffic.
 */
export function getRowPatternLabel(scenario: ScenarioResult, row: RowLabel): string {
  return findStoredPattern(scenario, row)?.label ?? scenario.pattern;
}

function findStoredPattern({ patterns }: ScenarioResult, { label }: RowLabel) {
  return patterns?.find(({ rows }) => rows.includes(label));
}

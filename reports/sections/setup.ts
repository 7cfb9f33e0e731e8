/** One-line summaries of a scenario's setup and overhead, shared by all report formats. */

import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { findMax, findMin } from '../../harness/base/stats/arrays.ts';
import { countTrialsPerSystem } from '../../harness/base/trial-number.ts';
import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { priceRowPerNode } from '../../harness/judge/scoring/overhead/price.ts';
import { listTransports } from '../../harness/judge/scoring/totals/row-pattern.ts';
import { formatTopology, summarizeHeartbeatSetup } from '../wording/heartbeat-setup.ts';
import { formatValueWithUnit, toDisplayUnit } from '../wording/text.ts';
import { describePriceBases } from '../wording/traffic-price.ts';

/**
 * Summarizes how a scenario ran, as in "simulated · 4 senders → 1 observer · push every 100 ms · oneshot · 27
 * s · seed 1".
 */
export function formatScenarioSetup(scenario: ScenarioResult): string {
  const { cluster, topology, cutShort, seed } = scenario;
  const trialCount = countTrialsPerSystem(scenario);
  const duration = formatTrialLength(scenario);
  const times = trialCount.planned === 1 ? '' : ` × ${trialCount.completed} of ${trialCount.planned}`;
  const trials = cluster === 'recorded' ? [duration] : [duration + times, `seed ${seed}`];
  // A real system has its own transport.
  const hasTransport = cluster === 'live' || cluster === 'simulated';
  return [
    getReportedOrigin(scenario),
    scenario.writtenTopology ? `${topology}, all-to-all instead of a star` : formatTopology(scenario),
    summarizeHeartbeatSetup(scenario),
    ...(hasTransport ? [listTransports(scenario).join(' or ')] : []),
    ...trials,
    ...(cutShort ? [`stopped early because ${cutShort.row} failed ${cutShort.condition}`] : []),
  ].join(' · ');
}

/** Formats the length of a trial, or a range if the configurations have their own lengths. */
function formatTrialLength({ rows, length }: ScenarioResult): string {
  const lengths = [length, ...rows.flatMap(({ timing }) => timing?.length ?? [])];
  const range = new Set([findMin(lengths), findMax(lengths)].map((time) => formatDurationSpaced(time)));
  return [...range].join(' to ');
}

/**
 * The metrics for CPU time per heartbeat. Most of a process's CPU time does not depend on heartbeats, so
 * these metrics make a long heartbeat interval look expensive.
 */
const CPU_PER_HEARTBEAT_METRICS = ['sender_cpu', 'observer_cpu'];

/**
 * Formats the nonzero scenario-level metrics, such as traffic and CPU use, on one line. Returns an empty
 * string if there are none.
 */
export function formatScenarioOverhead(
  { metrics }: Pick<Result, 'metrics'>,
  scenario: ScenarioResult,
): string {
  // CPU use as a fraction of a core is preferred where it was measured.
  const isReplaced = (id: string): boolean =>
    CPU_PER_HEARTBEAT_METRICS.includes(id) && `${id}_share` in scenario.metrics;
  // Without a protocol, all rows have the same traffic, so any row will do.
  const price = scenario.rows.map((row) => priceRowPerNode({ row, scenario })).find(Boolean);
  return metrics
    .flatMap(({ id, label, unit, scope }) => {
      const value = scope === 'scenario' ? scenario.metrics[id]?.value : undefined;
      if (!value || isReplaced(id)) return [];
      const text = `${label} ${formatValueWithUnit(value, toDisplayUnit({ unit }))}`;
      return id === 'bytes_per_node' && price
        ? [
            text,
            `${describePriceBases([price])} ${formatValueWithUnit(price.bytesPerSecond, toDisplayUnit({ unit }))}`,
          ]
        : [text];
    })
    .join(' · ');
}

/** How a scenario ran, and what that cost: the same words in every report. */
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { formatRoundedSeconds } from '../../harness/base/util/format-time.ts';
import { summarizeHeartbeats } from '../heartbeat-setup.ts';
import { withUnit } from '../text.ts';

/** `simulated · 4 senders → 1 observer · push every 100 ms · oneshot · 27 s · seed 1` */
export function setupOf(scenario: ScenarioResult): string {
  const { cluster, topology, transport, length, trialCount, cutShort, seed } = scenario;
  const duration = formatRoundedSeconds(length);
  const times = trialCount.planned === 1 ? '' : ` × ${trialCount.completed} of ${trialCount.planned}`;
  const trials = cluster === 'recorded' ? [duration] : [duration + times, `seed ${seed}`];
  // A real system has its own transport.
  const hasTransport = cluster === 'live' || cluster === 'simulated';
  return [
    cluster,
    scenario.writtenTopology ? `${topology}, all-to-all instead of a star` : topology,
    summarizeHeartbeats(scenario),
    ...(hasTransport ? [transport] : []),
    ...trials,
    ...(cutShort ? [`stopped early because ${cutShort.row} failed ${cutShort.condition}`] : []),
  ].join(' · ');
}

/** Most of a process's CPU time does not depend on heartbeats, so these make slow heartbeats look expensive. */
const CPU_PER_HEARTBEAT = ['sender_cpu', 'observer_cpu'];

/** The metrics of the scenario as a whole, without zeros; empty if there are none. */
export function costOf({ metrics }: Pick<Result, 'metrics'>, scenario: ScenarioResult): string {
  // results of earlier versions have no share of a core
  const isReplaced = (id: string): boolean =>
    CPU_PER_HEARTBEAT.includes(id) && `${id}_share` in scenario.metrics;
  // without a pattern, all rows have the same traffic
  const wireBytes = scenario.rows.map((row) => row.metrics['wire_bytes_sent']?.value).find(Boolean);
  return metrics
    .flatMap(({ id, label, unit, scope }) => {
      const value = scope === 'scenario' ? scenario.metrics[id]?.value : undefined;
      if (!value || isReplaced(id)) return [];
      const text = `${label} ${withUnit(value, unit)}`;
      return id === 'bytes_per_node' && wireBytes
        ? [text, `on the wire ${withUnit(wireBytes, unit)}`]
        : [text];
    })
    .join(' · ');
}

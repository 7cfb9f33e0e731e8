/** Extracts the data that is compared only for connection systems: checks, and times to detect and to reconnect. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ReconnectTimes, Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';

export interface ConnectionOutcomes {
  readonly checks: readonly (Pick<CheckResult, 'condition' | 'phase' | 'verdict'> & {
    readonly rule?: string;
  })[];
  /** The names of the rules that held. Absent if none did. */
  readonly heldRules?: readonly string[];
  readonly detections: readonly PartitionDetection[];
  readonly reconnects?: ReconnectTimes;
}

/** The time from the start of a partition until the connection was given up. */
export interface PartitionDetection {
  /** The watcher whose time this is. Absent for the median of all watchers and trials. */
  readonly watcher?: string;
  readonly time: Ms;
  /** The number of partitions on which `time` is based. */
  readonly partitions: number;
  /** The 95% CI of a median. Set only if enough trials covered the phases of the heartbeat. */
  readonly bounds?: { readonly low: Ms; readonly high: Ms };
}

export function extractConnectionOutcomes(scenario: ScenarioResult, row: Row): ConnectionOutcomes {
  const checks = scenario.checks
    .filter((check) => check.row === row.label)
    .map(({ condition, phase, verdict, rule }) => ({
      condition,
      phase,
      verdict,
      ...(rule && { rule: rule.name }),
    }));
  const heldRules = (scenario.heldRules ?? [])
    .filter((held) => held.row === row.label)
    .map(({ name }) => name);
  // The median of two watchers is the time of the faster one, so it would hide a change to the other.
  const detections = listDetectionsByWatcher(scenario, row);
  const { value: median = null, n: partitions = 0, low, high } = row.metrics['unreachable_time_p50'] ?? {};
  // Without `partitionsByTrial`, the trials may all have struck at the same phase.
  const isBounded = row.partitionsByTrial && typeof low === 'number' && typeof high === 'number';
  if (median !== null && (partitions > 1 || detections.length === 0))
    detections.push({ time: median, partitions, ...(isBounded && { bounds: { low, high } }) });
  return {
    checks,
    ...(heldRules.length > 0 && { heldRules }),
    detections,
    ...(row.reconnects && { reconnects: row.reconnects }),
  };
}

/**
 * Returns each watcher's detection time in the first partition of the first trial. For a server with several
 * clients, that is the longest of its times.
 */
function listDetectionsByWatcher({ links }: ScenarioResult, { label }: Row): PartitionDetection[] {
  const times = new Map<string, Ms>();
  for (const { to: watcher, truth, suspected } of links) {
    const partition = truth.find(({ state }) => state === 'cut');
    if (!partition) continue;
    const spans = suspected.find((row) => row.label === label)?.spans ?? [];
    const suspicion = spans.find(([from]) => from >= partition.from && from < partition.until);
    if (suspicion) times.set(watcher, Math.max(times.get(watcher) ?? 0, suspicion[0] - partition.from));
  }
  return [...times].map(([watcher, time]) => ({ watcher, time, partitions: 1 }));
}

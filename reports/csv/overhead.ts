/**
 * Builds the rows of overhead.csv: traffic, CPU time and memory for each heartbeat interval and
 * configuration.
 */

import type { DetectorOverhead, MeasuredOverhead } from '../../harness/base/measured.ts';
import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import type { Traffic } from '../../harness/base/result/row.ts';
import type { Result } from '../../harness/base/result.ts';
import {
  EXTRAPOLATED_CLUSTER_SIZE,
  extrapolateClusterTraffic,
} from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { priceConfiguration } from '../../harness/judge/scoring/overhead/price.ts';
import { poolTraffic } from '../../harness/judge/scoring/totals/figures.ts';
import { getRowExchange } from '../../harness/judge/scoring/totals/row-pattern.ts';
import { describePriceBases } from '../wording/traffic-price.ts';

type Cells = Readonly<Record<string, string | number | null>>;

/**
 * Builds one CSV row per configuration. Scenarios share a row if they have the same project, kind of cluster,
 * heartbeat interval and transport. Scenarios with a protocol must also have the same number of nodes.
 */
export function buildOverheadCsvRows(result: Result, measured: MeasuredOverhead): Cells[] {
  const costs = new Map(measured.detectors.map((detector) => [detector.label, detector]));
  const entries = result.scenarios.flatMap((scenario) =>
    scenario.rows.map((row) => ({
      row,
      scenario,
      names: {
        run: result.id,
        cluster: getReportedOrigin(scenario),
        project: scenario.project ?? '',
        interval_ms: row.interval ?? scenario.interval,
        transport: getRowExchange(scenario, row).transport,
        pattern_nodes: scenario.nodes ?? null,
        detector: row.detector,
        candidate: row.label,
      },
    })),
  );
  return [...Map.groupBy(entries, ({ names }) => JSON.stringify(names)).values()].map((group) => {
    const { names } = group[0]!;
    const traffic = poolTraffic(group.map(({ row }) => row.figures.traffic));
    const price = priceConfiguration({ rows: group, ...(traffic && { traffic }) });
    return {
      ...names,
      ...buildTrafficCells(traffic),
      ...buildCostCells(costs.get(names.candidate)),
      traffic_B_per_s: price?.bytesPerSecond ?? null,
      traffic_basis: price ? describePriceBases([price]) : null,
    };
  });
}

function buildTrafficCells(traffic: Traffic | undefined): Cells {
  const star = traffic && extrapolateClusterTraffic(traffic, 'star', EXTRAPOLATED_CLUSTER_SIZE);
  const allToAll = traffic && extrapolateClusterTraffic(traffic, 'all-to-all', EXTRAPOLATED_CLUSTER_SIZE);
  return {
    traffic_per: traffic?.per ?? null,
    messages_per_s: traffic?.messages ?? null,
    payload_B_per_s: traffic?.bytes ?? null,
    wire_B_per_s: traffic?.wireBytes ?? null,
    [`star_${EXTRAPOLATED_CLUSTER_SIZE}_messages_per_s`]: star?.messages ?? null,
    [`star_${EXTRAPOLATED_CLUSTER_SIZE}_wire_B_per_s`]: star?.wireBytes ?? null,
    [`all_to_all_${EXTRAPOLATED_CLUSTER_SIZE}_messages_per_s`]: allToAll?.messages ?? null,
    [`all_to_all_${EXTRAPOLATED_CLUSTER_SIZE}_wire_B_per_s`]: allToAll?.wireBytes ?? null,
  };
}

function buildCostCells(cost: DetectorOverhead | undefined): Cells {
  const { cpuPerHeartbeat: cpu, memoryPerPeer: memory, notMeasured } = cost ?? {};
  return {
    cpu_per_heartbeat_ns: cpu?.value ?? null,
    cpu_per_heartbeat_ns_low: cpu?.low ?? null,
    cpu_per_heartbeat_ns_high: cpu?.high ?? null,
    cpu_rounds: cpu?.n ?? null,
    memory_per_peer_B: memory?.value ?? null,
    memory_instances: memory?.n ?? null,
    not_measured: notMeasured ?? (memory?.value === null ? `memory: ${memory.note}` : null),
  };
}

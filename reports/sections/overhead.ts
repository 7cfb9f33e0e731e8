/**
 * Summarizes the overhead of a scenario group in a few lines: the traffic per link, its extrapolation to a
 * cluster, and the CPU time and memory of each detector.
 */
import type { MeasuredOverhead } from '../../harness/base/measured.ts';
import type { Traffic } from '../../harness/base/result.ts';
import { formatList } from '../../harness/base/util/text.ts';
import {
  countClusterLinks,
  EXTRAPOLATED_CLUSTER_SIZE,
} from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/summary.ts';
import type { Block, Fact } from '../model.ts';
import {
  showByteRate,
  showBytes,
  showCpuTime,
  showHeartbeatInterval,
  showMessageRate,
} from '../quantities.ts';

export function buildOverheadBlocks(facts: readonly Fact[]): Block[] {
  return facts.length > 0 ? [{ kind: 'facts', facts }] : [];
}

/**
 * Lists the traffic per link and per node. Protocols are not covered here: their traffic differs between
 * configurations, so the configurations table shows it.
 */
export function buildTrafficFacts(group: ScenarioGroup): Fact[] {
  const setting = group.configurations.find(({ traffic }) => traffic?.per === 'link');
  return setting ? [...buildLinkFacts(setting.traffic!, group), ...buildNodeFacts(setting)] : [];
}

function buildLinkFacts({ messages, wireBytes }: Traffic, { scenarios }: ScenarioGroup): Fact[] {
  const usedTransports = [...new Set(scenarios.map(({ transport }) => transport))];
  const transports =
    usedTransports.length > 1 ? `mean of ${formatList(usedTransports)}` : usedTransports.join();
  const interval = showHeartbeatInterval(scenarios[0]!.interval);
  const star = showByteRate(wireBytes * countClusterLinks('star', EXTRAPOLATED_CLUSTER_SIZE));
  const allToAll = showByteRate(wireBytes * countClusterLinks('all-to-all', EXTRAPOLATED_CLUSTER_SIZE));
  return [
    [
      'overhead per link',
      `${showMessageRate(messages)}, ${showByteRate(wireBytes)} on the wire (${interval} interval, ${transports})`,
    ],
    [`for ${EXTRAPOLATED_CLUSTER_SIZE} nodes`, `${star} as a star, ${allToAll} all-to-all (extrapolated)`],
  ];
}

/**
 * Reports the traffic per node if it exceeds that of one link, as it does when several observers monitor the
 * node. Traffic thresholds apply to the per-node value.
 */
function buildNodeFacts({ rows }: ConfigurationSummary): Fact[] {
  const perNode = rows.flatMap(({ row: { metrics, figures }, scenario }) => {
    const wireBytes = metrics['wire_bytes_sent']?.value ?? 0;
    const hasSeveralLinks = figures.traffic && Math.round(wireBytes / figures.traffic.wireBytes) > 1;
    return hasSeveralLinks ? [{ wireBytes, topology: scenario.topology }] : [];
  });
  const [busiest] = perNode.toSorted((a, b) => b.wireBytes - a.wireBytes);
  return busiest
    ? [['sent per node', `${showByteRate(busiest.wireBytes)} on the wire (${busiest.topology})`]]
    : [];
}

/**
 * Lists the CPU time and memory of each detector. All configurations of a detector cost about the same, so
 * the first in `shown` represents them.
 */
export function buildDetectorOverheadFacts(
  shown: readonly ConfigurationSummary[],
  measured: MeasuredOverhead | undefined,
): Fact[] {
  const { detectors = [] } = measured ?? {};
  const byDetector = Map.groupBy(shown, ({ detector }) => detector);
  return [...byDetector.values()].flatMap(([setting]): Fact[] => {
    const { cpuPerHeartbeat, memoryPerPeer } = detectors.find(({ label }) => label === setting!.label) ?? {};
    const costs = [
      ...(typeof cpuPerHeartbeat?.value === 'number'
        ? [`${showCpuTime(cpuPerHeartbeat.value)} CPU per heartbeat`]
        : []),
      ...(typeof memoryPerPeer?.value === 'number'
        ? [`${showBytes(memoryPerPeer.value)} of memory per peer`]
        : []),
    ];
    return costs.length > 0
      ? [[setting!.cluster ? `detector in ${setting!.name}` : setting!.name, costs.join(', ')]]
      : [];
  });
}

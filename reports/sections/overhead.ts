/**
 * Summarizes the overhead of a scenario group in a few lines: the traffic per link, its extrapolation to a
 * cluster, and the CPU time and memory of each detector.
 */
import type { MeasuredOverhead } from '../../harness/base/measured.ts';
import type { Traffic } from '../../harness/base/result/row.ts';
import { formatList } from '../../harness/base/util/text.ts';
import {
  countClusterLinks,
  EXTRAPOLATED_CLUSTER_SIZE,
} from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { computeWireByteRate } from '../../harness/judge/scoring/overhead/deployed-traffic.ts';
import { hasSeveralRowIntervals } from '../../harness/judge/scoring/row-pattern.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/summary.ts';
import type { LabelledValue, ReportBlock } from '../model.ts';
import {
  formatByteRate,
  formatByteSize,
  formatCpuTime,
  formatHeartbeatInterval,
  formatMessageRate,
} from '../quantities.ts';

export function buildOverheadBlocks(facts: readonly LabelledValue[]): ReportBlock[] {
  return facts.length > 0 ? [{ kind: 'facts', facts }] : [];
}

/**
 * Lists the traffic per link and per node. If the traffic differs between configurations, as with
 * protocols or several heartbeat intervals, the configurations table shows it instead.
 */
export function buildTrafficFacts(group: ScenarioGroup): LabelledValue[] {
  if (group.scenarios.some(hasSeveralRowIntervals)) return [];
  const configuration = group.configurations.find(({ traffic }) => traffic?.per === 'link');
  return configuration
    ? [
        ...buildLinkFacts(configuration.traffic!, group),
        ...buildNodeFacts(configuration),
        buildDeployedFact(configuration.traffic!),
      ]
    : [];
}

function buildLinkFacts({ messages, wireBytes }: Traffic, { scenarios }: ScenarioGroup): LabelledValue[] {
  const usedTransports = [...new Set(scenarios.map(({ transport }) => transport))];
  const transports =
    usedTransports.length > 1 ? `mean of ${formatList(usedTransports)}` : usedTransports.join();
  const interval = formatHeartbeatInterval(scenarios[0]!.interval);
  const star = formatByteRate(wireBytes * countClusterLinks('star', EXTRAPOLATED_CLUSTER_SIZE));
  const allToAll = formatByteRate(wireBytes * countClusterLinks('all-to-all', EXTRAPOLATED_CLUSTER_SIZE));
  return [
    [
      'overhead per link',
      `${formatMessageRate(messages)}, ${formatByteRate(wireBytes)} on the wire (${interval} interval, ${transports})`,
    ],
    [`for ${EXTRAPOLATED_CLUSTER_SIZE} nodes`, `${star} as a star, ${allToAll} all-to-all (extrapolated)`],
  ];
}

function buildDeployedFact(traffic: Traffic): LabelledValue {
  const datagram = formatByteRate(computeWireByteRate(traffic, 'datagram'));
  const stream = formatByteRate(computeWireByteRate(traffic, 'stream'));
  return ['calculated', `${datagram} per link over UDP, ${stream} over one TCP connection`];
}

/**
 * Reports the traffic per node if it exceeds that of one link, as it does when several observers monitor the
 * node. Traffic thresholds apply to the per-node value.
 */
function buildNodeFacts({ rows }: ConfigurationSummary): LabelledValue[] {
  const perNode = rows.flatMap(({ row: { metrics, figures }, scenario }) => {
    const wireBytes = metrics['wire_bytes_sent']?.value ?? 0;
    const hasSeveralLinks = figures.traffic && Math.round(wireBytes / figures.traffic.wireBytes) > 1;
    return hasSeveralLinks ? [{ wireBytes, topology: scenario.topology }] : [];
  });
  const [busiest] = perNode.toSorted((a, b) => b.wireBytes - a.wireBytes);
  return busiest
    ? [['sent per node', `${formatByteRate(busiest.wireBytes)} on the wire (${busiest.topology})`]]
    : [];
}

/**
 * Lists the CPU time and memory of each detector. All configurations of a detector cost about the same, so
 * the first in `shown` represents them.
 */
export function buildDetectorOverheadFacts(
  shown: readonly ConfigurationSummary[],
  measured: MeasuredOverhead | undefined,
): LabelledValue[] {
  const { detectors = [] } = measured ?? {};
  const byDetector = Map.groupBy(shown, ({ detector }) => detector);
  return [...byDetector.values()].flatMap(([configuration]): LabelledValue[] => {
    const { cpuPerHeartbeat, memoryPerPeer } =
      detectors.find(({ label }) => label === configuration!.label) ?? {};
    const costs = [
      ...(typeof cpuPerHeartbeat?.value === 'number'
        ? [`${formatCpuTime(cpuPerHeartbeat.value)} CPU per heartbeat`]
        : []),
      ...(typeof memoryPerPeer?.value === 'number'
        ? [`${formatByteSize(memoryPerPeer.value)} of memory per peer`]
        : []),
    ];
    return costs.length > 0
      ? [
          [
            configuration!.cluster ? `detector in ${configuration!.name}` : configuration!.name,
            costs.join(', '),
          ],
        ]
      : [];
  });
}

/** The overhead of a group of scenarios in a few lines: traffic, what it comes to in a cluster, and the cost of each detector. */
import type { MeasuredOverhead } from '../../harness/base/measured.ts';
import type { Traffic } from '../../harness/base/result.ts';
import { formatList } from '../../harness/base/util/text.ts';
import { EXAMPLE_NODES, linksIn } from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import type { Group, Setting } from '../../harness/judge/scoring/summary.ts';
import type { Block, Fact } from '../model.ts';
import {
  showByteRate,
  showBytes,
  showCpuTime,
  showHeartbeatInterval,
  showMessageRate,
} from '../quantities.ts';

export function overheadBlocks(facts: readonly Fact[]): Block[] {
  return facts.length > 0 ? [{ kind: 'facts', facts }] : [];
}

/** Traffic of heartbeat patterns differs between configurations, so their table has it. */
export function trafficFacts(group: Group): Fact[] {
  const setting = group.settings.find(({ traffic }) => traffic?.per === 'link');
  return setting ? [...linkFacts(setting.traffic!, group), ...nodeFacts(setting)] : [];
}

function linkFacts({ messages, wireBytes }: Traffic, { scenarios }: Group): Fact[] {
  const used = [...new Set(scenarios.map(({ transport }) => transport))];
  const transports = used.length > 1 ? `mean of ${formatList(used)}` : used.join();
  const interval = showHeartbeatInterval(scenarios[0]!.interval);
  const star = showByteRate(wireBytes * linksIn('star', EXAMPLE_NODES));
  const allToAll = showByteRate(wireBytes * linksIn('all-to-all', EXAMPLE_NODES));
  return [
    [
      'overhead per link',
      `${showMessageRate(messages)}, ${showByteRate(wireBytes)} on the wire (${interval} interval, ${transports})`,
    ],
    [`for ${EXAMPLE_NODES} nodes`, `${star} as a star, ${allToAll} all-to-all (extrapolated)`],
  ];
}

/** Thresholds limit what a node sends, which is more than one link carries if several nodes monitor it. */
function nodeFacts({ rows }: Setting): Fact[] {
  const perNode = rows.flatMap(({ row: { metrics, figures }, scenario }) => {
    const wireBytes = metrics['wire_bytes_sent']?.value ?? 0;
    const hasSeveralLinks = figures.traffic && Math.round(wireBytes / figures.traffic.wireBytes) > 1;
    return hasSeveralLinks ? [{ wireBytes, topology: scenario.topology }] : [];
  });
  const [most] = perNode.toSorted((a, b) => b.wireBytes - a.wireBytes);
  return most ? [['sent per node', `${showByteRate(most.wireBytes)} on the wire (${most.topology})`]] : [];
}

/** Configurations of one detector cost about the same, so the first one shown stands for them. */
export function detectorFacts(shown: readonly Setting[], measured: MeasuredOverhead | undefined): Fact[] {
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

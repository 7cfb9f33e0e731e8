/**
 * Summarizes the overhead of a scenario group in a few lines: the traffic per link, its extrapolation to a
 * cluster, and the CPU time and memory of each detector.
 */
import type { DetectorOverhead, MeasuredOverhead } from '../../harness/base/measured.ts';
import type { Traffic } from '../../harness/base/result/row.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatList } from '../../harness/base/util/text.ts';
import type { WireTransport } from '../../harness/base/wire.ts';
import {
  countClusterLinks,
  EXTRAPOLATED_CLUSTER_SIZE,
} from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { computeWireByteRate } from '../../harness/judge/scoring/overhead/deployed-traffic.ts';
import { haveRowsOwnHeartbeats } from '../../harness/judge/scoring/row-pattern.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/summary.ts';
import { chooseHeadlineTraffic } from '../headline-traffic.ts';
import type { ColumnDefinition, LabelledValue, ReportBlock } from '../model.ts';
import { createTextBlock } from '../model.ts';
import {
  formatByteRate,
  formatByteSize,
  formatCpuTime,
  formatHeartbeatInterval,
  formatMessageRate,
} from '../quantities.ts';
import { formatAbbreviatedList } from '../text.ts';

export function buildOverheadBlocks(facts: readonly LabelledValue[]): ReportBlock[] {
  return facts.length > 0 ? [{ kind: 'facts', facts }] : [];
}

/**
 * Lists the traffic per link and per node. If the traffic differs between configurations, as with
 * protocols or several heartbeat intervals, the ranked table shows it instead.
 */
export function buildTrafficFacts(group: ScenarioGroup): LabelledValue[] {
  const configuration = findWithSharedTraffic(group);
  return configuration
    ? [
        ...buildLinkFacts(configuration.traffic!, group),
        buildTransportFact(configuration.traffic!),
        ...buildNodeFacts(configuration),
      ]
    : [];
}

function findWithSharedTraffic({
  scenarios,
  configurations,
}: ScenarioGroup): ConfigurationSummary | undefined {
  if (scenarios.some(haveRowsOwnHeartbeats)) return undefined;
  return configurations.find(({ traffic }) => traffic?.per === 'link');
}

/** States the traffic per link, and the CPU time of the most expensive detector. */
export function buildOverheadLine(
  group: ScenarioGroup,
  measured: MeasuredOverhead | undefined,
): ReportBlock[] {
  const sentences: string[] = [];
  const traffic = findWithSharedTraffic(group)?.traffic;
  if (traffic) sentences.push(`Overhead per link: ${formatLinkTraffic(traffic, group.configurations)}.`);
  const cpu = describeCpuTime(group, measured);
  if (cpu) sentences.push(`CPU per heartbeat: ${cpu}.`);
  return sentences.length > 0 ? [createTextBlock(sentences.join(' '))] : [];
}

/** Returns undefined if the run tried to measure none of the group's detectors. */
function describeCpuTime(
  { configurations }: ScenarioGroup,
  measured: MeasuredOverhead | undefined,
): string | undefined {
  const findTime = (configuration: ConfigurationSummary): number | undefined =>
    findCosts(configuration, measured)?.cpuPerHeartbeat?.value ?? undefined;
  const times = configurations.flatMap((configuration) => findTime(configuration) ?? []);
  if (times.length === 0) {
    const wasTried = configurations.some(
      (configuration) => !configuration.cluster && findCosts(configuration, measured),
    );
    return wasTried ? 'not measured' : undefined;
  }
  const isUniform = new Set(times.map((time) => formatCpuTime(time))).size === 1;
  const longest = `${isUniform ? '' : 'up to '}${formatCpuTime(findMax(times))}`;
  const missing = configurations.filter((configuration) => findTime(configuration) === undefined);
  if (missing.length === 0) return longest;
  return `${longest}, but not measured for ${formatAbbreviatedList(missing.map(({ name }) => name))}`;
}

function formatLinkTraffic(traffic: Traffic, configurations: readonly ConfigurationSummary[]): string {
  const { bytesPerSecond, qualifier } = chooseHeadlineTraffic(configurations);
  return `${formatMessageRate(traffic.messages)}, ${formatByteRate(bytesPerSecond(traffic))} ${qualifier}`;
}

function buildLinkFacts(traffic: Traffic, { scenarios, configurations }: ScenarioGroup): LabelledValue[] {
  const { kind, bytesPerSecond } = chooseHeadlineTraffic(configurations);
  const perLink = bytesPerSecond(traffic);
  const interval = formatHeartbeatInterval(scenarios[0]!.interval);
  const transports = [...new Set(scenarios.map(({ transport }) => transport))];
  const transport = transports.length > 1 ? `mean of ${formatList(transports)}` : transports.join();
  const setup = kind === 'datagram' ? `, every ${interval}` : ` (${interval} interval, ${transport})`;
  const star = formatByteRate(perLink * countClusterLinks('star', EXTRAPOLATED_CLUSTER_SIZE));
  const allToAll = formatByteRate(perLink * countClusterLinks('all-to-all', EXTRAPOLATED_CLUSTER_SIZE));
  return [
    ['overhead per link', formatLinkTraffic(traffic, configurations) + setup],
    [`for ${EXTRAPOLATED_CLUSTER_SIZE} nodes`, `${star} as a star, ${allToAll} all-to-all (extrapolated)`],
  ];
}

function buildTransportFact(traffic: Traffic): LabelledValue {
  const format = (transport: WireTransport): string =>
    formatByteRate(computeWireByteRate(traffic, transport));
  return [
    'by transport',
    `UDP ${format('datagram')}, persistent TCP ${format('stream')}, oneshot TCP ${format('oneshot')}`,
  ];
}

/**
 * Reports the traffic per node if it exceeds that of one link, as it does when several observers monitor the
 * node. Traffic thresholds apply to the per-node value.
 */
function buildNodeFacts({ rows }: ConfigurationSummary): LabelledValue[] {
  const perNode = rows.flatMap(({ row: { metrics, figures }, scenario }) => {
    const wireBytes = metrics['wire_bytes_sent']?.value ?? 0;
    const hasSeveralLinks = figures.traffic && Math.round(wireBytes / figures.traffic.wireBytes) > 1;
    return hasSeveralLinks ? [{ wireBytes, topology: scenario.topology, transport: scenario.transport }] : [];
  });
  const [busiest] = perNode.toSorted((a, b) => b.wireBytes - a.wireBytes);
  return busiest
    ? [
        [
          'wire_bytes_sent',
          `${formatByteRate(busiest.wireBytes)} per node (${busiest.transport}, ${busiest.topology})`,
        ],
      ]
    : [];
}

export function defineDetectorCostColumns(
  measured: MeasuredOverhead | undefined,
): ColumnDefinition<ConfigurationSummary>[] {
  const defineColumn = (
    head: string,
    key: 'memoryPerPeer' | 'cpuPerHeartbeat',
    format: (value: number) => string,
  ): ColumnDefinition<ConfigurationSummary> => ({
    head,
    minor: true,
    definition: 'The detector alone, in Node.js on this run’s host. flatline bench is more precise.',
    cell: (configuration) => {
      const value = findCosts(configuration, measured)?.[key]?.value;
      return typeof value === 'number' ? format(value) : '–';
    },
  });
  return [
    defineColumn('memory per peer', 'memoryPerPeer', formatByteSize),
    defineColumn('CPU per heartbeat', 'cpuPerHeartbeat', formatCpuTime),
  ];
}

/**
 * Explains the empty cells in the columns for memory and CPU time. Protocols and systems are left out,
 * because they need not have a detector.
 */
export function describeMissingCosts(
  shown: readonly ConfigurationSummary[],
  measured: MeasuredOverhead | undefined,
): string[] {
  const omissions = shown
    .filter(({ cluster }) => !cluster)
    .flatMap((configuration) => {
      const { name } = configuration;
      const { notMeasured, memoryPerPeer } = findCosts(configuration, measured) ?? {};
      if (notMeasured !== undefined) return { name, what: 'CPU time and memory were', reason: notMeasured };
      const reason = memoryPerPeer?.value === null ? memoryPerPeer.note : undefined;
      return reason === undefined ? [] : { name, what: 'Memory was', reason };
    });
  return [...Map.groupBy(omissions, ({ reason }) => reason)].map(
    ([reason, affected]) =>
      `${affected[0]!.what} not measured for ${formatAbbreviatedList(affected.map(({ name }) => name))}: ${reason}.`,
  );
}

function findCosts(
  { label }: ConfigurationSummary,
  measured: MeasuredOverhead | undefined,
): DetectorOverhead | undefined {
  return measured?.detectors.find((costs) => costs.label === label);
}

/**
 * Summarizes the overhead of a scenario group in a few lines: the traffic per link, its extrapolation to a
 * cluster, and the CPU time and memory of each detector.
 */

import type { DetectorOverhead, MeasuredOverhead } from '../../harness/base/measured.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import {
  countClusterLinks,
  EXTRAPOLATED_CLUSTER_SIZE,
} from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { priceConfiguration, priceRowPerNode } from '../../harness/judge/scoring/overhead/price.ts';
import { haveRowsOwnHeartbeats } from '../../harness/judge/scoring/totals/row-pattern.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import type { LabelledValue, ReportBlock, TableBlock } from '../model.ts';
import { buildTable, createTextBlock, defineNumberColumn, defineTextColumn } from '../model.ts';
import {
  formatByteRate,
  formatByteSize,
  formatCpuTime,
  formatHeartbeatInterval,
  formatMessageRate,
} from '../wording/quantities.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { formatPrice } from '../wording/traffic-price.ts';
import { selectConfigurationsForTable } from './table-selection.ts';

export function buildOverheadBlocks(facts: readonly LabelledValue[]): ReportBlock[] {
  return facts.length > 0 ? [{ kind: 'facts', facts }] : [];
}

/**
 * Lists the traffic per link and per node. If the traffic differs between configurations, as with
 * protocols or several heartbeat intervals, the ranked table shows it instead.
 */
export function buildTrafficFacts(group: ScenarioGroup): LabelledValue[] {
  const configuration = findWithSharedTraffic(group);
  return configuration ? [...buildLinkFacts(configuration), ...buildNodeFacts(configuration)] : [];
}

function findWithSharedTraffic({
  scenarios,
  configurations,
}: ScenarioGroup): ConfigurationSummary | undefined {
  if (scenarios.some(haveRowsOwnHeartbeats)) return undefined;
  return configurations.find(({ traffic }) => traffic?.per === 'link');
}

/** States the traffic, memory and CPU time of a single configuration in a line, and those of several in a table. */
export function buildOverheadLine(
  group: ScenarioGroup,
  measured: MeasuredOverhead | undefined,
): ReportBlock[] {
  const table = buildCostTable(group, measured);
  const rows = selectConfigurationsForTable(group);
  const monitorNotes = describeMonitorMemory(rows, measured);
  if (table && rows.length > 1) return [{ ...table, notes: monitorNotes, isDetail: true }];
  const configuration = findWithSharedTraffic(group);
  const formatOwn = (cost: Cost): string => formatCost(cost, rows[0]!, measured);
  const sentences = [
    ...(configuration ? [`Overhead per link: ${formatLinkTraffic(configuration)}.`] : []),
    ...(table
      ? [`Memory: ${formatOwn(MEMORY)}. CPU per heartbeat: ${formatOwn(CPU_TIME)}.`, ...monitorNotes]
      : []),
  ];
  return sentences.length > 0 ? [createTextBlock(sentences.join(' '))] : [];
}

interface Cost {
  readonly head: string;
  read(
    configuration: ConfigurationSummary,
    measured: MeasuredOverhead | undefined,
  ): number | null | undefined;
  format(value: number, configuration: ConfigurationSummary): string;
}

const TRAFFIC: Cost = {
  head: 'traffic per link',
  read: (configuration) =>
    configuration.traffic?.per === 'link' ? priceConfiguration(configuration)?.bytesPerSecond : undefined,
  format: (_, configuration) => formatLinkTraffic(configuration),
};
const MEMORY: Cost = {
  head: 'memory per peer',
  read: (configuration, measured) => findCosts(configuration, measured)?.memoryPerPeer?.value,
  format: formatByteSize,
};
const CPU_TIME: Cost = {
  head: 'CPU per heartbeat',
  read: (configuration, measured) => findCosts(configuration, measured)?.cpuPerHeartbeat?.value,
  format: formatCpuTime,
};

function formatCost(
  { read, format }: Cost,
  row: ConfigurationSummary,
  measured: MeasuredOverhead | undefined,
): string {
  const value = read(row, measured);
  return typeof value === 'number' ? format(value, row) : 'not measured';
}

/** Returns undefined if the run tried to measure none of the group's configurations. */
export function buildCostTable(
  group: ScenarioGroup,
  measured: MeasuredOverhead | undefined,
): TableBlock | undefined {
  const rows = selectConfigurationsForTable(group);
  if (!rows.some((row) => !row.cluster && findCosts(row, measured))) return undefined;
  const hasTraffic = rows.some((row) => TRAFFIC.read(row, measured) !== undefined);
  const columns = [...(hasTraffic ? [TRAFFIC] : []), MEMORY, CPU_TIME].map((cost) => {
    const largest = findMax(rows.map((row) => cost.read(row, measured) ?? 0));
    return defineNumberColumn<ConfigurationSummary>(cost.head, (row) => {
      const value = cost.read(row, measured);
      return { text: formatCost(cost, row, measured), ...(value && { bar: value / largest }) };
    });
  });
  const notes = [
    'Memory and CPU time are those of the detector alone, on this run’s host, and vary between runs.',
    ...describeMonitorMemory(rows, measured),
    ...describeMissingCosts(rows, measured),
  ];
  return { ...buildTable(rows, [defineTextColumn('overhead of', ({ name }) => name), ...columns]), notes };
}

function describeMonitorMemory(
  rows: readonly ConfigurationSummary[],
  measured: MeasuredOverhead | undefined,
): string[] {
  return rows.some((row) => findCosts(row, measured)?.hasInstancePerPeer)
    ? ['A monitor’s memory is a whole instance for each peer. An observer shares one among all peers.']
    : [];
}

function formatLinkTraffic(configuration: ConfigurationSummary): string {
  return `${formatMessageRate(configuration.traffic!.messages)}, ${formatPrice(priceConfiguration(configuration)!)}`;
}

function buildLinkFacts(configuration: ConfigurationSummary): LabelledValue[] {
  const perLink = priceConfiguration(configuration)!.bytesPerSecond;
  const interval = formatHeartbeatInterval(configuration.rows[0]!.scenario.interval);
  const star = formatByteRate(perLink * countClusterLinks('star', EXTRAPOLATED_CLUSTER_SIZE));
  const allToAll = formatByteRate(perLink * countClusterLinks('all-to-all', EXTRAPOLATED_CLUSTER_SIZE));
  return [
    ['overhead per link', `${formatLinkTraffic(configuration)} with headers, every ${interval}`],
    [`for ${EXTRAPOLATED_CLUSTER_SIZE} nodes`, `${star} as a star, ${allToAll} all-to-all (extrapolated)`],
  ];
}

/**
 * Reports the traffic per node if it exceeds that of one link, as it does when several observers monitor the
 * node. Traffic thresholds and comparisons apply to the per-node value.
 */
function buildNodeFacts({ rows }: ConfigurationSummary): LabelledValue[] {
  const perNode = rows.flatMap((scored) => {
    const { metrics, figures } = scored.row;
    const messages = metrics['messages_sent']?.value ?? 0;
    const hasSeveralLinks = figures.traffic && Math.round(messages / figures.traffic.messages) > 1;
    const price = priceRowPerNode(scored);
    return hasSeveralLinks && price ? [{ price, topology: scored.scenario.topology }] : [];
  });
  const [busiest] = perNode.toSorted((a, b) => b.price.bytesPerSecond - a.price.bytesPerSecond);
  return busiest ? [['overhead per node', `${formatPrice(busiest.price)} (${busiest.topology})`]] : [];
}

/**
 * Explains the empty cells in the columns for memory and CPU time. Protocols and systems are left out,
 * because they need not have a detector.
 */
function describeMissingCosts(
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

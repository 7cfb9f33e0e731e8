/**
 * Summarizes the overhead of a scenario group in a few lines: the traffic per link, its extrapolation to a
 * cluster, and the CPU time and memory of each detector.
 */

import type { DetectorOverhead, MeasuredOverhead } from '../../harness/base/measured.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import {
  countClusterLinks,
  EXTRAPOLATED_CLUSTER_SIZE,
} from '../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { priceConfiguration, priceRowPerNode } from '../../harness/judge/scoring/overhead/price.ts';
import { haveRowsOwnHeartbeats } from '../../harness/judge/scoring/totals/row-pattern.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import type { ColumnDefinition, LabelledValue, ReportBlock } from '../model.ts';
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

/** States the traffic per link, and the CPU time and memory of each row: in a table, unless all rows are alike. */
export function buildOverheadLine(
  group: ScenarioGroup,
  measured: MeasuredOverhead | undefined,
): ReportBlock[] {
  const configuration = findWithSharedTraffic(group);
  const rows = selectConfigurationsForTable(group);
  const isTried = rows.some((row) => !row.cluster && findCosts(row, measured));
  const formatCpu = (row: ConfigurationSummary): string =>
    formatCost(row, measured, 'cpuPerHeartbeat', formatCpuTime) ?? NOT_MEASURED;
  const formatMemory = (row: ConfigurationSummary): string =>
    formatCost(row, measured, 'memoryPerPeer', formatByteSize) ?? NOT_MEASURED;
  const costs = unique(
    rows.map((row) => `Memory: ${formatMemory(row)}. CPU per heartbeat: ${formatCpu(row)}.`),
  );
  const sentences = [
    ...(configuration ? [`Overhead per link: ${formatLinkTraffic(configuration)}.`] : []),
    ...(isTried && costs.length === 1 ? costs : []),
  ];
  const table = buildTable(rows, [
    defineTextColumn('overhead of', ({ name }) => name),
    defineNumberColumn('memory per peer', formatMemory),
    defineNumberColumn('CPU per heartbeat', formatCpu),
  ]);
  return [
    ...(sentences.length > 0 ? [createTextBlock(sentences.join(' '))] : []),
    ...(isTried && costs.length > 1
      ? [{ ...table, ...(configuration && { continues: true as const }) }]
      : []),
  ];
}

const NOT_MEASURED = 'not measured';

type CostKey = 'memoryPerPeer' | 'cpuPerHeartbeat';

function formatCost(
  configuration: ConfigurationSummary,
  measured: MeasuredOverhead | undefined,
  key: CostKey,
  format: (value: number) => string,
): string | undefined {
  const value = findCosts(configuration, measured)?.[key]?.value;
  return typeof value === 'number' ? format(value) : undefined;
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

export function defineDetectorCostColumns(
  measured: MeasuredOverhead | undefined,
): ColumnDefinition<ConfigurationSummary>[] {
  const defineColumn = (
    head: string,
    key: CostKey,
    format: (value: number) => string,
  ): ColumnDefinition<ConfigurationSummary> => ({
    head,
    minor: true,
    definition: 'The detector alone, in Node.js on this run’s host. flatline bench is more precise.',
    cell: (configuration) => formatCost(configuration, measured, key, format) ?? '–',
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

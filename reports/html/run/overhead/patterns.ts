/**
 * The traffic table for protocols. A protocol's traffic cannot be extrapolated from one link, so the table
 * shows only the cluster sizes that ran.
 */

import type { Traffic } from '../../../../harness/base/result/row.ts';
import { sum } from '../../../../harness/base/stats/arrays.ts';
import { APPLICATION_MESSAGE_KIND } from '../../../../harness/catalogue/patterns/define.ts';
import { priceConfiguration } from '../../../../harness/judge/scoring/overhead/price.ts';
import { poolFigures } from '../../../../harness/judge/scoring/totals/figures.ts';
import {
  getRowHeartbeatInterval,
  getRowPatternLabel,
} from '../../../../harness/judge/scoring/totals/row-pattern.ts';
import type { RowInScenario, ScenarioGroup } from '../../../../harness/judge/scoring/totals/summary.ts';
import { describeTopologyChange } from '../../../wording/heartbeat-setup.ts';
import {
  formatByteRate,
  formatHeartbeatInterval,
  formatMessageRate,
  formatRoundedNumber,
} from '../../../wording/quantities.ts';
import { describePriceBases, formatPriceCell } from '../../../wording/traffic-price.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPageContext } from '../page.ts';

/** The traffic of one protocol at one cluster size, with one result row per scenario. */
interface PatternTraffic {
  readonly name: string;
  readonly rows: readonly RowInScenario[];
  /** The protocol's total traffic. Absent if its bytes on the wire were not measured. */
  readonly traffic?: Traffic;
}

/** Renders the protocol traffic table. Returns undefined if no protocol counted its traffic. */
export function renderPatternTrafficTable({ groups }: RunPageContext): Html | undefined {
  const patterns = groups.flatMap(collectPatternTraffic);
  if (patterns.length === 0) return undefined;
  const bases = describePriceBases(patterns.map(priceConfiguration));
  const isMean = patterns.some(({ rows }) => rows.length > 1);
  return html`<table class="links"><thead><tr><th scope="col">Protocol</th><th scope="col">Sent per node<small>${bases}</small></th><th scope="col">Payload<small>per node</small></th><th scope="col" class="words">Messages/s per node<small>by kind</small></th></tr></thead>
<tbody>${patterns.map((pattern) => renderPatternRow(pattern, bases))}</tbody></table>
<p class="say">Protocol traffic is measured at this run’s cluster size. It is not extrapolated, because each protocol scales differently.${isMean && ' Values are means over the scenarios.'} ${describeTopologyChange(groups.flatMap(({ scenarios }) => scenarios))}</p>`;
}

function collectPatternTraffic({ scenarios }: ScenarioGroup): PatternTraffic[] {
  const rows = scenarios.flatMap((scenario) => {
    const counted = scenario.rows.filter(
      (row) => row.modelOf === undefined && Object.keys(row.traffic ?? {}).length > 0,
    );
    // All detectors on one protocol receive the same messages, so the first row represents the protocol.
    const byPattern = Map.groupBy(counted, (row) => getRowPatternLabel(scenario, row));
    return [...byPattern].map(([label, [row]]) => ({ label, row: row!, scenario }));
  });
  const bySize = Map.groupBy(rows, ({ label, scenario }) => `${label} ${scenario.nodes}`);
  return [...bySize.values()].map((patternRows) => {
    const { label, scenario } = patternRows[0]!;
    const name = scenario.project === undefined ? label : `${scenario.project}, ${label}`;
    const { traffic } = poolFigures(patternRows.map(({ row }) => row));
    return { name, rows: patternRows, ...(traffic && { traffic }) };
  });
}

function renderPatternRow({ name, rows, traffic }: PatternTraffic, bases: string): Html {
  const { scenario, row } = rows[0]!;
  const interval = formatHeartbeatInterval(getRowHeartbeatInterval(scenario, row)!);
  const transports = [...new Set(rows.map((scoredRow) => scoredRow.scenario.transport))].join(' and ');
  const kinds = computeTrafficByKind(rows);
  const wireBytes = traffic ? formatPriceCell(priceConfiguration({ rows, traffic }), bases) : 'not measured';
  const messages = formatMessageRate(sum(kinds.map((kindTraffic) => kindTraffic.messages)));
  const payload = formatByteRate(sum(kinds.map(({ bytes }) => bytes)));
  const byKind = kinds
    .map((kindTraffic) => `${kindTraffic.kind}:\u00a0${formatRoundedNumber(kindTraffic.messages)}`)
    .join(', ');
  return html`<tr><th scope="row">${name}<small>${formatRoundedNumber(scenario.nodes!)} nodes, interval ${interval}, ${transports}</small></th><td data-head="sent per node\n${bases}"><b>${wireBytes}</b><small>${messages}</small></td><td data-head="payload\nper node">${payload}</td><td data-head="msg/s\nby kind" class="words">${byKind}</td></tr>
`;
}

interface KindTraffic extends Pick<Traffic, 'messages' | 'bytes'> {
  readonly kind: string;
}

/**
 * Returns the mean traffic of each kind of message, the most frequent first. Scenarios are weighted by their
 * duration, as they are for the protocol's total traffic.
 */
function computeTrafficByKind(rows: readonly RowInScenario[]): KindTraffic[] {
  const getWeight = ({ row }: RowInScenario): number => row.figures.traffic?.seconds ?? 1;
  const computeMean = (kind: string, field: 'messages' | 'bytes'): number =>
    sum(rows.map((scoredRow) => getWeight(scoredRow) * (scoredRow.row.traffic?.[kind]?.[field] ?? 0))) /
    sum(rows.map(getWeight));
  const kinds = new Set(rows.flatMap(({ row }) => Object.keys(row.traffic ?? {})));
  // Application messages do not count as detection overhead.
  kinds.delete(APPLICATION_MESSAGE_KIND);
  return [...kinds]
    .map((kind) => ({ kind, messages: computeMean(kind, 'messages'), bytes: computeMean(kind, 'bytes') }))
    .toSorted((a, b) => b.messages - a.messages);
}

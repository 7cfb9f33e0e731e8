/** Traffic of heartbeat patterns. It does not grow with a fixed number of links, so it is shown only for the sizes that ran. */
import type { Traffic } from '../../../../harness/base/result.ts';
import { sum } from '../../../../harness/base/stats/arrays.ts';
import { APPLICATION } from '../../../../harness/catalogue/patterns/define.ts';
import { sumOf } from '../../../../harness/judge/scoring/figures.ts';
import { heartbeatIntervalOf, patternLabelOf } from '../../../../harness/judge/scoring/row-pattern.ts';
import type { Group, ScoredRow } from '../../../../harness/judge/scoring/summary.ts';
import { describeTopologyChange } from '../../../heartbeat-setup.ts';
import { showByteRate, showHeartbeatInterval, showMessageRate, showNumber } from '../../../quantities.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPage } from '../page.ts';

/** One pattern at one cluster size, with one row of each scenario. */
interface PatternTraffic {
  readonly name: string;
  readonly rows: readonly ScoredRow[];
  /** Absent in results of flatline 0.3.0 and earlier, which have only messages and payload by kind. */
  readonly traffic: Traffic | undefined;
}

/** Undefined if no pattern counted its traffic. */
export function patternTrafficHtml({ groups }: RunPage): Html | undefined {
  const patterns = groups.flatMap(patternsIn);
  if (patterns.length === 0) return undefined;
  const isMean = patterns.some(({ rows }) => rows.length > 1);
  return html`<table class="links"><thead><tr><th scope="col">Protocol</th><th scope="col">Sent per node<small>on the wire</small></th><th scope="col">Payload<small>per node</small></th><th scope="col" class="words">Messages/s per node<small>by kind</small></th></tr></thead>
<tbody>${patterns.map(patternRow)}</tbody></table>
<p class="say">Protocol traffic is measured at this run’s cluster size. It is not extrapolated, because each protocol scales differently.${isMean && ' Values are means over the scenarios.'} ${describeTopologyChange(groups.flatMap(({ scenarios }) => scenarios))}</p>`;
}

function patternsIn({ scenarios }: Group): PatternTraffic[] {
  const rows = scenarios.flatMap((scenario) => {
    const counted = scenario.rows.filter(
      (row) => row.modelOf === undefined && Object.keys(row.traffic ?? {}).length > 0,
    );
    // Detectors on the same pattern judge the same messages.
    const byPattern = Map.groupBy(counted, (row) => patternLabelOf(scenario, row));
    return [...byPattern].map(([label, [row]]) => ({ label, row: row!, scenario }));
  });
  const bySize = Map.groupBy(rows, ({ label, scenario }) => `${label} ${scenario.nodes}`);
  return [...bySize.values()].map((own) => {
    const { label, scenario } = own[0]!;
    const name = scenario.project === undefined ? label : `${scenario.project}, ${label}`;
    return { name, rows: own, traffic: sumOf(own.map(({ row }) => row)).traffic };
  });
}

function patternRow({ name, rows, traffic }: PatternTraffic): Html {
  const { scenario, row } = rows[0]!;
  const interval = showHeartbeatInterval(heartbeatIntervalOf(scenario, row)!);
  const transports = [...new Set(rows.map((one) => one.scenario.transport))].join(' and ');
  const kinds = trafficByKind(rows);
  const wireBytes = traffic ? showByteRate(traffic.wireBytes) : 'not measured';
  const messages = showMessageRate(sum(kinds.map((one) => one.messages)));
  const payload = showByteRate(sum(kinds.map(({ bytes }) => bytes)));
  const byKind = kinds.map((one) => `${one.kind}:\u00a0${showNumber(one.messages)}`).join(', ');
  return html`<tr><th scope="row">${name}<small>${showNumber(scenario.nodes!)} nodes, interval ${interval}, ${transports}</small></th><td data-head="sent per node\non the wire"><b>${wireBytes}</b><small>${messages}</small></td><td data-head="payload\nper node">${payload}</td><td data-head="msg/s\nby kind" class="words">${byKind}</td></tr>
`;
}

interface KindTraffic extends Pick<Traffic, 'messages' | 'bytes'> {
  readonly kind: string;
}

/** The most frequent kind first. Scenarios have the same weights as in the total. */
function trafficByKind(rows: readonly ScoredRow[]): KindTraffic[] {
  const weightOf = ({ row }: ScoredRow): number => row.figures.traffic?.seconds ?? 1;
  const meanOf = (kind: string, what: 'messages' | 'bytes'): number =>
    sum(rows.map((one) => weightOf(one) * (one.row.traffic?.[kind]?.[what] ?? 0))) / sum(rows.map(weightOf));
  const kinds = new Set(rows.flatMap(({ row }) => Object.keys(row.traffic ?? {})));
  // Messages of the application are not overhead.
  kinds.delete(APPLICATION);
  return [...kinds]
    .map((kind) => ({ kind, messages: meanOf(kind, 'messages'), bytes: meanOf(kind, 'bytes') }))
    .toSorted((a, b) => b.messages - a.messages);
}

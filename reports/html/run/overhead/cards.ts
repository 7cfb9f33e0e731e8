/**
 * The small tables ("cards") below the traffic table. They show the size of one heartbeat on the wire,
 * and the CPU time and memory of live processes.
 */

import type { ScenarioResult } from '../../../../harness/base/result.ts';
import { findMax, findMin } from '../../../../harness/base/stats/arrays.ts';
import { formatList } from '../../../../harness/base/util/text.ts';
import { computeWireCost, type WireTransport } from '../../../../harness/base/wire.ts';
import { formatIntervalsInUse } from '../../../wording/heartbeat-setup.ts';
import { formatRoundedNumber } from '../../../wording/quantities.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPageContext } from '../page.ts';

type CardCell = Html | string | number;

function renderCard(
  title: string,
  heads: readonly CardCell[],
  rows: readonly CardCell[][],
  notes: readonly string[],
): Html {
  const lines = rows.map(
    ([name, ...cells]) =>
      html`<tr><th scope="row">${name}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`,
  );
  const table = html`<table><thead><tr>${heads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead><tbody>${lines}</tbody></table>`;
  return html`<div><h3>${title}</h3>${rows.length > 0 && table}${notes.map((note) => html`<p class="aside">${note}</p>`)}</div>
`;
}

const TRANSPORT_NAMES: readonly (readonly [WireTransport, string])[] = [
  ['oneshot', 'new TCP connection'],
  ['stream', 'persistent TCP'],
  ['datagram', 'UDP'],
];

/**
 * Renders the packets and bytes that one heartbeat takes on each transport. Scenarios with a protocol are
 * ignored, because protocol messages have their own sizes.
 */
export function renderHeartbeatWireCostCard({ groups }: RunPageContext): Html | undefined {
  const heartbeatFormats = groups.flatMap(({ scenarios }) =>
    scenarios.flatMap((scenario) => {
      const payload = getHeartbeatPayloadBytes(scenario);
      return payload === undefined ? [] : [{ payload, transport: scenario.transport }];
    }),
  );
  if (heartbeatFormats.length === 0) return undefined;
  const byPayload = [...Map.groupBy(heartbeatFormats, ({ payload }) => payload)];
  const [payload] = byPayload.toSorted(([, a], [, b]) => b.length - a.length)[0]!;
  const rows = TRANSPORT_NAMES.map(([transport, description]) => {
    const { packets, bytes } = computeWireCost(transport, payload);
    return [
      html`${transport}<small>${description}</small>`,
      packets,
      formatRoundedNumber(bytes),
      formatRoundedNumber(bytes / payload),
    ];
  });
  const transports = formatList([...new Set(heartbeatFormats.map(({ transport }) => transport))]);
  const otherSizes = byPayload.length > 1 ? ' Some scenarios use a different heartbeat size.' : '';
  return renderCard(
    `One ${formatRoundedNumber(payload)}-byte heartbeat on the wire`,
    ['transport', 'packets', 'bytes', '×\u00a0payload'],
    rows,
    [
      `This run uses ${transports}.${transports.includes('oneshot') ? ' oneshot stands in for UDP.' : ''}${otherSizes} Counts cover IPv4 packets in both directions, including handshakes and ACKs.`,
    ],
  );
}

function getHeartbeatPayloadBytes({ rows }: ScenarioResult): number | undefined {
  const traffic = rows.find(({ figures }) => figures.traffic?.per === 'link')?.figures.traffic;
  return traffic && traffic.messages > 0 ? Math.round(traffic.bytes / traffic.messages) : undefined;
}

/** Formats the range of the values, as in `24 ns`, `24–28 ns` or `900 B–11 kB`. */
function formatRange(values: readonly number[], format: (value: number) => string): string {
  if (values.length === 0) return '–';
  const low = format(findMin(values));
  const high = format(findMax(values));
  if (low === high) return low;
  const unit = /[^\d.,]*$/;
  const hasSameUnit = low.match(unit)![0] === high.match(unit)![0];
  return `${hasSameUnit ? low.replace(unit, '') : low}–${high}`;
}

/**
 * Renders the CPU and memory use of the observer and sender processes in live scenarios. This includes
 * simulated scenarios that were repeated live.
 */
export function renderProcessOverheadCard({ result }: RunPageContext): Html | undefined {
  const live = result.scenarios.filter(({ cluster, invalid }) => cluster === 'live' && invalid.length === 0);
  const byInterval = Map.groupBy(live, (scenario) => formatIntervalsInUse({ scenarios: [scenario] }));
  const rows = [...byInterval].flatMap(([interval, scenarios]) =>
    ['observer', 'sender'].flatMap((role) => {
      const collectValues = (id: string): number[] =>
        scenarios.flatMap(({ metrics }) => metrics[id]?.value ?? []);
      const cpuFractions = collectValues(`${role}_cpu_share`);
      const megabytes = collectValues(`${role}_memory`);
      if (cpuFractions.length + megabytes.length === 0) return [];
      const cpu = formatRange(cpuFractions, (fraction) => `${formatRoundedNumber(100 * fraction)}%`);
      const memory = formatRange(megabytes, (size) => `${formatRoundedNumber(size)} MB`);
      return [[html`${role}<small>every ${interval}</small>`, cpu, memory]];
    }),
  );
  if (rows.length === 0) return undefined;
  return renderCard('Live process CPU and memory', ['process', 'CPU, share of a core', 'peak memory'], rows, [
    `Values cover the whole process, including Node.js, trace recording and all detectors.${live.length > 1 ? ' A range covers all scenarios.' : ''}`,
  ]);
}

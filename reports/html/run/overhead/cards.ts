/** The small tables below the traffic: one heartbeat on the wire, the cost of detectors, and the cost of live processes. */
import type { DetectorOverhead, MeasuredOverhead } from '../../../../harness/base/measured.ts';
import type { ScenarioResult } from '../../../../harness/base/result.ts';
import { greatest, least } from '../../../../harness/base/stats/arrays.ts';
import type { Estimate } from '../../../../harness/base/stats/intervals.ts';
import { formatList } from '../../../../harness/base/util/text.ts';
import { type WireTransport, wireCostOf } from '../../../../harness/base/wire.ts';
import { heartbeatIntervalText } from '../../../heartbeat-setup.ts';
import { showBytes, showCpuTime, showNumber } from '../../../quantities.ts';
import { fewOf } from '../../../text.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPage } from '../page.ts';
import { nodeCount, timesLinks } from './nodes.ts';

type CardCell = Html | string | number;

function card(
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
  ['datagram', 'UDP, for comparison'],
];

/** Messages of patterns have sizes of their own, so this card is about scenarios without one. */
export function wireCard({ groups }: RunPage): Html | undefined {
  const used = groups.flatMap(({ scenarios }) =>
    scenarios.flatMap((scenario) => {
      const payload = payloadOf(scenario);
      return payload === undefined ? [] : [{ payload, transport: scenario.transport }];
    }),
  );
  if (used.length === 0) return undefined;
  const byPayload = [...Map.groupBy(used, ({ payload }) => payload)];
  const [payload] = byPayload.toSorted(([, a], [, b]) => b.length - a.length)[0]!;
  const rows = TRANSPORT_NAMES.map(([transport, description]) => {
    const { packets, bytes } = wireCostOf(transport, payload);
    return [
      html`${transport}<small>${description}</small>`,
      packets,
      showNumber(bytes),
      showNumber(bytes / payload),
    ];
  });
  const transports = formatList([...new Set(used.map(({ transport }) => transport))]);
  const otherSizes = byPayload.length > 1 ? ' Some scenarios use a different heartbeat size.' : '';
  return card(
    `One ${showNumber(payload)}-byte heartbeat on the wire`,
    ['transport', 'packets', 'bytes', '×\u00a0payload'],
    rows,
    [
      `This run uses ${transports}.${otherSizes} Counts cover IPv4 packets in both directions, including handshakes and ACKs.`,
    ],
  );
}

function payloadOf({ rows }: ScenarioResult): number | undefined {
  const traffic = rows.find(({ figures }) => figures.traffic?.per === 'link')?.figures.traffic;
  return traffic && traffic.messages > 0 ? Math.round(traffic.bytes / traffic.messages) : undefined;
}

/** One row for each detector, however many configurations it has. */
export function detectorCard(
  { groups }: RunPage,
  measured: MeasuredOverhead | undefined,
  extrapolates: boolean,
): Html {
  const title = 'Detector CPU and memory';
  if (!measured)
    return card(title, [], [], ['Not measured: this run has no saved CPU or memory measurements.']);
  const byLabel = new Map(measured.detectors.map((one) => [one.label, one]));
  const settings = groups.flatMap((group) => group.settings);
  const detectors = [...Map.groupBy(settings, ({ detector }) => detector)].map(([name, own]) => {
    const labels = [...new Set(own.map(({ label }) => label))];
    return { name, overheads: labels.map((label) => byLabel.get(label) ?? unlisted(label)) };
  });
  const rows = detectors.flatMap(({ name, overheads }) => {
    const cpu = overheads.flatMap(({ cpuPerHeartbeat }) => cpuPerHeartbeat ?? []);
    const memory = overheads.flatMap(({ memoryPerPeer }) => memoryPerPeer ?? []);
    if (cpu.length + memory.length === 0) return [];
    const bytes = memory.flatMap(({ value }) => value ?? []);
    const ofObserver = bytes.length > 0 ? timesLinks('star', greatest(bytes), 'B') : '–';
    return [
      [
        name,
        estimatesCell(cpu, showCpuTime),
        estimatesCell(memory, showBytes),
        ...(extrapolates ? [ofObserver] : []),
      ],
    ];
  });
  const heads = ['detector', 'CPU per heartbeat', 'memory per peer'];
  const method =
    'Measured in Node.js on this run’s host, excluding network I/O and parsing. A range covers all configurations of a detector.';
  return card(title, extrapolates ? [...heads, html`observer of ${nodeCount()} nodes`] : heads, rows, [
    ...(rows.length > 0 ? [method] : []),
    ...notMeasuredNotes(detectors.flatMap(({ overheads }) => overheads)),
  ]);
}

function unlisted(label: string): DetectorOverhead {
  return { label, notMeasured: 'the run stored no measurement' };
}

function notMeasuredNotes(overheads: readonly DetectorOverhead[]): string[] {
  const gaps = overheads.flatMap(({ label, notMeasured, memoryPerPeer }) => {
    if (notMeasured !== undefined) return [{ label, what: 'Not measured', reason: notMeasured }];
    const reason = memoryPerPeer?.value === null ? memoryPerPeer.note : undefined;
    return reason === undefined ? [] : [{ label, what: 'Memory not measured', reason }];
  });
  return [...Map.groupBy(gaps, ({ reason }) => reason)].map(
    ([reason, own]) => `${own[0]!.what} for ${fewOf(own.map(({ label }) => label))}: ${reason}.`,
  );
}

/** The range of several estimates, or a single one with its 95% CI. */
function estimatesCell(estimates: readonly Estimate[], show: (value: number) => string): Html {
  const values = estimates.flatMap(({ value }) => value ?? []);
  const { low, high } = estimates.length === 1 ? estimates[0]! : {};
  const hasInterval = typeof low === 'number' && typeof high === 'number' && show(low) !== show(high);
  return html`${rangeText(values, show)}${hasInterval && html`<small>CI ${rangeText([low, high], show)}</small>`}`;
}

/** `24 ns`, `24–28 ns` or `900 B–11 kB` */
function rangeText(values: readonly number[], show: (value: number) => string): string {
  if (values.length === 0) return '–';
  const low = show(least(values));
  const high = show(greatest(values));
  if (low === high) return low;
  const unit = /[^\d.,]*$/;
  const hasSameUnit = low.match(unit)![0] === high.match(unit)![0];
  return `${hasSameUnit ? low.replace(unit, '') : low}–${high}`;
}

/** Live scenarios count here even if they only repeat simulated ones. */
export function processCard({ result }: RunPage): Html | undefined {
  const live = result.scenarios.filter(({ cluster, invalid }) => cluster === 'live' && invalid.length === 0);
  const byInterval = Map.groupBy(live, (scenario) => heartbeatIntervalText({ scenarios: [scenario] }));
  const rows = [...byInterval].flatMap(([interval, scenarios]) =>
    ['observer', 'sender'].flatMap((role) => {
      const valuesOf = (id: string): number[] => scenarios.flatMap(({ metrics }) => metrics[id]?.value ?? []);
      const shares = valuesOf(`${role}_cpu_share`);
      const megabytes = valuesOf(`${role}_memory`);
      if (shares.length + megabytes.length === 0) return [];
      const cpu = rangeText(shares, (share) => `${showNumber(100 * share)}%`);
      const memory = rangeText(megabytes, (size) => `${showNumber(size)} MB`);
      return [[html`${role}<small>every ${interval}</small>`, cpu, memory]];
    }),
  );
  if (rows.length === 0) return undefined;
  return card('Live process CPU and memory', ['process', 'CPU, share of a core', 'peak memory'], rows, [
    `Values cover the whole process, including Node.js, trace recording and all detectors.${live.length > 1 ? ' A range covers all scenarios.' : ''}`,
  ]);
}

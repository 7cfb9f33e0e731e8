import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { formatList } from '../../harness/base/util/text.ts';
import type { BenchResult, BenchRow, ScalingPoint } from '../../harness/judge/bench/result.ts';
import { buildMemoryPerPeerChart, buildTimePerHeartbeatChart } from '../charts/cost.ts';
import {
  buildReportFileNames,
  buildTable,
  type ColumnDefinition,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  type Report,
  type ReportSection,
} from '../model.ts';
import { formatByteSize, formatCpuTime } from '../wording/quantities.ts';
import { formatMachineSpecs } from '../wording/text.ts';

/** Builds the report of `flatline bench`: the time per heartbeat and the memory per peer of each detector. */
export function buildBenchReport(result: BenchResult): Report<BenchResult> {
  const loop = { ...result.baseline, label: 'bare loop', params: {}, ratio: 1 };
  const { machine, seed, beats, time, batch, flatline } = result;
  return {
    title: 'Failure detector overhead',
    files: buildReportFileNames('bench'),
    facts: [
      ['machine', formatMachineSpecs(machine)],
      [
        'method',
        `${beats}; seed ${seed}; ${formatDurationSpaced(time)} per measurement, batches of ${batch}; each detector runs alone in a worker thread, with its state in the CPU cache`,
      ],
      ['flatline', flatline],
    ],
    sections: [
      {
        heading: 'Time per heartbeat and memory per peer',
        blocks: [
          {
            kind: 'chart',
            title: 'Time per heartbeat',
            caption:
              'Points are medians. Bars extend to the 95% CI of the mean. Other activity on the machine raises the mean, which shifts the bars to the right. The dashed line is a bare loop that only stores the last arrival.',
            spec: () => buildTimePerHeartbeatChart(result),
          },
          { kind: 'chart', title: 'Memory per peer', spec: () => buildMemoryPerPeerChart(result) },
          buildTable([loop, ...result.rows], COLUMNS),
          createTextBlock(describeMemorySample(result), 'aside'),
          createTextBlock(
            'Absolute times depend on the machine and its load: compare ratios within one run.',
            'warning',
          ),
        ],
      },
      ...result.rows.flatMap(buildScalingSection),
    ],
    result,
  };
}

function buildScalingSection({ label, scaling }: BenchRow): ReportSection[] {
  if (!scaling) return [];
  const { points, leftOut, growsFasterThanPeers } = scaling;
  const warnings = [
    growsFasterThanPeers &&
      'Each peer costs more as the peers grow. Look for a loop over all peers inside a heartbeat, or inside another such loop.',
    leftOut.length > 0 &&
      `Left out, because it would take too long: ${formatList(leftOut.map(formatPeers))} peers.`,
  ];
  const blocks = warnings.flatMap((text) => (text ? createTextBlock(text, 'warning') : []));
  return [{ heading: `How ${label} scales`, blocks: [buildTable(points, SCALING_COLUMNS), ...blocks] }];
}

function formatPeers(count: number): string {
  return count.toLocaleString('en-US');
}

const SCALING_COLUMNS: readonly ColumnDefinition<ScalingPoint>[] = [
  defineNumberColumn('peers', ({ peers }) => formatPeers(peers)),
  defineNumberColumn('CPU per heartbeat', ({ nanosecondsPerMessage }) =>
    formatCpuTime(nanosecondsPerMessage),
  ),
  defineNumberColumn('share of a core', ({ coreShare }) => `${Number((100 * coreShare).toPrecision(2))}%`),
  defineNumberColumn('memory', ({ bytes }) => formatByteSize(bytes)),
  defineNumberColumn(
    'longest block',
    ({ longestBlock }) => formatCpuTime(1e6 * longestBlock),
    'The longest time for which one heartbeat, or timers that are due together, kept the event loop busy.',
  ),
];

type BenchLine = Pick<BenchRow, 'label' | 'params' | 'heartbeat' | 'ratio' | 'suspicion' | 'state'>;

const COLUMNS: readonly ColumnDefinition<BenchLine>[] = [
  defineTextColumn('detector', ({ label, params }) => ({ text: label, tooltip: JSON.stringify(params) })),
  defineNumberColumn(
    'heartbeat, ns, p50',
    ({ heartbeat }) => formatOneDecimal(heartbeat.p50),
    'Median time per heartbeat. Each sample is the mean of a batch.',
  ),
  defineNumberColumn(
    '× loop',
    ({ ratio }) => formatOneDecimal(ratio),
    'Median time per heartbeat, relative to the bare loop in the same run.',
  ),
  defineNumberColumn(
    'p99',
    ({ heartbeat }) => formatOneDecimal(heartbeat.p99),
    '99th percentile of the batches.',
  ),
  defineNumberColumn('mean', ({ heartbeat }) => formatOneDecimal(heartbeat.mean), 'Mean of the batches.'),
  defineNumberColumn(
    '±',
    ({ heartbeat }) => `${formatOneDecimal(heartbeat.rme)}%`,
    'Margin of error of the mean, at 95% confidence.',
  ),
  defineNumberColumn(
    'suspicion, ns, p50',
    ({ suspicion }) => (suspicion ? formatOneDecimal(suspicion.p50) : '–'),
    'Median time to compute the suspicion level, within two intervals after the last heartbeat.',
  ),
  defineNumberColumn(
    'memory, bytes',
    ({ state }) => String(state.bytesPerPeer),
    'Heap and array buffers per monitored peer.',
  ),
];

function formatOneDecimal(value: number): string {
  return value.toFixed(1);
}

/** Describes how many detector instances the memory measurements are averaged over. */
function describeMemorySample({ peers, rows }: BenchResult): string {
  const fewer = rows
    .filter(({ state }) => state.peers < peers)
    .map(({ label, state }) => `${label}: ${state.peers}`);
  const text = `Memory is averaged over ${peers} peers, each with a full window of past heartbeats`;
  return fewer.length === 0
    ? `${text}.`
    : `${text}. Slow detectors were measured with fewer (${fewer.join(', ')}).`;
}

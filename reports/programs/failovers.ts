/** Describes how real systems recovered from faults, in the same words for every report format. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import type { Failover, MedianFailover, WriteInterruption } from '../../harness/base/result/failovers.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { findMax, findMin } from '../../harness/base/stats/arrays.ts';
import { formatDurationSpaced, formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import {
  computeMedianOutage,
  type DowntimeSelector,
  selectClientWithTimeout,
  selectFirstClient,
  summarizeFailoversByKind,
  summarizeWriteDowntimes,
} from '../../harness/judge/scoring/programs/failovers.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import {
  buildTable,
  defineNumberColumn,
  defineTextColumn,
  type TableBlock,
  type TableCell,
} from '../model.ts';
import { nameHolder } from './leadership.ts';
import {
  type CountedDowntimes,
  formatDowntimes,
  getShownDowntimesOfKind,
  getShownInterruption,
} from './write-downtime.ts';

interface FaultPhrases {
  /** The fault as a noun phrase that follows "after", such as `a crash`. */
  readonly event: string;
  /** The fault as a verb phrase that follows the node's name, such as `crashed`. */
  readonly what: string;
}

const PHRASES_BY_KIND: Readonly<Record<Failover['kind'], FaultPhrases>> = {
  killed: { event: 'a crash', what: 'crashed' },
  silent: { event: 'a host failure', what: 'had a host failure' },
  stopped: { event: 'a graceful shutdown', what: 'shut down gracefully' },
  isolated: { event: 'a partition', what: 'was partitioned' },
  paused: { event: 'a process pause', what: 'was paused' },
  process: { event: 'a process crash', what: 'lost a process' },
  other: { event: 'other faults', what: 'was hit by a fault' },
};

export function describeFaultKind({ kind }: Pick<Failover, 'kind'>): string {
  return PHRASES_BY_KIND[kind].event;
}

/** Says which fault hit which node, as in `n1 crashed`. */
export function describeInjectedFault({ node, kind, fault }: Failover): string {
  return node === undefined ? `The ${fault} fault was injected` : `${node} ${PHRASES_BY_KIND[kind].what}`;
}

/** Formats a range of times, as in `2.53–2.57 s`. */
export function formatSecondsRange(shortest: Ms, longest: Ms): string {
  return `${formatMeasuredSeconds(shortest).replace(' s', '')}–${formatMeasuredSeconds(longest)}`;
}

/**
 * A client's write downtime is reported separately if it exceeds the typical downtime by more than this
 * factor. The value is a judgement call. A smaller factor would also report differences that are only noise.
 */
const PROLONGED_DOWNTIME_RATIO = 1.1;

/** Returns the clients after the first whose own downtime was clearly longer than that of the cluster. */
export function findClientsWithLongerDowntime(failover: MedianFailover): MedianFailover['patient'] {
  const shown = getShownDowntimesOfKind(failover);
  const downtime = (shown && computeMedianOutage(shown).typical) ?? 0;
  return failover.patient.filter(
    ({ typical }) => typical !== null && typical > PROLONGED_DOWNTIME_RATIO * downtime,
  );
}

interface FailoverRow extends MedianFailover {
  readonly label: string;
  readonly failovers: readonly Failover[];
  /** For each pause or partition that the system must tolerate, whether its node was suspected. */
  readonly wronglySuspected: readonly boolean[];
}

/** Returns the failovers of all valid scenarios. */
export function collectValidFailovers({ scenarios }: Pick<Result, 'scenarios'>): readonly Failover[] {
  return scenarios.flatMap(({ rows, invalid }) =>
    invalid.length > 0 ? [] : rows.flatMap(({ failovers = [] }) => failovers),
  );
}

/**
 * Builds a table of failover times with one row per configuration and kind of fault. Returns no table unless
 * real systems ran with at least two kinds of faults. Connection systems that are timed by their partitions
 * get none either, because the table cannot tell their partitions from other faults.
 */
export function buildFailoverTables({ scenarios }: Pick<Result, 'scenarios'>): TableBlock[] {
  const valid = scenarios.filter(({ invalid }) => invalid.length === 0);
  if (
    valid.some(({ cluster, rows }) => cluster === 'real' && rows.some(({ partitionTimes }) => partitionTimes))
  )
    return [];
  const labels = [...new Set(valid.flatMap(({ rows }) => rows.map(({ label }) => label)))];
  const rows = labels.flatMap((label): FailoverRow[] => {
    const failoversIn = (scenario: ScenarioResult): readonly Failover[] =>
      scenario.rows.find((row) => row.label === label)?.failovers ?? [];
    return summarizeFailoversByKind(valid.flatMap(failoversIn)).map((summary) => {
      const wronglySuspected = valid
        .filter((scenario) => mustTolerate(scenario, summary.kind))
        .flatMap(failoversIn)
        .filter(({ kind, early, node }) => kind === summary.kind && !early && node !== undefined)
        .map(({ noticed }) => noticed !== undefined);
      const failovers = valid.flatMap(failoversIn).filter(({ kind }) => kind === summary.kind);
      return { ...summary, label, failovers, wronglySuspected };
    });
  });
  // With a single kind of fault a table adds nothing, because the report's text already states all the
  // values.
  if (new Set(rows.map(({ kind }) => kind)).size < 2) return [];
  const nameOf = (label: string): string =>
    groupScenarios(scenarios)
      .flatMap(({ configurations }) => configurations)
      .find((configuration) => configuration.label === label)?.name ?? label;
  const holder = nameHolder(valid);
  const patiences = [...new Set(rows.flatMap(({ patient }) => patient.map(({ patience }) => patience)))];
  return [
    buildTable<FailoverRow>(
      rows.filter((row) => row.kind !== 'other' || hasFigures(row)),
      [
        defineTextColumn('after', (row) => describeFaultKind(row)),
        ...(new Set(rows.map(({ label }) => label)).size > 1
          ? [defineTextColumn<FailoverRow>('system', ({ label }) => nameOf(label))]
          : []),
        defineNumberColumn('faults', ({ faults }) => String(faults)),
        defineNumberColumn(
          'wrongly suspected',
          ({ wronglySuspected: outcomes }) =>
            outcomes.length === 0 ? '–' : `${outcomes.filter(Boolean).length} of ${outcomes.length}`,
          'Of the faults that hit a single node, those after which it was suspected although the scenario counts it as alive. These suspicions are false positives.',
        ),
        defineNumberColumn(
          'first suspicion p50',
          ({ noticed }) => (noticed === null ? '–' : formatMeasuredSeconds(noticed)),
          'Median time from the fault until another node first suspected the targeted node.',
        ),
        defineNumberColumn(
          `new ${holder} p50`,
          ({ led }) => (led === null ? '–' : formatMeasuredSeconds(led)),
          `Median time until a new ${holder} was elected, for faults that targeted the ${holder}.`,
        ),
        defineNumberColumn(
          'write downtime p50',
          (row) => buildDowntimeCell(getShownDowntimesOfKind(row)),
          'Median and range of the time until any client could write again, over the faults that interrupted writes.',
        ),
        defineNumberColumn(
          'write loss window p50',
          ({ forgotten }) => (forgotten === 0 ? '–' : formatMeasuredSeconds(Math.max(10, forgotten))),
          'Median length of the period in which every acknowledged write was later lost.',
        ),
        defineNumberColumn(
          'first client',
          (row) => (row.anyClient ? buildClientCell(row, selectFirstClient) : '–'),
          'Median write outage of the first client (write_outage), whose request timeout is 0.5 s unless --patience sets it.',
        ),
        ...patiences.map((patience) =>
          defineNumberColumn<FailoverRow>(
            `with ${formatDurationSpaced(patience)} timeout`,
            (row) => buildClientCell(row, selectClientWithTimeout(patience)),
            'Median write outage of a client with this request timeout.',
          ),
        ),
      ],
      { settingOf: ({ label }) => label },
    ),
  ];
}

function hasFigures(row: FailoverRow): boolean {
  return row.noticed !== null || row.led !== null || row.failovers.some(getShownInterruption);
}

/** Returns whether the scenario's `truth` key makes a suspicion after this kind of fault a false positive. */
function mustTolerate({ truth }: ScenarioResult, kind: Failover['kind']): boolean {
  if (kind === 'paused') return truth.paused === 'trust';
  return kind === 'isolated' && truth.partitioned === 'trust';
}

function buildDowntimeCell(downtimes: CountedDowntimes | undefined): string | TableCell {
  if (!downtimes) return '–';
  const { failed } = downtimes;
  const text = formatDowntimes(downtimes);
  if (failed.length < 2) return text;
  const from = (findMin(failed) / 1000).toFixed(2);
  const to = (findMax(failed) / 1000).toFixed(2);
  return { text, small: `${from}–${to}` };
}

function buildClientCell({ failovers }: FailoverRow, select: DowntimeSelector): string {
  const downtimes = summarizeWriteDowntimes(failovers, select);
  return downtimes ? formatDowntimes(downtimes) : '–';
}

/** Describes one failover step by step, with the time of each step since the fault. */
export function describeFailoverTimeline(failover: Failover, holder: string): string {
  const { noticed, leader } = failover;
  const interruption = getShownInterruption(failover);
  const steps = [
    ...(noticed === undefined ? [] : [`first suspected after ${formatMeasuredSeconds(noticed)}`]),
    ...(leader ? [`${leader.node} became ${holder} after ${formatMeasuredSeconds(leader.after)}`] : []),
    ...(interruption ? [describeInterruption(interruption)] : []),
  ];
  return `${describeInjectedFault(failover)}${steps.length > 0 ? `: ${steps.join(', ')}` : ''}.`;
}

function describeInterruption({ time, end, duringOutage }: WriteInterruption): string {
  if (duringOutage) return 'writes were still failing after an earlier fault';
  if (time === 0) return 'no write downtime';
  if (end === 'open') return 'writes did not recover before the trial ended';
  return `writes recovered after ${formatMeasuredSeconds(time)}`;
}

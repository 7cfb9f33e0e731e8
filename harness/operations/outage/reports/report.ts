/** Builds the report of `flatline outage`: how long writes failed, and what clients were waiting for. */

import {
  buildReportFileNames,
  buildTable,
  type ColumnDefinition,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  type LabelledValue,
  type Report,
  type ReportBlock,
  type ReportSection,
  type TextBlock,
} from '../../../../reports/model.ts';
import { capitalizeFirstLetter, formatMedianDowntime } from '../../../../reports/wording/text.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, findMin, sum } from '../../../base/stats/arrays.ts';
import {
  formatDuration,
  formatDurationSpaced,
  formatMeasuredSeconds,
} from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { prependNoticeToHeadline } from '../../../catalogue/systems/settings/notices.ts';
import type { OutageCheck } from '../judge/checks.ts';
import type { OutageComparison, OutageComparisonSide } from '../judge/comparison.ts';
import type { OutageResult } from '../judge/result.ts';
import {
  getDowntimeAfterRepair,
  type OutageConfigurationResult,
  type OutageTryResult,
} from '../judge/tries.ts';
import { buildWriteDowntimeChart } from './chart.ts';
import { buildOutageLossBlocks, formatOutageLossHeadline } from './lost-writes.ts';
import { describeShards } from './shards.ts';
import { buildTimeoutAdvice } from './timeout-advice.ts';
import { describeUnfinishedTry } from './unfinished.ts';

export function buildOutageReport(result: OutageResult): Report<OutageResult> {
  const { settings: configurations, commands, flatline, date, reasons } = result;
  const downtime = formatDowntimeSummary(result);
  const lossHeadline = formatOutageLossHeadline(result);
  const subject = nameProduct(result);
  return {
    title: prependNoticeToHeadline(result.system?.defaultsNotice, lossHeadline ?? downtime),
    ...(subject !== undefined && { subject }),
    files: buildReportFileNames('outage'),
    facts: [
      ...(subject === undefined ? [] : [['system', subject] as const]),
      ...Object.entries(commands).flatMap(([flag, flagCommands]) =>
        flagCommands.map((command): [string, { text: string; code: true }] => [
          flag,
          { text: command, code: true },
        ]),
      ),
      ['measured', date],
      ['flatline', flatline],
    ],
    sections: [
      {
        blocks: [
          ...result.checks.filter(isFailed).map(buildCheckBlock),
          ...buildOutageLossBlocks(result),
          ...(lossHeadline === undefined ? [] : [createTextBlock(downtime)]),
          ...result.comparisons.map((comparison) => createTextBlock(describeOutageComparison(comparison))),
          ...configurations.flatMap((configuration) => [
            ...describeShards(configuration),
            ...describePhases(configuration, result),
            ...describeLossWindow(configuration),
            ...describeLateDowntime(configuration),
          ]),
          ...result.checks.filter((check) => !isFailed(check)).map(buildCheckBlock),
        ],
      },
      ...configurations.map((configuration) => buildTriesSection(configuration, result)),
      ...(reasons.length > 0 ? [buildWriteErrorsSection(result)] : []),
    ],
    result,
  };
}

/** Names the system that the user gave, and the server that answered, as in `Redis Sentinel (Redis 8.8.0)`. */
function nameProduct({ system, server }: OutageResult): string | undefined {
  return system && server !== undefined ? `${system.title} (${server})` : (system?.title ?? server);
}

export function buildOutageComparisonReport(comparison: OutageComparison): Report<OutageComparison> {
  return {
    title:
      comparison.regressions.length > 0 ? 'Outages: the new side regressed' : 'Outages: no regression found',
    files: buildReportFileNames('compare'),
    facts: [],
    sections: [{ blocks: [createTextBlock(describeOutageComparison(comparison))] }],
    result: comparison,
  };
}

const isFailed = ({ verdict }: OutageCheck): boolean => verdict === 'fail';

/**
 * The shortest extra delay of writes that the report mentions, such as downtime after a try has ended. A
 * judgement call: shorter delays can be caused by flatline itself, when it reads the stored data back.
 */
const MIN_REPORTED_DELAY_MS: Ms = 1000;
/**
 * The shortest period of lost writes, and the smallest increase in downtime, that the report mentions. A
 * judgement call: the last few writes before a crash are often lost, which would otherwise always cause a
 * warning.
 */
const MIN_NOTABLE_DURATION_MS: Ms = 200;

function formatDowntimeSummary({ settings: configurations, before, unfinished }: OutageResult): string {
  const parts = configurations.map((configuration) => {
    const first = `${describeOutcome(configuration)}${describeRecovery(configuration)}.`;
    return [first, ...describeLongerOutages(configuration)].join(' ');
  });
  if (unfinished) parts.push(describeUnfinishedTry(unfinished));
  if (before > 0)
    parts.push(`Writes had already failed for ${formatMeasuredSeconds(before)} before the first fault.`);
  return parts.join(' ');
}

/**
 * Describes outages that lasted longer than the write downtime in the headline, such as an outage after
 * `--heal`. They can fail a check although the headline's values are within the limit.
 */
function describeLongerOutages({ tries }: OutageConfigurationResult): string[] {
  if (tries.length === 0) return [];
  const headlineDowntime = findMax(tries.map(({ failed }) => failed));
  const later = findMax(tries.map(getDowntimeAfterRepair));
  const prolonged = tries.flatMap((tryResult) => tryResult.prolonged ?? []);
  const longest = (kind: 'intermittent' | 'unstored'): Ms =>
    findMax([0, ...prolonged.filter((outage) => outage.kind === kind).map(({ time }) => time)]);
  const sentences: string[] = [];
  // If no try had an outage, `describeOutcome` already reports the later outage.
  if (later > headlineDowntime && (headlineDowntime > 0 || later < MIN_REPORTED_DELAY_MS)) {
    const isHealing = tries.some(({ healed }) => healed?.failed === later);
    if (isHealing) sentences.push(`After --heal, writes failed for ${formatMeasuredSeconds(later)}.`);
    else if (later >= MIN_REPORTED_DELAY_MS)
      sentences.push(`After a trial had ended, writes failed for ${formatMeasuredSeconds(later)}.`);
  }
  const worthNaming = Math.max(headlineDowntime, later) + MIN_NOTABLE_DURATION_MS;
  if (longest('intermittent') > worthNaming)
    sentences.push(
      `Apart from brief successes, writes failed for ${formatMeasuredSeconds(longest('intermittent'))}.`,
    );
  if (longest('unstored') > worthNaming)
    sentences.push(
      `No write was stored for ${formatMeasuredSeconds(longest('unstored'))}, not counting up to 1 s that replication lag can explain.`,
    );
  return sentences;
}

/**
 * Returns a clause such as `; the cluster did not recover in 2 trials`, to append to the headline. Returns an
 * empty string if the cluster always recovered, or if the headline already says that it did not.
 */
function describeRecovery({ tries }: OutageConfigurationResult): string {
  const unrecovered = tries.flatMap((tryResult) => tryResult.unrecovered ?? []);
  const outages = tries.filter(({ failed }) => failed > 0);
  if (unrecovered.length === 0 || (outages.length > 0 && outages.every(({ isLonger }) => isLonger)))
    return '';
  const how = unrecovered.every(({ state }) => state === 'partial')
    ? 'recovered only partly'
    : 'did not recover';
  return `; the cluster ${how} in ${pluralize(unrecovered.length, 'trial')}`;
}

function describeOutcome({ tries, typical, name }: OutageConfigurationResult): string {
  const whose = name === undefined ? '' : ` with ${name}`;
  if (tries.length === 0) return `No trial finished${whose}`;
  const interrupted = tries.filter(({ failed }) => failed > 0);
  const among = pluralize(tries.length, 'trial');
  if (interrupted.length === 0) {
    const late = findMax(tries.map(getDowntimeAfterRepair));
    if (late >= MIN_REPORTED_DELAY_MS)
      return `Writes failed for ${formatMeasuredSeconds(late)}${whose}, but only after --heal or after a trial had ended`;
    // `trouble` lasts from the first failed or slow write to the last, so it also covers writes that were
    // only slow.
    const degraded = tries.filter(({ refused, unanswered }) => refused + unanswered > 0);
    if (degraded.length === 0) return `No write failed in ${among}${whose}`;
    const longest = findMax(degraded.map(({ trouble }) => trouble));
    return `No full outage in ${among}${whose}, but some writes failed for up to ${formatMeasuredSeconds(longest)}`;
  }
  const times = interrupted.map(({ failed }) => failed);
  if (interrupted.every(({ isLonger }) => isLonger))
    return `Write downtime${whose}: over ${formatMeasuredSeconds(findMax(times))} (the cluster had not recovered by then)`;
  const over = interrupted.some(({ isLonger, failed }) => isLonger && failed === findMax(times))
    ? 'over '
    : '';
  const proportion = `${interrupted.length} of ${among} interrupted writes`;
  if (interrupted.length === 1)
    return `Write downtime${whose}: ${formatMedianDowntime(typical)}${tries.length > 1 ? ` (${proportion})` : ''}`;
  const range = `min ${formatMeasuredSeconds(findMin(times))}, max ${over}${formatMeasuredSeconds(findMax(times))}`;
  return `Write downtime${whose}: p50 ${formatMedianDowntime(typical)} (${range}; ${proportion})`;
}

/**
 * Returns the try with the median write downtime. The report shows the phases of this one failover, because
 * they add up to its downtime. The medians of the separate phases would not.
 */
function findMedianTry(tries: readonly OutageTryResult[]): OutageTryResult | undefined {
  const recovered = tries.filter(({ failed, isLonger }) => failed > 0 && !isLonger);
  return recovered.toSorted((a, b) => a.failed - b.failed)[Math.floor((recovered.length - 1) / 2)];
}

const getRecoveryTime = ({ gaps }: OutageTryResult): Ms => gaps.at(-1)?.until ?? 0;

function describePhases(
  { tries, name }: OutageConfigurationResult,
  { system, patience }: OutageResult,
): ReportBlock[] {
  const medianTry = findMedianTry(tries);
  if (!medianTry) return [];
  const { noticed: detectedAfter, stuck, trouble, gaps } = medianTry;
  const recoveryTime = getRecoveryTime(medianTry);
  const which = name === undefined ? '' : `With ${name}: `;
  return [
    ...(detectedAfter !== undefined && detectedAfter < recoveryTime
      ? [
          buildTimelineBlock(
            `${which}Timeline of the median trial (trial ${tries.indexOf(medianTry) + 1})`,
            medianTry,
            detectedAfter,
          ),
          // Give no timeout advice if configurations are being compared. Each is set up by a `--before`
          // command, and flatline cannot tell which value that command sets.
          ...(system && name === undefined
            ? buildTimeoutAdvice(system, detectedAfter, medianTry.failed)
            : []),
        ]
      : []),
    ...(system && detectedAfter === undefined
      ? [
          createTextBlock(
            `${which}The ${system.title} logs show no suspicion during the outage of trial ${tries.indexOf(medianTry) + 1}.`,
            'aside',
          ),
        ]
      : []),
    ...(gaps.length > 1
      ? [
          createTextBlock(
            `${which}The median trial had ${gaps.length} separate outages within ${formatMeasuredSeconds(recoveryTime)}, lasting ${formatMeasuredSeconds(sum(gaps.map(({ from, until }) => until - from)))} in total.`,
          ),
        ]
      : []),
    ...(stuck > recoveryTime + MIN_REPORTED_DELAY_MS
      ? [
          createTextBlock(
            `An in-flight write hung for ${formatMeasuredSeconds(stuck)}, although new writes succeeded after ${formatMeasuredSeconds(recoveryTime)}. The client’s request timeout determines how long a write hangs${stuck >= patience ? ` (here --patience ${formatDuration(patience)})` : ''}.`,
          ),
        ]
      : trouble > recoveryTime + MIN_REPORTED_DELAY_MS
        ? [
            createTextBlock(
              `${which}In trial ${tries.indexOf(medianTry) + 1}, the last failed or slow write came about ${formatMeasuredSeconds(trouble)} after the first one.`,
            ),
          ]
        : []),
  ];
}

/**
 * The shortest phase of a failover that the report shows as a duration. A judgement call: shorter times
 * cannot be measured, because clients usually write every 20 ms and log lines arrive late.
 */
const MIN_PHASE_MS: Ms = 50;

/** Whether clients could write again before the log named a new leader. */
const isLogLate = (tryResult: OutageTryResult): boolean =>
  tryResult.failed > 0 && (tryResult.tookOver ?? 0) > getRecoveryTime(tryResult) + MIN_PHASE_MS;

/** Builds the timeline of one outage, whose phases add up to its length. */
function buildTimelineBlock(summary: string, tryResult: OutageTryResult, detectedAfter: Ms): ReportBlock {
  const recoveryTime = getRecoveryTime(tryResult);
  const { tookOver } = tryResult;
  const led = tookOver === undefined || isLogLate(tryResult) ? undefined : Math.min(tookOver, recoveryTime);
  const rest = recoveryTime - (led ?? detectedAfter);
  const facts: LabelledValue[] = [['Fault detected', `after ${formatMeasuredSeconds(detectedAfter)}`]];
  if (led !== undefined) facts.push(['New leader', `${formatMeasuredSeconds(led - detectedAfter)} later`]);
  const resumed = rest < MIN_PHASE_MS ? 'immediately' : `${formatMeasuredSeconds(rest)} later`;
  facts.push([
    'Writes resumed',
    isLogLate(tryResult) ? `${resumed}, before the log named a new leader` : resumed,
  ]);
  return { kind: 'details', summary, open: true, blocks: [{ kind: 'facts', facts }] };
}

/**
 * Warns about a period in which the cluster acknowledged writes and later lost all of them. Clients see no
 * error in such a period.
 */
function describeLossWindow({ tries, name }: OutageConfigurationResult): ReportBlock[] {
  const longest = findMax(tries.map(({ forgotten }) => forgotten ?? 0));
  if (longest < MIN_NOTABLE_DURATION_MS) return [];
  const which = name === undefined ? '' : `With ${name}: `;
  const acknowledger = tries.some(({ shards }) => shards) ? 'one shard' : 'the cluster';
  return [
    createTextBlock(
      `${which}For up to ${formatMeasuredSeconds(longest)}, every write that ${acknowledger} acknowledged was later lost.`,
      'warning',
    ),
  ];
}

/** Warns about downtime that occurred after a try had ended. */
function describeLateDowntime({ tries }: OutageConfigurationResult): ReportBlock[] {
  const later = findMax(tries.map((tryResult) => tryResult.later));
  if (later < MIN_REPORTED_DELAY_MS) return [];
  return [
    createTextBlock(
      `Writes failed for another ${formatMeasuredSeconds(later)} after a trial had ended. This downtime is not counted in any trial. Increase --calm to include it.`,
      'warning',
    ),
  ];
}

const VERDICT_LABELS = { pass: 'Passed', fail: 'Failed', inconclusive: 'Inconclusive' } as const;

function buildCheckBlock(check: OutageCheck): TextBlock {
  return createTextBlock(formatOutageCheckVerdict(check), check.verdict);
}

export function formatOutageCheckVerdict({
  text: limit,
  verdict,
  why,
  setting: configuration,
}: OutageCheck): string {
  const which = configuration === undefined ? '' : ` with ${configuration}`;
  // The text of a check is fixed for programs, so it is translated into today's terms here.
  const name = limit.replace(/ for each try$/, ' per trial').replace(/^write_outage /, 'write_downtime ');
  return `${VERDICT_LABELS[verdict]}: ${name}${which}. ${capitalizeFirstLetter(why)}.`;
}

function buildTriesSection(configuration: OutageConfigurationResult, result: OutageResult): ReportSection {
  const { name, tries } = configuration;
  return {
    heading: name ?? pluralize(tries.length, 'trial'),
    blocks: [
      {
        kind: 'chart',
        title: 'Write downtime per trial',
        spec: () =>
          tries.some(({ gaps }) => gaps.length > 0)
            ? buildWriteDowntimeChart(configuration, result.settings)
            : undefined,
        narrow: () => buildWriteDowntimeChart(configuration, result.settings, true),
      },
      buildTable(tries, tries.some(({ shards }) => shards) ? SHARDED_COLUMNS : COLUMNS, {
        notes: buildTableNotes(configuration, result),
      }),
    ],
  };
}

/** Defines a numeric column that the terminal and Markdown reports may drop if the table is too wide. */
function defineMinorColumn(
  ...args: Parameters<typeof defineNumberColumn<OutageTryResult>>
): ColumnDefinition<OutageTryResult> {
  return { ...defineNumberColumn(...args), minor: true };
}

const formatOptionalSeconds = (time: Ms | undefined): string =>
  time === undefined ? '–' : formatMeasuredSeconds(time);

const COLUMNS: readonly ColumnDefinition<OutageTryResult>[] = [
  defineTextColumn('', (_, i) => `trial ${i + 1}`),
  defineNumberColumn(
    'write downtime',
    ({ failed, isLonger }) => `${isLonger ? 'over ' : ''}${formatMeasuredSeconds(failed)}`,
    'Time between the last acknowledged write before the outage and the first one after it.',
  ),
  defineNumberColumn(
    'detected',
    ({ noticed: detectedAfter }) => formatOptionalSeconds(detectedAfter),
    'Time from the last successful write to the first suspicion in a log.',
  ),
  defineNumberColumn(
    'new leader',
    ({ tookOver }) => formatOptionalSeconds(tookOver),
    'Time from the last successful write until a log first named a new leader.',
  ),
  defineMinorColumn(
    'outages',
    ({ gaps }) => String(gaps.length),
    'Number of separate outages after the fault. Write downtime is the longest of them.',
  ),
  defineMinorColumn(
    'lost writes',
    ({ lost }) => (lost ? String(lost.total) : '–'),
    'Acknowledged writes that were missing when flatline read them back.',
  ),
  defineMinorColumn(
    'loss window',
    ({ forgotten }) => formatOptionalSeconds(forgotten ?? undefined),
    'Length of the period, before or after the fault, in which the lost writes were acknowledged.',
  ),
  defineMinorColumn(
    'degraded',
    ({ trouble }) => formatMeasuredSeconds(trouble),
    'Time from the first failed or slow write to the last one.',
  ),
  defineMinorColumn(
    'slowest write',
    ({ stuck }) => formatMeasuredSeconds(stuck),
    'Maximum time that a client waited for a response.',
  ),
  defineMinorColumn(
    'after heal',
    ({ healed }) => (healed ? formatMeasuredSeconds(healed.failed) : ''),
    'Write downtime caused by --heal.',
  ),
  defineMinorColumn('errors', ({ refused }) => String(refused), 'Writes that returned an error.'),
  defineMinorColumn('timeouts', ({ unanswered }) => String(unanswered), 'Writes that timed out.'),
];

const SHARDED_COLUMNS: readonly ColumnDefinition<OutageTryResult>[] = COLUMNS.toSpliced(
  1,
  0,
  defineTextColumn('worst shard', ({ shard }) => shard ?? '–'),
);

function buildTableNotes({ tries }: OutageConfigurationResult, { pace }: OutageResult): string[] {
  const errors = tries.filter(({ failed }) => failed > 0).map(({ error }) => error);
  const often = `A write${tries.some(({ shards }) => shards) ? ' to each shard' : ''} started every ${formatDurationSpaced(pace)}`;
  return [
    errors.length === 0
      ? `${often}, so outages shorter than ${formatMeasuredSeconds(Math.max(200, 3 * pace))} are not visible.`
      : `${often}, so each downtime is accurate to within ${formatMeasuredSeconds(findMax(errors))}.`,
    ...describeUncheckedTries(tries),
    ...(tries.some(isLogLate)
      ? ['The “new leader” time comes from a log, so it can be later than the recovery of writes.']
      : []),
  ];
}

function describeUncheckedTries(tries: readonly OutageTryResult[]): string[] {
  const unchecked = tries.filter(({ lost }) => !lost);
  if (unchecked.length === 0) return [];
  return unchecked.every(({ isInterrupted }) => isInterrupted)
    ? ['Lost writes were not checked in the interrupted trial.']
    : ['Lost writes were not checked in trials without a read-back (see --read).'];
}

function buildWriteErrorsSection({ reasons }: OutageResult): ReportSection {
  const total = sum(reasons.map(([, count]) => count));
  return {
    heading: 'Write errors',
    more: true,
    blocks: [
      buildTable(reasons, [
        defineTextColumn('error', ([why]) => why),
        defineNumberColumn('writes', ([, count]) => `${count} (${formatPercent(count / total)})`),
      ]),
    ],
  };
}

export function describeOutageComparison(comparison: OutageComparison): string {
  const { a, b, regressions } = comparison;
  const sentences = [compareDowntime(comparison)];
  if (regressions.includes('recovery'))
    sentences.unshift(
      `Regression: the cluster did not recover in ${b.unrecovered} of ${pluralize(b.tries, 'trial')} (${b.name}), but recovered in every trial of the baseline (${a.name}).`,
    );
  if (regressions.includes('lost-writes'))
    sentences.unshift(
      `Regression: writes acknowledged over 1 s before the fault were lost: ${b.lost!.old} (${b.name}), compared with none (${a.name}).`,
    );
  const formatLostWrites = ({ lost, name }: OutageComparisonSide): string =>
    `${lost?.total ?? 'not checked'} (${name})`;
  sentences.push(
    a.lost || b.lost
      ? `Lost writes: ${formatLostWrites(b)}, ${formatLostWrites(a)}.`
      : 'Lost writes were not checked.',
  );
  return sentences.join(' ');
}

function compareDowntime({ a, b, chance, difference }: OutageComparison): string {
  if (chance === null) return `Nothing to compare: ${a.tries === 0 ? a.name : b.name} has no trials.`;
  if (a.outages === 0 && b.outages === 0) return `No write downtime in any trial of ${a.name} or ${b.name}.`;
  const seen = `Write downtime: ${formatDowntime(b)}, compared with ${formatDowntime(a)}.`;
  const pValue = chance < 0.001 ? 'p < 0.001' : `p = ${Number(chance.toPrecision(2))}`;
  return difference
    ? `${seen} The downtime is significantly ${difference} (${pValue}).`
    : `${seen} The difference is not significant (${pValue}). Run more trials to detect a smaller difference.`;
}

function formatDowntime(side: OutageComparisonSide): string {
  const { name, tries, outages } = side;
  const among = pluralize(tries, 'trial');
  if (outages === 0) return `none in ${among} (${name})`;
  return `p50 ${formatMedianDowntime(side)} in ${outages} of ${among} (${name})`;
}

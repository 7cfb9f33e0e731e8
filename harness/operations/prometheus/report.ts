/**
 * The report of `flatline tune --prometheus`: what the metrics prove, what they cannot show, and what to do
 * next.
 */

import {
  buildReportFileNames,
  buildTable,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  type LabelledValue,
  type Report,
  type ReportBlock,
} from '../../../reports/model.ts';
import { capitalizeFirstLetter } from '../../../reports/wording/text.ts';
import { formatDate, formatDurationCoarse, formatDurationSpaced } from '../../base/util/format-time.ts';
import { formatList, pluralize } from '../../base/util/text.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { listTunableSettings } from '../../catalogue/systems/model/suggested-values.ts';
import {
  formatUsingDefaultsNotice,
  prependNoticeToHeadline,
} from '../../catalogue/systems/settings/notices.ts';
import {
  areChangesEqual,
  buildSettingColumns,
  formatSystemSettingValue,
  isCurrentOption,
} from '../tune/reports/options.ts';
import {
  buildRecordAndTuneInstructions,
  INCONCLUSIVE_EXIT_CODE_NOTE,
} from '../tune/reports/recording-length.ts';
import { buildModelVersionNote, describeSettingsSource } from '../tune/reports/settings-file.ts';
import { buildWorstCaseFailoverColumn, listWorstCaseFootnotes } from '../tune/reports/takeover.ts';
import type {
  GuaranteedBounds,
  HistogramSummary,
  PrometheusEvaluatedConfiguration,
  PrometheusResult,
} from './judge/result.ts';

export function buildPrometheusReport(result: PrometheusResult, system: System): Report<PrometheusResult> {
  const { period, settingsFile } = result;
  const [title, ...otherSentences] = [
    ...describeRecommendation(result, system),
    ...describeFindings(result, system),
  ];
  const periodFacts: LabelledValue[] = period
    ? [['period', `${formatDate(period.from)} to ${formatDate(period.from + period.length)}`]]
    : [];
  return {
    title: prependNoticeToHeadline(formatUsingDefaultsNotice(settingsFile), title!),
    files: buildReportFileNames('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ['Prometheus', result.source],
      ...periodFacts,
      ['flatline', result.flatline],
    ],
    sections: [
      {
        blocks: [
          ...(otherSentences.length > 0 ? [createTextBlock(otherSentences.join(' '))] : []),
          createTextBlock(describeSettingsSource(result, system), 'aside'),
          ...buildModelVersionNote(system),
          ...(result.histograms.length > 0 ? [buildHistogramTable(result)] : []),
          buildOptionTable(result, system),
          ...[
            ...describeRoundTripViolation(result, system),
            ...describeDataProblems(result, system),
            ...(settingsFile?.notes ?? []),
          ].map((warning) => createTextBlock(warning, 'warning')),
          ...buildNextStep(result, system),
        ],
      },
    ],
    result,
  };
}

const formatCount = (count: number): string => count.toLocaleString('en');
const formatPeriod = ({ period }: PrometheusResult): string =>
  period ? `in ${formatDurationCoarse(period.length)}` : 'since the last start';

/** Formats the bounds on a count, as in "at least 12 and at most 40 responses". */
function formatBounds({ least, most }: GuaranteedBounds, plural: string): string {
  const noun = most === 1 ? plural.replace(/s$/, '') : plural;
  if (most === 0) return `no ${plural}`;
  if (least === most) return `${formatCount(most)} ${noun}`;
  return `${least > 0 ? `at least ${formatCount(least)} and ` : ''}at most ${formatCount(most)} ${noun}`;
}

function formatCountRange({ least, most }: GuaranteedBounds): string {
  return least === most ? formatCount(most) : `${formatCount(least)} to ${formatCount(most)}`;
}

function formatTimeRange({ least, most }: HistogramSummary['longest']): string {
  if (most === null) return `over ${formatDurationSpaced(least)}`;
  return least === 0
    ? `up to ${formatDurationSpaced(most)}`
    : `${formatDurationSpaced(least)} to ${formatDurationSpaced(most)}`;
}

function describeRecommendation(result: PrometheusResult, system: System): string[] {
  const { decision, changes, today, options } = result;
  const formatValue = (name: string, value: number): string => formatSystemSettingValue(system, name, value);
  const maxFalsePositives = options.find((option) => areChangesEqual(option.changes, changes))!
    .mostFalsePositives!;
  const formatCost = (): string =>
    `${formatBounds({ least: 0, most: maxFalsePositives }, 'false positives')} ${formatPeriod(result)}`;
  if (decision === 'keep') {
    const kept = listTunableSettings(system).map((name) => `${name} at ${formatValue(name, today[name]!)}`);
    return [`Keep ${formatList(kept)}: the targets were met, with ${formatCost()}.`];
  }
  const parts = Object.entries(changes).map(
    ([name, value]) => `${name} from ${formatValue(name, today[name]!)} to ${formatValue(name, value)}`,
  );
  return decision === 'change'
    ? [`Change ${formatList(parts)}: this is fast enough and would have caused ${formatCost()}.`]
    : [];
}

/** Describes what the metrics show, most important finding first. */
function describeFindings(result: PrometheusResult, system: System): string[] {
  const { leaderChanges, probes, histograms, options, today } = result;
  const { longer, mostFalsePositives = 0 } = options.find(isCurrentOption)!;
  const when = formatPeriod(result);
  if (probes) {
    const restarts = formatBounds({ least: 0, most: mostFalsePositives }, 'restarts');
    return [
      `${capitalizeFirstLetter(formatBounds(probes.failed, 'probes'))} failed ${when}, which caused ${restarts}.`,
    ];
  }
  const limit = formatDurationSpaced(today[system.metrics!.timeout]!);
  const slow = histograms.map(({ name, what }) => formatBounds(longer[name]!, what));
  const times = leaderChanges === 1 ? 'once' : `${formatCount(leaderChanges ?? 0)} times`;
  const leader = leaderChanges
    ? `${system.title} lost or changed its leader at least ${times} ${when}.`
    : `${system.title} reported no leader changes ${when}.`;
  return [
    ...(leaderChanges === undefined ? [] : [leader]),
    ...(slow.length > 0
      ? [
          `${capitalizeFirstLetter(formatList(slow))} took longer than ${limit}${leaderChanges === undefined ? ` ${when}` : ''}.`,
        ]
      : []),
    ...describeCoincidences(result),
  ];
}

function describeCoincidences({ histograms, period }: PrometheusResult): string[] {
  return histograms.flatMap(({ what, nearLeaderChanges: near }) =>
    near?.count && near.over > 0
      ? [
          `${pluralize(near.count, 'leader change')} occurred within ${formatDurationCoarse(2 * period!.step)} of ${what} that took over ${formatDurationSpaced(near.over)}.`,
        ]
      : [],
  );
}

function buildHistogramTable({ histograms }: PrometheusResult): ReportBlock {
  const unlessEmpty = (cell: (histogram: HistogramSummary) => string) => (histogram: HistogramSummary) =>
    histogram.count.most > 0 ? cell(histogram) : '–';
  return buildTable(histograms, [
    defineTextColumn('', ({ what }) => what),
    defineNumberColumn('count', ({ count }) => formatCountRange(count)),
    defineNumberColumn(
      'p50',
      unlessEmpty(({ typical }) => formatTimeRange(typical)),
      'The median in the slowest Prometheus time series.',
    ),
    defineNumberColumn(
      'max',
      unlessEmpty(({ longest }) => formatTimeRange(longest)),
    ),
  ]);
}

const TARGET_LABELS = { pass: 'met', fail: 'missed', inconclusive: 'unknown' } as const;

function buildOptionTable(
  { options, histograms, decision, changes, probes }: PrometheusResult,
  system: System,
): ReportBlock {
  const { timeout } = system.metrics!;
  return buildTable<PrometheusEvaluatedConfiguration>(
    options,
    [
      ...buildSettingColumns(options, system),
      buildWorstCaseFailoverColumn(system),
      ...histograms.map(({ name, what }) =>
        defineNumberColumn<PrometheusEvaluatedConfiguration>(
          `slower ${what}`,
          ({ longer }) => formatCountRange(longer[name]!),
          `Number of ${what} that took longer than ${timeout}.`,
        ),
      ),
      defineNumberColumn(
        'worst-case restarts',
        ({ mostFalsePositives: most }) => (most === undefined ? '–' : formatCount(most)),
        'Assumes that probes failed in the worst possible order while the container was alive.',
      ),
      defineTextColumn('targets', ({ verdict }) => (verdict && probes ? TARGET_LABELS[verdict] : '')),
    ],
    {
      notes: listWorstCaseFootnotes(system),
      markOf: (option) => {
        if (isCurrentOption(option)) return 'current';
        return decision === 'change' && areChangesEqual(option.changes, changes) ? 'winner' : undefined;
      },
    },
  );
}

/**
 * Warns if the timeout is below the system's minimum number of round trips. The warning cites the system's
 * own rule, because a trace of a slow but steady network would show no false positives.
 */
function describeRoundTripViolation({ histograms, today }: PrometheusResult, system: System): string[] {
  const rule = system.roundTrips;
  const least = histograms.find(({ name }) => name === system.metrics!.roundTrips)?.typical.least ?? 0;
  if (!rule || rule.atLeast * least < today[rule.timeout]!) return [];
  const needed = formatSystemSettingValue(system, rule.timeout, Math.floor(rule.atLeast * least));
  return [
    `${rule.timeout} is too short: the median round-trip time between two nodes is over ${formatDurationSpaced(least)}. According to ${rule.source}, it must be at least ${rule.atLeast} round trips, which is more than ${needed}.`,
  ];
}

function describeDataProblems(
  { restarts, longestGap, missing, probes, today }: PrometheusResult,
  system: System,
): string[] {
  const warnings = [
    probes?.otherInterval !== undefined &&
      `Probes ran every ${formatDurationSpaced(probes.otherInterval)} on average, but the settings specify ${formatDurationSpaced(system.model(today).interval)}. Pass your own settings with --settings. If the settings are correct, the container was often down.`,
    restarts > 0 &&
      `Counters were reset ${restarts === 1 ? 'once' : `${formatCount(restarts)} times`}, probably by a restart. Events just before a reset are lost.`,
    longestGap > 0 &&
      `Samples are missing for up to ${formatDurationCoarse(longestGap)}. Events in that time are still counted, unless a counter was reset.`,
    missing.length > 0 && `Missing metrics: ${missing.join(', ')}.`,
    missing.some((name) => name.endsWith('_bucket')) &&
      'If Prometheus stores native histograms, set always_scrape_classic_histograms: true for this scrape job.',
  ];
  return warnings.filter((warning) => warning !== false);
}

function buildNextStep(result: PrometheusResult, system: System): ReportBlock[] {
  const { decision, probes, targets, options } = result;
  if (decision !== 'too little data') return [];
  if (probes && targets.length === 0)
    return [
      createTextBlock(`No recommendation without a target ${INCONCLUSIVE_EXIT_CODE_NOTE}. For example, add:`),
      { kind: 'code', lines: [{ text: '--target "false_positive_rate < 1/d"' }] },
    ];
  const isShort = probes && options.find(isCurrentOption)!.verdict === 'pass';
  if (isShort)
    return [
      createTextBlock(
        `The targets are met so far, but a recommendation needs a day of probes that match these settings ${INCONCLUSIVE_EXIT_CODE_NOTE}.`,
      ),
    ];
  return [
    createTextBlock(
      `These metrics are not enough for a recommendation ${INCONCLUSIVE_EXIT_CODE_NOTE}. ${system.metrics!.hidden} Record heartbeats instead:`,
    ),
    ...buildRecordAndTuneInstructions(result),
  ];
}

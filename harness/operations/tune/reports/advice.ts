/**
 * The report of `flatline tune --system` on a trace, which recommends keeping or changing the settings of a
 * real system.
 */

import {
  buildReportFileNames,
  buildTable,
  createTextBlock,
  defineNumberColumn,
  type LabelledValue,
  type Report,
  type ReportBlock,
} from '../../../../reports/model.ts';
import { formatMachineSpecs } from '../../../../reports/wording/text.ts';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import {
  formatDurationCoarse,
  formatDurationSpaced,
  formatMeasuredSeconds,
} from '../../../base/util/format-time.ts';
import { flatlineCommandPrefix } from '../../../base/util/host.ts';
import { formatList, nounForCount } from '../../../base/util/text.ts';
import { formatThreeDigits } from '../../../base/util/units.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../../catalogue/systems/model/figures.ts';
import { formatSystemSpec } from '../../../catalogue/systems/model/parse-spec.ts';
import { describeModelVersion } from '../../../catalogue/systems/model/scope.ts';
import { chooseRecordingInterval } from '../../../catalogue/systems/model/suggested-values.ts';
import {
  formatUsingDefaultsNotice,
  prependNoticeToHeadline,
} from '../../../catalogue/systems/settings/notices.ts';
import { applySettingChanges } from '../../../catalogue/systems/settings/write.ts';
import type {
  EvaluatedSystemConfiguration,
  SystemRecommendationResult,
} from '../../../judge/tuning/result.ts';
import { formatDamageNotes } from '../../../trace/damage.ts';
import { MAX_LOADED_HEARTBEATS } from '../../../trace/parts.ts';
import { buildLogFindingBlocks } from '../../logs/report.ts';
import {
  buildDecidingGapNote,
  buildGuessedSettingsNote,
  describeAlternativeSettings,
  describeIntolerableGaps,
  describeUnevaluatedValues,
  explainHighP99DetectionTime,
  formatRecommendationHeadline,
} from './advice-text.ts';
import { buildTraceChart, findRateTarget } from './chart.ts';
import {
  buildSettingColumns,
  formatOptionLabel,
  getOptionRowHighlight,
  isCurrentOption,
  listVariedSettings,
} from './options.ts';
import { formatFalsePositiveCount, isNegligibleCount } from './ranking.ts';
import { buildLongerTraceInstructions } from './recording-length.ts';
import { describeOtherFactors, describeSettingsSource } from './settings-file.ts';

export function buildSystemRecommendationReport(
  result: SystemRecommendationResult,
  system: System,
): Report<SystemRecommendationResult> {
  const { about, decision, flatline, settingsFile } = result;
  return {
    title: prependNoticeToHeadline(
      formatUsingDefaultsNotice(settingsFile),
      formatRecommendationHeadline(result, system),
    ),
    subject: `${system.title} on ${about.name}`,
    files: buildReportFileNames('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ...buildSettingsFact(result),
      ['trace', `${about.name}; ${about.origin}`],
      ['machine', formatMachineSpecs(result.machine)],
      ['flatline', flatline],
    ],
    sections: [
      {
        blocks: [
          ...(result.log ? buildLogFindingBlocks(result.log, system) : []),
          ...buildBasisNote(result, system),
          ...buildGuessedSettingsNote(result, system),
          ...buildDecidingGapNote(result, about.startedAt),
          ...(decision === 'too little data'
            ? buildLongerTraceInstructions(
                result.needed,
                chooseRecordingInterval(system, result.today),
                result,
              )
            : []),
          ...buildOptionChart(result, system),
          buildOptionTable(result, system),
          ...buildList([
            ...describeAlternativeSettings(result, system),
            ...(system.falsePositive ? [`A false positive means that ${system.falsePositive}.`] : []),
            ...describeOtherFactors(result, system, (other) => formatCalmLinkFigures(other, result.today)),
            ...describeIntolerableGaps(result),
            ...explainHighP99DetectionTime(result, system),
            ...(decision === 'no setting' ? describeUnevaluatedValues(result, system) : []),
          ]),
          ...(decision === 'change'
            ? [...buildChangeInstructions(result, system), ...buildVerificationCommand(result, system)]
            : []),
          ...(settingsFile?.notes ?? []).map((note) => createTextBlock(note, 'warning')),
        ],
      },
      {
        heading: 'Method',
        more: true,
        blocks: [
          ...buildTargetVerdicts(result),
          ...describeMethod(result).map((line) => createTextBlock(line)),
          ...(system.note ? [createTextBlock(`${system.title}: ${system.note}`)] : []),
        ],
      },
    ],
    result,
  };
}

function buildSettingsFact({ settingsFile }: SystemRecommendationResult): LabelledValue[] {
  if (!settingsFile) return [];
  const { path, set } = settingsFile;
  return [
    ['settings', set.length > 0 ? `${formatList(set)} from ${path}; defaults for the others` : 'defaults'],
  ];
}

function describeMethod({ targets }: SystemRecommendationResult): string[] {
  const hasTargets = targets.length > 0;
  const better = hasTargets ? 'meets the targets' : 'is better';
  const longer = hasTargets ? '10% longer' : 'twice as long';
  return [
    'flatline replayed each configuration on the trace, and computed the detection time for every moment at which a crash could occur.',
    `A change is recommended only if it ${better} in both halves of the trace, even when every gap between heartbeats is ${longer}.`,
    'A different network or time period may need different settings.',
  ];
}

function buildList(lines: readonly string[]): ReportBlock[] {
  if (lines.length < 2) return lines.map((line) => createTextBlock(line));
  return [{ kind: 'list', items: lines.map((line) => ({ text: line })) }];
}

/** Builds the note that says which data and settings the recommendation is based on. */
function buildBasisNote(result: SystemRecommendationResult, system: System): ReportBlock[] {
  const { decision, length, observedTime, interval, every, about, parts, settingsFile, today, title } =
    result;
  const peers =
    observedTime > 1.5 * length ? ` (${formatDurationCoarse(observedTime)} summed over all peers)` : '';
  const version = describeModelVersion(system.version);
  const defaults = getDefaultSettingValues(system);
  const isDefault = Object.entries(today).every(([name, value]) => value === defaults[name]);
  const lines = [
    // The "Too little data" title already states the length of the trace.
    ...(decision !== 'too little data' || result.needed === undefined
      ? [
          `Based on ${formatDurationCoarse(length)} of heartbeats${peers}, one every ${formatDurationSpaced(about.interval)}.`,
        ]
      : []),
    ...(parts && parts.read < parts.of
      ? [
          `Only the newest ${parts.read} of ${parts.of} traces in the directory were used: flatline reads at most ${MAX_LOADED_HEARTBEATS / 1e6} million heartbeats, all with the same interval.`,
        ]
      : []),
    ...(result.caveats ?? []),
    ...formatDamageNotes(result.damaged),
    ...(every > 1
      ? [
          `Only 1 in ${formatThreeDigits(every)} heartbeats of the trace was used, to match the heartbeat interval of ${title} (${formatDurationCoarse(interval)}).`,
          ...(Number.isInteger(every)
            ? []
            : [`Gaps may be up to ${formatDurationCoarse(about.interval)} longer or shorter than shown.`]),
        ]
      : []),
    ...(result.lost > 0 && system.transport === 'stream'
      ? [
          `Heartbeats that were lost in the trace count as late, because ${title} would retransmit them over TCP.`,
        ]
      : []),
    ...(!settingsFile && isDefault ? ['No settings file was given, so this assumes the defaults.'] : []),
    ...(settingsFile ? [describeSettingsSource(result, system)] : []),
    ...(version === undefined ? [] : [version]),
  ];
  return lines.length > 0 ? [createTextBlock(lines.join(' '), 'aside')] : [];
}

/**
 * Builds the chart of detection time and false positives for each evaluated value of a setting. The chart is
 * omitted if it would only show that a short trace has no false positives.
 */
function buildOptionChart(result: SystemRecommendationResult, system: System): ReportBlock[] {
  const { options, decision } = result;
  const hasNoFalsePositives = options.every(({ figures }) => isNegligibleCount(figures.falsePositives));
  if (options.length < 2 || (decision === 'too little data' && hasNoFalsePositives)) return [];
  const settings = options.map((option) => ({
    point: { ...option.figures, detector: listVariedSettings(options)[0]! },
    name: formatOptionLabel(option, options, system),
    mark: getOptionRowHighlight(option, result),
  }));
  const limit = findRateTarget(options[0]!.verdicts);
  return buildTraceChart({ settings, limit, unit: 'day', statistic: 'p50', file: 'tune' });
}

/** Formats the figures of a model in a state that the trace was not replayed in. */
function formatCalmLinkFigures(system: System, values: SettingValues): string {
  const { toleratedPause, meanDetection, worstDetection } = predictFigures(system, values);
  const pause = formatDurationCoarse(toleratedPause, Math.floor);
  const worst = formatDurationCoarse(worstDetection, Math.ceil);
  return `on a calm link, tolerated pause ${pause}, mean detection ${formatDurationCoarse(meanDetection)} (worst case ${worst})`;
}

const MEETS_TARGETS_LABELS = { pass: 'yes', fail: 'no', inconclusive: 'unknown' } as const;

function buildOptionTable(result: SystemRecommendationResult, system: System): ReportBlock {
  return buildTable<EvaluatedSystemConfiguration>(
    result.options,
    [
      ...buildSettingColumns(result.options, system),
      defineNumberColumn(
        'detection p50',
        ({ figures: { detection } }) => formatMeasuredSeconds(detection.p50),
        'Median detection time: half of the crashes are detected within this time.',
      ),
      defineNumberColumn(
        'detection p99',
        ({ figures: { detection } }) => formatMeasuredSeconds(detection.p99),
        'Detection time, 99th percentile: 99 of 100 crashes are detected within this time.',
      ),
      defineNumberColumn(
        'false positives',
        ({ figures: { falsePositives } }) => formatFalsePositiveCount(falsePositives),
        'How often a live peer was suspected.',
      ),
      defineNumberColumn('meets targets', (option) => {
        const { verdict, barely } = option;
        if (!verdict) return '';
        if (verdict === 'pass' && barely) return 'barely';
        // Highlight a missed target only for the current settings. A value that is not in use and misses a
        // target is not a problem.
        const isMarked = verdict === 'pass' || isCurrentOption(option);
        return { text: MEETS_TARGETS_LABELS[verdict], ...(isMarked && { verdict }) };
      }),
    ],
    { markOf: (option) => getOptionRowHighlight(option, result), notes: buildTableNotes(result, system) },
  );
}

/** Returns the footnotes that explain the terms in the table of evaluated setting values. */
function buildTableNotes(
  { options, observedTime, length, targets }: SystemRecommendationResult,
  system: System,
): string[] {
  const noteIfAny = (matches: (option: EvaluatedSystemConfiguration) => boolean, note: string): string[] =>
    options.some(matches) ? [note] : [];
  return [
    ...noteIfAny(
      ({ verdict }) => verdict === 'inconclusive',
      'unknown: the trace is too short to tell whether the value meets the targets',
    ),
    ...noteIfAny(
      ({ verdict, barely }) => verdict === 'pass' && barely === true,
      'barely: misses a target on one half of the trace, or if gaps were 10% longer',
    ),
    ...noteIfAny(
      ({ figures: { falsePositives: count } }) => !isNegligibleCount(count) && count < 0.5,
      '0–1: a false positive is possible, depending on when the system checks its peers',
    ),
    // Say that this table shows only detection time, because `flatline tune` without a trace shows the whole
    // failover time.
    ...(system.crash?.takes
      ? ['detection: time until a crashed node is suspected; the failover takes longer']
      : []),
    ...(targets.length > 0 && observedTime > 1.5 * length
      ? ['Targets apply per peer. The table sums false positives over all peers.']
      : []),
  ];
}

function buildChangeInstructions(
  { settingsFile, changes }: SystemRecommendationResult,
  system: System,
): ReportBlock[] {
  const note = system.file?.note ? [createTextBlock(system.file.note, 'aside')] : [];
  if (!settingsFile) {
    if (!system.file) return [];
    const { text: lines } = applySettingChanges(system, '', changes);
    return [
      createTextBlock(`Set this in ${system.file.name}:`),
      { kind: 'code', lines: lines.split('\n').map((line) => ({ text: line })) },
      ...note,
    ];
  }
  const { path, replaced, missing, complete, written } = settingsFile;
  const lineNumbers = [...new Set(replaced.map(({ line }) => String(line)))];
  const where = `${nounForCount(lineNumbers.length, 'line')} ${formatList(lineNumbers)} of ${path}`;
  return [
    ...(replaced.length > 0
      ? [
          createTextBlock(`${written ? 'Changed' : 'Change'} ${where}:`),
          {
            kind: 'code',
            lines: replaced.flatMap(({ before, after }) => [
              { text: before, change: 'removed' } as const,
              { text: after, change: 'added' } as const,
            ]),
          } as const,
        ]
      : []),
    ...missing.flatMap(({ below, text: line, within }): ReportBlock[] => [
      createTextBlock(
        `${written ? 'Added' : 'Add'} this ${within ? 'to' : 'below'} line ${below} of ${path}:`,
      ),
      { kind: 'code', lines: line.split('\n').map((addedLine) => ({ text: addedLine, change: 'added' })) },
    ]),
    ...(complete && !written
      ? [createTextBlock('To apply this change, run the same command with --write.', 'aside')]
      : []),
    ...note,
  ];
}

/**
 * Builds the command that tests the current and the recommended settings on the real system. Returns no
 * blocks if flatline cannot start the system, or if the trace has no send times.
 */
function buildVerificationCommand(
  { about, changes, file, system: name, today }: SystemRecommendationResult,
  system: System,
): ReportBlock[] {
  if (!system.run || about.sendTimes === 'unknown') return [];
  const systemSpecs = [today, { ...today, ...changes }].map((values) =>
    quoteShellArgument(formatSystemSpec(name, system, values)),
  );
  const command = `${flatlineCommandPrefix()} run steady --system ${systemSpecs.join(' ')} --network ${quoteShellArgument(file)}`;
  return [
    createTextBlock(
      `To test both configurations on the real ${system.title}, replay the worst part of this trace:`,
    ),
    { kind: 'code', lines: [{ text: command }] },
  ];
}

/** Lists the verdict on each target, for the current and for the recommended settings. */
function buildTargetVerdicts(result: SystemRecommendationResult): ReportBlock[] {
  if (result.targets.length === 0) return [];
  const heads = { current: 'Current settings:', winner: 'Recommended settings:' };
  return result.options.flatMap((option): ReportBlock[] => {
    const mark = getOptionRowHighlight(option, result);
    if (!mark) return [];
    const items = option.verdicts.map(({ target, verdict, why }) => ({
      text: `${target}: ${verdict}, ${why}`,
      tone: verdict,
    }));
    return [createTextBlock(heads[mark]), { kind: 'list', items }];
  });
}

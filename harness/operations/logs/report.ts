/**
 * The report of `flatline tune` on a system's log: how often the system suspected peers, and which suspicions
 * a longer timeout would have avoided.
 */

import {
  buildReportFileNames,
  buildTable,
  createTextBlock,
  defineNumberColumn,
  type Report,
  type ReportBlock,
} from '../../../reports/model.ts';
import { capitalizeFirstLetter } from '../../../reports/wording/text.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { formatDurationCoarse, formatMeasuredSeconds } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { deriveSystemWithDefaults, type System } from '../../catalogue/systems/model/define.ts';
import { chooseRecordingInterval } from '../../catalogue/systems/model/suggested-values.ts';
import {
  formatUsingDefaultsNotice,
  prependNoticeToHeadline,
} from '../../catalogue/systems/settings/notices.ts';
import { formatSettingValue } from '../../catalogue/systems/settings/value.ts';
import type {
  LogAnalysisResult,
  SettingValuesWithFailoverTime,
  SlowOperationSummary,
} from '../../judge/tuning/result.ts';
import { buildSettingColumns, isCurrentOption } from '../tune/reports/options.ts';
import {
  buildRecordAndTuneInstructions,
  INCONCLUSIVE_EXIT_CODE_NOTE,
} from '../tune/reports/recording-length.ts';
import {
  buildModelVersionNote,
  describeSettingsFromFile,
  describeSettingsSource,
} from '../tune/reports/settings-file.ts';
import {
  buildWorstCaseFailoverColumn,
  describeFailoverTime,
  listWorstCaseFootnotes,
} from '../tune/reports/takeover.ts';

export function buildSystemLogReport(result: LogAnalysisResult, system: System): Report<LogAnalysisResult> {
  const { settingsFile, stated = [] } = result;
  const given = [...(settingsFile?.given ?? []), ...stated];
  return {
    title: prependNoticeToHeadline(
      formatUsingDefaultsNotice(settingsFile && { ...settingsFile, given }),
      formatHeadline(result, system),
    ),
    files: buildReportFileNames('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ['log', result.logs.join(', ')],
      ['flatline', result.flatline],
    ],
    sections: [
      {
        blocks: [
          ...buildSlownessBlocks(result).slice(isSlownessMainCause(result) ? 0 : 1),
          ...buildSuspicionBlocks(result, system),
          ...buildEffectiveSettingsNote(result, system),
          ...buildModelVersionNote(system),
          ...buildOptionBlocks(result, system),
          ...buildNextStep(result, system),
          ...buildUnreadLinesWarning(result),
          ...(settingsFile?.notes ?? []).map((note) => createTextBlock(note, 'warning')),
        ],
      },
      {
        heading: 'Method',
        more: true,
        blocks: [
          createTextBlock(
            'An alarm is one logged suspicion of a peer. A longer timeout counts as avoiding an alarm if the increase exceeds the duration of the alarm, because the peer was back by then.',
          ),
          ...(system.note ? [createTextBlock(`${system.title}: ${system.note}`)] : []),
        ],
      },
    ],
    result,
  };
}

function countClearedSuspicions({ suspicions }: LogAnalysisResult): number {
  return suspicions.filter(({ lasted }) => lasted !== null).length;
}

/** Formats the headline. If the node that wrote the log was itself slow, the headline says so first. */
function formatHeadline(result: LogAnalysisResult, system: System): string {
  const [worst] = rankSlowness(result);
  if (!worst) return describeEvents(result, system);
  const remedy = system.log?.cures?.[worst.what];
  const sentences = isSlownessMainCause(result)
    ? [`Likely cause: this node ${rewordSlowness(worst.what)}.`, remedy]
    : [describeSlowness(worst), remedy, describeEvents(result, system)];
  return sentences.filter((sentence) => sentence !== undefined).join(' ');
}

/**
 * Returns true if the node that wrote the log was slow, and at least half of its suspicions came during or
 * shortly after that slowness.
 */
function isSlownessMainCause(result: LogAnalysisResult): boolean {
  const [worst] = rankSlowness(result);
  const { suspicions } = result;
  return worst !== undefined && (suspicions.length === 0 || 2 * worst.near >= suspicions.length);
}

/**
 * Returns true if the log has no suspicions, but shows slowness with a known remedy. Recording heartbeats
 * would add nothing in that case.
 */
function hasKnownRemedy(result: LogAnalysisResult, system: System): boolean {
  return result.suspicions.length === 0 && rankSlowness(result).some(({ what }) => system.log?.cures?.[what]);
}

function rankSlowness({ slow = [] }: LogAnalysisResult): SlowOperationSummary[] {
  return slow.toSorted((a, b) => b.near - a.near || (b.longest ?? 0) - (a.longest ?? 0));
}

function buildSlownessBlocks(result: LogAnalysisResult): ReportBlock[] {
  return rankSlowness(result).map((slowness) => createTextBlock(describeSlowness(slowness)));
}

function describeSlowness({ what, count, longest, near }: SlowOperationSummary): string {
  const time = longest === undefined ? '' : ` (up to ${formatDurationCoarse(longest)})`;
  const alarmsSentence =
    near === 0 ? '' : ` ${pluralize(near, 'alarm')} occurred at such a time or shortly afterwards.`;
  return `The node that wrote this log ${rewordSlowness(what)} ${formatOccurrences(count)}${time}.${alarmsSentence}`;
}

function hasAlarmsOrStepDowns({ suspicions, stepDowns }: LogAnalysisResult): boolean {
  return suspicions.length > 0 || stepDowns !== undefined;
}

/** Describes the node's suspicions of its peers, and the losses of its own leadership. */
function describeEvents(result: LogAnalysisResult, system: System): string {
  const { suspicions, stepDowns } = result;
  if (stepDowns === undefined) return describeSuspicions(result, system);
  const loss = `This node lost its leadership ${formatOccurrences(stepDowns)}`;
  return suspicions.length === 0
    ? `${loss}${formatLogPeriod(result)}.`
    : `${describeSuspicions(result, system)} ${loss}.`;
}

function formatLogPeriod({ length, undated }: LogAnalysisResult): string {
  return length < 1000 ? '' : ` in ${undated ? 'at least ' : ''}${formatDurationCoarse(length)}`;
}

function describeSuspicions(result: LogAnalysisResult, { log, title }: System): string {
  const { suspicions, failovers, failedProbes, unread } = result;
  const [singular, plural] = log?.means ?? [`${title} suspected a peer`, `${title} suspected peers`];
  const time = formatLogPeriod(result);
  if (suspicions.length === 0 && failovers)
    return `${title} had ${pluralize(failovers, 'failover')}${time}, but this log shows no suspicion that caused ${failovers === 1 ? 'it' : 'them'}.`;
  const scope = `${time}${unread === undefined ? '' : ' (apart from the ignored lines below)'}`;
  if (suspicions.length === 0 && failedProbes)
    return `${title} declared no member failed${scope}, although ${pluralize(failedProbes, 'probe')} got no ack.`;
  if (suspicions.length === 0) return `${title} suspected no peer${scope}.`;
  const count = suspicions.length;
  return `${count === 1 ? singular : plural} ${formatOccurrences(count)}${time}. ${describeRecovery(result)}`;
}

/** Describes how long the suspicions lasted before they cleared. */
function describeRecovery({ suspicions, undated }: LogAnalysisResult): string {
  const durations = suspicions.flatMap((suspicion) => (suspicion.lasted === null ? [] : [suspicion.lasted]));
  const isSingle = suspicions.length === 1;
  if (durations.length === 0) {
    const question = suspicions.some(({ cameBack }) => cameBack) ? 'when' : 'whether';
    return `The log does not show ${question} ${isSingle ? 'the alarm' : 'the alarms'} cleared.`;
  }
  const bound = undated ? 'after at least' : durations.length > 1 ? 'within' : 'after';
  const when = `${bound} ${formatDurationCoarse(findMax(durations))}`;
  if (isSingle) return `The alarm cleared ${when}.`;
  if (durations.length === suspicions.length && !undated) return `Every alarm cleared ${when}.`;
  if (durations.length > 1 && undated) return `${durations.length} alarms cleared, the longest ${when}.`;
  return `${pluralize(durations.length, 'alarm')} cleared ${when}.`;
}

function formatOccurrences(count: number): string {
  return count === 1 ? 'once' : `${count.toLocaleString('en')} times`;
}

function buildSuspicionBlocks(result: LogAnalysisResult, system: System): ReportBlock[] {
  const { suspicions, late, undated, failovers, stepDowns } = result;
  const clearedCount = countClearedSuspicions(result);
  const silentlyClearedCount = suspicions.filter(({ cameBack }) => cameBack).length;
  const unclearedCount = suspicions.length - clearedCount - silentlyClearedCount;
  const isInTitle = !isSlownessMainCause(result);
  const lines = [
    ...(hasAlarmsOrStepDowns(result) && !isInTitle ? [describeEvents(result, system)] : []),
    ...(suspicions.length > 0 && failovers !== undefined
      ? [describeFailovers(failovers, suspicions.length)]
      : []),
    ...(suspicions.length === 0 && failovers
      ? [
          ...(isInTitle ? [] : [describeSuspicions(result, system)]),
          `A failover can be manual, or triggered by other nodes. Search their logs for “${system.log?.suspicion}”.`,
        ]
      : []),
    ...(clearedCount > 0
      ? ['An alarm that cleared was a false positive or a restart, but the log does not show which.']
      : []),
    ...(silentlyClearedCount > 0 && clearedCount > 0
      ? [
          `${pluralize(silentlyClearedCount, 'alarm')} must have cleared without a log entry, because the same peer was suspected again later.`,
        ]
      : []),
    ...(unclearedCount > 0 && clearedCount > 0
      ? [`For ${pluralize(unclearedCount, 'alarm')}, the log does not show whether the peer came back.`]
      : []),
    ...(stepDowns === undefined
      ? []
      : ['To see whether its followers suspected this node, run tune on one of their logs.']),
    ...(late.count > 0
      ? [
          `${pluralize(late.count, 'heartbeat')} arrived late without raising an alarm (max gap ${formatMeasuredSeconds(late.longest)}). A timeout below that gap could have raised more alarms.`,
        ]
      : []),
  ];
  return [
    ...(lines.length > 0 ? [createTextBlock(lines.join(' '), 'aside')] : []),
    ...(undated
      ? [
          createTextBlock(
            'The timestamps have no date, so the number of days between lines is unknown. Use a log with dates, for example from docker logs -t or kubectl logs --timestamps.',
            'warning',
          ),
        ]
      : []),
  ];
}

/**
 * Says how many failovers the log shows. They need not follow from its suspicions, because other nodes can
 * agree on a failover without this one.
 */
function describeFailovers(failovers: number, suspicionCount: number): string {
  if (failovers > 0) return `The log shows ${pluralize(failovers, 'failover')}.`;
  return suspicionCount === 1
    ? 'The alarm did not cause a failover.'
    : `None of the ${suspicionCount} alarms caused a failover.`;
}

/**
 * Describes what a log shows apart from heartbeats: slowness of the node, suspicions, and lines that could
 * not be read.
 */
export function buildLogFindingBlocks(result: LogAnalysisResult, system: System): ReportBlock[] {
  const events = hasAlarmsOrStepDowns(result) ? [createTextBlock(describeEvents(result, system))] : [];
  return [...buildSlownessBlocks(result), ...events, ...buildUnreadLinesWarning(result)];
}

function buildUnreadLinesWarning({ unread }: LogAnalysisResult): ReportBlock[] {
  return unread === undefined
    ? []
    : [createTextBlock(`${unread[0]!.toUpperCase()}${unread.slice(1)}`, 'warning')];
}

function buildEffectiveSettingsNote(result: LogAnalysisResult, system: System): ReportBlock[] {
  const { settingsFile, stated = [], today } = result;
  if (stated.length === 0) return [createTextBlock(describeSettingsSource(result, system), 'aside')];
  const values = stated.map((name) => `${name} ${formatSettingValue(system.settings[name]!, today[name]!)}`);
  const omitStated = <T>(byName: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(byName).filter(([name]) => !stated.includes(name)));
  const rest = { ...system, settings: omitStated(system.settings) };
  const file = settingsFile && { ...settingsFile, lines: omitStated(settingsFile.lines ?? {}) };
  const lines = [
    `Effective settings, from the log: ${values.join(', ')}.`,
    ...(file ? [describeSettingsFromFile(file, today, rest)] : []),
  ].filter((line) => line !== '');
  return [createTextBlock(lines.join(' '), 'aside')];
}

/**
 * Builds a table of alternative setting values. Each row has the worst-case failover or detection time, and
 * the number of logged suspicions that the value would have avoided.
 */
function buildOptionBlocks(result: LogAnalysisResult, system: System): ReportBlock[] {
  const { options, shorter, suspicions, clientDefaults = {} } = result;
  const [current] = options;
  if (!current || suspicions.length === 0) return [];
  const clearedCount = countClearedSuspicions(result);
  const formatAvoidedCount = (option: SettingValuesWithFailoverTime): string => {
    const longer = options.find((longerOption) => longerOption === option);
    if (!longer) return UNKNOWN;
    return isCurrentOption(option) ? '' : `${longer.avoided} of ${clearedCount}`;
  };
  const allOptions = [...shorter, ...options];
  return [
    createTextBlock(capitalizeFirstLetter(describeFailoverTime(current, system))),
    buildTable<SettingValuesWithFailoverTime>(
      allOptions,
      [
        ...buildSettingColumns(
          allOptions,
          deriveSystemWithDefaults(system, { title: system.title }, clientDefaults),
        ),
        buildWorstCaseFailoverColumn(system),
        ...(clearedCount > 0
          ? [
              defineNumberColumn(
                'alarms avoided',
                formatAvoidedCount,
                'Of the alarms that cleared, the value would have prevented at least this many.',
              ),
            ]
          : []),
      ],
      {
        notes: [
          ...listWorstCaseFootnotes(system),
          ...(clearedCount > 0
            ? ['alarms avoided: the value would have prevented at least this many alarms']
            : []),
          ...(shorter.length > 0 && clearedCount > 0
            ? [`${UNKNOWN}: a log cannot show how many alarms a shorter value would add`]
            : []),
        ],
        markOf: (option) => (isCurrentOption(option) ? 'current' : undefined),
      },
    ),
  ];
}

const UNKNOWN = 'unknown';

function buildNextStep(result: LogAnalysisResult, system: System): ReportBlock[] {
  if (hasKnownRemedy(result, system))
    return [createTextBlock(`A log is not enough to recommend a timeout ${INCONCLUSIVE_EXIT_CODE_NOTE}.`)];
  const interval = chooseRecordingInterval(system, result.today);
  return [
    createTextBlock(
      `A log is not enough for a recommendation ${INCONCLUSIVE_EXIT_CODE_NOTE}. Record heartbeats to evaluate every value, including shorter ones:`,
    ),
    ...buildRecordAndTuneInstructions({ ...result, interval }, 'day'),
  ];
}

/** The wording for those values of `slow[].what` that do not read well in a report. */
const SLOWNESS_TEXTS: ReadonlyMap<string, string> = new Map([
  ['stood still', 'stalled'],
  ['waited for its disk', 'stalled on disk I/O'],
]);

function rewordSlowness(what: string): string {
  return SLOWNESS_TEXTS.get(what) ?? what;
}

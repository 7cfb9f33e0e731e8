/** `flatline tune` with the log of a system: how often it suspected peers, and which suspicions a longer timeout would have avoided. */

import { greatest } from '../../harness/base/stats/arrays.ts';
import { formatDurationInWords, formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { type System, withDefaults } from '../../harness/catalogue/systems/model/define.ts';
import { recordingInterval } from '../../harness/catalogue/systems/model/suggested-values.ts';
import { defaultsNotice, withNotice } from '../../harness/catalogue/systems/settings/notices.ts';
import { writeValue } from '../../harness/catalogue/systems/settings/value.ts';
import type { HistoryResult, OfferedValues, SlowNode } from '../../harness/judge/tuning/result.ts';
import { type Block, figures, filesNamed, type Report, tableOf, text } from '../model.ts';
import { sentence } from '../text.ts';
import { isToday, settingColumns } from './options.ts';
import { EXITS_INCONCLUSIVE, stepsToRecord } from './recording-length.ts';
import { settingsBasis, settingsRead } from './settings-file.ts';
import { atTheLatest, takeoverText, worstCaseNote } from './takeover.ts';
import { wordingOf } from './wording.ts';

export function historyReport(result: HistoryResult, system: System): Report<HistoryResult> {
  const { settingsFile, stated = [] } = result;
  const given = [...(settingsFile?.given ?? []), ...stated];
  return {
    title: withNotice(defaultsNotice(settingsFile && { ...settingsFile, given }), answerOf(result, system)),
    files: filesNamed('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ['log', result.logs.join(', ')],
      ['flatline', result.flatline],
    ],
    sections: [
      {
        blocks: [
          ...aboutSlowness(result).slice(isMainCause(result) ? 0 : 1),
          ...aboutSuspicions(result, system),
          ...settingsInForce(result, system),
          ...choices(result, system),
          ...nextStep(result, system),
          ...aboutUnread(result),
          ...(settingsFile?.notes ?? []).map((note) => text(note, 'warning')),
        ],
      },
      {
        heading: 'Method',
        more: true,
        blocks: [
          text(
            'An alarm is one logged suspicion of a peer. A longer timeout counts as avoiding an alarm if the increase exceeds the duration of the alarm, because the peer was back by then.',
          ),
          ...(system.note ? [text(`${system.title}: ${system.note}`)] : []),
        ],
      },
    ],
    result,
  };
}

function endedIn({ suspicions }: HistoryResult): number {
  return suspicions.filter(({ lasted }) => lasted !== null).length;
}

/** What the node did itself comes first, because hardly any timeout cures that. */
function answerOf(result: HistoryResult, system: System): string {
  const [worst] = slowest(result);
  if (!worst) return suspicionsText(result, system);
  const cure = system.log?.cures?.[worst.what] ?? 'Changing the timeout will not fix this.';
  return isMainCause(result)
    ? `Likely cause: this node ${wordingOf(worst.what)}. ${cure}`
    : `${slownessText(worst)} ${cure} ${suspicionsText(result, system)}`;
}

/** Whether most suspicions came when the node itself was slow. */
function isMainCause(result: HistoryResult): boolean {
  const [worst] = slowest(result);
  const { suspicions } = result;
  return worst !== undefined && (suspicions.length === 0 || 2 * worst.near >= suspicions.length);
}

/** Recorded heartbeats cannot show more than the log does. */
function isCured(result: HistoryResult, system: System): boolean {
  return result.suspicions.length === 0 && slowest(result).some(({ what }) => system.log?.cures?.[what]);
}

function slowest({ slow = [] }: HistoryResult): SlowNode[] {
  return slow.toSorted((a, b) => b.near - a.near || (b.longest ?? 0) - (a.longest ?? 0));
}

function aboutSlowness(result: HistoryResult): Block[] {
  return slowest(result).map((one) => text(slownessText(one)));
}

function slownessText({ what, count, longest, near }: SlowNode): string {
  const time = longest === undefined ? '' : ` (up to ${formatDurationInWords(longest)})`;
  const then =
    near === 0 ? '' : ` ${pluralize(near, 'alarm')} occurred at such a time or shortly afterwards.`;
  return `The node that wrote this log ${wordingOf(what)} ${timesText(count)}${time}.${then}`;
}

function suspicionsText(result: HistoryResult, { log, title }: System): string {
  const { suspicions, length, undated, failovers, unread } = result;
  const [once, often] = log?.means ?? [`${title} suspected a peer`, `${title} suspected peers`];
  const time = length < 1000 ? '' : ` in ${undated ? 'at least ' : ''}${formatDurationInWords(length)}`;
  if (suspicions.length === 0 && failovers)
    return `${title} had ${pluralize(failovers, 'failover')}${time}, but this log shows no suspicion that caused ${failovers === 1 ? 'it' : 'them'}.`;
  if (suspicions.length === 0)
    return `${title} suspected no peer${time}${unread === undefined ? '' : ' (in the lines that flatline could read)'}.`;
  const count = suspicions.length;
  return `${count === 1 ? once : often} ${timesText(count)}${time}. ${recoveryText(result)}`;
}

/** How long the alarms lasted. */
function recoveryText({ suspicions, undated }: HistoryResult): string {
  const lasted = suspicions.flatMap((one) => (one.lasted === null ? [] : [one.lasted]));
  const isSingle = suspicions.length === 1;
  if (lasted.length === 0) {
    if (suspicions.some(({ cameBack }) => cameBack))
      return `The log does not show when ${isSingle ? 'the alarm' : 'the alarms'} cleared.`;
    return isSingle ? 'The alarm did not clear in this log.' : 'No alarm cleared in this log.';
  }
  const bound = undated ? 'after at least' : lasted.length > 1 ? 'within' : 'after';
  const when = `${bound} ${formatDurationInWords(greatest(lasted))}`;
  if (isSingle) return `The alarm cleared ${when}.`;
  if (lasted.length === suspicions.length && !undated) return `Every alarm cleared ${when}.`;
  if (lasted.length > 1 && undated) return `${lasted.length} alarms cleared, the longest ${when}.`;
  return `${pluralize(lasted.length, 'alarm')} cleared ${when}.`;
}

function timesText(count: number): string {
  return count === 1 ? 'once' : `${count.toLocaleString('en')} times`;
}

function aboutSuspicions(result: HistoryResult, system: System): Block[] {
  const { suspicions, late, undated, failovers } = result;
  const ended = endedIn(result);
  const unseen = suspicions.filter(({ cameBack }) => cameBack).length;
  const open = suspicions.length - ended - unseen;
  const isInTitle = !isMainCause(result);
  const lines = [
    ...(suspicions.length > 0 && !isInTitle ? [suspicionsText(result, system)] : []),
    ...(suspicions.length > 0 && failovers !== undefined
      ? [failoversText(failovers, suspicions.length)]
      : []),
    ...(suspicions.length === 0 && failovers
      ? [
          ...(isInTitle ? [] : [suspicionsText(result, system)]),
          `A failover can be manual, or triggered by other nodes. Search their logs for “${system.log?.suspicion}”.`,
        ]
      : []),
    ...(ended > 0
      ? ['An alarm that cleared was a false positive or a restart, but the log does not show which.']
      : []),
    ...(unseen > 0 && ended > 0
      ? [
          `${pluralize(unseen, 'alarm')} must have cleared without a log entry, because the same peer was suspected again later.`,
        ]
      : []),
    ...(open > 0 && ended > 0
      ? [`${pluralize(open, 'alarm')} never cleared in this log, which suggests a crash.`]
      : []),
    ...(late.count > 0
      ? [
          `${pluralize(late.count, 'heartbeat')} arrived late without raising an alarm (max gap ${formatMeasuredSeconds(late.longest)}). A timeout below that gap could have raised more alarms.`,
        ]
      : []),
  ];
  return [
    ...(lines.length > 0 ? [text(lines.join(' '), 'aside')] : []),
    ...(undated
      ? [
          text(
            'The timestamps have no date, so the number of days between lines is unknown. Use a log with dates, for example from docker logs -t or kubectl logs --timestamps.',
            'warning',
          ),
        ]
      : []),
  ];
}

/** One node alone can be wrong, so in some systems others must agree. */
function failoversText(failovers: number, alarms: number): string {
  if (failovers > 0) return `${pluralize(failovers, 'failover')} followed.`;
  return alarms === 1
    ? 'The alarm did not cause a failover.'
    : `None of the ${alarms} alarms caused a failover.`;
}

/** What a log says besides its heartbeats. */
export function aboutLog(result: HistoryResult, system: System): Block[] {
  const suspicions = result.suspicions.length > 0 ? [text(suspicionsText(result, system))] : [];
  return [...aboutSlowness(result), ...suspicions, ...aboutUnread(result)];
}

function aboutUnread({ unread }: HistoryResult): Block[] {
  return unread === undefined ? [] : [text(`${unread[0]!.toUpperCase()}${unread.slice(1)}`, 'warning')];
}

function settingsInForce(result: HistoryResult, system: System): Block[] {
  const { settingsFile, stated = [], today } = result;
  if (stated.length === 0) return [text(settingsBasis(result, system), 'aside')];
  const values = stated.map((name) => `${name} ${writeValue(system.settings[name]!, today[name]!)}`);
  const unstated = <T>(all: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(all).filter(([name]) => !stated.includes(name)));
  const rest = { ...system, settings: unstated(system.settings) };
  const file = settingsFile && { ...settingsFile, lines: unstated(settingsFile.lines ?? {}) };
  const lines = [
    `Effective settings, from the log: ${values.join(', ')}.`,
    ...(file ? [settingsRead(file, today, rest)] : []),
  ].filter((line) => line !== '');
  return [text(lines.join(' '), 'aside')];
}

/** How fast each value is, and which alarms it would have avoided. */
function choices(result: HistoryResult, system: System): Block[] {
  const { options, shorter, suspicions, clientDefaults = {} } = result;
  const [today] = options;
  if (!today || suspicions.length === 0) return [];
  const ended = endedIn(result);
  const avoidedBy = (option: OfferedValues): string => {
    const longer = options.find((one) => one === option);
    if (!longer) return UNKNOWN;
    return isToday(option) ? '' : `${longer.avoided} of ${ended}`;
  };
  const all = [...shorter, ...options];
  return [
    text(sentence(takeoverText(today, system))),
    tableOf<OfferedValues>(
      all,
      [
        ...settingColumns(all, withDefaults(system, { title: system.title }, clientDefaults)),
        atTheLatest(system),
        ...(ended > 0
          ? [
              figures(
                'alarms avoided',
                avoidedBy,
                'Of the alarms that cleared, the value would have prevented at least this many.',
              ),
            ]
          : []),
      ],
      {
        notes: [
          worstCaseNote(system),
          ...(ended > 0 ? ['alarms avoided: the value would have prevented at least this many alarms'] : []),
          ...(shorter.length > 0 && ended > 0
            ? [`${UNKNOWN}: a log cannot show how many alarms a shorter value would add`]
            : []),
        ],
        markOf: (option) => (isToday(option) ? 'current' : undefined),
      },
    ),
  ];
}

const UNKNOWN = 'unknown';

function nextStep(result: HistoryResult, system: System): Block[] {
  if (isCured(result, system))
    return [text(`A log is not enough to recommend a timeout ${EXITS_INCONCLUSIVE}.`)];
  const interval = recordingInterval(system, result.today);
  return [
    text(
      `A log is not enough for a recommendation ${EXITS_INCONCLUSIVE}. Record heartbeats to evaluate every value, including shorter ones:`,
    ),
    ...stepsToRecord({ ...result, interval }, undefined, 'day'),
  ];
}

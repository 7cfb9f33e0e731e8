/** `flatline tune --system`: keep the settings of a real system, or change them? */

import type { Ms } from '../../harness/base/model.ts';
import { shellQuoted } from '../../harness/base/util/escape.ts';
import {
  formatDuration,
  formatDurationInWords,
  formatMeasuredSeconds,
} from '../../harness/base/util/format-time.ts';
import { commandLine } from '../../harness/base/util/host.ts';
import { formatList, nounForCount } from '../../harness/base/util/text.ts';
import { round } from '../../harness/base/util/units.ts';
import { defaultsOf, type System } from '../../harness/catalogue/systems/model/define.ts';
import { writeSystem } from '../../harness/catalogue/systems/model/parse-spec.ts';
import { recordingInterval } from '../../harness/catalogue/systems/model/suggested-values.ts';
import { defaultsNotice, withNotice } from '../../harness/catalogue/systems/settings/notices.ts';
import { changeSettings } from '../../harness/catalogue/systems/settings/write.ts';
import type { AdviceResult, SystemOption } from '../../harness/judge/tuning/result.ts';
import { damageNotes } from '../../harness/trace/damage.ts';
import { MOST_HEARTBEATS } from '../../harness/trace/parts.ts';
import { adviceChart } from '../charts/advice.ts';
import { PHONE } from '../charts/theme.ts';
import { type Block, type Fact, figures, filesNamed, type Report, tableOf, text } from '../model.ts';
import { showMachine } from '../text.ts';
import { aboutQueues, aboutSilences, answerOf, comparisons, refused } from './advice-text.ts';
import { isToday, markOf, nameOf, settingColumns, variedIn } from './options.ts';
import { howToRecord } from './recording-length.ts';
import { countText, isNone } from './settings.ts';
import { besidesText, settingsBasis } from './settings-file.ts';
import { aboutLog } from './system-log.ts';

export function adviceReport(result: AdviceResult, system: System): Report<AdviceResult> {
  const { about, decision, flatline, settingsFile } = result;
  return {
    title: withNotice(defaultsNotice(settingsFile), answerOf(result, system)),
    files: filesNamed('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ...settingsFact(result),
      ['trace', `${about.name}; ${about.origin}`],
      ['machine', showMachine(result.machine)],
      ['flatline', flatline],
    ],
    sections: [
      {
        blocks: [
          ...(result.log ? aboutLog(result.log, system) : []),
          ...basisOf(result, system),
          ...(decision === 'too little data'
            ? howToRecord(
                result.needed,
                recordingInterval(system, result.today),
                result.log?.logs,
                about.watched,
              )
            : []),
          ...optionChart(result, system),
          optionTable(result, system),
          ...listOf([
            ...comparisons(result, system),
            ...(system.falsePositive ? [`A false positive means that ${system.falsePositive}.`] : []),
            ...besidesText(system, result.today),
            ...aboutSilences(result),
            ...aboutQueues(result, system),
            ...(decision === 'no setting' ? refused(result, system) : []),
          ]),
          ...(decision === 'change' ? [...changeBlocks(result, system), ...proofOf(result, system)] : []),
          ...(settingsFile?.notes ?? []).map((note) => text(note, 'warning')),
        ],
      },
      {
        heading: 'Method',
        more: true,
        blocks: [
          ...targetBlocks(result),
          ...methodOf(result).map((line) => text(line)),
          ...(system.note ? [text(`${system.title}: ${system.note}`)] : []),
        ],
      },
    ],
    result,
  };
}

function settingsFact({ settingsFile }: AdviceResult): Fact[] {
  if (!settingsFile) return [];
  const { path, set } = settingsFile;
  return [
    ['settings', set.length > 0 ? `${formatList(set)} from ${path}; defaults for the others` : 'defaults'],
  ];
}

function methodOf({ targets }: AdviceResult): string[] {
  const [better, longer] =
    targets.length > 0 ? ['meets the targets', '10% longer'] : ['is better', 'twice as long'];
  return [
    'flatline replayed each configuration on the trace, and computed the detection time for every moment at which a crash could occur.',
    `A change is recommended only if it ${better} in both halves of the trace, even when every gap between heartbeats is ${longer}.`,
    'A different network or time period may need different settings.',
  ];
}

function listOf(lines: readonly string[]): Block[] {
  if (lines.length < 2) return lines.map((line) => text(line));
  return [{ kind: 'list', items: lines.map((line) => ({ text: line })) }];
}

function basisOf(result: AdviceResult, system: System): Block[] {
  const { decision, length, observedTime, interval, every, about, parts, settingsFile, today, title } =
    result;
  const peers =
    observedTime > 1.5 * length ? ` (${formatDurationInWords(observedTime)} summed over all peers)` : '';
  const defaults = defaultsOf(system);
  const isDefault = Object.entries(today).every(([name, value]) => value === defaults[name]);
  const lines = [
    // the title already says how long it is
    ...(decision !== 'too little data' || result.needed === undefined
      ? [
          `Based on ${formatDurationInWords(length)} of heartbeats${peers}, one every ${intervalText(about.interval)}.`,
        ]
      : []),
    ...(parts && parts.read < parts.of
      ? [
          `Only the newest ${parts.read} of ${parts.of} traces in the directory were used: flatline reads at most ${MOST_HEARTBEATS / 1e6} million heartbeats, all with the same interval.`,
        ]
      : []),
    ...damageNotes(result.damaged),
    ...(every > 1
      ? [
          `Only 1 in ${round(every)} heartbeats of the trace was used, to match the heartbeat interval of ${title} (${formatDurationInWords(interval)}).`,
          ...(Number.isInteger(every)
            ? []
            : [`Gaps may be up to ${formatDurationInWords(about.interval)} longer or shorter than shown.`]),
        ]
      : []),
    ...(result.lost > 0 && system.transport === 'stream'
      ? [
          `Heartbeats that were lost in the trace count as late, because ${title} would retransmit them over TCP.`,
        ]
      : []),
    ...(!settingsFile && isDefault ? ['No settings file was given, so this assumes the defaults.'] : []),
    ...(settingsFile ? [settingsBasis(result, system)] : []),
  ];
  return lines.length > 0 ? [text(lines.join(' '), 'aside')] : [];
}

/** After `every`: `second`, `2 seconds`, `100ms`. */
function intervalText(interval: Ms): string {
  return interval < 1000 ? formatDuration(interval) : formatDurationInWords(interval).replace(/^1 /, '');
}

/** Left out if all it could show is that a short recording has no false positives. */
function optionChart(result: AdviceResult, system: System): Block[] {
  const { options, decision, length } = result;
  const [main] = variedIn(options);
  const choices = options.map((option) => ({
    name: nameOf(option, options, system),
    mark: markOf(option, result),
    time: option.figures.detection.p50,
    falsePositives: isNone(option.figures.falsePositives) ? 0 : option.figures.falsePositives,
    missesTargets: option.verdict !== undefined && option.verdict !== 'pass',
  }));
  const isQuiet = choices.every(({ falsePositives }) => falsePositives === 0);
  if (main === undefined || (decision === 'too little data' && isQuiet)) return [];
  const missing = choices.filter(({ missesTargets }) => missesTargets).length;
  const start = isQuiet ? 'No value had false positives.' : 'Lower left is better.';
  const hasBoth = missing > 0 && missing < choices.length;
  return [
    {
      kind: 'chart',
      title: `Detection time and false positives by ${main}`,
      caption: `${start}${hasBoth ? ' Grey points do not meet the targets.' : ''}`,
      file: 'tune',
      spec: () => adviceChart(choices, formatDurationInWords(length)),
      narrow: () => adviceChart(choices, formatDurationInWords(length), PHONE),
    },
  ];
}

const MEETS = { pass: 'yes', fail: 'no', inconclusive: 'unknown' } as const;

function optionTable(result: AdviceResult, system: System): Block {
  return tableOf<SystemOption>(
    result.options,
    [
      ...settingColumns(result.options, system),
      figures(
        'detection p50',
        ({ figures: { detection } }) => formatMeasuredSeconds(detection.p50),
        'Median detection time: half of the crashes are detected within this time.',
      ),
      figures(
        'detection p99',
        ({ figures: { detection } }) => formatMeasuredSeconds(detection.p99),
        'Detection time, 99th percentile: 99 of 100 crashes are detected within this time.',
      ),
      figures(
        'false positives',
        ({ figures: { falsePositives } }) => countText(falsePositives),
        'How often a live peer was suspected.',
      ),
      figures('meets targets', (option) => {
        const { verdict, barely } = option;
        if (!verdict) return '';
        if (verdict === 'pass' && barely) return 'barely';
        // what other values miss is no trouble
        const isMarked = verdict === 'pass' || isToday(option);
        return { text: MEETS[verdict], ...(isMarked && { verdict }) };
      }),
    ],
    { markOf: (option) => markOf(option, result), notes: notesOn(result, system) },
  );
}

/** Explains the words that the table uses. */
function notesOn({ options, observedTime, length, targets }: AdviceResult, system: System): string[] {
  const shows = (is: (option: SystemOption) => boolean, note: string): string[] =>
    options.some(is) ? [note] : [];
  return [
    ...shows(
      ({ verdict }) => verdict === 'inconclusive',
      'unknown: the trace is too short to tell whether the value meets the targets',
    ),
    ...shows(
      ({ verdict, barely }) => verdict === 'pass' && barely === true,
      'barely: misses a target on one half of the trace, or if gaps were 10% longer',
    ),
    ...shows(
      ({ figures: { falsePositives: count } }) => !isNone(count) && count < 0.5,
      '0–1: a false positive is possible, depending on when the system checks its peers',
    ),
    // others need more time for what follows, which answers without a recording include
    ...(system.crash?.takes
      ? ['detection: time until a crashed node is suspected; the failover takes longer']
      : []),
    ...(targets.length > 0 && observedTime > 1.5 * length
      ? ['Targets apply per peer. The table sums false positives over all peers.']
      : []),
  ];
}

function changeBlocks({ settingsFile, changes }: AdviceResult, system: System): Block[] {
  const note = system.file?.note ? [text(system.file.note, 'aside')] : [];
  if (!settingsFile) {
    if (!system.file) return [];
    const { text: lines } = changeSettings(system, '', changes);
    return [
      text(`Set this in ${system.file.name}:`),
      { kind: 'code', lines: lines.split('\n').map((line) => ({ text: line })) },
      ...note,
    ];
  }
  const { path, replaced, missing, complete, written } = settingsFile;
  const numbers = [...new Set(replaced.map(({ line }) => String(line)))];
  const where = `${nounForCount(numbers.length, 'line')} ${formatList(numbers)} of ${path}`;
  return [
    ...(replaced.length > 0
      ? [
          text(`${written ? 'Changed' : 'Change'} ${where}:`),
          {
            kind: 'code',
            lines: replaced.flatMap(({ before, after }) => [
              { text: before, change: 'removed' } as const,
              { text: after, change: 'added' } as const,
            ]),
          } as const,
        ]
      : []),
    ...missing.flatMap(({ below, text: line, within }): Block[] => [
      text(`${written ? 'Added' : 'Add'} this ${within ? 'to' : 'below'} line ${below} of ${path}:`),
      { kind: 'code', lines: line.split('\n').map((one) => ({ text: one, change: 'added' })) },
    ]),
    ...(complete && !written
      ? [text('To apply this change, run the same command with --write.', 'aside')]
      : []),
    ...note,
  ];
}

/** The command that tries both settings on the product itself, if flatline can start it. */
function proofOf({ about, changes, file, system: name, today }: AdviceResult, system: System): Block[] {
  if (!system.run || about.sendTimes === 'unknown') return [];
  const written = [today, { ...today, ...changes }].map((values) =>
    shellQuoted(writeSystem(name, system, values)),
  );
  const command = `${commandLine()} run steady --system ${written.join(' ')} --network ${shellQuoted(file)}`;
  return [
    text(`To test both configurations on the real ${system.title}, replay the worst part of this trace:`),
    { kind: 'code', lines: [{ text: command }] },
  ];
}

/** How today’s settings and the advised ones do on each target. */
function targetBlocks(result: AdviceResult): Block[] {
  if (result.targets.length === 0) return [];
  const heads = { current: 'Current settings:', winner: 'Recommended settings:' };
  return result.options.flatMap((option): Block[] => {
    const mark = markOf(option, result);
    if (!mark) return [];
    const items = option.verdicts.map(({ target, verdict, why }) => ({
      text: `${target}: ${verdict}, ${why}`,
      tone: verdict,
    }));
    return [text(heads[mark]), { kind: 'list', items }];
  });
}

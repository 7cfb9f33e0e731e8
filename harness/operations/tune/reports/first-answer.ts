/**
 * The report of `flatline tune --system` without a trace: which faults the settings tolerate, and how long a
 * failover takes.
 */

import {
  buildReportFileNames,
  buildTable,
  createTextBlock,
  defineNumberColumn,
  type Report,
  type ReportBlock,
  type ReportSection,
} from '../../../../reports/model.ts';
import { capitalizeFirstLetter } from '../../../../reports/wording/text.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import {
  formatDurationCoarse,
  formatDurationExact,
  formatDurationSpaced,
} from '../../../base/util/format-time.ts';
import { flatlineCommandPrefix } from '../../../base/util/host.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../../catalogue/systems/model/figures.ts';
import { parseModelParams } from '../../../catalogue/systems/model/modelled-detector.ts';
import {
  listAlternativeValues,
  listTunableSettings,
} from '../../../catalogue/systems/model/suggested-values.ts';
import type { Disruption } from '../../../catalogue/systems/model/tolerance.ts';
import {
  formatUsingDefaultsNotice,
  prependNoticeToHeadline,
} from '../../../catalogue/systems/settings/notices.ts';
import { formatSettingValue } from '../../../catalogue/systems/settings/value.ts';
import type { SettingsAnalysisOption, SettingsAnalysisResult } from '../../../judge/tuning/result.ts';
import { describeChangesAndFailover } from '../judge/answer.ts';
import {
  buildRegionLatencyBlocks,
  buildRoundTripRuleColumn,
  formatRegionVerdict,
} from './between-regions.ts';
import { buildSettingColumns, isCurrentOption } from './options.ts';
import { formatTuneArguments } from './recording-length.ts';
import { describeOtherFactors, describeSettingsSource } from './settings-file.ts';
import { buildSurvivalBlocks, formatTolerance } from './survival.ts';
import {
  buildWorstCaseFailoverColumn,
  describeCrashReaction,
  describeFailoverTime,
  formatFailoverTime,
  listWorstCaseFootnotes,
} from './takeover.ts';
import { buildPublishedGapsTable } from './yardsticks.ts';

export function buildSettingsToleranceReport(
  result: SettingsAnalysisResult,
  system: System,
): Report<SettingsAnalysisResult> {
  const { flatline, today, network } = result;
  const scope = result.settings[0]?.scope;
  return {
    title: prependNoticeToHeadline(
      formatUsingDefaultsNotice(result.settingsFile),
      [formatRegionVerdict(result, system), formatTitle(result, system)].filter(Boolean).join(' '),
    ),
    subject: `${system.title}, calculated from the settings alone`,
    files: buildReportFileNames('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ['flatline', flatline],
    ],
    sections: [
      {
        blocks: [
          createTextBlock(describeSettingsSource(result, system), 'aside'),
          ...(scope === undefined ? [] : [createTextBlock(scope, 'aside')]),
          ...(result.survives
            ? [
                ...buildSurvivalBlocks(result),
                ...buildSlowResponseNote(result.survives, result.today, system),
              ]
            : []),
          ...buildRegionLatencyBlocks(result, system),
          ...describeOtherFactors(result, system, (other) =>
            formatMainFigures(other, today, network?.roundTrip ?? 0),
          ).map((line) => createTextBlock(line)),
          ...buildWarnings(result, system),
          ...(result.survives ? buildAlternativesBlocks(result, system) : buildRedeliveryBlocks(system)),
          ...(result.settingsFile?.notes ?? []).map((note) => createTextBlock(note, 'warning')),
        ],
      },
      ...buildPublishedGapsSection(result),
      result.survives ? buildMethodSection(system) : buildRedeliveryMethodSection(system),
    ],
    result,
  };
}

/**
 * Builds the table of the faults that other setting values tolerate, followed by instructions for measuring
 * the user's own network.
 */
function buildAlternativesBlocks(result: SettingsAnalysisResult, system: System): ReportBlock[] {
  return [
    buildToleranceTable(result, system),
    ...(system.falsePositive
      ? [createTextBlock(`A false positive means that ${system.falsePositive}.`)]
      : []),
    ...buildNextStep(result, system),
  ];
}

function buildNextStep(result: SettingsAnalysisResult, system: System): ReportBlock[] {
  if (listTunableSettings(system).length === 0) return [];
  const record = `trace record --interval ${formatDurationExact(result.interval)} -o week.fltrace`;
  const tune = formatTuneArguments(
    { ...result, system: system.writtenPath ?? result.system },
    'week.fltrace',
  );
  const lines = [record, tune].map((command) => ({ text: `${flatlineCommandPrefix()} ${command}` }));
  return [createTextBlock('For a recommendation, record a week, and evaluate it:'), { kind: 'code', lines }];
}

function buildRedeliveryBlocks({ note }: System): ReportBlock[] {
  return [createTextBlock(note!), createTextBlock('The right value depends on how long your tasks run.')];
}

/**
 * Builds the section on heartbeat gaps in published network measurements. The section is collapsed, because
 * the data comes from phones and laptops and says little about a cluster.
 */
function buildPublishedGapsSection({ yardsticks }: SettingsAnalysisResult): ReportSection[] {
  if (!yardsticks) return [];
  return [{ heading: 'Published measurements', more: true, blocks: [buildPublishedGapsTable(yardsticks)] }];
}

function buildRedeliveryMethodSection({ redelivery }: System): ReportSection {
  return {
    heading: 'Method',
    more: true,
    blocks: [
      createTextBlock(
        `The time shown is ${redelivery}, counted from when a worker receives the task. Workers check for expired tasks only periodically, so redelivery can take a few minutes longer.`,
      ),
    ],
  };
}

function buildMethodSection(system: System): ReportSection {
  return {
    heading: 'Method',
    more: true,
    blocks: [
      createTextBlock(
        'flatline replayed the model of the system with regular heartbeats. Each tolerance holds even if the fault starts at the worst moment. A time given as “about” is the median over all possible crash times.',
      ),
      ...(system.transport === 'oneshot'
        ? []
        : [
            createTextBlock(
              'TCP backs off exponentially between retransmissions, so the gap between heartbeats can be twice as long as the outage. With favourable timing, the system tolerates twice the outage shown.',
            ),
          ]),
      ...(system.note ? [createTextBlock(`${system.title}: ${system.note}`)] : []),
    ],
  };
}

type Tolerances = NonNullable<SettingsAnalysisResult['survives']>;

function formatTitle({ survives, options, today, settings }: SettingsAnalysisResult, system: System): string {
  if (settings[0]?.expiresWithoutFault) return `${system.title}: live peers are suspected without a fault.`;
  if (survives) return `${system.title}: ${describeFailoverTime(options.find(isCurrentOption)!, system)}`;
  const limit = today[system.redelivery!]!;
  const time = formatDurationSpaced(limit);
  return `A task that takes longer than ${time} runs twice. After a crash, a task is redelivered within about ${time}.`;
}

/** Formats the title's time and the tolerated pause, for the system in another state. */
function formatMainFigures(system: System, today: SettingValues, roundTrip: Ms): string {
  const time = formatFailoverTime(describeChangesAndFailover(system, today, today, roundTrip), system);
  const pause = formatDurationCoarse(predictFigures(system, today, roundTrip).toleratedPause, Math.floor);
  return `${time}, and the tolerated pause is ${pause}`;
}

/** For a system that refutes by gossip, the range goes from what its timers guarantee to what they allow. */
function formatToleranceRange(survives: Tolerances, fault: Disruption): string {
  const longest = fault === 'refusal' ? undefined : survives.atMost?.[fault];
  if (longest === undefined) return formatTolerance(survives[fault])!;
  return `${formatDurationCoarse(survives[fault]!, Math.floor)} to ${formatDurationCoarse(longest, Math.ceil)}`;
}

function isShortenedByBackoff({ outage, refusal, pause }: Tolerances, { transport }: System): boolean {
  return transport !== 'oneshot' && outage >= 1 && outage < (refusal ?? pause);
}

/**
 * Notes that slow responses also count as failures, because a probe with a response timeout cannot tell a
 * slow peer from a dead peer.
 */
function buildSlowResponseNote({ pause }: Tolerances, today: SettingValues, system: System): ReportBlock[] {
  const params = parseModelParams(system.model(today));
  const limit = params['answerTimeout'] as Ms | undefined;
  if (limit === undefined) return [];
  const who = system.crash?.who ?? 'a node';
  const repeatedly = params['reset'] === 'never' ? 'several times' : 'several times in a row';
  // A model that tolerates no longer pause than one response may take has no second probe to wait for.
  const howOften = pause <= limit ? 'even once' : repeatedly;
  return [
    createTextBlock(
      `If ${who} is alive but takes longer than ${formatDurationCoarse(limit)} to respond ${howOften}, ${describeCrashReaction(system)}.`,
    ),
  ];
}

/**
 * The report warns if a leader that cannot renew its lease steps down after less than this fraction of the
 * time that the other nodes wait. The cluster then has no leader for needlessly long. The value is a
 * judgement call: a larger value warns more often.
 */
const EARLY_STEP_DOWN_FRACTION = 0.4;

function buildWarnings(
  { survives, today, settingsFile }: SettingsAnalysisResult,
  system: System,
): ReportBlock[] {
  const { pause = 0, refusal = pause } = survives ?? {};
  const [leaseSetting, stepDownSetting] = listTunableSettings(system);
  const canWait = listAlternativeValues(system, today).some(
    (values) =>
      values[leaseSetting!] === today[leaseSetting!] && values[stepDownSetting!]! > today[stepDownSetting!]!,
  );
  const earlyStepDownWarning =
    refusal < EARLY_STEP_DOWN_FRACTION * pause && canWait
      ? `When the leader steps down, there is no leader for about ${formatDurationCoarse(pause - refusal)}, because the other nodes wait for ${leaseSetting} to expire. A longer ${stepDownSetting} avoids this at no cost.`
      : undefined;
  // If the values come from a settings file, skip the system's warning about them. The notes on that file
  // already include it.
  const valuesWarning = settingsFile ? undefined : system.warning?.(today);
  return [
    earlyStepDownWarning,
    valuesWarning && `${valuesWarning}.`,
    describeEarlierDefaults(system, today, settingsFile?.set),
  ].flatMap((warning) => (warning ? [createTextBlock(warning, 'warning')] : []));
}

/**
 * Warns that earlier versions of the system have different defaults than this report assumes. Returns
 * undefined if no assumed default differs.
 */
function describeEarlierDefaults(
  system: System,
  today: SettingValues,
  set: readonly string[] = [],
): string | undefined {
  const earlierSystem = systems[system.earlier ?? ''];
  const changed = Object.entries(earlierSystem?.settings ?? {}).flatMap(([name, setting]) => {
    const isAssumed = !set.includes(name) && today[name] === system.settings[name]?.default;
    return isAssumed && setting.default !== today[name]
      ? [`${name} ${formatSettingValue(setting, setting.default)}`]
      : [];
  });
  return changed.length === 0
    ? undefined
    : `${earlierSystem!.title} have different defaults: ${changed.join(', ')}. For those versions, use --system ${system.earlier}.`;
}

function buildToleranceTable(
  { options, survives, network }: SettingsAnalysisResult,
  system: System,
): ReportBlock {
  const { who = 'a node', needs } = system.crash ?? {};
  const backoff = isShortenedByBackoff(survives!, system)
    ? '; afterwards, TCP backoff delays heartbeats further'
    : '';
  const faults: readonly (readonly [Disruption, string, string])[] = [
    ['pause', 'pause', `${who} stalls just before sending a heartbeat, as in a GC pause`],
    ['outage', 'outage', `100% packet loss${backoff}`],
    ['refusal', 'downtime', `${needs} refuses connections, as during a restart`],
  ];
  const shown = faults.filter(([fault]) => survives![fault] !== undefined);
  return buildTable<SettingsAnalysisOption>(
    options,
    [
      ...buildSettingColumns(options, system),
      ...shown.map(([fault, head, description]) =>
        defineNumberColumn<SettingsAnalysisOption>(
          head,
          (option) => formatToleranceRange(option.survives!, fault),
          `${capitalizeFirstLetter(description)}.`,
        ),
      ),
      buildWorstCaseFailoverColumn(system),
      ...buildRoundTripRuleColumn(network, system),
    ],
    {
      title: 'Longest fault that each value tolerates:',
      notes: [
        ...shown.map(([, head, description]) => `${head}: ${description}`),
        ...listWorstCaseFootnotes(system),
      ],
      markOf: (option) => (isCurrentOption(option) ? 'current' : undefined),
    },
  );
}

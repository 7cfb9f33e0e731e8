/**
 * The messages of `flatline tune` for a trace that is too short: how long the trace must be, and how to
 * record it.
 */

import { createTextBlock, type LabelledValue, type ReportBlock } from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { EXIT_CODES } from '../../../base/util/errors.ts';
import { formatDurationCoarse, formatDurationExact } from '../../../base/util/format-time.ts';
import { flatlineCommandPrefix, OPEN_PORT_WARNING } from '../../../base/util/host.ts';
import { formatRate, type RateUnit } from '../../../base/util/rate.ts';
import { pluralize } from '../../../base/util/text.ts';
import { DAY, HOUR } from '../../../base/util/units.ts';
import type { TraceReplayMeasurements } from '../../../judge/scoring/totals/metric.ts';
import type { SettingsAnalysisResult, SystemRecommendationResult } from '../../../judge/tuning/result.ts';

/** The longest trace that a report suggests recording. A judgement call. */
const MAX_SUGGESTED_DAYS = 90;

function roundUpToDays(time: Ms): number {
  return Math.ceil(time / DAY - 0.05);
}

function formatDays(time: Ms): string {
  return pluralize(roundUpToDays(time), 'day');
}

function countHoursPerScenario(needed: Ms, scenarioCount: number): number {
  return Math.ceil(needed / scenarioCount / HOUR);
}

function formatSimulatedTime(needed: Ms, scenarioCount: number): string {
  return `${countHoursPerScenario(needed, scenarioCount)} h${scenarioCount > 1 ? ' of each scenario' : ''}`;
}

/** Appended to inconclusive answers, to explain why the command printed a result but did not exit with 0. */
export const INCONCLUSIVE_EXIT_CODE_NOTE = `(exit code ${EXIT_CODES.inconclusive})`;

interface Refusal extends Pick<SystemRecommendationResult, 'length' | 'needed' | 'isFailing'> {
  readonly scenarioCount?: number | undefined;
}

/** Formats the headline for a trace that allows no recommendation. */
export function formatInconclusiveHeadline(
  { length, needed, scenarioCount, isFailing }: Refusal,
  traceName = 'the trace',
): string {
  const lead = needed === undefined ? 'Inconclusive' : 'Too little data';
  const verdict = isFailing
    ? `The current settings fail (exit code ${EXIT_CODES.failed}), but no others are proven`
    : `${lead} ${INCONCLUSIVE_EXIT_CODE_NOTE}`;
  if (needed === undefined) return `${verdict}: the measured values are too close to the targets.`;
  const enough =
    scenarioCount === undefined ? formatDays(needed) : formatSimulatedTime(needed, scenarioCount);
  return `${verdict}: ${traceName} covers ${formatDurationCoarse(length)}, and a recommendation needs ${enough}.`;
}

/** Names a setting to use until a longer trace proves one, with what this trace does prove. */
export function buildGuessNote(
  setting: string,
  { rate }: TraceReplayMeasurements,
  unit: RateUnit,
): ReportBlock {
  const proven = rate.high
    ? ` This trace proves that its false positives stay under ${formatRate(rate.high, unit)} per link.`
    : '';
  return createTextBlock(`A guess: ${setting}.${proven}`);
}

function buildStep(label: string, command: string): LabelledValue {
  return [label, { text: `${flatlineCommandPrefix()} ${command}`, code: true }];
}

function buildRecordingSteps(interval: Ms, days: number, file: string): LabelledValue[] {
  const every = formatDurationExact(interval);
  return [
    buildStep('on one host', `trace record --host 0.0.0.0 --interval ${every} --for ${days}d -o ${file}`),
    buildStep('on another', `trace send <first host>:7700 --interval ${every}`),
  ];
}

/** The parts of a result that tell where its heartbeats come from. */
type HeartbeatOrigin = Pick<SystemRecommendationResult, 'about' | 'log' | 'scenarioCount'>;

/**
 * Builds the instructions for getting a trace that is long enough.
 * @param needed The required trace length, or undefined if a longer trace would not help.
 * @param interval The heartbeat interval to record at.
 */
export function buildLongerTraceInstructions(
  needed: Ms | undefined,
  interval: Ms,
  { about, log, scenarioCount }: HeartbeatOrigin,
): ReportBlock[] {
  if (needed === undefined) return [createTextBlock('A longer trace would not help.')];
  if (scenarioCount === undefined && roundUpToDays(needed) > MAX_SUGGESTED_DAYS)
    return [
      createTextBlock(
        'That is too long to record. Loosen the target, or pass --loss in place of the trace, and choose a setting that outlasts its longest gap.',
      ),
    ];
  if (log) return [createTextBlock(`If you still have older logs, pass them too, as in ${log.logs[0]}*.`)];
  if (scenarioCount !== undefined) {
    const hours = countHoursPerScenario(needed, scenarioCount);
    return [createTextBlock(`Repeat the run with --simulate ${hours}h, then run flatline tune again.`)];
  }
  if (about.watched)
    return [
      createTextBlock(
        `Let flatline watch run until it has recorded ${formatDays(needed)}, then run flatline tune again.`,
      ),
    ];
  return [
    createTextBlock('Record a longer trace, then run flatline tune again on heartbeats.fltrace:'),
    {
      kind: 'facts',
      facts: buildRecordingSteps(interval, roundUpToDays(needed), 'heartbeats.fltrace'),
    },
    createTextBlock(OPEN_PORT_WARNING),
  ];
}

type RecordedSystem = Pick<SettingsAnalysisResult, 'interval' | 'system' | 'settingsFile'>;

export function formatTuneArguments({ system, settingsFile }: RecordedSystem, trace: string): string {
  const { path, choice } = settingsFile ?? {};
  const file = [path, choice].filter((part) => part !== undefined).join(':');
  const settings = file ? ` --settings ${quoteShellArgument(file)}` : '';
  return `tune ${trace} --system ${quoteShellArgument(system)}${settings}`;
}

/** Builds the commands that record heartbeats for a system and then evaluate its settings on the trace. */
export function buildRecordAndTuneInstructions(
  recorded: RecordedSystem,
  length: 'day' | 'week' = 'week',
): ReportBlock[] {
  const trace = length === 'week' ? 'week.fltrace' : 'heartbeats.fltrace';
  const facts = [
    ...buildRecordingSteps(recorded.interval, length === 'week' ? 7 : 1, trace),
    buildStep('then', formatTuneArguments(recorded, trace)),
  ];
  return [{ kind: 'facts', facts }, createTextBlock(OPEN_PORT_WARNING)];
}

/**
 * Says how long a trace must be to find out whether a faster value is safe. Used when there are no targets.
 */
export function describeTraceLengthToImprove(needed: Ms): string {
  return `Another value may detect crashes faster without adding false positives. To find out, record ${formatDays(needed)}.`;
}

/** The sentences of a `tune --system` recommendation: the headline, and what other values would change. */

import { createTextBlock, type ReportBlock } from '../../../../reports/model.ts';
import {
  describeDetectionTimeChange,
  describeFalsePositiveChange,
} from '../../../../reports/sections/difference.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { formatList, pluralize } from '../../../base/util/text.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import { getDeadlineCheckPeriod } from '../../../catalogue/systems/model/modelled-detector.ts';
import { groupExcludedValuesByReason } from '../../../catalogue/systems/model/suggested-values.ts';
import { passesTargetsWithMargin } from '../../../judge/tuning/decision.ts';
import type {
  EvaluatedSystemConfiguration,
  SystemRecommendationResult,
  TuneResult,
} from '../../../judge/tuning/result.ts';
import {
  areChangesEqual,
  formatSettingChanges,
  formatSystemSettingValue,
  getOptionRowHighlight,
  isCurrentOption,
  listVariedSettings,
} from './options.ts';
import { formatFalsePositiveCount } from './ranking.ts';
import {
  buildGuessNote,
  describeTraceLengthToImprove,
  formatInconclusiveHeadline,
} from './recording-length.ts';

/**
 * If a recommended change multiplies the false positives by more than this factor, the headline states that
 * cost. The value is a judgement call, and affects only the wording.
 */
const NOTABLE_FALSE_POSITIVE_FACTOR = 2;

/** Formats the decision as one sentence, as in "Change heartbeat-interval from 100 to 200." */
export function formatRecommendationHeadline(
  { decision, changes, calmer, today, length, options, targets, ...refusal }: SystemRecommendationResult,
  system: System,
): string {
  const formatValue = (name: string, value: number): string => formatSystemSettingValue(system, name, value);
  const formatChanges = (values: SettingValues): string =>
    formatList(
      Object.entries(values).map(
        ([name, value]) => `${name} from ${formatValue(name, today[name]!)} to ${formatValue(name, value)}`,
      ),
    );
  switch (decision) {
    case 'keep': {
      if (calmer) {
        const current = options.find(isCurrentOption)!;
        const alternative = options.find((option) => areChangesEqual(option.changes, calmer))!;
        const names = listVariedSettings(options).filter(
          (name) => current.values[name] !== alternative.values[name],
        );
        const formatValues = ({ values }: EvaluatedSystemConfiguration): string =>
          formatList(
            names.map((name) => `${names.length > 1 ? `${name} ` : ''}${formatValue(name, values[name]!)}`),
          );
        const currentCount = formatFalsePositiveCount(current.figures.falsePositives);
        const alternativeCount = formatFalsePositiveCount(alternative.figures.falsePositives);
        return `Set a target to decide: ${formatValues(current)} causes ${currentCount} false positives, while ${formatValues(alternative)} causes only ${alternativeCount}.`;
      }
      const kept = listVariedSettings(options).map((name) => `${name} at ${formatValue(name, today[name]!)}`);
      const targetsClause = `${kept.length > 1 ? 'they meet' : 'it meets'} the targets, with `;
      const count = formatFalsePositiveCount(options.find(isCurrentOption)!.figures.falsePositives);
      const falsePositivesClause = `${pluralize(count === '0' ? 'no' : count, 'false positive')} in ${formatDurationCoarse(length)}`;
      return `Keep ${formatList(kept)}: ${targets.length > 0 ? targetsClause : ''}${falsePositivesClause}.`;
    }
    case 'change': {
      const before = countFalsePositives(options.find(isCurrentOption)!);
      const after = countFalsePositives(options.find((option) => areChangesEqual(option.changes, changes))!);
      const costClause =
        after > Math.max(NOTABLE_FALSE_POSITIVE_FACTOR * before, before + 1)
          ? `, if you can accept ${after} false positives in ${formatDurationCoarse(length)} instead of ${before}`
          : '';
      return `Change ${formatChanges(changes)}${costClause}.`;
    }
    case 'too little data':
      return formatInconclusiveHeadline({ ...refusal, length });
    case 'no setting': {
      if (isOnlyCostInTheWay({ ...refusal, options }))
        return formatUnacceptedCostHeadline(formatChanges(refusal.closest!), targets);
      const marginClause = options.some(({ barely }) => barely) ? ' with a safety margin' : '';
      return `No configuration of ${system.title} meets ${formatList(targets)}${marginClause}.`;
    }
  }
}

/** Whether the closest change meets the targets, but may add false positives that no target accepts. */
export function isOnlyCostInTheWay({
  options,
  closest,
}: Pick<SystemRecommendationResult, 'options' | 'closest'>): boolean {
  return options.some(
    (option) => areChangesEqual(option.changes, closest) && passesTargetsWithMargin(option),
  );
}

export function formatUnacceptedCostHeadline(change: string, targets: readonly string[]): string {
  return `Add a target on false_positive_rate to decide: changing ${change} meets ${formatList(targets)}, but may add false positives.`;
}

/** Returns sentences that compare the current settings with the alternatives that matter for the decision. */
export function describeAlternativeSettings(result: SystemRecommendationResult, system: System): string[] {
  const { options, decision } = result;
  const current = options.find(isCurrentOption)!;
  switch (decision) {
    case 'keep':
      return describeNeighbouringValues(result, system);
    case 'change': {
      const recommended = options.find((option) => getOptionRowHighlight(option, result) === 'winner')!;
      const missed = listMissedTargets(current);
      const why = missed.length > 0 ? `The current settings do not meet ${formatList(missed)}. ` : '';
      return [
        `${why}With this change, crashes are detected ${describeDetectionTimeChange(getMedianDetectionTime(recommended), getMedianDetectionTime(current))}, ${describeFalsePositiveChange(countFalsePositives(recommended), countFalsePositives(current))}.`,
      ];
    }
    case 'no setting':
      return [
        ...result.targets.map((target, i) => describeTargetRange(target, i, result, system)),
        ...describeRefusedValues(result, system),
        ...describeClosestOption(result, system),
      ];
    case 'too little data':
      return [];
  }
}

/**
 * Describes which values of a setting meet one target, as in "false_positive_rate < 1/d needs 3s or more."
 */
function describeTargetRange(
  target: string,
  index: number,
  { options }: SystemRecommendationResult,
  system: System,
): string {
  const [main] = listVariedSettings(options);
  const meeting = options.filter(({ verdicts }) => verdicts[index]!.verdict !== 'fail');
  const formatMainValue = (option: EvaluatedSystemConfiguration | undefined) =>
    option && main !== undefined && formatSystemSettingValue(system, main, option.values[main]!);
  const first = formatMainValue(meeting[0]);
  const last = formatMainValue(meeting.at(-1));
  if (!first || !last) return `No value meets ${target}.`;
  if (meeting.length === options.length) return `All values may meet ${target}.`;
  const range = first === last ? first : meeting[0] === options[0] ? `${last} or less` : `${first} or more`;
  return `${target} needs ${range}.`;
}

/**
 * Describes the setting values that would tolerate the trace's longest gap, and why the system does not
 * accept them.
 */
function describeRefusedValues(
  { refused: refusal, silences }: SystemRecommendationResult,
  system: System,
): string[] {
  const [longest] = silences;
  if (!refusal || !longest) return [];
  const values = Object.entries(refusal.changes).map(
    ([name, value]) => `${name} ${formatSystemSettingValue(system, name, value)}`,
  );
  return [
    `Tolerating the longest gap (${formatDurationCoarse(longest.length)}) would require ${formatList(values)}, but ${refusal.why}.`,
  ];
}

function describeClosestOption(
  { options, closest, targets }: SystemRecommendationResult,
  system: System,
): string[] {
  const nearest = options.find(({ changes }) => areChangesEqual(changes, closest));
  if (!nearest || targets.length > 1 || passesTargetsWithMargin(nearest)) return [];
  const name = formatSettingChanges(nearest.changes, system) || 'The current configuration';
  return [`${name} comes closest.`];
}

export function buildGuessedSettingsNote(
  { options, guess }: SystemRecommendationResult,
  system: System,
): ReportBlock[] {
  const option = options.find(({ changes }) => areChangesEqual(changes, guess));
  if (!guess || !option) return [];
  return [
    buildGuessNote(formatSettingChanges(guess, system) || 'keep the current settings', option.figures, 'day'),
  ];
}

function listMissedTargets({ verdicts }: EvaluatedSystemConfiguration): string[] {
  return verdicts.filter(({ verdict }) => verdict === 'fail').map(({ target }) => target);
}

function getMedianDetectionTime({ figures: { detection } }: EvaluatedSystemConfiguration): Ms {
  return detection.p50 ?? Number.POSITIVE_INFINITY;
}

function countFalsePositives({ figures }: EvaluatedSystemConfiguration): number {
  return Math.round(figures.falsePositives);
}

/**
 * Describes two alternatives to the current value of a setting: the next faster value, and a slower value
 * with fewer false positives.
 */
function describeNeighbouringValues(result: SystemRecommendationResult, system: System): string[] {
  const { options, tolerated, needed, targets } = result;
  const index = options.findIndex(isCurrentOption);
  const current = options[index]!;
  const before = countFalsePositives(current);
  const faster = options[index - 1];
  const lines: string[] = [];
  if (faster && getMedianDetectionTime(faster) < getMedianDetectionTime(current)) {
    const more = countFalsePositives(faster) - before;
    const costClause =
      more > 0
        ? `, but cause ${pluralize(more, 'more false positive')}`
        : tolerated === undefined
          ? ''
          : `, but leave less margin: gaps between heartbeats reached ${formatDurationCoarse(tolerated)}`;
    const sooner = formatDurationCoarse(getMedianDetectionTime(current) - getMedianDetectionTime(faster));
    lines.push(
      `${formatSettingChanges(faster.changes, system)} would detect crashes ${sooner} sooner${costClause}.`,
    );
  }
  const calmer = findValueWithFewerFalsePositives(result, system);
  if (calmer) {
    const { value, avoided, of, later } = calmer;
    const everyFalsePositive = of === 1 ? 'the false positive' : `all ${of} false positives`;
    const which = avoided === of ? everyFalsePositive : pluralize(avoided, 'false positive');
    lines.push(`${value} would avoid ${which}, but detect crashes ${later} later.`);
  }
  if (targets.length === 0 && before > 0)
    lines.push('To set a false-positive budget, add --target "false_positive_rate < 1/d"');
  if (needed !== undefined) lines.push(describeTraceLengthToImprove(needed));
  return lines;
}

/**
 * Finds the next slower value of a setting that avoids at least half of the current false positives. If there
 * is none, takes the next value that avoids any. Returns how many it avoids and how much later it detects
 * crashes, or undefined if no value helps.
 */
export function findValueWithFewerFalsePositives({ options }: SystemRecommendationResult, system: System) {
  const index = options.findIndex(isCurrentOption);
  const current = options[index]!;
  const before = countFalsePositives(current);
  const slower = options.slice(index + 1).filter((option) => countFalsePositives(option) < before);
  const calmer = slower.find((option) => countFalsePositives(option) <= before / 2) ?? slower[0];
  if (!calmer) return undefined;
  return {
    value: formatSettingChanges(calmer.changes, system),
    avoided: before - countFalsePositives(calmer),
    of: before,
    later: formatDurationCoarse(getMedianDetectionTime(calmer) - getMedianDetectionTime(current)),
  };
}

/** Describes the gaps that no configuration can tolerate. Such gaps point to a problem in the network. */
export function describeIntolerableGaps({
  options,
  silences,
  unavoidable,
  about,
  observedTime,
  decidingGap,
}: SystemRecommendationResult): string[] {
  const current = options.find(isCurrentOption)!;
  const total = countFalsePositives(current);
  const [longest] = silences;
  const suspectedTime = (1 - current.figures.accuracy) * observedTime;
  const fraction = longest ? (longest.length - getMedianDetectionTime(current)) / suspectedTime : 0;
  const lines: string[] = [];
  if (unavoidable && unavoidable.count >= 0.2 * total) {
    const { count, over } = unavoidable;
    const gap = formatDurationCoarse(Math.floor(over / 1000) * 1000);
    const which = count >= total ? 'The false positives' : `${count} of the ${total} false positives`;
    lines.push(`${which} came from gaps of over ${gap} between heartbeats. Check the network first.`);
  }
  if (!decidingGap && longest && longest.length > 60_000 && fraction > 0.5) {
    const percent = Math.min(99, Math.round(100 * fraction));
    lines.push(
      `A single gap of ${formatDurationCoarse(longest.length)} (${formatTraceTime(longest.at, about.startedAt)}) accounts for ${percent}% of the time that live peers were suspected. No timeout can prevent this.`,
    );
  }
  return lines;
}

export function buildDecidingGapNote(
  { decidingGap, decision, guess }: SystemRecommendationResult | TuneResult,
  startedAt: number | undefined,
): ReportBlock[] {
  if (!decidingGap) return [];
  const { length, node, at, others } = decidingGap;
  return [
    createTextBlock(
      `One gap ${decision === 'change' || guess !== undefined ? 'decides' : 'may decide'} this answer: ${formatDurationCoarse(length)} without a heartbeat from ${node}, ${formatTraceTime(at, startedAt)}. No other is over ${formatDurationCoarse(others, Math.ceil)}. Check whether that sender or the recorder was down.`,
      'warning',
    ),
  ];
}

/**
 * Formats a time in the trace, as in "on Tue 15 Dec at 03:12 UTC". If the trace has no start date, the time
 * is relative to its start.
 */
function formatTraceTime(at: Ms, startedAt: number | undefined): string {
  if (startedAt === undefined) return `${formatDurationCoarse(at)} into the trace`;
  const [weekday, day, month, , time] = new Date(startedAt + at).toUTCString().replace(',', '').split(' ');
  return `on ${weekday} ${day} ${month} at ${time!.slice(0, 5)} UTC`;
}

/**
 * Lists the setting values that were not evaluated, each with the reason. Such a value might meet the targets
 * if another setting were changed first.
 */
export function describeUnevaluatedValues({ today }: SystemRecommendationResult, system: System): string[] {
  return Array.from(groupExcludedValuesByReason(system, today), ([why, values]) => {
    const shown = values.map(([name, value]) => formatSystemSettingValue(system, name, value));
    return `Not evaluated: ${values[0]![0]} ${formatList(shown)}, because ${why}.`;
  });
}

/**
 * Explains an unusually high p99 detection time. With regular heartbeats, detection takes at most the timeout
 * plus the wait for the next check, so anything longer comes from heartbeats that arrived late.
 */
export function explainHighP99DetectionTime(
  { options, interval }: SystemRecommendationResult,
  system: System,
): string[] {
  const { values, figures: currentFigures } = options.find(isCurrentOption)!;
  const { p50, p99 } = currentFigures.detection;
  const checkPeriod = getDeadlineCheckPeriod(system.model(values));
  if (p50 === null || p99 === null || p99 <= 1.1 * (p50 + (interval + checkPeriod) / 2)) return [];
  return [
    `The p99 detection time is ${formatDurationCoarse(p99)}, because heartbeats sent before a crash can arrive late.`,
  ];
}

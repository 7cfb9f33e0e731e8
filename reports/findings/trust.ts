/** Builds the warnings about how far a run's results can be trusted. */
import type { Ms } from '../../harness/base/model/cluster.ts';
import type { Result, ResultWarning } from '../../harness/base/result.ts';
import { formatRateUnitName, type RateScale } from '../../harness/base/util/rate.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { exceedsBudget } from '../../harness/judge/scoring/conclusions/choice.ts';
import { findIntervalSweeps } from '../../harness/judge/scoring/conclusions/frontier.ts';
import { BUSY_HOST_WARNING_IDS } from '../../harness/judge/scoring/conclusions/warnings.ts';
import { mergeNoticeWarnings } from '../../harness/judge/scoring/programs/notices.ts';
import {
  groupScenarios,
  isLiveRepeat,
  type ScenarioGroup,
} from '../../harness/judge/scoring/totals/summary.ts';
import { createWarningBlock, type ReportBlock, type ReportLength } from '../model.ts';
import { formatObservedLinkTime, formatRateValue } from '../wording/quantities.ts';
import { capitalizeFirstLetter, formatAbbreviatedList } from '../wording/text.ts';
import { listFleetWarnings } from './calculation.ts';

/**
 * The warnings that matter also for a configuration over the budget. They say why it is, or what a run did not
 * see of a program.
 */
const ALWAYS_SHOWN_WARNING_IDS: readonly string[] = [
  'missed-on-arrival',
  'call-always-refused',
  'call-awaits-close',
  'kernel-timeout',
  'unfired-timer',
  'unjudged-return',
  'unreached-steps',
];

const SETUP_NOTE_IDS: readonly string[] = [
  'measured-settings',
  'built-in-peer',
  'observed-connections',
  'probe-connection',
  'no-action',
];

const MAX_LISTED_SUBJECTS = 5;

/**
 * Returns one note per kind of warning in a run, with what to do about it.
 * @param shown the groups that the reader sees, with one interval of each sweep
 */
export function buildReliabilityNotes(
  { scenarios: allScenarios }: Pick<Result, 'scenarios'>,
  shown: readonly ScenarioGroup[] = listHeadlineGroups(allScenarios),
): string[] {
  // Ignore scenarios that only repeat a simulation live. The simulation picks the winner, and a separate
  // finding reports how reliable the live run was.
  const scenarios = allScenarios.filter((scenario) => !isLiveRepeat(scenario, allScenarios));
  const overBudget = new Set(
    groupScenarios(allScenarios).flatMap(({ configurations }) =>
      configurations.filter(exceedsBudget).map(({ label }) => label),
    ),
  );
  // A note quotes the first warning of its kind, which should be one at the interval that is shown.
  const featured = shown.flatMap((group) => group.scenarios).filter(({ sweep }) => sweep);
  const featuredFirst = [...new Set([...featured, ...scenarios])];
  const relevant = featuredFirst.flatMap(({ title, warnings }) =>
    warnings
      .filter((warning) => !isNotice(warning))
      .filter((warning) => isAlwaysShown(warning) || !overBudget.has(warning.candidate ?? ''))
      .map((warning) => ({ ...warning, title })),
  );
  const busy = new Set(
    relevant.filter(({ id }) => BUSY_HOST_WARNING_IDS.includes(id)).map(({ title }) => title),
  );
  const others = Map.groupBy(
    // Detectors that threw an error are already reported as findings.
    relevant.filter(({ id }) => !BUSY_HOST_WARNING_IDS.includes(id) && id !== 'failed-detector'),
    ({ id }) => id,
  );
  const notices = listNotices(scenarios).filter((notice) => !isSetupNote(notice));
  return [
    ...notices.map((notice) => `${formatWarning(notice)}.`),
    ...(busy.size > 0
      ? [
          `the machine was busy${busy.size === scenarios.length ? '' : ` in ${formatAbbreviatedList([...busy])}`}, so small differences may be noise.`,
        ]
      : []),
    ...[...others.values()].map((warnings) => formatWarningNote(warnings, scenarios.length > 1)),
    ...shown.flatMap(listFleetWarnings),
  ];
}

function isAlwaysShown({ id, cliffSide }: ResultWarning): boolean {
  return ALWAYS_SHOWN_WARNING_IDS.includes(id) || cliffSide === 'top';
}

/** Returns the groups that a headline describes. A sweep has a headline for only one of its intervals. */
function listHeadlineGroups(scenarios: Result['scenarios']): ScenarioGroup[] {
  const others = findIntervalSweeps(scenarios).flatMap(({ groups, main }) =>
    groups.map(({ title }) => title).filter((title) => title !== main.title),
  );
  return groupScenarios(scenarios).filter(({ title }) => !others.includes(title));
}

/** Returns what flatline has supplied to the file of a connection system, the measured settings first. */
export function buildSetupNotes(
  { scenarios }: Pick<Result, 'scenarios'>,
  length: ReportLength = 'full',
): string[] {
  return listNotices(scenarios)
    .filter(length === 'full' ? isSetupNote : excusesLosses)
    .sort((a, b) => SETUP_NOTE_IDS.indexOf(a.id) - SETUP_NOTE_IDS.indexOf(b.id))
    .map((notice) => `${capitalizeFirstLetter(formatWarning(notice))}.`);
}

/** Whether a warning only describes the setup, and casts no doubt on a verdict. */
export function isSetupNote({ id }: ResultWarning): boolean {
  return SETUP_NOTE_IDS.includes(id);
}

/** Even a screen must say that a client's short connections were not held against it. */
function excusesLosses({ id }: ResultWarning): boolean {
  return id === 'probe-connection';
}

function listNotices(scenarios: Result['scenarios']): ResultWarning[] {
  return mergeNoticeWarnings(scenarios.flatMap(({ warnings }) => warnings.filter(isNotice)));
}

/**
 * States the upper confidence bound of the false-positive rate for a run without false positives. A count of
 * zero proves little if the run was short.
 */
export function describeZeroFalsePositivesBound(
  observedTime: Ms,
  atMost: number,
  rateUnit: RateScale,
): string {
  return `zero false positives in ${formatObservedLinkTime(observedTime, rateUnit)} puts the rate below ${formatRateValue(atMost, rateUnit)} per ${formatRateUnitName(rateUnit)}`;
}

export function formatWarning({ message, subjects = [], advice }: ResultWarning): string {
  const listed = subjects.slice(0, MAX_LISTED_SUBJECTS).join(', ');
  const more = subjects.length > MAX_LISTED_SUBJECTS ? ' and more' : '';
  return `${message}${listed && `: ${listed}`}${more}; ${advice}`;
}

function isNotice({ subjects }: ResultWarning): boolean {
  return subjects !== undefined;
}

function formatWarningNote(
  warnings: readonly (ResultWarning & { readonly title: string })[],
  shouldNameScenario: boolean,
): string {
  const { message, advice, title } = warnings[0]!;
  const more =
    warnings.length > 1 ? ` The run has ${pluralize(warnings.length - 1, 'similar warning')}.` : '';
  return `${shouldNameScenario ? `in ${title}, ` : ''}${message}; ${advice}.${more}`;
}

export function buildReliabilityBlocks(result: Result): ReportBlock[] {
  const items = buildReliabilityNotes(result).map((note) => createWarningBlock(note));
  return items.length > 0 ? [{ kind: 'list', items }] : [];
}

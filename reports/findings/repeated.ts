/** Builds the sentences that compare simulated scenarios with a live run of the same scenarios. */

import type { Finding, LiveAgreement, LiveRepeatFigures } from '../../harness/base/result/findings.ts';
import { findMax, sumBy } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { LATE_TIMERS_CAUSE } from '../../harness/judge/scoring/trial/validity.ts';
import type { ReportLength } from '../model.ts';
import { formatObservedLinkTime, formatRoundedNumber } from '../wording/quantities.ts';
import { formatAbbreviatedList, MAX_LISTED_NAMES } from '../wording/text.ts';
import { extractInvalidCause } from './invalid.ts';
import type { FindingStatement } from './statement.ts';

export type LiveRepeatFinding = Extract<Finding, { readonly kind: 'repeated live' }>;
export type LiveRepeatConfiguration = LiveRepeatFinding['settings'][number];
type NameLookup = (label: string) => string;

/** @param group the title of the finding's group, if other groups ran live too */
export function describeLiveRepeat(
  finding: LiveRepeatFinding,
  group: string | undefined,
  nameOf: NameLookup,
): Omit<FindingStatement, 'kind'> {
  const { settings: configurations } = finding;
  const where =
    group === undefined ? '' : ` (${stripSimulatedPrefix(group).replace(/^every /, 'heartbeat every ')})`;
  const invalid = describeInvalidRepeats(finding);
  if (configurations.length === 0)
    return { text: `The live run could not confirm the simulation${where}.`, more: invalid.join('') };
  const disagreements = listDisagreeingConfigurations(finding)
    .slice(0, MAX_LISTED_NAMES)
    .map((configuration) => describeDisagreement(configuration, nameOf));
  const listLimits = (length: ReportLength): string[] => [
    ...describeUncompared(finding, nameOf),
    ...describeBudget(finding, nameOf, length),
    ...invalid,
  ];
  return {
    text: `${describeOutcome(finding, nameOf)}${where}.`,
    more: [...disagreements, describeSample(finding), ...listLimits('full')].join(' '),
    caveats: [...disagreements, ...listLimits('brief')].join(' '),
  };
}

/** Returns how many false positives the simulation predicts for the observed time of the live run. */
export function predictLiveFalsePositives({ live, simulated }: LiveRepeatConfiguration): number | undefined {
  if (simulated.observedTime === 0) return undefined;
  return Math.round((simulated.falsePositives * live.observedTime) / simulated.observedTime);
}

/**
 * Removes the prefix `simulated, ` from the title of a scenario group, for text that is about both the
 * simulated and the live run.
 */
function stripSimulatedPrefix(group: string): string {
  return group.replace(/^simulated, /, '');
}

function filterByAgreement(
  { settings: configurations }: LiveRepeatFinding,
  ...wanted: readonly LiveAgreement[]
): LiveRepeatConfiguration[] {
  return configurations.filter(({ agreement }) => wanted.includes(agreement));
}

export function hasRateDisagreement({ agreement }: LiveRepeatConfiguration): boolean {
  return agreement === 'higher live' || agreement === 'lower live';
}

export function listDisagreeingConfigurations({ settings }: LiveRepeatFinding): LiveRepeatConfiguration[] {
  return settings.filter((setting) => hasRateDisagreement(setting) || setting.detection !== undefined);
}

function describeOutcome(finding: LiveRepeatFinding, nameOf: NameLookup): string {
  const disagreeing = listDisagreeingConfigurations(finding);
  if (disagreeing.length > 0) {
    const isHigher = filterByAgreement(finding, 'higher live').length > 0;
    const cause = finding.busy && isHigher ? ', on a busy host' : '';
    return `The live run disagrees with the simulator for ${formatNames(disagreeing, nameOf)}${cause}`;
  }
  return filterByAgreement(finding, 'compatible').length === 0
    ? 'The live run is too short to confirm or contradict the simulator'
    : 'The live run found no disagreement with the simulator';
}

function describeDisagreement(configuration: LiveRepeatConfiguration, nameOf: NameLookup): string {
  const { candidate, live, simulated, detection } = configuration;
  if (hasRateDisagreement(configuration))
    return `${nameOf(candidate)} had ${pluralize(live.falsePositives, 'false positive')} instead of ${formatRoundedNumber(predictLiveFalsePositives(configuration) ?? 0)}.`;
  return `${nameOf(candidate)} was ${detection} on average (p50 ${formatMedian(live)} instead of ${formatMedian(simulated)}).`;
}

function formatMedian({ typical }: LiveRepeatFigures): string {
  return typical === null ? 'unknown' : formatMeasuredSeconds(typical);
}

function describeSample({ settings, rateUnit = 'hour' }: LiveRepeatFinding): string {
  const count = sumBy(settings, ({ live }) => live.falsePositives);
  const predicted = sumBy(settings, (setting) => predictLiveFalsePositives(setting) ?? 0);
  // A persistent suspicion shortens the observed time of its configuration.
  const observedTime = findMax(settings.map(({ live }) => live.observedTime));
  return `In ${formatObservedLinkTime(observedTime, rateUnit)}, it had ${pluralize(count, 'false positive')} in all (simulated: ${formatRoundedNumber(predicted)}).`;
}

function describeUncompared(finding: LiveRepeatFinding, nameOf: NameLookup): string[] {
  const uncompared = filterByAgreement(finding, 'no interval');
  if (uncompared.length === 0) return [];
  return [`There is too little data to compare ${formatNames(uncompared, nameOf)}.`];
}

function describeBudget(finding: LiveRepeatFinding, nameOf: NameLookup, length: ReportLength): string[] {
  if (finding.isHarsher && length === 'brief') return ['It is a stress test, so no budget applies.'];
  if (finding.isHarsher)
    return ['Its network is harsher than the fitted one on purpose, so no budget applies.'];
  const open = filterByAgreement(finding, 'too short');
  return open.length > 0 ? [`That is too short to confirm the budget for ${formatNames(open, nameOf)}.`] : [];
}

function formatNames(configurations: readonly LiveRepeatConfiguration[], nameOf: NameLookup): string {
  return formatAbbreviatedList(configurations.map(({ candidate }) => nameOf(candidate)));
}

function describeInvalidRepeats({ scenarios, planned, reason = '' }: LiveRepeatFinding): string[] {
  const missing = planned - scenarios;
  if (missing === 0) return [];
  const storedCause = extractInvalidCause(reason);
  const cause = storedCause === LATE_TIMERS_CAUSE ? 'the host was too busy' : storedCause;
  const which =
    scenarios === 0
      ? 'Every live scenario is invalid'
      : `${missing} of ${planned} live scenarios ${missing === 1 ? 'is' : 'are'} invalid`;
  return [`${which}${cause === '' ? '' : `: ${cause}`}.`];
}

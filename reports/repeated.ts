/** Builds the sentences that compare simulated scenarios with a live run of the same scenarios. */

import type { Finding, LiveAgreement, LiveRepeatFigures } from '../harness/base/result/findings.ts';
import { findMax } from '../harness/base/stats/arrays.ts';
import type { Estimate } from '../harness/base/stats/intervals.ts';
import { formatMeasuredSeconds } from '../harness/base/util/format-time.ts';
import type { RateUnit } from '../harness/base/util/rate.ts';
import { pluralize } from '../harness/base/util/text.ts';
import { LATE_TIMERS_CAUSE } from '../harness/judge/scoring/validity.ts';
import { extractInvalidCause } from './findings/invalid.ts';
import {
  formatFalsePositiveRate,
  formatObservedLinkTime,
  formatRateConfidenceInterval,
  formatRateValue,
} from './quantities.ts';
import { formatAbbreviatedList } from './text.ts';

export type LiveRepeatFinding = Extract<Finding, { readonly kind: 'repeated live' }>;
export type LiveRepeatConfiguration = LiveRepeatFinding['settings'][number];
type NameLookup = (label: string) => string;

export function describeLiveRepeat(
  finding: LiveRepeatFinding,
  nameOf: NameLookup,
): { readonly text: string; readonly more: string } {
  const { group, settings: configurations } = finding;
  const where =
    group === undefined ? '' : ` (${stripSimulatedPrefix(group).replace(/^every /, 'heartbeat every ')})`;
  const invalid = describeInvalidRepeats(finding);
  const [best] = configurations;
  if (!best)
    return { text: `The live run could not confirm the simulation${where}.`, more: invalid.join('') };
  if (best.agreement === undefined) {
    return {
      text: `The scenarios were repeated live${where}.`,
      more: [describeLegacyCounts(finding, best, nameOf), ...invalid].join(' '),
    };
  }
  const details = [
    ...describeUncompared(finding, nameOf),
    describeRates(finding, nameOf),
    ...describeTooShort(finding, nameOf),
    ...invalid,
  ];
  return { text: `${describeAgreement(finding, nameOf)}${where}.`, more: details.join(' ') };
}

/** Sums up a live run that gives no cause for concern. Returns undefined for any other. */
export function summarizeAgreeingRepeat(finding: LiveRepeatFinding): string | undefined {
  const { scenarios, planned, settings: configurations } = finding;
  const agreeing = filterByAgreement(finding, 'compatible').length;
  const open = filterByAgreement(finding, 'too short', 'no interval').length;
  if (scenarios < planned || agreeing + open < Math.max(1, configurations.length)) return undefined;
  const start = `Live (${formatRepeatLinkTime(finding, 'live')}):`;
  return open === 0
    ? `${start} all false-positive rates agree with the simulation.`
    : `${start} no rate contradicts the simulation; too short to confirm ${open} of ${configurations.length}.`;
}

/**
 * Removes the prefix `simulated, ` from the title of a scenario group, for text that is about both the
 * simulated and the live run.
 */
export function stripSimulatedPrefix(group: string): string {
  return group.replace(/^simulated, /, '');
}

function filterByAgreement(
  { settings: configurations }: LiveRepeatFinding,
  ...wanted: readonly LiveAgreement[]
): LiveRepeatConfiguration[] {
  return configurations.filter(({ agreement }) => agreement !== undefined && wanted.includes(agreement));
}

export function listDisagreeingConfigurations(finding: LiveRepeatFinding): LiveRepeatConfiguration[] {
  return filterByAgreement(finding, 'higher live', 'lower live');
}

function describeAgreement(finding: LiveRepeatFinding, nameOf: NameLookup): string {
  const disagreeing = listDisagreeingConfigurations(finding);
  if (disagreeing.length > 0) {
    const names = formatAbbreviatedList(disagreeing.map(({ candidate }) => nameOf(candidate)));
    const isHigher = filterByAgreement(finding, 'higher live').length > 0;
    const cause = finding.busy && isHigher ? ', on a busy host' : '';
    return `Live and simulated false-positive rates disagree for ${names}${cause}`;
  }
  const agreeing = filterByAgreement(finding, 'compatible').length;
  if (agreeing === 0) return 'The live run is too short to confirm or contradict the simulation';
  const agree = 'Live and simulated false-positive rates agree';
  const count = finding.settings.length;
  if (agreeing < count) return `${agree} for ${agreeing} of ${count} configurations`;
  return count === 1 ? agree : `${agree} for all ${count} configurations`;
}

function describeUncompared(finding: LiveRepeatFinding, nameOf: NameLookup): string[] {
  const names = filterByAgreement(finding, 'no interval').map(({ candidate }) => nameOf(candidate));
  return names.length === 0
    ? []
    : [
        `There is too little data to compare the live and simulated rates for ${formatAbbreviatedList(names)}.`,
      ];
}

/**
 * Compares the live and simulated false-positive rates of the best configuration. If the two rates disagree
 * for other configurations, also shows the first of those.
 */
function describeRates(finding: LiveRepeatFinding, nameOf: NameLookup): string {
  const { rateUnit = 'hour' } = finding;
  const best = finding.settings[0]!;
  const other = listDisagreeingConfigurations(finding).find((configuration) => configuration !== best);
  const rates = ({ candidate, live, simulated }: LiveRepeatConfiguration): string =>
    `Per link-${rateUnit}, ${nameOf(candidate)} had ${formatLabelledRate(live.perHour!, 'false positives live', rateUnit)} and ${formatLabelledRate(simulated.perHour!, 'simulated', rateUnit)}.`;
  const median = ({ typical }: LiveRepeatFigures): string =>
    typical === null ? 'unknown (missed crashes)' : formatMeasuredSeconds(typical);
  const hasCrashes = best.live.crashes !== 0 && best.simulated.crashes !== 0;
  const sentences = [
    rates(best),
    hasCrashes &&
      `Its p50 detection time was ${median(best.live)} live and ${median(best.simulated)} simulated.`,
    other && rates(other),
    `The live run covered ${formatRepeatLinkTime(finding, 'live')}, and the simulation covered ${formatRepeatLinkTime(finding, 'simulated')}.`,
  ];
  return sentences.filter(Boolean).join(' ');
}

/**
 * Formats the link-hours that the live or the simulated run observed. Uses the maximum over all
 * configurations, because a persistent suspicion shortens a configuration's observed time.
 */
export function formatRepeatLinkTime(
  { settings: configurations, rateUnit = 'hour' }: LiveRepeatFinding,
  side: 'live' | 'simulated',
): string {
  return formatObservedLinkTime(
    findMax(configurations.map((configuration) => configuration[side].observedTime ?? 0)),
    rateUnit,
  );
}

export function formatRepeatDetectionTime({ typical, crashes }: LiveRepeatFigures): string {
  if (typical !== null) return formatMeasuredSeconds(typical);
  return crashes === 0 ? '–' : 'missed';
}

/**
 * Formats a rate with its confidence bounds, as in `220 simulated (95% CI 212–229)` or `0 simulated (95%
 * upper bound 0.25)`.
 */
function formatLabelledRate(rate: Estimate, label: string, rateUnit: RateUnit): string {
  if (rate.value === 0) {
    const bound =
      typeof rate.high === 'number' ? ` (95% upper bound ${formatRateValue(rate.high, rateUnit)})` : '';
    return `0 ${label}${bound}`;
  }
  const interval = formatRateConfidenceInterval(rate, rateUnit);
  return `${formatFalsePositiveRate(rate, rateUnit)} ${label}${interval && ` (95% CI ${interval})`}`;
}

function describeTooShort(finding: LiveRepeatFinding, nameOf: NameLookup): string[] {
  const names = filterByAgreement(finding, 'too short').map(({ candidate }) => nameOf(candidate));
  if (names.length === 0) return [];
  const verb = names.length === 1 ? 'meets' : 'meet';
  return [
    `The live run is too short to confirm that ${formatAbbreviatedList(names)} ${verb} the false-positive budget.`,
  ];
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

/**
 * Lists raw false-positive counts for results of flatline 0.3.0 and earlier. Those results lack the observed
 * time, so their rates cannot be compared.
 */
function describeLegacyCounts(
  { trials }: LiveRepeatFinding,
  best: LiveRepeatConfiguration,
  nameOf: NameLookup,
): string {
  const live = `${best.live.falsePositives} in ${pluralize(trials.live, 'live trial')}`;
  const simulated = `${best.simulated.falsePositives} in ${pluralize(trials.simulated, 'simulated trial')}`;
  return `False positives of ${nameOf(best.candidate)}: ${live} of each scenario, and ${simulated}.`;
}

/** Turns the findings of a run into the sentences that every report format shows. */

import type { Failure } from '../../harness/base/result/failure.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import type { Result } from '../../harness/base/result.ts';
import { unique } from '../../harness/base/stats/arrays.ts';
import { memoizeWeak } from '../../harness/base/stats/memoize.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { prependNoticeToHeadline } from '../../harness/catalogue/systems/settings/notices.ts';
import { isTooBriefToRank } from '../../harness/judge/scoring/conclusions/decision.ts';
import { findToleratedInconclusiveChecks } from '../../harness/judge/scoring/conclusions/findings.ts';
import { groupScenarios } from '../../harness/judge/scoring/totals/summary.ts';
import { type CheckFinding, formatNamesOrCount } from '../checks/failed-check.ts';
import { findKnownFailure } from '../checks/known-failures.ts';
import { formatScenarioTally, isPassFailRun, listSuiteCaveats } from '../checks/scenario-verdicts.ts';
import { countSkips } from '../checks/skipped.ts';
import { formatFailureTitle } from '../programs/failures/describe.ts';
import { describeClusterWideDetection, describeWriteDowntime } from '../programs/system-findings.ts';
import { formatAbbreviatedList, MAX_LISTED_NAMES } from '../wording/text.ts';
import type { WinnerFinding } from './best.ts';
import { addCalculatedPassConditions } from './calculation.ts';
import { formatChaosHeadline, omitChaosMetricFindings } from './chaos.ts';
import { buildCheckStatement, checkGroupingKey, isCheckFinding } from './check.ts';
import { describeUnprovenFit } from './fit-notes.ts';
import {
  describeIntervalSweep,
  findHeadlineStep,
  type IntervalSweepFinding,
  omitPerIntervalFindings,
} from './frontier.ts';
import { describeInvalidScenarios, extractInvalidCause, formatInvalidDetails } from './invalid.ts';
import type { NoWinnerFinding } from './no-winner.ts';
import { describeNothingToCompare, type NothingToCompareFinding } from './nothing-to-compare.ts';
import { describeLiveRepeat, type LiveRepeatFinding } from './repeated.ts';
import { ranInDifferentScenarios } from './ruled-out.ts';
import type { FindingGroup, FindingStatement, ResultWithFindings } from './statement.ts';
import { describeUndecidedRun, type UndecidedFinding } from './undecided.ts';
import { leadWithCheckVerdict, sortFailuresFirst } from './verdict.ts';
import { describeNoWinner, describeWinner, isWinnerFinding } from './winner.ts';

/** Returns a statement for each finding of a run. The first is qualified as a headline. */
export const describeFindings: (result: ResultWithFindings) => readonly FindingStatement[] = memoizeWeak(
  (result) => {
    const [first, ...others] = listStatements(result);
    if (!first) return [];
    const qualify = (text: string): string => qualifyHeadline(result, text, first.check !== undefined);
    const short = first.short && { ...first.short, lead: qualify(first.short.lead) };
    return [{ ...first, text: qualify(first.text), ...(short && { short }) }, ...others];
  },
);

/** Returns the statements without what qualifies a headline. The most important is first. */
export function listStatements(result: ResultWithFindings): FindingStatement[] {
  return [
    ...leadWithCheckVerdict(buildStatements(omitChaosMetricFindings(result)), result),
    ...buildStatements(
      omitChaosMetricFindings({ ...result, findings: findToleratedInconclusiveChecks(result) }),
    ),
  ];
}

/** Adds to a headline what changes its meaning, such as skipped scenarios or a budget that is not proven. */
export function qualifyHeadline(
  result: ResultWithFindings,
  text: string,
  startsWithVerdict: boolean,
): string {
  const notice = result.scenarios.find(({ defaultsNotice }) => defaultsNotice)?.defaultsNotice;
  const sentences = [text, describeUnprovenFit(result) ?? [], describeMissingDeadlines(result)].flat();
  return prependNoticeToHeadline(notice, addExemptionCounts(result, sentences.join(' '), startsWithVerdict));
}

function describeMissingDeadlines({ scenarios }: ResultWithFindings): string[] {
  const labels = scenarios
    .flatMap(({ warnings }) => warnings)
    .flatMap(({ id, subjects = [] }) => (id === 'no-deadline' ? subjects : []));
  if (labels.length === 0) return [];
  const who = formatAbbreviatedList(unique(labels));
  return [`${who} never suspected a silent peer after regular heartbeats.`];
}

function describeScaledModels(scenarios: ResultWithFindings['scenarios']): string[] {
  const rows = scenarios.flatMap((scenario) => scenario.rows);
  return rows.some(({ scaled }) => scaled)
    ? ['The times of a scaled model are not those of its system.']
    : [];
}

/**
 * Adds the numbers of skipped scenarios and known failures to a headline, and says if programs were only
 * simulated or models were scaled. A check's verdict stays the first word.
 */
function addExemptionCounts(
  { scenarios, skipped = [] }: ResultWithFindings,
  text: string,
  startsWithVerdict: boolean,
): string {
  const total = pluralize(scenarios.length + skipped.length, 'scenario');
  const { inapplicable, notRun } = countSkips(skipped);
  const known = scenarios.filter(findKnownFailure).length;
  const isVirtual = scenarios.length > 0 && scenarios.every(({ virtualTime }) => virtualTime);
  const counts = [
    ...(isVirtual ? [startsWithVerdict ? '(simulated)' : 'Simulated run.'] : []),
    ...(inapplicable > 0 ? [`Skipped ${inapplicable} of ${total}.`] : []),
    ...(notRun > 0 ? [`Did not run ${notRun} of ${total}.`] : []),
    ...(known > 0 ? [`Accepted ${pluralize(known, 'known failure')}.`] : []),
  ];
  const scaled = describeScaledModels(scenarios);
  return startsWithVerdict ? [text, ...counts, ...scaled].join('  ') : [...counts, text, ...scaled].join(' ');
}

function buildStatements(result: ResultWithFindings): FindingStatement[] {
  const groups = groupScenarios(result.scenarios);
  const configurations = groups.flatMap((group) => group.configurations);
  const nameOf = (label: string): string =>
    configurations.find((configuration) => configuration.label === label)?.name ?? label;
  const invalid = result.scenarios.filter(({ title }) =>
    result.findings.some((finding) => finding.kind === 'invalid' && finding.scenario === title),
  );
  const checks = Map.groupBy(result.findings.filter(isCheckFinding), checkGroupingKey);
  const [failure = '\n'] = result.findings.flatMap(
    (finding) => (finding.kind === 'failed' && finding.reason) || [],
  );
  const withConditions = (statement: FindingStatement): FindingStatement =>
    addCalculatedPassConditions(
      statement,
      groups.find(({ title }) => title === statement.about),
    );
  const describe = (finding: Finding): FindingStatement | readonly FindingStatement[] => {
    // Skip a finding that only repeats the error that ended a single-scenario run.
    const isRepeated = finding.kind === 'invalid' && finding.reason.endsWith(failure);
    if (isRepeated && result.scenarios.length === 1) return [];
    if (isCheckFinding(finding)) {
      const sameCheck = checks.get(checkGroupingKey(finding))!;
      return sameCheck[0] === finding ? buildCheckStatement(sameCheck, result, nameOf) : [];
    }
    if (finding.kind === 'too short to choose')
      return withConditions({
        kind: finding.kind,
        about: finding.group,
        ...describeUndecidedRun(finding, result, nameOf),
      });
    if (finding.kind === 'repeated live') {
      const hasOthers = result.findings.some((other) => other !== finding && other.kind === finding.kind);
      const about = hasOthers ? finding.group : undefined;
      return { kind: finding.kind, about, ...describeLiveRepeat(finding, about, nameOf) };
    }
    if (finding.kind === 'interval frontier')
      return addCalculatedPassConditions(
        { kind: finding.kind, about: finding.group, ...describeIntervalSweep(finding, result) },
        groups.find(({ title }) => title === findHeadlineStep(finding).group),
      );
    if (isWinnerFinding(finding) || finding.kind === 'nobody without false positives') {
      const group = groups.find(({ title }) => title === finding.group) ?? UNKNOWN_GROUP;
      // A run with checks asks for a verdict, so a ranking that it cannot support needs no mention.
      const isRanking = isWinnerFinding(finding) && finding.settings > 1;
      if (isRanking && hasChecks(group) && isTooBriefToRank(group)) return [];
      const statement = isWinnerFinding(finding)
        ? describeWinner(finding, group, result)
        : describeNoWinner(finding, group);
      return withConditions({ kind: finding.kind, about: finding.group, ...statement });
    }
    if (finding.kind === 'nothing to compare') {
      const group = groups.find(({ title }) => title === finding.group) ?? UNKNOWN_GROUP;
      // Scenarios that check different configurations do not ask for a comparison.
      if (hasChecks(group) && ranInDifferentScenarios(group)) return [];
      const statement = describeNothingToCompare(finding, group, nameOf);
      return withConditions({ kind: finding.kind, about: finding.group, ...statement });
    }
    const statement = describeSimpleFinding(finding, nameOf);
    const about = 'scenario' in finding ? finding.scenario : undefined;
    if (finding.kind !== 'invalid') return { kind: finding.kind, about, ...statement };
    if (invalid.length > 1)
      return finding.scenario === invalid[0]!.title
        ? describeInvalidScenarios(invalid, result.scenarios.length)
        : [];
    const { again } = result.scenarios.find(({ title }) => title === finding.scenario)!;
    return {
      kind: finding.kind,
      ...statement,
      more: `${formatInvalidDetails(finding.reason)}Its results cannot be used. Rerun it:`,
      command: again,
    };
  };
  return sortFailuresFirst(omitPerIntervalFindings(result)).flatMap((finding) =>
    [describe(finding)].flat().map((statement) => ({ ...statement, finding })),
  );
}

function hasChecks({ scenarios }: FindingGroup): boolean {
  return scenarios.some(({ checks }) => checks.length > 0);
}

/** A run's main result. */
type Headline = { readonly text: string } & (
  | { readonly kind: 'statement'; readonly statement: FindingStatement }
  /** Only the counts of a suite's scenarios. */
  | { readonly kind: 'tally' }
  /** The headline says more than any one statement, for example that every scenario is invalid. */
  | { readonly kind: 'summary' }
);

/** @param tallyPrefix precedes the count of a suite's scenarios */
export function describeHeadline(result: Result, tallyPrefix = ''): Headline {
  const headline = describeMainResult(result, tallyPrefix);
  if (!result.scenarios.some(({ checks }) => checks.some(({ awaitsLogin }) => awaitsLogin))) return headline;
  const text = `${headline.text} Detection was not tested: export \`answer\` to log the client in, or an empty \`watchers\`.`;
  return { kind: 'summary', text };
}

export function formatRunHeadline(result: Result, tallyPrefix = ''): string {
  return describeHeadline(result, tallyPrefix).text;
}

/** Whether a statement is the headline of a run. It may come from a selection of the run's findings. */
export function isHeadline(statement: FindingStatement | undefined, result: Result): boolean {
  const headline = describeHeadline(result);
  if (headline.kind !== 'statement') return false;
  return statement?.kind === headline.statement.kind && statement.finding === headline.statement.finding;
}

function describeMainResult(result: Result, tallyPrefix: string): Headline {
  const summarize = (text: string, startsWithVerdict = false): Headline => ({
    kind: 'summary',
    text: addExemptionCounts(result, text, startsWithVerdict),
  });
  const { scenarios } = result;
  if (scenarios.length > 1 && scenarios.every(({ invalid: reasons }) => reasons.length > 0))
    return summarize('This run is invalid, so its results cannot be used.');
  const chaosHeadline = formatChaosHeadline(result);
  if (chaosHeadline !== undefined) return { kind: 'summary', text: chaosHeadline };
  if (isPassFailRun(result)) {
    const caveats = listSuiteCaveats(result);
    const text = [...caveats, tallyPrefix + formatScenarioTally(result)].join(' ');
    return { kind: caveats.length > 0 ? 'summary' : 'tally', text };
  }
  const failure = findHeadlineFailure(result);
  if (failure) return summarize(`FAIL  ${formatFailureTitle(result, failure)}`, true);
  const [statement] = describeFindings(result);
  return statement
    ? { kind: 'statement', text: statement.text, statement }
    : summarize('This run has no results.');
}

/** Returns the failure that the headline states in place of a failed check. */
export function findHeadlineFailure({ findings, failures = [] }: Result): Failure | undefined {
  const [first] = sortFailuresFirst(findings);
  return first?.kind === 'failed check' && failures[0]?.level === 'fail' ? failures[0] : undefined;
}

function describeSimpleFinding(
  finding: Exclude<
    Finding,
    | UndecidedFinding
    | NothingToCompareFinding
    | WinnerFinding
    | NoWinnerFinding
    | IntervalSweepFinding
    | LiveRepeatFinding
    | CheckFinding
  >,
  nameOf: (label: string) => string,
): Omit<FindingStatement, 'kind'> {
  switch (finding.kind) {
    case 'failed':
      return { text: `The run failed${finding.reason ? `: ${finding.reason}` : ''}.` };
    case 'interrupted':
      return { text: 'This run was stopped early. The results cover only the part that ran.' };
    case 'interrupted repetition':
      return { text: 'The run was stopped before all scenarios had been repeated live.' };
    case 'invalid':
      return { text: `Scenario ${finding.scenario} is invalid: ${extractInvalidCause(finding.reason)}.` };
    case 'detector failed':
      return {
        text: `Detector ${finding.candidate} threw an error in ${finding.scenario}: ${finding.reason}.`,
      };
    case 'writes failed':
      return describeWriteDowntime(finding, nameOf);
    case 'known to all':
      return describeClusterWideDetection(finding, nameOf);
    case 'passed all checks':
      return {
        text: `${formatNamesOrCount(finding.candidates.map(nameOf), finding.checked)} passed all checks.`,
      };
    case 'persistent suspicion':
      return describePersistentSuspicion(finding, nameOf);
    case 'slow after an outage': {
      const { scenario, candidates, before, after, outage } = finding;
      const cause =
        outage === undefined
          ? 'later crashes'
          : `a crash after an outage of ${formatMeasuredSeconds(outage)}`;
      const place = scenario.replace(/, (every [\d.]+ m?s)/, ' (heartbeat $1)');
      const who = formatAbbreviatedList(candidates.map(nameOf));
      return {
        about: place,
        text:
          after[0] === null
            ? `${who} missed most crashes after ${outage === undefined ? 'the first ones' : `an outage of ${formatMeasuredSeconds(outage)}`} in ${place}.`
            : `${who} took ${formatTimeRange([after[0], after[1]])} to detect ${cause} in ${place}.`,
        more: `${outage === undefined ? 'For the first crashes' : 'Before the outage'}, detection took ${formatTimeRange(before)}.`,
      };
    }
  }
}

function describePersistentSuspicion(
  { candidates, scenarios, count, endless, longest }: Extract<Finding, { kind: 'persistent suspicion' }>,
  nameOf: (label: string) => string,
): Omit<FindingStatement, 'kind'> {
  const who =
    candidates.length > MAX_LISTED_NAMES
      ? `${candidates.length} configurations`
      : formatAbbreviatedList(candidates.map(nameOf));
  const where =
    scenarios.length > MAX_LISTED_NAMES ? `${scenarios.length} scenarios` : formatAbbreviatedList(scenarios);
  const howMany = endless < count ? String(endless) : count > 1 ? 'they' : 'it';
  const unended = endless === 0 ? '' : `, and ${howMany} never ended`;
  return {
    text: `${who} kept a live, reachable peer suspected for up to ${formatMeasuredSeconds(longest)} in ${where}.`,
    more: `${pluralize(count, 'false positive')} outlasted the time allowed for trusting a peer again${unended}. If recovery is slow by design, raise truth.allowance in the scenario, or define allowance() in the protocol.`,
  };
}

/** Stands in for a group that a stored finding names, but that its scenarios do not form. */
const UNKNOWN_GROUP: FindingGroup = { cluster: 'live', scenarios: [], configurations: [], rateUnit: 'hour' };

function formatTimeRange([low, high]: readonly [number, number | null]): string {
  const from = formatMeasuredSeconds(low);
  const to = formatMeasuredSeconds(high);
  if (from === to) return from;
  return high === null ? `${from} or longer` : `${from.replace(' s', '')} to ${to}`;
}

/** Builds the sentences that describe the result of a heartbeat-interval sweep. */

import type { Finding, IntervalSweepStep } from '../../harness/base/result/findings.ts';
import type { Result } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { hasAbsentFault } from '../../harness/judge/scoring/conclusions/absent-faults.ts';
import { isTooBriefToRank } from '../../harness/judge/scoring/conclusions/decision.ts';
import { decideInterval } from '../../harness/judge/scoring/conclusions/frontier.ts';
import type { LongerSimulation } from '../../harness/judge/scoring/length/longer-simulation.ts';
import { priceConfiguration, type TrafficPrice } from '../../harness/judge/scoring/overhead/price.ts';
import { groupScenarios, type ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import {
  formatByteRate,
  formatFalsePositiveBudget,
  formatFalsePositiveRate,
  formatHeartbeatInterval,
  formatObservedLinkTime,
  formatRateConfidenceInterval,
} from '../wording/quantities.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { nameTimedFailure } from '../wording/timed-failure.ts';
import { describePriceBases, formatPriceCell } from '../wording/traffic-price.ts';
import { buildShortWinnerStatement, describeAdvantage, describeBudgetBreach } from './advantage.ts';
import { FALSE_POSITIVE_THRESHOLDS_PHRASE, formatAllCrashesPhrase, formatWinnerNames } from './best.ts';
import {
  adviseLongerSimulation,
  explainWhyNoRunDecides,
  type LongerRunAdvice,
  planSimulationOfLabels,
} from './longer-simulation.ts';
import { ABSENT_FAULT_PHRASE, formatTooBriefToRank, formatTried } from './ranking.ts';
import { findConfigurationName } from './ruled-out.ts';
import {
  addToLead,
  type FindingStatement,
  type ResultWithFindings,
  type ShortStatement,
} from './statement.ts';

export type IntervalSweepFinding = Extract<Finding, { readonly kind: 'interval frontier' }>;

interface Context {
  readonly finding: IntervalSweepFinding;
  /** The scenarios that ran at each heartbeat interval, in the order of `finding.steps`. */
  readonly groups: readonly ScenarioGroup[];
}

export function describeIntervalSweep(
  finding: IntervalSweepFinding,
  run: ResultWithFindings,
): Omit<FindingStatement, 'kind'> {
  const context = createContext(finding, run);
  const featured = findHeadlineStep(finding);
  const next = suggestLongerRun(context, run);
  const otherIntervals = describeOtherIntervals(featured, context);
  const evidence = [explainChoice(featured, context), describeEvidence(featured, context), otherIntervals];
  const caveats = [describeTrafficLimit(context), ...describeUndecidableIntervals(context), next?.text];
  const brief = formatBriefAnswer(featured, context, run);
  return {
    text: formatHeadline(featured, context, run),
    ...(brief && { brief: brief.headline }),
    short: addToLead(shortenHeadline(featured, context, run), caveats),
    more: [...evidence, ...caveats].filter(Boolean).join(' '),
    caveats: [brief?.lead, otherIntervals && pointToOtherIntervals(featured, context), ...caveats]
      .filter(Boolean)
      .join(' '),
    ...(next?.command !== undefined && { command: next.command }),
  };
}

/** Keeps a brief answer from seeming to recommend its interval, or to say that no interval has a winner. */
function pointToOtherIntervals(featured: IntervalSweepStep, context: Context): string | undefined {
  const { finding, groups } = context;
  const fastest = finding.steps.find(
    ({ verdict, best }) => verdict === 'within budget' && !best!.isDominated && !best!.exceededLimits?.length,
  );
  if (featured.verdict !== 'within budget' && fastest)
    return `With a heartbeat every ${formatHeartbeatInterval(fastest.interval)}, ${findStepWinnerName(fastest, groups)} is the fastest ${describeCriterion(context)}.`;
  if (finding.recommendedInterval !== undefined || featured === finding.steps[0]) return undefined;
  return 'The first table shows what other intervals gain and cost.';
}

function createContext(finding: IntervalSweepFinding, run: ResultWithFindings): Context {
  const allGroups = groupScenarios(run.scenarios);
  const groups = finding.steps.map((step) => allGroups.find(({ title }) => title === step.group)!);
  return { finding, groups };
}

/**
 * Removes the findings about single intervals that the finding of an interval sweep already summarises. A
 * finding of slow detection after an outage is kept only for the interval that the headline names.
 */
export function omitPerIntervalFindings({
  findings,
  scenarios,
}: Pick<Result, 'findings' | 'scenarios'>): readonly Finding[] {
  const frontiers = findings.filter((finding) => finding.kind === 'interval frontier');
  if (frontiers.length === 0) return findings;
  const swept = frontiers.flatMap(({ steps }) => steps.map(({ group }) => group));
  const featured = frontiers.map((frontier) => findHeadlineStep(frontier).group);
  const atOtherIntervals = groupScenarios(scenarios)
    .filter(({ title }) => swept.includes(title!) && !featured.includes(title!))
    .flatMap((group) => group.scenarios.map(({ title }) => title));
  return findings.filter((finding) => {
    if (finding.kind === 'slow after an outage') return !atOtherIntervals.includes(finding.scenario);
    if (finding.kind === 'repeated live' || finding.kind === 'interval frontier') return true;
    return !('group' in finding && swept.includes(finding.group!));
  });
}

/** Returns the price of the best configuration's traffic at one interval of a sweep. */
export function priceStep(
  { best, group }: IntervalSweepStep,
  groups: readonly ScenarioGroup[],
): TrafficPrice | undefined {
  const { configurations = [] } = groups.find(({ title }) => title === group) ?? {};
  const configuration = configurations.find(({ label }) => label === best?.candidate);
  return configuration && priceConfiguration(configuration);
}

/** Returns the sweep's results at the heartbeat interval that the headline names. */
export function findHeadlineStep({ steps, mainInterval }: IntervalSweepFinding): IntervalSweepStep {
  return steps.find(({ interval }) => interval === mainInterval)!;
}

/**
 * Returns the short name of the best configuration at one heartbeat interval of a sweep. Short names depend
 * on which other configurations ran at that interval.
 */
export function findStepWinnerName(
  { best, group }: IntervalSweepStep,
  groups: readonly ScenarioGroup[],
): string {
  const { configurations = [] } = groups.find(({ title }) => title === group) ?? {};
  return configurations.find(({ label }) => label === best?.candidate)?.name ?? best?.candidate ?? '–';
}

/**
 * Names the false-positive limit that a sweep's configurations had to meet: `the thresholds` or `the budget`.
 */
export function describeFalsePositiveLimit({ byThresholds }: IntervalSweepFinding): string {
  return byThresholds ? 'the thresholds' : 'the budget';
}

function describeCriterion(context: Context): string {
  return `${context.finding.byThresholds ? 'that meets' : 'with at most'} ${nameLimit(context)}`;
}

function nameLimit({ finding, groups }: Context): string {
  return finding.byThresholds
    ? FALSE_POSITIVE_THRESHOLDS_PHRASE
    : formatFalsePositiveBudget(finding.budget, groups[0]!.rateUnit);
}

function explainChoice(step: IntervalSweepStep, context: Context): string {
  const { finding, groups } = context;
  const group = groups[finding.steps.indexOf(step)]!;
  if (step.verdict !== 'within budget' || isTooBriefToRank(group) || listWinners(step, context).length > 1)
    return '';
  return `Among ${formatTried(group)}, ${findStepWinnerName(step, groups)} is the fastest ${describeCriterion(context)}.`;
}

function formatHeadline(step: IntervalSweepStep, context: Context, run: ResultWithFindings): string {
  const { finding, groups } = context;
  const { group, budget, recommendedInterval } = finding;
  const where = group === undefined ? '' : ` in ${group}`;
  const heartbeat = `with a heartbeat every ${formatHeartbeatInterval(step.interval)}`;
  const criterion = describeCriterion(context);
  const origin = groups[0]!.cluster;
  const name = findStepWinnerName(step, groups);
  const stepGroup = groups[finding.steps.indexOf(step)]!;
  if (step.verdict === 'within budget' && isTooBriefToRank(stepGroup))
    return `${formatTooBriefToRank(stepGroup, where)} So far, ${heartbeat}, ${name} is the fastest ${criterion} (${origin}).`;
  switch (step.verdict) {
    case 'within budget': {
      const best = nameLead(planStep(step, context));
      const limit = recommendedInterval === undefined ? '' : ' under the traffic limit,';
      const winners = listWinners(step, context);
      const names = formatWinnerNames(winners.map((label) => findConfigurationName(stepGroup, label)));
      const sentences = [
        `${best}${where}${limit} ${heartbeat}: ${names} (${origin}).`,
        describeAdvantage(winners, stepGroup),
        describeBudgetBreach(winners, stepGroup, run.scenarios),
      ];
      return sentences.filter(Boolean).join(' ');
    }
    case 'undecided':
      if (step.missing)
        return `No configuration can be chosen${where} ${heartbeat}: there are no valid results for ${formatAbbreviatedList(step.missing)}.`;
      return `This run is too short to find a configuration ${criterion}${hasInconclusiveCheck(step, groups) ? ', and that passes its checks' : ''}${where} (heartbeat every ${formatHeartbeatInterval(step.interval)}).`;
    case 'over budget':
      return `No configuration meets the budget of ${formatFalsePositiveBudget(budget, groups[0]!.rateUnit)}${where} ${heartbeat} (${origin}).`;
    case 'none eligible':
      return `No configuration can be chosen${where} ${heartbeat}: ${hasAbsentFault(stepGroup.scenarios) ? ABSENT_FAULT_PHRASE : 'each one missed crashes or was ruled out'}.`;
  }
}

/** Names the budget in place of the conditions, which a screen has stated. Undefined without a winner. */
function formatBriefAnswer(
  step: IntervalSweepStep,
  context: Context,
  run: ResultWithFindings,
): ShortStatement | undefined {
  const { finding, groups } = context;
  const stepGroup = groups[finding.steps.indexOf(step)]!;
  if (step.verdict !== 'within budget' || isTooBriefToRank(stepGroup)) return undefined;
  const where = finding.group === undefined ? '' : ` in ${finding.group}`;
  const traffic = finding.recommendedInterval === undefined ? '' : ' and the traffic limit';
  const winners = listWinners(step, context);
  const names = formatWinnerNames(winners.map((label) => findConfigurationName(stepGroup, label)));
  const interval = formatHeartbeatInterval(step.interval);
  const lead = [
    describeAdvantage(winners, stepGroup, 'brief'),
    describeBudgetBreach(winners, stepGroup, run.scenarios),
  ];
  return {
    headline: `${nameLead(planStep(step, context))}${where} within ${nameLimit(context)}${traffic}: ${names}, with a heartbeat every ${interval}.`,
    lead: lead.filter(Boolean).join(' '),
  };
}

function shortenHeadline(
  step: IntervalSweepStep,
  context: Context,
  run: ResultWithFindings,
): ShortStatement | undefined {
  const { finding, groups } = context;
  const stepGroup = groups[finding.steps.indexOf(step)]!;
  if (step.verdict !== 'within budget' || isTooBriefToRank(stepGroup)) return undefined;
  const where = finding.group === undefined ? '' : ` in ${finding.group}`;
  const limit = finding.recommendedInterval === undefined ? '' : ' under the traffic limit,';
  const title = `${nameLead(planStep(step, context))}${where}${limit} at ${formatHeartbeatInterval(step.interval)}`;
  const winners = listWinners(step, context);
  return buildShortWinnerStatement(
    title,
    winners,
    stepGroup,
    describeBudgetBreach(winners, stepGroup, run.scenarios),
  );
}

function nameLead({ kind }: LongerSimulation): string {
  if (kind === 'settled') return 'Best';
  return kind === 'decisive' ? 'Best so far' : 'Fastest proven';
}

/** Returns the labels of the best configurations at a heartbeat interval that is within the budget. */
function listWinners(step: IntervalSweepStep, { finding, groups }: Context): string[] {
  const { winners } = decideInterval(groups[finding.steps.indexOf(step)]!);
  return winners.length > 1 ? winners.map(({ label }) => label) : [step.best!.candidate];
}

/**
 * Whether the best configuration at one heartbeat interval has an inconclusive check. Such an interval has no
 * winner yet, even if the false-positive rate is low enough.
 */
export function hasInconclusiveCheck(
  { best, group }: IntervalSweepStep,
  groups: readonly ScenarioGroup[],
): boolean {
  const { scenarios = [] } = groups.find(({ title }) => title === group) ?? {};
  return scenarios.some(({ checks }) =>
    checks.some(({ row, verdict }) => row === best?.candidate && verdict === 'inconclusive'),
  );
}

function describeEvidence(step: IntervalSweepStep, context: Context): string {
  const { finding, groups } = context;
  const { best, verdict } = step;
  if (!best) return '';
  const name = findStepWinnerName(step, groups);
  const exposure = formatObservedLinkTime(best.observedTime, groups[0]!.rateUnit);
  if (verdict === 'over budget') {
    const { rateUnit } = groups[0]!;
    const interval = best.perHour.isCalculated
      ? ''
      : ` (95% CI ${formatRateConfidenceInterval(best.perHour, rateUnit) || 'unknown'})`;
    return `The closest is ${name}, with ${formatFalsePositiveRate(best.perHour, rateUnit)} false positives per ${formatRateUnitName(rateUnit)}${interval}.`;
  }
  if (verdict === 'undecided')
    return `The fastest so far is ${name}, with ${best.falsePositives === 0 ? 'no false positives' : pluralize(best.falsePositives, 'false positive')} in ${exposure}.`;
  const tail = finding.statistic === 'p99' ? `, p99 ${formatMeasuredSeconds(best.p99)}` : '';
  const price = priceStep(step, groups);
  const cost = price
    ? `, using ${formatByteRate(price.bytesPerSecond)} per ${best.traffic!.per} ${describePriceBases([price])}`
    : '';
  const subject = listWinners(step, context).length > 1 ? name : 'It';
  return `${subject} detected ${formatAllCrashesPhrase(best.crashes, nameTimedFailure(groups[0]!))} (p50 ${formatMeasuredSeconds(best.p50)}${tail})${cost}.`;
}

/**
 * Describes the shortest and the longest heartbeat interval that meet the false-positive budget, to show how
 * detection time trades against traffic.
 */
function describeOtherIntervals(featured: IntervalSweepStep, { finding, groups }: Context): string {
  const { steps, statistic } = finding;
  // The sentence about a winner has already named the transport.
  const namedBases =
    featured.verdict === 'within budget' ? describePriceBases([priceStep(featured, groups)]) : '';
  const withinBudget = steps.filter(({ verdict, best }) => verdict === 'within budget' && !best!.isDominated);
  const ends = [...new Set([withinBudget[0], withinBudget.at(-1)])].filter(
    (step) => step && step !== featured,
  );
  const clauses = ends.map((step) => {
    const time = step!.best![statistic];
    const price = priceStep(step!, groups);
    const cost = price ? ` and uses ${formatPriceCell(price, namedBases)}` : '';
    return `a ${formatHeartbeatInterval(step!.interval)} interval gives a ${statistic} of ${formatMeasuredSeconds(time)}${cost}`;
  });
  const limit = finding.byThresholds
    ? 'the same thresholds'
    : `at most ${formatFalsePositiveBudget(finding.budget, groups[0]!.rateUnit)}`;
  const sentences = clauses.length > 0 ? [`With ${limit}, ${clauses.join(', while ')}.`] : [];
  const longer = withinBudget.find(({ interval }) => interval > featured.interval);
  if (featured.best?.isDominated && longer)
    sentences.push('A longer interval is therefore just as fast, with less traffic.');
  return sentences.join(' ');
}

function describeTrafficLimit({ finding }: Context): string {
  const { steps, recommendedInterval } = finding;
  const limited = steps.filter(({ best }) => (best?.exceededLimits?.length ?? 0) > 0);
  if (limited.length === 0) return '';
  const conditions = formatList([...new Set(limited.flatMap(({ best }) => best!.exceededLimits!))]);
  const intervals = formatList(limited.map(({ interval }) => formatHeartbeatInterval(interval)));
  const excluded = `${conditions} per node excludes ${intervals}.`;
  const isOpen = steps.some((step) => step.verdict === 'undecided' && !limited.includes(step));
  return recommendedInterval === undefined && !isOpen
    ? `No interval meets both the budget and the traffic limit: ${excluded}`
    : `The limit ${excluded}`;
}

/** Plans the simulation that would settle the choice at one heartbeat interval. */
function planStep(step: IntervalSweepStep, { finding, groups }: Context): LongerSimulation {
  const { best, verdict, observe = 0 } = step;
  if (!best || (verdict === 'over budget' && observe === 0)) return { kind: 'settled' };
  const group = groups[finding.steps.indexOf(step)]!;
  return planSimulationOfLabels(group, [best.candidate, ...best.rivals], observe);
}

/** Says once for each reason at which intervals no longer run would decide. */
function describeUndecidableIntervals(context: Context): string[] {
  const planned = context.finding.steps.map((step) => ({ step, plan: planStep(step, context) }));
  const configurations = planned.flatMap(({ step, plan }) => {
    if (plan.kind !== 'too close to the budget') return [];
    const interval = formatHeartbeatInterval(step.interval);
    return plan.configurations.map((other) => ({ ...other, name: `${other.name} at ${interval}` }));
  });
  return [...Map.groupBy(planned, ({ plan }) => plan.kind)].flatMap(([, entries]) => {
    const { plan } = entries[0]!;
    const { kind } = plan;
    if (kind === 'decisive' || kind === 'settled') return [];
    if (kind === 'too close to the budget') return explainWhyNoRunDecides({ kind, configurations });
    const intervals = formatStepIntervals(entries.map(({ step }) => step));
    return `The choice stays open at ${intervals}. ${explainWhyNoRunDecides(plan)}`;
  });
}

function suggestLongerRun(context: Context, run: ResultWithFindings): LongerRunAdvice | undefined {
  const open = context.finding.steps.flatMap((step) => {
    const plan = planStep(step, context);
    return plan.kind === 'decisive' ? [{ step, observe: plan.observe }] : [];
  });
  if (open.length === 0) return undefined;
  const problem = `The choice may still change at ${formatStepIntervals(open.map(({ step }) => step))}.`;
  if (run.shard) return { text: `${problem} Merge all shards first with flatline merge.` };
  const scenarios = context.groups.flatMap((group) => group.scenarios);
  const everyLabel = scenarios[0]!.rows.map(({ label }) => label);
  const observe = findMax(open.map((entry) => entry.observe));
  const advice = adviseLongerSimulation({ kind: 'decisive', observe }, scenarios, everyLabel, run);
  return { ...advice, text: `${problem} ${advice.text}` };
}

function formatStepIntervals(steps: readonly IntervalSweepStep[]): string {
  return formatAbbreviatedList(steps.map(({ interval }) => formatHeartbeatInterval(interval)));
}

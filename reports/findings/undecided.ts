/** Describes a run that is too short to choose the best configuration. */

import type { Finding } from '../../harness/base/result/findings.ts';
import { formatDuration, formatDurationCoarse } from '../../harness/base/util/format-time.ts';
import { roundUpDuration } from '../../harness/base/util/units.ts';
import { meetsBudget } from '../../harness/judge/scoring/conclusions/choice.ts';
import { MAX_SUGGESTED_RUN_MS } from '../../harness/judge/scoring/length/scored.ts';
import { resolveFalsePositiveBudget } from '../../harness/judge/scoring/totals/budget.ts';
import {
  type ConfigurationSummary,
  groupScenarios,
  type ScenarioGroup,
} from '../../harness/judge/scoring/totals/summary.ts';
import { describeUndecidedSystems } from '../programs/undecided-systems.ts';
import { formatFalsePositiveBudget } from '../wording/quantities.ts';
import { formatAbbreviatedList, MAX_LISTED_NAMES } from '../wording/text.ts';
import { nameTimedFailure } from '../wording/timed-failure.ts';
import { describeBudgetBreach } from './advantage.ts';
import { formatSingleTraceHint } from './longer-run.ts';
import { adviseLongerSimulation, planSimulationOfLabels } from './longer-simulation.ts';
import { describeRuledOut } from './ruled-out.ts';
import type { FindingStatement, ResultWithFindings } from './statement.ts';
import { formatWhere } from './statement.ts';

export type UndecidedFinding = Extract<Finding, { readonly kind: 'too short to choose' }>;

/**
 * Describes what a run that is too short has shown so far, and the longer run that would decide the winner.
 */
export function describeUndecidedRun(
  finding: UndecidedFinding,
  result: ResultWithFindings,
  nameOf: (label: string) => string,
): Omit<FindingStatement, 'kind'> {
  const { group: title, candidates } = finding;
  const { observe, next = 'simulate' } = finding;
  const group = groupScenarios(result.scenarios).find((other) => other.title === title);
  if (!group) return { text: `No winner yet in ${title}: the run is too short.` };
  const { scenarios, configurations } = group;
  const remaining = configurations.filter(({ label }) => candidates.includes(label));
  const where = formatWhere(group);
  const state = describeState(finding, remaining, group, nameOf);
  const breach = describeBudgetBreach(candidates, group, result.scenarios);
  const proven = remaining.filter(meetsBudget).sort((a, b) => a.mean! - b.mean!)[0];
  const fastestProven = proven && `The fastest proven so far is ${proven.name}.`;
  const text = [`No winner yet${where}: ${state}.`, fastestProven, breach].filter(Boolean).join(' ');
  if (group.cluster === 'real' && observe > 0) return describeUndecidedSystems(finding, group, text);
  if (observe === 0 && planSimulationOfLabels(group, candidates, 0).kind === 'settled') return { text };
  const budget = formatFalsePositiveBudget(resolveFalsePositiveBudget(group), group.rateUnit);
  const tooShort = `The run is too short to tell which configuration detects ${nameTimedFailure(group).many} fastest with at most ${budget}.`;
  const brief = [`No winner yet${where} within ${budget}: ${state}.`, fastestProven, breach]
    .filter(Boolean)
    .join(' ');
  const withAdvice = (advice: string): Omit<FindingStatement, 'kind'> => ({
    text,
    brief,
    more: `${tooShort} ${advice}`,
    caveats: advice,
  });
  if (next === 'simulate') {
    const plan = planSimulationOfLabels(group, candidates, observe);
    const { text: advice, command } = adviseLongerSimulation(plan, scenarios, candidates, result);
    const lead = [`${state}.`, fastestProven, breach, advice].filter(Boolean).join(' ');
    const short = { headline: `No winner yet${where}: the run is too short`, lead };
    return { ...withAdvice(advice), short, ...(command !== undefined && { command }) };
  }
  if (next !== 'merge' && observe === 0) return { text, more: tooShort };
  // The stored length is cut off at the longest suggested run.
  if (next !== 'merge' && observe >= MAX_SUGGESTED_RUN_MS)
    return withAdvice(`Even ${formatDurationCoarse(observe)} may not decide it.`);
  const what = {
    observe: `${formatDuration(roundUpDuration(observe))} of real time`,
    record: `${formatDurationCoarse(observe)} of heartbeats${formatSingleTraceHint(next, scenarios)}`,
    merge: 'Merging all shards with flatline merge',
  };
  return withAdvice(`${what[next]} would decide it.`);
}

function describeState(
  { open, settings, candidates, ruledOut = [], observe }: UndecidedFinding,
  remaining: readonly ConfigurationSummary[],
  group: ScenarioGroup,
  nameOf: (label: string) => string,
): string {
  if (remaining.length === 0) return `${open} of ${settings} configurations could be the best`;
  const names = candidates.map(nameOf);
  if (observe === 0) return `${names[0]} could be the best`;
  if (ruledOut.length > 0)
    return `${formatAbbreviatedList(names)} could still be the best; ${describeRuledOut(ruledOut, remaining, group, nameOf)}`;
  const isMany = remaining.length > MAX_LISTED_NAMES;
  if (remaining.some(({ falsePositives }) => falsePositives > 0))
    return `${isMany ? `any of ${remaining.length} configurations` : formatAbbreviatedList(names, 'or')} could be the best`;
  const who = isMany ? `all ${remaining.length} configurations` : formatAbbreviatedList(names);
  const detectedAll = remaining.every(({ crashes, unnoticed }) => crashes > 0 && unnoticed === 0);
  return `${who} ${detectedAll ? `detected every ${nameTimedFailure(group).one}, with no` : 'had no'} false positives`;
}

/**
 * States the conditions under which a calculated false-positive rate meets its limit, and warns if a little
 * more loss would break it.
 */

import type { Ms } from '../../harness/base/model/cluster.ts';
import type { CalculatedPass } from '../../harness/base/result/calculation.ts';
import { countUntimedCrashes } from '../../harness/base/result/row.ts';
import { formatDurationAsFlag, formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatCalculatedRate, formatRateUnitName } from '../../harness/base/util/rate.ts';
import {
  describeMaxLoss,
  describePassConditions,
  formatMaxLoss,
} from '../../harness/judge/scoring/calculation/verdicts.ts';
import { exceedsBudget, TIE_RATIO } from '../../harness/judge/scoring/conclusions/choice.ts';
import { decide } from '../../harness/judge/scoring/conclusions/decision.ts';
import { formatLinkCount } from '../../harness/judge/scoring/totals/prose.ts';
import {
  type ConfigurationSummary,
  getRowChecks,
  type ScenarioGroup,
} from '../../harness/judge/scoring/totals/summary.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { addToLead, type FindingStatement } from './statement.ts';

/** A configuration that meets a limit by calculation, in the scenario where it has the least reserve. */
interface PassingConfiguration {
  readonly configuration: ConfigurationSummary;
  readonly pass: CalculatedPass;
  readonly toleratedOutage: Ms;
}

/** Returns the limit that a configuration meets by calculation with the least reserve, if it meets any. */
export function findPassWithLeastReserve(
  configuration: ConfigurationSummary,
): PassingConfiguration | undefined {
  const passes = configuration.rows.flatMap(({ row: { calculated } }) =>
    calculated?.kind === 'consistent'
      ? calculated.passes.map((pass) => ({
          configuration,
          pass,
          toleratedOutage: calculated.toleratedOutage,
        }))
      : [],
  );
  const rank = ({ pass }: PassingConfiguration): number => (pass.reserve === 'thin' ? 0 : 1);
  return passes.sort((a, b) => rank(a) - rank(b) || a.pass.maxLoss - b.pass.maxLoss)[0];
}

/** Lists the configurations that meet a limit by calculation: the usable ones first, each part fastest first. */
function listPasses({ configurations }: ScenarioGroup): PassingConfiguration[] {
  return configurations
    .toSorted((a, b) => Number(isUsable(b)) - Number(isUsable(a)) || (a.mean ?? 0) - (b.mean ?? 0))
    .flatMap((configuration) => findPassWithLeastReserve(configuration) ?? []);
}

function isUsable(configuration: ConfigurationSummary): boolean {
  return !configuration.flaw && !exceedsBudget(configuration) && countUntimedCrashes(configuration) === 0;
}

/** Adds to a statement the loss and the outage up to which the best calculated configuration meets its limit. */
export function addCalculatedPassConditions(
  statement: FindingStatement,
  group: ScenarioGroup | undefined,
): FindingStatement {
  const conditions = group && describeCalculatedAnswer(group);
  if (conditions === undefined) return statement;
  const { more = '', caveats = more } = statement;
  return {
    ...statement,
    short: addToLead(statement.short, [conditions]),
    more: `${conditions} ${more}`.trim(),
    caveats,
  };
}

function describeCalculatedAnswer(group: ScenarioGroup): string | undefined {
  const [leading] = listPasses(group);
  if (!leading) return undefined;
  const { configuration, pass, toleratedOutage } = leading;
  const where = describePassingScenarios(configuration);
  const claim =
    configuration.perHour.isCalculated && where === ''
      ? `has ${formatCalculatedFalsePositives(configuration)}`
      : `meets a limit on its rate${where}`;
  const whichLimit = exceedsBudget(configuration) ? ' That meets its threshold, but not the budget.' : '';
  return `By calculation, ${configuration.name} ${claim}, if these are the only faults.${where === '' ? whichLimit : ''} ${describePassConditions(pass, toleratedOutage)}.`;
}

/** Returns an empty string if a configuration passes by calculation in all its scenarios. */
function describePassingScenarios({ rows }: ConfigurationSummary): string {
  const passing = rows.filter(
    ({ row: { calculated } }) => calculated?.kind === 'consistent' && calculated.passes.length > 0,
  );
  return passing.length < rows.length
    ? ` only in ${formatAbbreviatedList(passing.map(({ scenario }) => scenario.name))}`
    : '';
}

/** States in one line under which conditions the best calculated configuration meets its limit. */
export function summarizeCalculatedPass(group: ScenarioGroup): string[] {
  const [leading] = listPasses(group);
  if (!leading) return [];
  const { configuration, pass, toleratedOutage } = leading;
  const where = describePassingScenarios(configuration);
  const outage = toleratedOutage > 0 ? `outages of ${formatMeasuredSeconds(toleratedOutage)}` : 'no outage';
  const overBudget = where === '' && exceedsBudget(configuration) ? ' It exceeds the budget.' : '';
  return [
    `By calculation, ${configuration.name} holds${where} up to ${formatMaxLoss(pass.maxLoss)} loss and ${outage}, with no other faults.${overBudget}`,
  ];
}

/** Formats a calculated rate, as in `0.9 false positives per cluster-day`. */
export function formatCalculatedFalsePositives({ perHour, rateUnit }: ConfigurationSummary): string {
  return `${formatCalculatedRate(perHour, rateUnit)} false positives per ${formatRateUnitName(rateUnit)}`;
}

/** Returns the warnings about clusters of mixed sizes, and about a calculated winner with little reserve. */
export function listFleetWarnings(group: ScenarioGroup): string[] {
  return [...warnOfMixedSizes(group), ...warnOfThinReserve(group)];
}

function warnOfMixedSizes({ scenarios }: ScenarioGroup): string[] {
  const sizes = new Set(scenarios.flatMap(({ clusterLinks }) => clusterLinks ?? []));
  if (sizes.size < 2) return [];
  return [
    `the ranking scales every scenario to the largest cluster (${formatLinkCount(Math.max(...sizes))}); run each size on its own to rank it.`,
  ];
}

/** Warns if the best calculated configuration only just meets its limit, and names safer settings. */
function warnOfThinReserve(group: ScenarioGroup): string[] {
  const [leading, ...slower] = listPasses(group).filter(({ configuration }) => isUsable(configuration));
  if (leading?.pass.reserve !== 'thin') return [];
  const winners = decide(group).winners;
  if (winners.length > 0 && !winners.includes(leading.configuration)) return [];
  const { safer } = leading.pass;
  const listed = slower.find(({ pass }) => pass.reserve === 'ample');
  const listedTimeout = listed ? Number(listed.configuration.rows[0]!.row.params['timeout']) : Infinity;
  const options: string[] = [];
  if (safer && TIE_RATIO * safer.timeout < listedTimeout)
    options.push(describeOption(`a timeout of ${formatDurationAsFlag(safer.timeout)}`, safer.maxLoss));
  if (listed) options.push(describeOption(listed.configuration.name, listed.pass.maxLoss));
  const where = group.title === undefined ? '' : ` (${group.title})`;
  const advice =
    options.length > 0
      ? `the next setting is ${options.join(', and then ')}`
      : 'the calculation reaches no timeout that has more';
  const caveat =
    options.length > 0 && hasDetectionThreshold(leading.configuration)
      ? ' If that is too slow for your threshold on detection, shorten the interval instead.'
      : '';
  return [`${leading.configuration.name} has almost no reserve${where}; ${advice}.${caveat}`];
}

function hasDetectionThreshold({ rows }: ConfigurationSummary): boolean {
  return rows.flatMap(getRowChecks).some(({ metric }) => metric === 'detection_time');
}

function describeOption(name: string, maxLoss: number): string {
  return `${name} (${describeMaxLoss(maxLoss)})`;
}

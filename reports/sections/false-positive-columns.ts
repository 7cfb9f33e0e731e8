/** The columns of the ranked table that say how often a configuration is wrong. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import { sum, sumBy } from '../../harness/base/stats/arrays.ts';
import { formatDurationCoarse } from '../../harness/base/util/format-time.ts';
import { formatCalculatedRate, formatRateUnitName, getRatePeriod } from '../../harness/base/util/rate.ts';
import { meetsBudget } from '../../harness/judge/scoring/conclusions/choice.ts';
import { getTotalScoredTime } from '../../harness/judge/scoring/length/scored.ts';
import { resolveFalsePositiveBudget } from '../../harness/judge/scoring/totals/budget.ts';
import { formatLinkCount } from '../../harness/judge/scoring/totals/prose.ts';
import type {
  ConfigurationSummary,
  RowInScenario,
  ScenarioGroup,
} from '../../harness/judge/scoring/totals/summary.ts';
import { selectComparedRows } from '../../harness/judge/scoring/totals/summary.ts';
import {
  hasRateDisagreement,
  type LiveRepeatConfiguration,
  predictLiveFalsePositives,
} from '../findings/repeated.ts';
import {
  type ColumnDefinition,
  defineNumberColumn,
  markColumnSecondary,
  type ReportLength,
  type TableCell,
} from '../model.ts';
import { countScenarioLinks } from '../wording/heartbeat-setup.ts';
import {
  formatFalsePositiveRate,
  formatRateValue,
  formatRateWithConfidenceInterval,
  formatRoundedNumber,
} from '../wording/quantities.ts';
import {
  defineCalculatedColumns,
  formatCountWithExpected,
  formatExpectedCount,
} from './calculated-columns.ts';
import { provesFittedBudget } from './fit.ts';

type Column = ColumnDefinition<ConfigurationSummary>;

const BUDGET_MARKS = { over: '!', 'not proven': '?' } as const;

export function defineFalsePositiveColumns(
  group: ScenarioGroup,
  findings: readonly Finding[],
  length: ReportLength,
): Column[] {
  const { rateUnit } = group;
  const [links, ...otherSizes] = new Set(
    group.configurations.flatMap(({ rows }) => rows.map(({ scenario }) => countScenarioLinks(scenario))),
  );
  const size = links && otherSizes.length === 0 ? ` (${formatLinkCount(links).replace(' ', '\u00a0')})` : '';
  const isPerLink = typeof rateUnit === 'string';
  const hasCounted = group.configurations.some(({ perHour }) => !perHour.isCalculated);
  const hasExpected = group.configurations.some(formatExpectedCount);
  const hasCalculated = group.configurations.some(({ perHour }) => perHour.isCalculated);
  const subject = isPerLink
    ? 'of one node monitoring another'
    : `on all ${formatLinkCount(rateUnit.links)} together`;
  const count = defineNumberColumn(
    hasExpected ? 'count (expected)' : 'count',
    formatCountWithExpected,
    'The false positives of the whole run.',
  );
  return [
    defineNumberColumn(
      `false positives per ${formatRateUnitName(rateUnit)}${hasCounted ? ' (95%\u00a0CI)' : ''}`,
      buildRateCell,
      `Suspicions of a live peer per ${getRatePeriod(rateUnit)} ${subject}. If there were none, this is the 95% upper bound.`,
    ),
    // Keep the count in the main table if any rate is calculated, so that the reader can compare the two.
    hasExpected || hasCalculated
      ? { ...count, minor: length === 'brief' }
      : markColumnSecondary({
          ...count,
          minor: length === 'brief' || group.scenarios.some(({ fit }) => fit),
        }),
    ...[
      defineNumberColumn(
        `in this cluster${size}`,
        (configuration: ConfigurationSummary) => (isPerLink ? formatClusterFrequency(configuration) : '–'),
        'How often any node of the scenario suspects a live peer. A pause or stall counts once, however many links it hits.',
      ),
      ...defineLiveColumns(group, findings),
    ].map(markColumnSecondary),
    ...defineCalculatedColumns(length),
  ];
}

export function buildRateCell(configuration: ConfigurationSummary): TableCell {
  const { perHour, rateUnit, rows } = configuration;
  const isMixed = !perHour.isCalculated && rows.some(({ row }) => row.figures.perHour.isCalculated);
  const text = isMixed
    ? `${formatCalculatedRate(perHour, rateUnit)} (partly calculated)`
    : formatRateWithConfidenceInterval(perHour, rateUnit);
  const problem = findBudgetProblem(configuration);
  if (problem === undefined) return { text };
  return { text, mark: BUDGET_MARKS[problem], verdict: problem === 'over' ? 'fail' : undefined };
}

/**
 * Returns how to mark a rate. Only a fit promises to meet the budget, so only its rates can be `not proven`.
 */
function findBudgetProblem(configuration: ConfigurationSummary): keyof typeof BUDGET_MARKS | undefined {
  if (!configuration.rows[0]!.scenario.fit) return meetsBudget(configuration) === false ? 'over' : undefined;
  const isMet = provesFittedBudget(configuration);
  if (isMet === undefined) return 'not proven';
  return isMet ? undefined : 'over';
}

export function buildBudgetFootnotes(shown: readonly ConfigurationSummary[], group: ScenarioGroup): string[] {
  const problems = new Set(shown.map(findBudgetProblem));
  const rate = formatRateValue(resolveFalsePositiveBudget(group), group.rateUnit);
  const budget = `budget of ${rate} per ${formatRateUnitName(group.rateUnit)}`;
  const where = group.scenarios.length > 1 ? ', overall or in one scenario' : '';
  return [
    ...(problems.has('over') ? [`${BUDGET_MARKS.over} Over the ${budget}${where}.`] : []),
    ...(problems.has('not proven') ? [`${BUDGET_MARKS['not proven']} The ${budget} is not proven.`] : []),
    ...describeClusterSize(group),
  ];
}

/** Says why rows without a false positive have different bounds: protocols, for example, watch more or fewer links. */
export function explainUnequalBounds(shown: readonly ConfigurationSummary[]): string[] {
  const quiet = shown.filter(({ perHour }) => perHour.value === 0 && !perHour.isCalculated);
  const bounds = new Set(quiet.map(({ perHour, rateUnit }) => formatFalsePositiveRate(perHour, rateUnit)));
  const times = new Set(quiet.map(({ observedTime }) => observedTime));
  if (bounds.size < 2 || times.size < 2) return [];
  return ['Without a false positive, a row that watched fewer links or for less time has a higher bound.'];
}

function describeClusterSize({ rateUnit, scenarios }: ScenarioGroup): string[] {
  if (typeof rateUnit === 'string') return [];
  const links = formatLinkCount(rateUnit.links);
  return scenarios.every((scenario) => countScenarioLinks(scenario) === rateUnit.links)
    ? [`The cluster has ${links}.`]
    : [`All scenarios are ranked for the largest cluster, which has ${links}.`];
}

function formatClusterFrequency({ rows }: ConfigurationSummary): string {
  const compared = selectComparedRows(rows);
  const count = sumBy(compared, ({ row: { figures } }) => figures.incidents ?? figures.falsePositives);
  const times = compared.map(measureClusterTime);
  if (!times.every((time) => time !== undefined) || sum(times) === 0) return '–';
  return count === 0
    ? `none in ${formatDurationCoarse(sum(times), Math.floor)}`
    : `one in ${formatDurationCoarse(sum(times) / count)}`;
}

/** Returns for how long the whole cluster was observed, if that is known. A recording has no cluster. */
function measureClusterTime(scored: RowInScenario): Ms | undefined {
  // Sampled senders give no time for the cluster if a pause or stall hits all links at once. Unlike other
  // false positives, such incidents do not grow with the number of senders.
  if (scored.scenario.sample && scored.row.figures.incidents !== undefined) return undefined;
  const links = countScenarioLinks(scored.scenario);
  if (links) return scored.row.figures.observedTime / links;
  const { cluster, state } = scored.scenario;
  if (cluster === 'recorded' || state !== 'complete') return undefined;
  return Math.min(getTotalScoredTime(scored), scored.row.figures.observedTime);
}

function defineLiveColumns({ title }: ScenarioGroup, findings: readonly Finding[]): Column[] {
  return findings.flatMap((finding) => {
    if (finding.kind !== 'repeated live' || finding.group !== title) return [];
    const column = defineNumberColumn<ConfigurationSummary>(
      `${finding.isHarsher ? 'live stress test: count' : 'live count'} (simulated)`,
      ({ label }) => buildLiveCell(finding.settings.find(({ candidate }) => candidate === label)),
      'The false positives of the live run, and how many the simulator predicts for it.',
    );
    return { ...column, minor: true };
  });
}

function buildLiveCell(configuration: LiveRepeatConfiguration | undefined): TableCell {
  if (!configuration) return { text: '–' };
  const predicted = predictLiveFalsePositives(configuration);
  const count = formatRoundedNumber(configuration.live.falsePositives);
  return {
    text: predicted === undefined ? count : `${count} (${formatRoundedNumber(predicted)})`,
    verdict: hasRateDisagreement(configuration) ? 'warning' : undefined,
  };
}

/** Aggregates the backtest outcomes on simulated networks, and renders them as Markdown. */
import { BACKTESTED_SYSTEMS, type RecommendationOutcome, TARGETS_BY_GOAL } from './backtest.ts';
import {
  estimateFractionAcrossNetworks,
  type FractionWithInterval,
  formatFractionWithInterval,
} from './share.ts';

/** The recommendation outcomes, grouped by network. */
type Outcomes = readonly (readonly RecommendationOutcome[])[];

/** Returns the fraction of recommendations with each outcome, such as meeting the targets. */
export function tallyBacktestOutcomes(networks: Outcomes) {
  const computeFraction = (
    isEligible: (outcome: RecommendationOutcome) => boolean,
    predicate: (outcome: RecommendationOutcome) => boolean | undefined,
  ): FractionWithInterval | undefined =>
    estimateFractionAcrossNetworks(
      networks.map((outcomes) => outcomes.filter(isEligible).map((outcome) => predicate(outcome) === true)),
    );
  const isChange = ({ decision }: RecommendationOutcome): boolean => decision === 'change';
  return {
    met: computeFraction(
      ({ met }) => met !== undefined,
      ({ met }) => met,
    ),
    worse: computeFraction(isChange, ({ worse }) => worse),
    more: computeFraction(isChange, ({ more }) => more),
    best: computeFraction(
      ({ best }) => best !== undefined,
      ({ best }) => best,
    ),
    found: computeFraction(
      ({ couldImprove }) => couldImprove,
      ({ improved }) => improved,
    ),
  };
}

interface BacktestResults {
  readonly networks: Outcomes;
  /** Seed of the first simulated network. */
  readonly first: number;
  readonly days: number;
  readonly version: string;
}

/** The kind of network that the page reports first, because recommendations go wrong most easily on it. */
const HARDEST_KIND = 'outages';

export function renderBacktestPage({ networks, first, days, version }: BacktestResults): string {
  const kindOf = ([outcome]: readonly RecommendationOutcome[]): string => outcome!.network;
  const kinds = Map.groupBy(networks, kindOf);
  const hard = kinds.get(HARDEST_KIND) ?? [];
  const byWant = (outcomes: Outcomes): [string, Outcomes][] =>
    Object.keys(TARGETS_BY_GOAL).map((want) => [
      want,
      filterOutcomes(outcomes, (outcome) => outcome.want === want),
    ]);
  const byKind = [[HARDEST_KIND, hard] as const, ...[...kinds].filter(([kind]) => kind !== HARDEST_KIND)];
  const bySystem = BACKTESTED_SYSTEMS.map(
    (system) => [system, filterOutcomes(networks, (outcome) => outcome.system === system)] as const,
  );
  const calmer = filterOutcomes(hard, ({ want }) => want === 'fewer false positives');
  const questions = calmer.flat();
  const unanswered = questions.filter(({ met }) => met === undefined).length;
  const faster = filterOutcomes(networks, ({ want }) => want === 'speed alone');
  return `# Backtest of tune’s recommendations

**We asked \`flatline tune --system\` to meet a false-positive target on simulated networks with outages. Of the configurations that it recommended or kept,
${formatFractionWithInterval(tallyBacktestOutcomes(calmer).met)} met that target over the following ${days / 2} days.** In ${unanswered} of ${questions.length} such cases, tune made no recommendation. When the only target was speed, on any network, it recommended a change in ${faster.flat().filter(({ decision }) => decision === 'change').length} of ${faster.flat().length} cases.
${formatFractionWithInterval(tallyBacktestOutcomes(faster).more)} of these changes added false positives, and ${formatFractionWithInterval(tallyBacktestOutcomes(faster).best)} had close to the fewest false positives that the target allows.

The backtest covers ${networks.length} simulated networks, with the seeds ${first} to ${first + networks.length - 1}. The networks come from ${kinds.size} models that we wrote. flatline ${version} saw the first ${days / 2} days of each network, and its
recommendations were evaluated on the second half. Both halves come from the same model, so the backtest does not show what happens when a network changes.

${renderTable('with outages', byWant(hard))}

${renderTable('by kind of network', byKind)}

${renderTable('on all simulated networks', [...byWant(networks), ...bySystem])}

- **Met the targets later**: the recommended configuration, new or kept, met the targets in the second half. Cases without a recommendation are excluded.
- **Made something worse**: the share of changes that had significantly more false positives than the old configuration (p < 0.01) or slower
  detection, although no target required that trade-off.
- **More false positives**: the share of changes that had at least one more false positive than the old configuration, even if the targets allow it.
- **Clear improvements found**: of the cases in which another configuration was clearly better in both halves, the share in which the recommendation was an improvement.
- **Ranges in parentheses** are 95% confidence intervals. Cases from the same network are correlated, so each network counts as one sample.

The targets were:

- **Faster detection**: p99 detection time under 70% of its current value, with less than 1 false positive per hour.
- **Speed alone**: the same detection time, without a false-positive budget.
- **Fewer false positives**: a third of the current rate, or one per two days if that is higher, with at most four times the current p99 detection time.
`;
}

function filterOutcomes(
  networks: Outcomes,
  predicate: (outcome: RecommendationOutcome) => boolean,
): Outcomes {
  return networks.map((outcomes) => outcomes.filter(predicate));
}

function renderTable(title: string, rows: readonly (readonly [name: string, networks: Outcomes])[]): string {
  return [
    `| ${title} | networks | met the targets later | made something worse | more false positives | clear improvements found |`,
    '|---|--:|--:|--:|--:|--:|',
    ...rows.map(([name, networks]) => renderRow(name, networks)),
  ].join('\n');
}

function renderRow(name: string, networks: Outcomes): string {
  const { met, worse, more, found } = tallyBacktestOutcomes(networks);
  const cells = [met, worse, more, found].map(formatFractionWithInterval);
  return `| ${[name, networks.length, ...cells].join(' | ')} |`;
}

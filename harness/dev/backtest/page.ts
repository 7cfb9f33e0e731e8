/** Aggregates the backtest outcomes and renders docs/evidence/backtest.md. */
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
  const simulated = networks.filter((outcomes) => kindOf(outcomes) !== 'recorded');
  const recorded = networks.filter((outcomes) => kindOf(outcomes) === 'recorded').flat();
  const kinds = Map.groupBy(simulated, kindOf);
  const hard = kinds.get(HARDEST_KIND) ?? [];
  const byWant = (outcomes: Outcomes): [string, Outcomes][] =>
    Object.keys(TARGETS_BY_GOAL).map((want) => [
      want,
      filterOutcomes(outcomes, (outcome) => outcome.want === want),
    ]);
  const byKind = [
    [HARDEST_KIND, hard] as const,
    ...[...kinds].filter(([kind]) => kind !== HARDEST_KIND),
    ...(recorded.length > 0 ? [['a recorded day of 4G', [recorded]] as const] : []),
  ];
  const undecided = recorded.filter(({ decision }) => decision === 'too little data').length;
  const bySystem = BACKTESTED_SYSTEMS.map(
    (system) => [system, filterOutcomes(simulated, (outcome) => outcome.system === system)] as const,
  );
  const calmer = filterOutcomes(hard, ({ want }) => want === 'fewer false positives');
  const questions = calmer.flat();
  const unanswered = questions.filter(({ met }) => met === undefined).length;
  const faster = filterOutcomes(simulated, ({ want }) => want === 'speed alone');
  return `# Backtest of tune’s recommendations

<!-- written by npm run backtest -->

**We asked \`flatline tune --system\` to meet a false-positive target on simulated networks with outages. Of the configurations that it recommended or kept,
${formatFractionWithInterval(tallyBacktestOutcomes(calmer).met)} met that target over the following ${days / 2} days.** In ${unanswered} of ${questions.length} such cases, tune made no recommendation. When the only target was speed, on any network,
${formatFractionWithInterval(tallyBacktestOutcomes(faster).more)} of the recommended changes added false positives, and ${formatFractionWithInterval(tallyBacktestOutcomes(faster).best)} had close to the fewest false positives that the target allows.

The backtest covers ${simulated.length} simulated networks${recorded.length > 0 ? ' and one recorded trace' : ''}. The networks come from ${kinds.size} models that we wrote. flatline ${version} saw the first ${days / 2} days of each network, and its
recommendations were evaluated on the second half. Both halves come from the same model, so the backtest does not show what happens when a network changes.

${renderTable('with outages', byWant(hard))}

${renderTable('by kind of network', byKind)}
${recorded.length > 0 ? `\nflatline saw half a day of the recorded trace, and reported too little data in ${undecided} of ${recorded.length} cases.\n` : ''}
${renderTable('on all simulated networks', [...byWant(simulated), ...bySystem])}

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

## Reproduce the backtest

\`npm run backtest\` writes this page. It uses the seeds ${first} to ${first + simulated.length - 1}, which were held out while tune was developed. For development, use other seeds:
\`npm run backtest -- --first 0\`.
${
  recorded.length > 0
    ? `
The recorded trace is \`tyrell_roundtrip003.csv\` of [marginal_rtt_modeling](https://github.com/uncore-team/marginal_rtt_modeling), whose licence is the
GPL. Put the file in a directory named \`tyrell-rtt\`, and set \`FLATLINE_SHARED_TRACES\` to the parent directory.
`
    : ''
}`;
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

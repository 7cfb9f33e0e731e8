/** Adds the outcomes up, and writes them as a page. */
import { type AdviceOutcome, SYSTEMS, WANTS } from './backtest.ts';
import { type NetworkShare, shareOf, shareText } from './share.ts';

/** Of each network. */
type Outcomes = readonly (readonly AdviceOutcome[])[];

export function tallyOf(networks: Outcomes) {
  const share = (
    among: (one: AdviceOutcome) => boolean,
    is: (one: AdviceOutcome) => boolean | undefined,
  ): NetworkShare | undefined =>
    shareOf(networks.map((all) => all.filter(among).map((one) => is(one) === true)));
  const isChange = ({ decision }: AdviceOutcome): boolean => decision === 'change';
  return {
    met: share(
      ({ met }) => met !== undefined,
      ({ met }) => met,
    ),
    worse: share(isChange, ({ worse }) => worse),
    more: share(isChange, ({ more }) => more),
    best: share(
      ({ best }) => best !== undefined,
      ({ best }) => best,
    ),
    found: share(
      ({ couldImprove }) => couldImprove,
      ({ improved }) => improved,
    ),
  };
}

interface Backtested {
  readonly networks: Outcomes;
  /** Seed of the first simulated network. */
  readonly first: number;
  readonly days: number;
  readonly version: string;
}

/** Where advice matters most. */
const HARD = 'outages';

export function pageOf({ networks, first, days, version }: Backtested): string {
  const kindOf = ([one]: readonly AdviceOutcome[]): string => one!.network;
  const simulated = networks.filter((all) => kindOf(all) !== 'recorded');
  const recorded = networks.filter((all) => kindOf(all) === 'recorded').flat();
  const kinds = Map.groupBy(simulated, kindOf);
  const hard = kinds.get(HARD) ?? [];
  const byWant = (all: Outcomes): [string, Outcomes][] =>
    Object.keys(WANTS).map((want) => [want, only(all, (one) => one.want === want)]);
  const byKind = [
    [HARD, hard] as const,
    ...[...kinds].filter(([kind]) => kind !== HARD),
    ...(recorded.length > 0 ? [['a recorded day of 4G', [recorded]] as const] : []),
  ];
  const undecided = recorded.filter(({ decision }) => decision === 'too little data').length;
  const bySystem = SYSTEMS.map(
    (system) => [system, only(simulated, (one) => one.system === system)] as const,
  );
  const calmer = only(hard, ({ want }) => want === 'fewer false positives');
  const questions = calmer.flat();
  const unanswered = questions.filter(({ met }) => met === undefined).length;
  const faster = only(simulated, ({ want }) => want === 'speed alone');
  return `# Backtest of tune’s recommendations

<!-- written by npm run backtest -->

**We asked \`flatline tune --system\` to meet a false-positive target on simulated networks with outages. Of the configurations that it recommended or kept,
${shareText(tallyOf(calmer).met)} met that target over the following ${days / 2} days.** In ${unanswered} of ${questions.length} such cases, tune made no recommendation. When the only target was speed, on any network,
${shareText(tallyOf(faster).more)} of the recommended changes added false positives, and ${shareText(tallyOf(faster).best)} had close to the fewest false positives that the target allows.

The backtest covers ${simulated.length} simulated networks${recorded.length > 0 ? ' and one recorded trace' : ''}. The networks come from ${kinds.size} models that we wrote. flatline ${version} saw the first ${days / 2} days of each network, and its
recommendations were evaluated on the second half. Both halves come from the same model, so the backtest does not show what happens when a network changes.

${tableOf('with outages', byWant(hard))}

${tableOf('by kind of network', byKind)}
${recorded.length > 0 ? `\nflatline saw half a day of the recorded trace, and reported too little data in ${undecided} of ${recorded.length} cases.\n` : ''}
${tableOf('on all simulated networks', [...byWant(simulated), ...bySystem])}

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

function only(networks: Outcomes, is: (one: AdviceOutcome) => boolean): Outcomes {
  return networks.map((all) => all.filter(is));
}

function tableOf(title: string, rows: readonly (readonly [name: string, networks: Outcomes])[]): string {
  return [
    `| ${title} | networks | met the targets later | made something worse | more false positives | clear improvements found |`,
    '|---|--:|--:|--:|--:|--:|',
    ...rows.map(([name, networks]) => rowOf(name, networks)),
  ].join('\n');
}

function rowOf(name: string, networks: Outcomes): string {
  const { met, worse, more, found } = tallyOf(networks);
  const cells = [met, worse, more, found].map(shareText);
  return `| ${[name, networks.length, ...cells].join(' | ')} |`;
}

/**
 * Measures how often the 95% confidence interval of a false-positive rate, pooled over several scenarios,
 * contains the true rate. Three ways to compute the interval are compared.
 */
import type { Candidate } from '../../base/model/candidate.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import type { Figures } from '../../base/result/row.ts';
import { median, sum } from '../../base/stats/arrays.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { ruleOfThreeUpperBound } from '../../base/stats/intervals.ts';
import { computeHourlyRate } from '../../base/stats/mistakes.ts';
import { Rng } from '../../base/stats/random.ts';
import { formatThreeDigits, HOUR } from '../../base/util/units.ts';
import { resolveCandidates } from '../../candidates/loading/resolve.ts';
import { poolEvidence } from '../../judge/scoring/aggregation/evidence.ts';
import { poolScenarios, type ScoredScenario } from '../../judge/scoring/aggregation/pool.ts';
import { poolFalsePositiveRates } from '../../judge/scoring/aggregation/pooled-rate.ts';
import { scoreScenario } from '../../judge/scoring/score.ts';
import { estimateFalsePositiveRate } from '../../judge/scoring/totals/estimates.ts';
import { simulateTrial } from '../../run/cluster/simulated/simulate.ts';
import { SIMULATOR_ENGINE_INFO } from '../../run/cluster/simulated/trial.ts';
import { planTrials } from '../../run/scenario/plan.ts';
import { type FaultInput, scenarioSchema } from '../../run/scenario/schema.ts';
import { buildTestPlannedScenario } from '../testing/simulated.ts';

const RUNS = 400;
const LINKS = 8;
const INTERVAL_MS = 100;
const DURATION_MS = 30_000;
/** The detector's timeout, which expires when three heartbeats in a row are missing. */
const TIMEOUT = '350ms';
const OUTAGE_MS = 500;

interface Network {
  readonly name: string;
  readonly faults: readonly FaultInput[];
  /** The expected number of false positives in one run, summed over all links. */
  readonly expected: number;
}

const calm: Network = { name: 'no faults', faults: [], expected: 0 };

/**
 * Builds a network with independent loss. A false positive occurs when a heartbeat arrives and the next three
 * are lost.
 */
function buildLossyNetwork(percent: number): Network {
  const chance = (1 - percent / 100) * (percent / 100) ** 3;
  return {
    name: `${percent} % loss`,
    faults: [{ fault: 'loss', rate: `${percent}%` }],
    expected: LINKS * (DURATION_MS / INTERVAL_MS - 3) * chance,
  };
}

/**
 * Builds a network with random partitions. Each partition causes one false positive on every link. A
 * partition that would outlast the run does not start.
 */
function buildOutageNetwork(meanSeconds: number): Network {
  return {
    name: `outages every ${meanSeconds} s`,
    faults: [{ fault: 'partition', every: { mean: `${meanSeconds}s` }, for: `${OUTAGE_MS}ms` }],
    expected: (LINKS * (DURATION_MS - OUTAGE_MS)) / (1000 * meanSeconds),
  };
}

const POOLS: Readonly<Record<string, readonly Network[]>> = {
  'independent loss': [buildLossyNetwork(10), buildLossyNetwork(15), buildLossyNetwork(30)],
  'frequent outages of all links': [buildOutageNetwork(6), buildOutageNetwork(10)],
  'one noisy scenario among quiet ones': [buildLossyNetwork(30), buildLossyNetwork(4), calm],
  'rare loss': [buildLossyNetwork(4), buildLossyNetwork(6), calm],
  'rare outages of all links': [buildOutageNetwork(40), buildOutageNetwork(90), calm],
  'rare outages beside loss': [buildOutageNetwork(40), buildLossyNetwork(10), calm],
};

const getFigures = ({ result }: ScoredScenario): Figures => result.rows[0]!.figures;

const METHODS = {
  /** Computes one confidence interval from the data of all scenarios, as if they were a single scenario. */
  'pooled blocks': (scenarios: readonly ScoredScenario[]): Estimate => {
    const evidence = scenarios.flatMap((scenario) => [...scenario.evidence.values()]);
    return estimateFalsePositiveRate(poolEvidence(evidence, new Rng(0, 'unused')));
  },
  /**
   * Sums the rates of the scenarios as flatline does, with one difference. For a scenario without false
   * positives, the upper bound comes from the rule of three, which assumes that false positives are
   * independent.
   */
  'sum, independent if unseen': (scenarios: readonly ScoredScenario[]): Estimate =>
    poolFalsePositiveRates(
      scenarios.map(getFigures).map((figures) => {
        const high = ruleOfThreeUpperBound(figures.observedTime) * HOUR;
        return figures.falsePositives > 0 ? figures : { ...figures, perHour: { value: 0, low: 0, high } };
      }),
    ),
  /** The method that flatline uses in its results. */
  sum: (scenarios: readonly ScoredScenario[]): Estimate =>
    poolScenarios(scenarios)[0]!.rows[0]!.metrics['false_positive_rate']!,
} as const;

export type PoolingMethod = keyof typeof METHODS;

/** The coverage that each pooling method achieved on one set of scenarios. */
export interface PooledIntervalCoverage {
  readonly pool: string;
  readonly runs: number;
  /** The number of false positives per run that the formula predicts. */
  readonly expected: number;
  /** The mean number of false positives per simulated run. */
  readonly measured: number;
  readonly methods: Readonly<Record<PoolingMethod, MethodCoverage>>;
}

interface MethodCoverage {
  /** The number of runs whose interval has an upper bound. */
  readonly bounded: number;
  /** The number of runs whose interval has an upper bound and contains the true rate. */
  readonly covered: number;
  /** The median upper bound, as a multiple of the true rate. */
  readonly upperBound: number;
}

export async function measurePooledCoverage(seed: number): Promise<PooledIntervalCoverage[]> {
  const detectors = [{ use: 'fixed', with: { timeout: TIMEOUT }, grid: {} }];
  const { candidates } = await resolveCandidates(detectors, INTERVAL_MS, '.');
  // Each network is simulated only once, and its runs are shared by all pools that contain it.
  const runs = new Map<string, ScoredScenario[]>();
  for (const network of Object.values(POOLS).flat()) {
    if (runs.has(network.name)) continue;
    const scored: ScoredScenario[] = [];
    for (let i = 0; i < RUNS; i++) scored.push(await runOnce(network, candidates, seed * RUNS + i));
    runs.set(network.name, scored);
  }
  return Object.entries(POOLS).map(([title, networks]) => {
    const pooledRuns = Array.from({ length: RUNS }, (_, i) =>
      networks.map(({ name }) => runs.get(name)![i]!),
    );
    const expected = sum(networks.map((network) => network.expected));
    const trueRate = computeHourlyRate(expected, networks.length * LINKS * DURATION_MS);
    const methods = Object.entries(METHODS).map(([method, estimate]) => [
      method,
      computeCoverage(pooledRuns.map(estimate), trueRate),
    ]);
    return {
      pool: title,
      runs: RUNS,
      expected,
      measured: sum(pooledRuns.flat().map((scenario) => getFigures(scenario).falsePositives)) / RUNS,
      methods: Object.fromEntries(methods),
    };
  });
}

async function runOnce(
  { name, faults }: Network,
  candidates: readonly Candidate[],
  seed: number,
): Promise<ScoredScenario> {
  const scenario = scenarioSchema.parse({
    description: name,
    topology: { shape: 'star', senders: LINKS },
    heartbeat: { interval: `${INTERVAL_MS}ms` },
    warmup: '1s',
    phases: [{ name: 'faults', for: `${DURATION_MS}ms`, faults }],
  });
  // The scenario name is part of the seed, so the runs of different networks are independent.
  const plans = buildAllTrialPlans(planTrials({ ...scenario, name, file: name }, seed, () => undefined));
  const trial = await simulateTrial(plans[0]!, { stopped: () => false, reached: () => undefined });
  const source = { run: { engine: SIMULATOR_ENGINE_INFO }, trials: () => [trial] };
  const { result, evidence } = (await scoreScenario(
    buildTestPlannedScenario(plans, candidates, name),
    () => source,
  ))!;
  // The per-link chart data is dropped, because keeping it for thousands of runs would exhaust memory.
  return { result: { ...result, links: [] }, evidence };
}

function computeCoverage(estimates: readonly Estimate[], trueRate: number): MethodCoverage {
  const bounded = estimates.flatMap(({ low, high }) => (typeof high === 'number' ? { low, high } : []));
  return {
    bounded: bounded.length,
    covered: bounded.filter(({ low, high }) => (low ?? 0) <= trueRate && trueRate <= high).length,
    upperBound: median(bounded.map(({ high }) => high))! / trueRate,
  };
}

/** Renders the summary and the table of docs/evidence/pooled-rates.md. */
export function renderPooledCoverageTable(coverages: readonly PooledIntervalCoverage[]): string {
  const methods = Object.keys(METHODS) as PoolingMethod[];
  const percent = ({ covered, bounded }: MethodCoverage): number =>
    Math.floor((1000 * covered) / bounded) / 10;
  const rows = coverages.map(({ pool: title, runs, expected, measured, methods: coverage }) => {
    const cells = methods.map((method) => {
      const { bounded, upperBound } = coverage[method];
      const sample = bounded === runs ? '' : ` of ${bounded}`;
      return `${percent(coverage[method])}%${sample} (${formatThreeDigits(upperBound)} ×)`;
    });
    // A network's name is part of its seed and cannot change, so the space before "%" is removed only for
    // display.
    const networks = POOLS[title]!.map(({ name }) => name.replace(' %', '%')).join(', ');
    return `| ${title} | ${networks} | ${formatThreeDigits(expected)} / ${formatThreeDigits(measured)} | ${cells.join(' | ')} |`;
  });
  const worst = Math.min(...coverages.map((coverage) => percent(coverage.methods.sum)));
  return [
    `**We tested ${coverages.length} sets of scenarios, with ${RUNS} runs each. For every set, the 95% confidence interval of the combined false-positive rate contained the true rate in at least ${worst}% of the runs.**`,
    '',
    `| pool | scenarios | false positives per run, expected / measured | ${methods.join(' | ')} |`,
    `|---|---|---:|${methods.map(() => '---:|').join('')}`,
    ...rows,
  ].join('\n');
}

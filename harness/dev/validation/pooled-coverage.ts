/** How often 95% intervals of the false-positive rate over several scenarios contain the true rate, for three ways to compute them. */
import type { Candidate } from '../../base/model.ts';
import { plansOf } from '../../base/model.ts';
import type { Figures } from '../../base/result.ts';
import { median, sum } from '../../base/stats/arrays.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { unseenBound } from '../../base/stats/intervals.ts';
import { hourlyRate } from '../../base/stats/mistakes.ts';
import { Rng } from '../../base/stats/random.ts';
import { HOUR, round } from '../../base/util/units.ts';
import { resolveCandidates } from '../../judge/candidates/resolve.ts';
import { poolEvidence } from '../../judge/scoring/aggregation/evidence.ts';
import { pool, type ScoredScenario } from '../../judge/scoring/aggregation/pool.ts';
import { pooledRate } from '../../judge/scoring/aggregation/pooled-rate.ts';
import { falsePositiveRate } from '../../judge/scoring/estimates.ts';
import { scoreScenario } from '../../judge/scoring/score.ts';
import { simulate } from '../../run/cluster/simulated/simulate.ts';
import { SIMULATOR } from '../../run/cluster/simulated/trial.ts';
import { planTrials } from '../../run/scenario/plan.ts';
import { type FaultInput, scenarioSchema } from '../../run/scenario/schema.ts';
import { scenarioOf } from '../testing/simulated.ts';

const RUNS = 400;
const LINKS = 8;
const INTERVAL = 100;
const DURATION = 30_000;
/** Expires when three heartbeats in a row are missing. */
const TIMEOUT = '350ms';
const OUTAGE = 500;

interface Network {
  readonly name: string;
  readonly faults: readonly FaultInput[];
  /** The mean number of false positives in one run, over all links. */
  readonly expected: number;
}

const calm: Network = { name: 'no faults', faults: [], expected: 0 };

/** A false positive is one heartbeat that arrives, followed by three that are lost. */
function loss(percent: number): Network {
  const chance = (1 - percent / 100) * (percent / 100) ** 3;
  return {
    name: `${percent} % loss`,
    faults: [{ fault: 'loss', rate: `${percent}%` }],
    expected: LINKS * (DURATION / INTERVAL - 3) * chance,
  };
}

/** Each outage causes one false positive on every link. One that would outlast the run does not start. */
function outages(meanSeconds: number): Network {
  return {
    name: `outages every ${meanSeconds} s`,
    faults: [{ fault: 'partition', every: { mean: `${meanSeconds}s` }, for: `${OUTAGE}ms` }],
    expected: (LINKS * (DURATION - OUTAGE)) / (1000 * meanSeconds),
  };
}

const POOLS: Readonly<Record<string, readonly Network[]>> = {
  'independent loss': [loss(10), loss(15), loss(30)],
  'frequent outages of all links': [outages(6), outages(10)],
  'one noisy scenario among quiet ones': [loss(30), loss(4), calm],
  'rare loss': [loss(4), loss(6), calm],
  'rare outages of all links': [outages(40), outages(90), calm],
  'rare outages beside loss': [outages(40), loss(10), calm],
};

const figuresOf = ({ result }: ScoredScenario): Figures => result.rows[0]!.figures;

const METHODS = {
  /** One interval from the blocks of all scenarios, as if they were one scenario. */
  'pooled blocks': (scenarios: readonly ScoredScenario[]): Estimate => {
    const evidence = scenarios.flatMap((one) => [...one.evidence.values()]);
    return falsePositiveRate(poolEvidence(evidence, new Rng(0, 'unused')));
  },
  /** As flatline does it, but a scenario without false positives has the bound of independent ones. */
  'sum, independent if unseen': (scenarios: readonly ScoredScenario[]): Estimate =>
    pooledRate(
      scenarios.map(figuresOf).map((figures) => {
        const high = unseenBound(figures.observedTime) * HOUR;
        return figures.falsePositives > 0 ? figures : { ...figures, perHour: { value: 0, low: 0, high } };
      }),
    ),
  /** What a result has. */
  sum: (scenarios: readonly ScoredScenario[]): Estimate =>
    pool(scenarios)[0]!.rows[0]!.metrics['false_positive_rate']!,
} as const;

export type PoolingMethod = keyof typeof METHODS;

export interface PooledCoverage {
  readonly pool: string;
  readonly runs: number;
  /** False positives per run: by the formula, and as simulated. */
  readonly expected: number;
  readonly measured: number;
  readonly methods: Readonly<Record<PoolingMethod, MethodCoverage>>;
}

interface MethodCoverage {
  /** Runs with an upper bound, and those of them whose interval contains the true rate. */
  readonly bounded: number;
  readonly covered: number;
  /** The median upper bound, as a multiple of the true rate. */
  readonly upperBound: number;
}

export async function measurePooledCoverage(seed: number): Promise<PooledCoverage[]> {
  const detectors = [{ use: 'fixed', with: { timeout: TIMEOUT }, grid: {} }];
  const { candidates } = await resolveCandidates(detectors, INTERVAL, '.');
  // pools share the runs of a network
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
    const trueRate = hourlyRate(expected, networks.length * LINKS * DURATION);
    const methods = Object.entries(METHODS).map(([method, estimate]) => [
      method,
      coverageOf(pooledRuns.map(estimate), trueRate),
    ]);
    return {
      pool: title,
      runs: RUNS,
      expected,
      measured: sum(pooledRuns.flat().map((one) => figuresOf(one).falsePositives)) / RUNS,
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
    heartbeat: { interval: `${INTERVAL}ms` },
    warmup: '1s',
    phases: [{ name: 'faults', for: `${DURATION}ms`, faults }],
  });
  // the name is part of the seed, so networks are independent
  const plans = plansOf(planTrials({ ...scenario, name, file: name }, seed, () => undefined));
  const trial = await simulate(plans[0]!, { stopped: () => false, reached: () => undefined });
  const source = { run: { engine: SIMULATOR }, trials: () => [trial] };
  const { result, evidence } = (await scoreScenario(scenarioOf(plans, candidates, name), () => source))!;
  // the pictures of thousands of runs would fill the memory
  return { result: { ...result, links: [] }, evidence };
}

function coverageOf(estimates: readonly Estimate[], trueRate: number): MethodCoverage {
  const bounded = estimates.flatMap(({ low, high }) => (typeof high === 'number' ? { low, high } : []));
  return {
    bounded: bounded.length,
    covered: bounded.filter(({ low, high }) => (low ?? 0) <= trueRate && trueRate <= high).length,
    upperBound: median(bounded.map(({ high }) => high))! / trueRate,
  };
}

/** For docs/evidence/pooled-rates.md. */
export function pooledCoverageTable(all: readonly PooledCoverage[]): string {
  const methods = Object.keys(METHODS) as PoolingMethod[];
  const percent = ({ covered, bounded }: MethodCoverage): number =>
    Math.floor((1000 * covered) / bounded) / 10;
  const rows = all.map(({ pool: title, runs, expected, measured, methods: coverage }) => {
    const cells = methods.map((method) => {
      const { bounded, upperBound } = coverage[method];
      const sample = bounded === runs ? '' : ` of ${bounded}`;
      return `${percent(coverage[method])}%${sample} (${round(upperBound)} ×)`;
    });
    // a name is part of a seed, so only its display changes
    const networks = POOLS[title]!.map(({ name }) => name.replace(' %', '%')).join(', ');
    return `| ${title} | ${networks} | ${round(expected)} / ${round(measured)} | ${cells.join(' | ')} |`;
  });
  const worst = Math.min(...all.map((one) => percent(one.methods.sum)));
  return [
    `**We tested ${all.length} sets of scenarios, with ${RUNS} runs each. For every set, the 95% confidence interval of the combined false-positive rate contained the true rate in at least ${worst}% of the runs.**`,
    '',
    `| pool | scenarios | false positives per run, expected / measured | ${methods.join(' | ')} |`,
    `|---|---|---:|${methods.map(() => '---:|').join('')}`,
    ...rows,
  ].join('\n');
}

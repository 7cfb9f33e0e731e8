/**
 * Measures the coverage of 95% confidence intervals: how often the interval of a short run contains the value
 * that a long run of the same scenario finds.
 */
import { runFromOptions } from '../../app/api/run.ts';
import type { Row } from '../../base/result/row.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { perCandidateMetrics } from '../../judge/scoring/totals/metrics.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';

interface CoverageCase {
  readonly title: string;
  readonly scenario: ScenarioInput;
  readonly detector: string;
}

const crashes = { fault: 'crash', every: '6s', for: '1500ms' } as const;
const fullMesh = { shape: 'all-to-all', nodes: 5 } as const;
const buildStallFault = (node: string) =>
  ({ fault: 'stall', node, every: { mean: '30s' }, for: { mean: '500ms' } }) as const;
const frequentOutages = { every: { mean: '12s' }, for: { mean: '2s' } } as const;

/**
 * The scenarios whose coverage is measured. A short run lasts two minutes, so some runs see no false
 * positive.
 */
const coverageCases: readonly CoverageCase[] = [
  {
    title: 'loss',
    detector: 'fixed:timeout=350ms',
    scenario: {
      faults: [
        { fault: 'loss', rate: '10%' },
        { ...crashes, node: 'senders', every: '10s', for: { mean: '1s' } },
      ],
    },
  },
  {
    title: 'bursts of loss',
    detector: 'fixed:timeout=450ms',
    scenario: {
      faults: [
        { fault: 'burst-loss', good: '5s', bad: '400ms' },
        { ...crashes, node: 'senders' },
      ],
    },
  },
  {
    title: 'stalls, 20 pairs',
    detector: 'fixed:timeout=1s',
    scenario: {
      topology: fullMesh,
      faults: [buildStallFault('n1'), buildStallFault('n2'), { ...crashes, node: 'n5' }],
    },
  },
  {
    title: 'outages of all links',
    detector: 'fixed:timeout=450ms',
    scenario: {
      topology: fullMesh,
      faults: [
        { fault: 'partition', ...frequentOutages },
        { ...crashes, node: 'n5' },
      ],
    },
  },
];

const SHORT_RUN_COUNT = 200;
const LONG_RUN_DURATION = '10h';
/**
 * A long run assumes no more crashes than a short one, so it knows their quantiles no better. The true
 * detection times are therefore averaged over several runs.
 */
const DETECTION_RUN_COUNT = 20;
const DETECTION_RUN_DURATION = '1h';

/** How often the confidence interval of one metric contained the true value, in one scenario. */
export interface IntervalCoverage {
  readonly setting: string;
  /** The id of the metric. */
  readonly figure: string;
  /**
   * The number of short runs that have a value for the metric. For example, a run without a crash has no
   * detection time.
   */
  readonly runs: number;
  /** The number of runs that have a confidence interval for the metric. */
  readonly bounded: number;
  /** The number of runs whose confidence interval contains the true value. */
  readonly covered: number;
}

export async function measureIntervalCoverage(
  seed: number,
  signal?: AbortSignal,
): Promise<IntervalCoverage[]> {
  const coverages: IntervalCoverage[] = [];
  for (const { title, scenario, detector } of coverageCases) {
    const simulateMetrics = async (runSeed: number, simulate: true | string): Promise<Row['metrics']> => {
      const result = await runFromOptions({
        scenario: { ...scenario, duration: '120s' },
        detectors: [detector],
        seed: runSeed,
        simulate,
        signal,
      });
      return result.candidate(detector).json.metrics;
    };
    const truth = await simulateMetrics(seed, LONG_RUN_DURATION);
    const detectionRuns: Row['metrics'][] = [];
    for (let i = 1; i <= DETECTION_RUN_COUNT; i++)
      detectionRuns.push(await simulateMetrics(seed + SHORT_RUN_COUNT + i, DETECTION_RUN_DURATION));
    const shortRuns: Row['metrics'][] = [];
    for (let i = 1; i <= SHORT_RUN_COUNT; i++) shortRuns.push(await simulateMetrics(seed + i, true));
    for (const { id, unit } of perCandidateMetrics) {
      const runsWithValue = shortRuns.filter(
        (metrics) => metrics[id]!.value !== null || typeof metrics[id]!.low === 'number',
      );
      const bounded = runsWithValue.filter((metrics) => isBounded(metrics[id]!));
      if (truth[id]!.value === null || bounded.length === 0) continue;
      const references = id.startsWith('detection_time') ? detectionRuns : [truth];
      const trueValue = sumBy(references, (metrics) => metrics[id]!.value!) / references.length;
      const covered = bounded.filter((metrics) =>
        contains(metrics[id]!, unit === 'count' ? scaleCountToRun(id, truth, metrics) : trueValue),
      );
      coverages.push({
        setting: title,
        figure: id,
        runs: runsWithValue.length,
        bounded: bounded.length,
        covered: covered.length,
      });
    }
  }
  return coverages;
}

function isBounded({ low, high }: Estimate): boolean {
  return typeof low === 'number' || typeof high === 'number';
}

/** Returns whether the interval contains the true value, with a tolerance for floating-point rounding. */
function contains({ low, high }: Estimate, truth: number): boolean {
  return (low ?? 0) <= truth * (1 + 1e-9) && truth * (1 - 1e-9) <= (high ?? Number.POSITIVE_INFINITY);
}

/**
 * Converts a count from the long reference run, such as missed crashes, into the count expected in a short
 * run. Scales by the ratio of the two runs' crashes, or else of their observed time.
 */
function scaleCountToRun(id: string, truth: Row['metrics'], shortRun: Row['metrics']): number {
  const getExposure = (metrics: Row['metrics']): number => {
    const { n, views = n } = metrics[id]!;
    return views ?? metrics['observed_time']!.value!;
  };
  return (truth[id]!.value! * getExposure(shortRun)) / getExposure(truth);
}

/** Renders the section of docs/evidence/validation.md on the coverage of confidence intervals. */
export function renderCoverageSection(coverages: readonly IntervalCoverage[]): string {
  const titles = coverageCases.map(({ title }) => title);
  const coveredFractions = coverages.map(({ covered, bounded }) => covered / bounded);
  const formatCell = (figure: string, setting: string): string => {
    const coverage = coverages.find((entry) => entry.figure === figure && entry.setting === setting);
    if (!coverage) return '–';
    const { runs, bounded, covered } = coverage;
    const percentage = `${Number(((100 * covered) / bounded).toFixed(1))}%`;
    return bounded === SHORT_RUN_COUNT
      ? percentage
      : `${percentage} of ${bounded}${bounded === runs ? '' : ` (${runs})`}`;
  };
  return [
    '## Intervals',
    '',
    `**95% confidence intervals contained the true value in at least ${Math.floor(1000 * Math.min(...coveredFractions)) / 10}% of runs.** The true value comes from a run of ${LONG_RUN_DURATION} of the same scenario, and for detection times from ${DETECTION_RUN_COUNT} runs of ${DETECTION_RUN_DURATION}. Each of the ${SHORT_RUN_COUNT} short runs simulated two minutes.`,
    '',
    `| metric | ${titles.join(' | ')} |`,
    `|---|${titles.map(() => '---:|').join('')}`,
    ...perCandidateMetrics
      .filter(({ id }) => coverages.some(({ figure }) => figure === id))
      .map(({ id, label }) => `| ${label} | ${titles.map((title) => formatCell(id, title)).join(' | ')} |`),
    '',
    `“of 150” means that 150 runs had a confidence interval. A number in parentheses is the number of runs that had a value. The median of only a few partitions has no confidence interval, and a run without false positives has no false-positive duration.`,
    '',
  ].join('\n');
}

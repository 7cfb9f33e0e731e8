/** How often the 95% intervals of short runs contain what a long run of the same scenario finds. */
import { run } from '../../app/api/run.ts';
import type { Row } from '../../base/result.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { detectorMetrics } from '../../judge/scoring/metrics.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';

interface Setting {
  readonly title: string;
  readonly scenario: ScenarioInput;
  readonly detector: string;
}

const crashes = { fault: 'crash', every: '6s', for: '1500ms' } as const;
const fullMesh = { shape: 'all-to-all', nodes: 5 } as const;
const stallOf = (node: string) =>
  ({ fault: 'stall', node, every: { mean: '30s' }, for: { mean: '500ms' } }) as const;
const often = { every: { mean: '12s' }, for: { mean: '2s' } } as const;

/** Two minutes each. Some runs see no false positive. */
const settings: readonly Setting[] = [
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
      faults: [stallOf('n1'), stallOf('n2'), { ...crashes, node: 'n5' }],
    },
  },
  {
    title: 'outages of all links',
    detector: 'fixed:timeout=450ms',
    scenario: {
      topology: fullMesh,
      faults: [
        { fault: 'partition', ...often },
        { ...crashes, node: 'n5' },
      ],
    },
  },
];

const RUNS = 200;
const LONG = '10h';

export interface Coverage {
  readonly setting: string;
  /** The id of the metric. */
  readonly figure: string;
  /** Runs that have the figure: there are no detection times without a crash. */
  readonly runs: number;
  /** Those of them with an interval, and those whose interval contains the truth. */
  readonly bounded: number;
  readonly covered: number;
}

export async function measureCoverage(seed: number, signal?: AbortSignal): Promise<Coverage[]> {
  const all: Coverage[] = [];
  for (const { title, scenario, detector } of settings) {
    const metricsOf = async (own: number, simulate: true | string): Promise<Row['metrics']> => {
      const result = await run({
        scenario: { ...scenario, duration: '120s' },
        detectors: [detector],
        seed: own,
        simulate,
        signal,
      });
      return result.candidate(detector).json.metrics;
    };
    const truth = await metricsOf(seed, LONG);
    const short: Row['metrics'][] = [];
    for (let i = 1; i <= RUNS; i++) short.push(await metricsOf(seed + i, true));
    for (const { id, unit } of detectorMetrics) {
      const seen = short.filter(
        (metrics) => metrics[id]!.value !== null || typeof metrics[id]!.low === 'number',
      );
      const bounded = seen.filter((metrics) => isBounded(metrics[id]!));
      if (truth[id]!.value === null || bounded.length === 0) continue;
      const covered = bounded.filter((metrics) =>
        contains(metrics[id]!, unit === 'count' ? expectedCount(id, truth, metrics) : truth[id]!.value!),
      );
      all.push({
        setting: title,
        figure: id,
        runs: seen.length,
        bounded: bounded.length,
        covered: covered.length,
      });
    }
  }
  return all;
}

function isBounded({ low, high }: Estimate): boolean {
  return typeof low === 'number' || typeof high === 'number';
}

/** Rounding must not decide. */
function contains({ low, high }: Estimate, truth: number): boolean {
  return (low ?? 0) <= truth * (1 + 1e-9) && truth * (1 - 1e-9) <= (high ?? Number.POSITIVE_INFINITY);
}

/** In as many crashes, or in as much observed time, as this run had. */
function expectedCount(id: string, truth: Row['metrics'], own: Row['metrics']): number {
  const sizeOf = (metrics: Row['metrics']): number => {
    const { n, views = n } = metrics[id]!;
    return views ?? metrics['observed_time']!.value!;
  };
  return (truth[id]!.value! * sizeOf(own)) / sizeOf(truth);
}

/** For docs/evidence/validation.md. */
export function coverageSection(all: readonly Coverage[]): string {
  const titles = settings.map(({ title }) => title);
  const shares = all.map(({ covered, bounded }) => covered / bounded);
  const cellOf = (figure: string, setting: string): string => {
    const found = all.find((one) => one.figure === figure && one.setting === setting);
    if (!found) return '–';
    const { runs, bounded, covered } = found;
    const share = `${Number(((100 * covered) / bounded).toFixed(1))}%`;
    return bounded === RUNS ? share : `${share} of ${bounded}${bounded === runs ? '' : ` (${runs})`}`;
  };
  return [
    '## Intervals',
    '',
    `**95% confidence intervals contained the true value in at least ${Math.floor(1000 * Math.min(...shares)) / 10}% of runs.** The true value comes from a run of ${LONG} of the same scenario. Each of the ${RUNS} short runs simulated two minutes.`,
    '',
    `| metric | ${titles.join(' | ')} |`,
    `|---|${titles.map(() => '---:|').join('')}`,
    ...detectorMetrics
      .filter(({ id }) => all.some(({ figure }) => figure === id))
      .map(({ id, label }) => `| ${label} | ${titles.map((title) => cellOf(id, title)).join(' | ')} |`),
    '',
    `“of 150” means that 150 runs had a confidence interval. A number in parentheses is the number of runs that had a value. The median of only a few partitions has no confidence interval, and a run without false positives has no false-positive duration.`,
    '',
  ].join('\n');
}

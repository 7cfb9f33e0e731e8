/**
 * Measures how often the 95% intervals of a run cover the truth. The truth comes from many seeds together.
 * `disagreements.ts` holds such values to the real crashes of the reference simulator.
 */
import type { Row } from '../../base/result/row.ts';
import type { Result } from '../../base/result.ts';
import { median, sumBy } from '../../base/stats/arrays.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { flatline } from '../testing/cli.ts';
import { createTestFolder } from '../testing/projects.ts';
import { Drawer } from './questions.ts';
import { createUniformRandom } from './reference/question.ts';

export const COVERED_METRICS = [
  'detection_time_mean',
  'detection_time_p50',
  'detection_time_p99',
  'false_positive_rate',
] as const;
export const QUESTION_KINDS = ['steady', 'recurring', 'rare', 'bursty', 'observer', 'built-in'] as const;

type CoveredMetric = (typeof COVERED_METRICS)[number];
type QuestionKind = (typeof QUESTION_KINDS)[number];

const BUILT_IN_SCENARIOS = [
  ...['gc-pause', 'lossy-link', 'bursty-loss', 'crash', 'sick-observer'],
  ...['heavy-tail', 'wan-spikes', 'flapping', 'restart-storm', 'wan-jitter'],
];
/** Keeps the error of the truth from failing a very narrow interval. */
const TRUTH_TOLERANCE = 0.005;

/** Whether one interval covered the truth. */
export interface CoverageOutcome {
  readonly metric: CoveredMetric;
  readonly isCovered: boolean;
}

/** Returns the arguments of `flatline run`, without a length. */
export function drawCoverageQuestion(kind: QuestionKind, seed: number): string[] {
  const draw = new Drawer(createUniformRandom(seed));
  const interval = kind === 'built-in' ? 100 : draw.pick([500, 1000, 2000, 5000, 30_000]);
  const intervals = (...choices: number[]): string => `${Math.round(draw.pick(choices) * interval)}ms`;
  const detectors = ['-d', `fixed:${intervals(1.5, 2.5, 3.5, 5)}`, 'phi', 'akka', 'chen'];
  if (kind === 'built-in') return [draw.pick(BUILT_IN_SCENARIOS), ...detectors];
  const often = `for=${intervals(3, 6, 10)},every=${intervals(50, 100, 300)}`;
  const seldom = `for=${intervals(10, 30)},every.mean=${intervals(2000, 6000)}`;
  const faults = {
    steady: [`loss:${draw.pick([1, 5, 10])}%`, `latency:${intervals(0.5)},jitter=${intervals(0.4)}`],
    recurring: [
      `partition:${often},kind=hold`,
      `partition:${often}`,
      `latency:${intervals(4)},${often}`,
      `pause:${often}`,
    ],
    rare: [`partition:${seldom}`, `partition:${seldom},kind=hold`, `pause:${seldom}`],
    bursty: [`burst-loss:good=${intervals(50, 300)},bad=${intervals(2, 5)},lossBad=80%`],
    observer: [`pause:node=observer,${often}`, `stall:node=observer,${often}`],
  };
  return [
    ...['--interval', intervals(1), '--nodes', draw.pick(['3', '5', '10'])],
    ...['--transport', draw.pick(['oneshot', 'stream']), '--fault', draw.pick(faults[kind]), ...detectors],
  ];
}

/** Simulates a question with the seeds from 1 to `seeds`, and returns the rows of each. */
export async function simulateSeeds(args: readonly string[], seeds: number): Promise<(readonly Row[])[]> {
  const cwd = createTestFolder();
  const output = ['--json', '--reporter', 'json', '--no-config', '--jobs', '1'];
  const runs: (readonly Row[])[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const command = ['run', ...args, '--simulate', '--seed', String(seed), ...output];
    const { stdout, stderr } = await flatline(command, { cwd });
    if (stdout === '') throw new Error(stderr);
    runs.push((JSON.parse(stdout) as Result).scenarios[0]!.rows);
  }
  return runs;
}

/** Judges each interval of runs of one length against all of them together. */
export function judgeCoverage(runs: readonly (readonly Row[])[]): CoverageOutcome[] {
  return runs[0]!.flatMap((_, i) =>
    COVERED_METRICS.flatMap((metric) => {
      const estimates = runs.map((rows) => rows[i]!.metrics[metric]!);
      const values = estimates.flatMap(({ value }) => value ?? []);
      const isMean = metric === 'detection_time_mean' || metric === 'false_positive_rate';
      const truth = isMean ? sumBy(values, (value) => value) / values.length : median(values)!;
      return estimates
        .filter(hasInterval)
        .map((estimate) => ({ metric, isCovered: covers(estimate, truth) }));
    }),
  );
}

export function covers({ low, high }: Estimate, truth: number): boolean {
  return (low ?? 0) <= truth * (1 + TRUTH_TOLERANCE) && truth * (1 - TRUTH_TOLERANCE) <= (high ?? Infinity);
}

export function computeCoveredShare(outcomes: readonly CoverageOutcome[], metric: CoveredMetric): number {
  const ofMetric = outcomes.filter((outcome) => outcome.metric === metric);
  return ofMetric.filter(({ isCovered }) => isCovered).length / ofMetric.length;
}

function hasInterval({ value, low, high }: Estimate): boolean {
  return value !== null && (typeof low === 'number' || typeof high === 'number');
}

/** Implements `compare()` of the public API. */
import * as z from 'zod';
import { describeUncomparedPart } from '../../../reports/sections/comparison-gaps.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { HOUR } from '../../base/util/units.ts';
import { compareSides } from '../../judge/compare/compare.ts';
import {
  type CompareResult,
  type ComparisonMargins,
  type ComparisonSide,
  resultToComparisonSide,
} from '../../judge/compare/result.ts';
import { stripSweepSuffix } from '../../judge/compare/scenario-matching.ts';
import { recoverRun } from '../../run/recover.ts';
import { apiIntervalsSchema, formatIntervals } from '../../run/scenario/interval-option.ts';
import { durationOrMsSchema, integerAtLeast } from '../config/run-options.ts';
import { anyValueSchema, parseApiOptions } from './options.ts';
import { RunResult } from './result.ts';
import {
  type CodeVersion,
  describeCodeVersion,
  findComparisonSide,
  isCodeVersion,
  runCodeVersion,
} from './sides.ts';

/**
 * The scenarios to run if the user names none. `crash` measures how fast crashes are detected, and
 * `lossy-link` measures how often live peers are suspected.
 */
const DEFAULT_SCENARIOS = ['crash', 'lossy-link'];

/**
 * The options of `compare()`. If you compare a commit or `.` (the working tree), flatline first runs the
 * scenarios on that version of your repository.
 */
export interface CompareOptions {
  /**
   * Ignore relative differences below these margins (default: `{ time: 0.05, rate: 0.1 }`, which is 5% and
   * 10%).
   */
  readonly margins?: Partial<ComparisonMargins> | undefined;
  /** Joint confidence level of all verdicts (default: 0.95). */
  readonly confidence?: number | undefined;
  /**
   * Configurations to compare even though their labels differ, such as `[['phi threshold=8', 'phi
   * threshold=5']]`.
   */
  readonly pairs?: readonly (readonly [a: string, b: string])[] | undefined;
  /**
   * Allow runs with different seeds or trials. An unpaired comparison detects only larger differences
   * (default: false).
   */
  readonly unpaired?: boolean | undefined;
  /**
   * Throw if a scenario, configuration or metric of `a` was not compared (default: true). Otherwise the
   * result lists them in `uncompared`.
   */
  readonly failOnUncompared?: boolean | undefined;
  /** Directory in which to look up run IDs (default: `.flatline`). */
  readonly runs?: string | undefined;
  /**
   * Scenarios to run for a commit or `.` (default: the baseline's scenarios, the `projects`, or crash and
   * lossy-link).
   */
  readonly scenarios?: readonly string[] | undefined;
  /**
   * Projects to run for a commit or `.`, instead of `scenarios`. The config files of both sides must define
   * them.
   */
  readonly projects?: readonly string[] | undefined;
  /** Suite to run for a commit or `.`. */
  readonly suite?: string | undefined;
  /** Names or paths of the detectors to run for a commit or `.` (default: the scenario's detectors). */
  readonly detectors?: readonly string[] | undefined;
  /** Seed with which to run a commit or `.`. */
  readonly seed?: number | undefined;
  /** Number of trials per scenario for a commit or `.`. */
  readonly trials?: number | undefined;
  /**
   * Heartbeat intervals for a commit or `.`, such as `'50ms|100ms'` (default: the scenario's interval, or the
   * baseline's intervals).
   */
  readonly interval?: string | Ms | readonly (string | Ms)[] | undefined;
  /** Scored time per scenario for a commit or `.` (default: `'1h'`). */
  readonly observe?: string | Ms | undefined;
  /** Aborts a run in progress. */
  readonly signal?: AbortSignal | undefined;
  /** Called with a status message before a slow step. */
  readonly log?: ((line: string) => void) | undefined;
}

const fraction = z.number().positive().max(1);

const optionsSchema = z.strictObject({
  margins: z.strictObject({ time: fraction.default(0.05), rate: fraction.default(0.1) }).prefault({}),
  confidence: z.number().min(0.5).lt(1).default(0.95),
  pairs: z.array(z.tuple([z.string(), z.string()])).default([]),
  unpaired: z.boolean().default(false),
  failOnUncompared: z.boolean().optional(),
  runs: z.string().default('.flatline'),
  scenarios: z.array(z.string()).min(1).optional(),
  projects: z.array(z.string()).min(1).optional(),
  suite: z.string().optional(),
  detectors: z.array(z.string()).default([]),
  seed: integerAtLeast(0).optional(),
  trials: integerAtLeast(1).optional(),
  interval: apiIntervalsSchema.optional(),
  observe: durationOrMsSchema.optional(),
  signal: anyValueSchema.optional(),
  log: anyValueSchema.optional(),
});

/**
 * One of the two things to compare: a result of `run()`, a run ID, a baseline file, a commit, `.` (the
 * working tree) or `latest` (the most recent run).
 */
export type Comparable = string | RunResult;

export async function compareRuns(
  a: Comparable,
  b: Comparable,
  options: CompareOptions = {},
): Promise<CompareResult> {
  const { result } = await compareAndReturnSides(a, b, options);
  const { failOnUncompared = true } = options;
  const parts = result.uncompared.filter(({ kind }) => kind !== 'passed over');
  if (!failOnUncompared || parts.length === 0) return result;
  throw new FlatlineError(
    'not-comparable',
    parts.map((part) => describeUncomparedPart(part, result)).join(' '),
    {
      fix: 'save the baseline again, match renamed configurations with `pairs`, or pass `failOnUncompared: false`',
    },
  );
}

/**
 * Compares two runs like `compare()`, but leaves uncompared parts to the caller. Also returns the data of
 * both runs, so that the caller can save either as a baseline.
 */
export async function compareAndReturnSides(
  a: Comparable | ComparisonSide,
  b: Comparable | ComparisonSide,
  options: CompareOptions,
): Promise<{ result: CompareResult; sides: readonly [ComparisonSide, ComparisonSide] }> {
  const parsed = parseApiOptions('compare()', optionsSchema, options);
  const { margins, confidence, pairs, unpaired, runs } = parsed;
  const resolved = [await resolveSide(a, 'a', runs), await resolveSide(b, 'b', runs)] as const;
  const sides = [
    await measureSide(resolved[0], resolved, parsed, options),
    await measureSide(resolved[1], resolved, parsed, options),
  ] as const;
  for (const { name, invalid: reasons } of sides) {
    if (reasons.length === 0) continue;
    throw new FlatlineError('invalid-run', `${name} is invalid: ${reasons[0]}`, { fix: 'repeat that run' });
  }
  return { result: compareSides(...sides, { confidence, margins, pairs, unpaired }), sides };
}

/**
 * Resolves an argument of `compare()` to a saved result, a commit or the working tree. Runs no scenario, so a
 * mistyped name fails immediately.
 */
async function resolveSide(
  given: Comparable | ComparisonSide,
  name: string,
  runs: string,
): Promise<ComparisonSide | CodeVersion> {
  if (given instanceof RunResult)
    return resultToComparisonSide(given.json, name, `run ${given.json.id}`, given.measured);
  if (typeof given !== 'string') return given;
  const recovered = await recoverRun(given, runs);
  return recovered
    ? resultToComparisonSide(recovered.result, given, `run ${recovered.result.id}`)
    : findComparisonSide(given, runs);
}

/**
 * Returns the heartbeat intervals that a baseline was run with, in the syntax of `--interval`, such as
 * `50ms|100ms`. Returns undefined unless all chosen scenarios were run with the same list of intervals.
 */
function findSweepIntervals({ scenarios }: ComparisonSide, chosen: readonly string[]): string | undefined {
  const matching = scenarios.filter((scenario) => chosen.includes(stripSweepSuffix(scenario)));
  const sweeps = new Set(
    (matching.length > 0 ? matching : scenarios).map(
      ({ sweep }) => sweep && formatIntervals(sweep.intervals),
    ),
  );
  return sweeps.size === 1 ? [...sweeps][0] : undefined;
}

/**
 * Returns the results for one side of a comparison. For a commit or the working tree, runs the scenarios
 * first. A saved result is returned unchanged.
 */
async function measureSide(
  side: ComparisonSide | CodeVersion,
  both: readonly (ComparisonSide | CodeVersion)[],
  { scenarios, projects, suite, detectors, seed, trials, interval, observe }: z.output<typeof optionsSchema>,
  { signal, log }: CompareOptions,
): Promise<ComparisonSide> {
  if (!isCodeVersion(side)) return side;
  const baseline = both.find(
    (other): other is ComparisonSide => !isCodeVersion(other) && other.what.startsWith('baseline'),
  );
  const scenarioNames = scenarios ?? (baseline && [...new Set(baseline.scenarios.map(stripSweepSuffix))]);
  const inProjects = scenarioNames === undefined && suite === undefined ? projects : undefined;
  const chosen = scenarioNames ?? (suite === undefined && !inProjects ? DEFAULT_SCENARIOS : []);
  const description = inProjects
    ? `the projects ${inProjects.join(' and ')}`
    : suite === undefined
      ? chosen.join(' and ')
      : `the suite ${suite}`;
  log?.(`running ${description} in ${describeCodeVersion(side)}`);
  const observed = observe ?? (trials === undefined ? HOUR : undefined);
  const flags = Object.entries({
    suite,
    seed,
    trials,
    interval: interval ? formatIntervals(interval) : baseline && findSweepIntervals(baseline, chosen),
    observe: observed && formatDurationExact(observed),
  });
  return runCodeVersion(
    side,
    {
      scenarios: chosen,
      projects: inProjects,
      detectors,
      flags: flags.flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}`, String(value)])),
    },
    signal ?? new AbortController().signal,
  );
}

/**
 * Measures detectors in the scenarios of the standard suite, as `flatline run --suite standard --simulate 5m`
 * does.
 */
import { runFromOptions } from '../../app/api/run.ts';
import type { Row } from '../../base/result/row.ts';
import { findSuite, readScenario } from '../../run/scenario/find.ts';
import { createSourceCodeHasher, SIMULATION_ENTRY_FILES } from './code.ts';
import type { ComputeStandingsOptions } from './compute.ts';
import {
  extractDetectorName,
  STANDINGS_SUITE_OPTIONS,
  type StandardSuiteResults,
  type SuiteScenarioResult,
} from './data.ts';
import { listDetectorsByRow } from './titles.ts';

/** The detection times in ms for which each detector has `suiteParams`. */
const DETECTION_TIMES = [300, 500] as const;

interface SuiteOptions extends Pick<ComputeStandingsOptions, 'jobs' | 'workers' | 'stop' | 'log'> {
  /** Earlier results, which are reused if their code and inputs have not changed. */
  readonly known?: StandardSuiteResults | undefined;
  /** The scenarios to run (default: those of the standard suite). */
  readonly scenarios?: readonly string[];
}

export async function measureStandardSuite({
  jobs,
  workers,
  known: previous,
  stop,
  log,
  ...options
}: SuiteOptions): Promise<StandardSuiteResults> {
  const scenarios = options.scenarios ?? (await findSuite(STANDINGS_SUITE_OPTIONS.name)).scenarios;
  const texts = await Promise.all(scenarios.map(async (name) => (await readScenario(name)).value));
  const hashCode = createSourceCodeHasher(SIMULATION_ENTRY_FILES);
  const configurations = DETECTION_TIMES.flatMap((within) =>
    listDetectorsByRow()
      .map(([name, { suiteParams }]) => `${name}:${suiteParams[within]}`)
      .map((spec) => ({
        spec,
        within,
        code: hashCode(extractDetectorName(spec), [spec, scenarios, texts, STANDINGS_SUITE_OPTIONS]),
      })),
  );
  const earlier = new Map(previous?.settings.map((entry) => [`${entry.code} ${entry.spec}`, entry.cells]));
  const findCells = ({
    code,
    spec,
  }: (typeof configurations)[number]): readonly SuiteScenarioResult[] | undefined =>
    earlier.get(`${code} ${spec}`);
  const missing = configurations.filter((entry) => !findCells(entry));
  if (missing.length > 0) log(`${STANDINGS_SUITE_OPTIONS.name} suite: ${missing.length} settings`);
  // The detectors of one run share its warm-up, so each runs alone, as in the command that the page offers.
  for (const { code, spec } of missing) {
    const { json } = await runFromOptions({
      scenario: scenarios,
      simulate: STANDINGS_SUITE_OPTIONS.simulate,
      jobs,
      workers,
      signal: stop,
      detectors: [spec],
    });
    earlier.set(
      `${code} ${spec}`,
      json.scenarios.map(({ rows }) => toSuiteScenarioResult(rows[0]!)),
    );
  }
  return { scenarios, settings: configurations.map((entry) => ({ ...entry, cells: findCells(entry)! })) };
}

export function toSuiteScenarioResult({ metrics }: Row): SuiteScenarioResult {
  const { value, low, high } = metrics['false_positive_rate']!;
  const digits = (rate: number | null | undefined): number => Number((rate ?? 0).toPrecision(3));
  const undetected = (metrics['missed']!.value ?? 0) + (metrics['undetected']!.value ?? 0);
  const p99 = metrics['detection_time_p99']!.value;
  return [
    digits(value),
    digits(low),
    typeof high === 'number' ? digits(high) : null,
    undetected > 0 || typeof p99 !== 'number' ? null : Math.round(p99),
  ];
}

/**
 * The format of docs/learn/standings.json. The site imports this file in the browser, so it must not depend
 * on Node.
 */

export interface Standings {
  readonly schema: typeof STANDINGS_SCHEMA_VERSION;
  readonly flatline: string;
  /** The date on which the standings were computed, as in 2026-12-24. */
  readonly date: string;
  /** The length in days of the trace that measures the detectors. Each system has its own in `systems`. */
  readonly days: number;
  /**
   * The seeds of the two traces: configurations are chosen on the first trace, and measured on the second.
   */
  readonly seeds: { readonly choose: number; readonly measure: number };
  /**
   * Limits on the p99 detection time, in seconds. For each limit, the standings show each detector's
   * configuration with the fewest false positives.
   */
  readonly limits: readonly number[];
  readonly systems: Readonly<Record<string, StandingsSystemInfo>>;
  readonly results: readonly CandidateNetworkResult[];
  readonly suite: StandardSuiteResults;
}

/** The length of the trace on which configurations are chosen. A judgement call that limits CPU time. */
export const STANDINGS_CHOICE_DAYS = 2;

export const STANDINGS_SCHEMA_VERSION = 'flatline-standings/1';

export interface StandingsSystemInfo {
  readonly title: string;
  /** The system's heartbeat interval, as passed to `--interval`. */
  readonly interval: string;
  readonly tcp: boolean;
  readonly days: number;
}

/** The results of one detector or system on one network. */
export interface CandidateNetworkResult {
  readonly network: string;
  /**
   * A name as passed to `--detector`, or one of the special entries `PHI_AS_PUBLISHED_LABEL` and
   * `FIXED_TIMEOUT_SWEEP_LABEL`.
   */
  readonly candidate: string;
  /**
   * A hash of the source code and inputs that this result depends on. `npm run standings` recomputes the
   * result if the hash changes.
   */
  readonly code: string;
  /**
   * The measured configurations. A tuned detector keeps only its Pareto front, fastest first. The two special
   * entries keep all configurations, and a system has only its default.
   */
  readonly points: readonly StandingsCurvePoint[];
  /**
   * The p99 detection time in ms of the fastest fixed timeout that has no more false positives than this
   * system. It is capped at the system's own p99, and is 0 if no such timeout was found. Absent for
   * detectors.
   */
  readonly plain?: number;
}

export type StandingsCurvePoint = readonly [
  settings: string,
  /** The median detection time in ms, or null if crashes are never detected. */
  p50: number | null,
  p99: number | null,
  falsePositives: number,
  perDay: number,
  /** The lower bound of the 95% confidence interval of `perDay`. */
  low: number,
  high: number | null,
];

/** The results of detectors in the scenarios of the standard suite. */
export interface StandardSuiteResults {
  readonly scenarios: readonly string[];
  readonly settings: readonly SuiteConfigurationResult[];
}

export interface SuiteConfigurationResult {
  /** The configuration, as passed to `--detector`. */
  readonly spec: string;
  /** The time in ms within which this configuration detects a crash on a quiet network. */
  readonly within: number;
  /**
   * A hash of the source code and inputs that `cells` depends on. `npm run standings` recomputes the cells if
   * the hash changes.
   */
  readonly code: string;
  /** The result for each scenario, in the order of the suite's `scenarios`. */
  readonly cells: readonly SuiteScenarioResult[];
}

export type SuiteScenarioResult = readonly [
  falsePositivesPerHour: number,
  /** The lower bound of the 95% confidence interval of the false-positive rate. */
  low: number,
  high: number | null,
  /**
   * The p99 detection time in ms, or null if a crash was not detected before the sender restarted or the
   * trial ended.
   */
  p99: number | null,
];

export const STANDINGS_SUITE_OPTIONS = { name: 'standard', simulate: '5m' } as const;

/**
 * The name of the standings entry for φ accrual as its paper describes it, without a minimum standard
 * deviation.
 */
export const PHI_AS_PUBLISHED_LABEL = 'phi as published';
/** The name of the standings entry for a fixed timeout that is measured in steps of 0.1 s. */
export const FIXED_TIMEOUT_SWEEP_LABEL = 'fixed in small steps';
/** The prefix that marks a candidate as a system, as in `system:akka`. */
export const SYSTEM_CANDIDATE_PREFIX = 'system:';

export interface GeneratedTraceSpec {
  readonly network: string;
  readonly interval: string;
  readonly tcp: boolean;
  readonly days: number;
  readonly seed: number;
}

/**
 * Returns the detector name at the start of a spec or standings entry, such as `phi` for `phi:threshold=8`.
 */
export function extractDetectorName(candidate: string): string {
  return candidate.split(/[ :]/)[0]!;
}

/** Returns the command that reproduces one configuration's results in the standard suite. */
export function formatSuiteRunCommand(spec: string): string {
  return `npx flatline run --suite ${STANDINGS_SUITE_OPTIONS.name} --simulate ${STANDINGS_SUITE_OPTIONS.simulate} -d "${spec}"`;
}

/** Returns the flags of `flatline trace generate` for a trace, except the output file. */
export function buildTraceGenerateFlags({
  network,
  interval,
  tcp,
  days,
  seed,
}: GeneratedTraceSpec): string[] {
  const always = ['--model', network, '--interval', interval, '--for', `${days}d`];
  return [...always, ...(tcp ? ['--tcp'] : []), '--seed', String(seed)];
}

/** Returns the system that a candidate names, or undefined if the candidate is a detector. */
export function findStandingsSystem(
  { systems }: Standings,
  candidate: string,
): StandingsSystemInfo | undefined {
  return candidate.startsWith(SYSTEM_CANDIDATE_PREFIX)
    ? systems[candidate.slice(SYSTEM_CANDIDATE_PREFIX.length)]
    : undefined;
}

/** Returns the parameters of the trace that a detector or system was measured on. */
export function getCandidateTraceSpec(
  data: Standings,
  network: string,
  candidate: string,
): GeneratedTraceSpec {
  const detectors = { interval: '1s', tcp: false, days: data.days };
  const { interval, tcp, days } = findStandingsSystem(data, candidate) ?? detectors;
  return { network, interval, tcp, days, seed: data.seeds.measure };
}

/** Returns the `trace generate` and `tune` commands that reproduce a point of the standings. */
export function formatReproductionCommands(
  data: Standings,
  { network, candidate }: CandidateNetworkResult,
  [settings]: StandingsCurvePoint,
): string[] {
  const flags = buildTraceGenerateFlags(getCandidateTraceSpec(data, network, candidate));
  const spec = settings === '' ? candidate : `"${extractDetectorName(candidate)}:${settings}"`;
  const file = `${network}.fltrace`;
  return [
    `npx flatline trace generate ${flags.join(' ')} -o ${file}`,
    `npx flatline tune ${file} -d ${spec}`,
  ];
}

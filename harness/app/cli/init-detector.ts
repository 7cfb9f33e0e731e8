/** Adapts the files of `flatline init` to a user's detector and heartbeat interval. */

import { relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Document, parseDocument } from 'yaml';
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationAsFlag, formatDurationSpaced } from '../../base/util/format-time.ts';
import { HOUR, MINUTE } from '../../base/util/units.ts';
import { isFilePath, parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import type { RunResult } from '../api/result.ts';
import { runFromOptions } from '../api/run.ts';

export interface ProductionDetector {
  /** The argument of `-d`, whose path is relative to the working directory. */
  readonly detector: string;
  readonly interval: Ms;
}

export interface DetectorScenarios {
  readonly simulated: string;
  readonly live: string;
  /** The length of the live trial. */
  readonly liveTime: Ms;
  /** The p99 detection time of a young detector, which stands for its timeout. */
  readonly timeout: Ms;
  /** What was measured, and the limits that follow from it. */
  readonly summary: string;
}

interface Limits {
  readonly detection: Ms;
  readonly perHour: number;
}

/** A first limit leaves this much room, so that a busy host or a young detector still meets it. */
const DETECTION_HEADROOM = { factor: 1.5, slack: 250 };
const RATE_HEADROOM_FACTOR = 2;
/** A limit that leaves less room than this above the measured detection time is raised. */
const MIN_DETECTION_HEADROOM_FACTOR = 1.3;
/** A detector with more false positives than one in this many heartbeats flaps. A judgement call. */
const MIN_HEARTBEATS_PER_FALSE_POSITIVE = 20;
const MIN_RATE_PER_HOUR = 1 / 24;
/** A detector that needs more attempts than this to meet limits of its own is refused. */
const MAX_ATTEMPTS = 4;
/** A lower limit takes too many short trials to prove. */
const MIN_LIVE_RATE_PER_HOUR = 5;
/** A limit of one false positive in this many heartbeats is proven in seconds. It is one a day at 1 s. */
const PROVABLE_HEARTBEATS = 86_400;
/** The warm-up of the live trial, and the time until its crash. */
const MIN_LEAD_MS: Ms = 10_000;
const MIN_LIVE_DURATION_MS: Ms = 50_000;

/** Returns the argument of `-d` for a file in `folder`. */
export function rebaseDetector(detector: string, folder: string): string {
  const { use } = parseDetectorInputs([detector], '.').uses[0]!;
  if (!isFilePath(use)) return detector;
  const path = relative(folder, resolve(use)).replaceAll('\\', '/');
  return `${path.startsWith('.') ? '' : './'}${path}${detector.slice(use.length)}`;
}

/** Simulates the detector, and writes limits that it meets into both scenarios. Throws if there are none. */
export async function fitScenarios(
  templates: Pick<DetectorScenarios, 'simulated' | 'live'>,
  production: ProductionDetector,
  folder: string,
  signal: AbortSignal,
): Promise<DetectorScenarios> {
  const { detector, interval } = production;
  const simulated = parseDocument(templates.simulated);
  const duration = Math.min(Math.max(HOUR, 360 * interval), 12 * HOUR);
  setDurations(simulated, [
    [['heartbeat', 'interval'], interval],
    [['duration'], duration],
    [['faults', 0, 'at'], (55 / 60) * duration],
  ]);
  const unlimited = { ...simulated.toJS(), name: 'first', thresholds: {}, trials: 1 };
  const { detection } = readFigures(await simulate(unlimited, detector, signal));
  const guess: Limits = {
    detection: chooseDetectionLimit(detection),
    perHour: Math.max(MIN_RATE_PER_HOUR, HOUR / (PROVABLE_HEARTBEATS * interval)),
  };
  const settled = await raiseLimitsUntilMet(production, guess, signal, (limits) => {
    setLimits(simulated, limits);
    return { ...simulated.toJS(), name: 'first' };
  });
  requirePass(settled.result, production);
  const { live, liveTime } = await fitLiveScenario(templates.live, production, settled.limits, signal);

  const render = (scenario: Document, directory: string): string => {
    scenario.setIn(['detectors', 0], rebaseDetector(detector, resolve(folder, directory)));
    return scenario.toString({ lineWidth: 0, flowCollectionPadding: false });
  };
  return {
    simulated: render(simulated, 'scenarios'),
    live: render(live, 'scenarios/live'),
    liveTime,
    timeout: Math.round(roundUp(detection)),
    summary: summarize(settled),
  };
}

async function fitLiveScenario(
  template: string,
  production: ProductionDetector,
  settled: Limits,
  signal: AbortSignal,
): Promise<{ readonly live: Document; readonly liveTime: Ms }> {
  const { interval } = production;
  const live = parseDocument(template);
  const guess = { ...settled, perHour: Math.max(settled.perHour, MIN_LIVE_RATE_PER_HOUR) };
  // A detector that is slow to trust a new peer needs a longer warm-up.
  for (let attempt = 1, lead = Math.max(MIN_LEAD_MS, interval); ; attempt++, lead *= 2) {
    const getDuration = ({ detection }: Limits): Ms =>
      roundUp(Math.max(MIN_LIVE_DURATION_MS, lead + interval + detection));
    const { result, limits } = await raiseLimitsUntilMet(production, guess, signal, (tried) => {
      setDurations(live, [
        [['heartbeat', 'interval'], interval],
        [['warmup'], lead],
        [['duration'], getDuration(tried)],
        [['faults', 0, 'at'], lead],
      ]);
      setLimits(live, tried);
      return { ...live.toJS(), name: 'gate' };
    });
    if (attempt === MAX_ATTEMPTS) requirePass(result, production);
    if (result.passed) return { live, liveTime: lead + getDuration(limits) };
  }
}

interface JudgedLimits {
  readonly limits: Limits;
  readonly result: RunResult;
  /** The longest p99 of the attempts. An old detector's shows only where it breaks a limit. */
  readonly slowest: Ms;
}

/** @param applyLimits returns the scenario with these limits. Its last call has the returned ones. */
async function raiseLimitsUntilMet(
  { detector, interval }: ProductionDetector,
  first: Limits,
  signal: AbortSignal,
  applyLimits: (limits: Limits) => ScenarioInput,
): Promise<JudgedLimits> {
  let limits = first;
  let slowest: Ms = 0;
  for (let attempt = 1; ; attempt++) {
    const result = await simulate(applyLimits(limits), detector, signal);
    const { detection, perHour } = readFigures(result);
    rejectFlapping(detector, perHour, interval);
    slowest = Math.max(slowest, detection);
    const hasRoom = MIN_DETECTION_HEADROOM_FACTOR * detection <= limits.detection;
    const raised: Limits = {
      detection: hasRoom ? limits.detection : chooseDetectionLimit(detection),
      perHour: Math.max(limits.perHour, roundUpRate(RATE_HEADROOM_FACTOR * perHour)),
    };
    if ((result.passed && hasRoom) || attempt === MAX_ATTEMPTS || isDeepStrictEqual(raised, limits))
      return { limits, result, slowest };
    limits = raised;
  }
}

function requirePass(result: RunResult, { detector, interval }: ProductionDetector): void {
  if (result.passed) return;
  const flags = `-d ${quoteShellArgument(detector)} --interval ${formatDurationAsFlag(interval)}`;
  throw new FlatlineError('invalid-value', `${detector} meets no first limits: ${result.failures[0]}`, {
    where: 'flag --detector',
    fix: `look for the cause with: flatline run --suite ci --simulate ${flags}`,
  });
}

function rejectFlapping(detector: string, perHour: number, interval: Ms): void {
  const heartbeats = HOUR / interval / perHour;
  if (heartbeats >= MIN_HEARTBEATS_PER_FALSE_POSITIVE) return;
  throw new FlatlineError(
    'invalid-value',
    `${detector} has ${Math.round(perHour)} false positives per link-hour, one in ${Math.round(heartbeats)} heartbeats, so a gate would protect nothing`,
    { where: 'flag --detector', fix: 'check --interval, or give the detector a longer timeout' },
  );
}

function setDurations(scenario: Document, entries: readonly (readonly [path: unknown[], time: Ms])[]): void {
  for (const [path, time] of entries) scenario.setIn(path, formatDurationAsFlag(Math.round(time)));
}

function setLimits(scenario: Document, { detection, perHour }: Limits): void {
  scenario.setIn(['thresholds', 'detection_time'], `p(99) < ${formatDurationAsFlag(detection)}`);
  scenario.setIn(['thresholds', 'false_positive_rate'], `< ${formatRateLimit(perHour)}`);
}

function simulate(
  { detectors: _, ...scenario }: ScenarioInput,
  detector: string,
  signal: AbortSignal,
): Promise<RunResult> {
  return runFromOptions({ scenario, detectors: [detector], simulate: true, signal });
}

/** Returns the p99 detection time and the false-positive rate, of an old detector if that decided a check. */
function readFigures({ json }: RunResult): Limits {
  const { rows, checks } = json.scenarios[0]!;
  const { metrics, figures } = rows[0]!;
  const readChecked = (name: string): number =>
    checks.find(({ metric }) => metric === name)?.measured?.value ?? 0;
  return {
    // A detector that misses its crashes fails this limit too, and is then refused.
    detection: Math.max(metrics['detection_time_p99']?.value ?? MINUTE, readChecked('detection_time')),
    perHour: Math.max(figures.perHour.value ?? 0, readChecked('false_positive_rate')),
  };
}

function summarize({ result, limits, slowest }: JudgedLimits): string {
  const { falsePositives: count, observedTime } = result.json.scenarios[0]!.rows[0]!.figures;
  const hours = observedTime / HOUR;
  const rate = `${Number((count / hours).toPrecision(2))} per link-hour (${count} in ${Number(hours.toPrecision(3))} link-hours)`;
  return [
    `  p99 detection time: ${formatDurationSpaced(slowest)}, limit ${formatDurationSpaced(limits.detection)}`,
    `  false positives: ${rate}, limit ${formatRateLimit(limits.perHour)}`,
  ].join('\n');
}

function chooseDetectionLimit(p99: Ms): Ms {
  return roundUp(DETECTION_HEADROOM.factor * p99 + DETECTION_HEADROOM.slack);
}

/** Rounds up to a whole number of two digits, in the unit in which the limit is written. */
function roundUpRate(perHour: number): number {
  if (perHour === 0) return 0;
  return perHour < 1 ? Math.ceil(24 * perHour) / 24 : Math.ceil(roundUp(perHour));
}

function formatRateLimit(perHour: number): string {
  return perHour < 1 ? `${Math.round(24 * perHour)}/day` : `${Math.round(perHour)}/h`;
}

/** Rounds up to two digits. */
function roundUp(value: number): number {
  const step = 10 ** (Math.floor(Math.log10(value)) - 1);
  return step * Math.ceil(value / step);
}

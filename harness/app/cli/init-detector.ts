/** Adapts the files of `flatline init` to a user's detector and heartbeat interval. */
import { relative, resolve } from 'node:path';
import { type Document, parseDocument } from 'yaml';
import type { Ms } from '../../base/model/cluster.ts';
import { formatDurationAsFlag } from '../../base/util/format-time.ts';
import { HOUR, MINUTE } from '../../base/util/units.ts';
import { isFilePath, parseDetectorInputs } from '../../judge/candidates/resolve.ts';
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
}

/** A first limit leaves this much room, so that a busy host or a young detector still meets it. */
const DETECTION_HEADROOM = { factor: 1.5, slack: 250 };
const RATE_HEADROOM_FACTOR = 2;
/** The first limits on false positives, each with its rate per link-hour. */
const RATE_LIMITS: readonly (readonly [text: string, perHour: number])[] = [
  ['1/day', 1 / 24],
  ['10/day', 10 / 24],
  ['5/h', 5],
  ['50/h', 50],
  ['500/h', 500],
  ['5000/h', 5000],
  ['50000/h', 50_000],
];
/** A lower limit takes too many short trials to prove. */
const MIN_LIVE_RATE_PER_HOUR = 5;
/** A limit of one false positive in this many heartbeats is proven in seconds. It is one a day at 1 s. */
const PROVABLE_HEARTBEATS = 86_400;
const YOUNG_TRIALS = 32;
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

/** Simulates the detector, and writes limits that it meets into both scenarios. */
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
  const lowestRate = HOUR / (PROVABLE_HEARTBEATS * interval);
  const thresholds = { false_positive_rate: chooseRateLimit(lowestRate) };
  const settled = await simulate(simulated, detector, { thresholds }, signal);

  const live = parseDocument(templates.live);
  const lead = Math.max(MIN_LEAD_MS, interval);
  const liveDuration = roundUp(
    Math.max(MIN_LIVE_DURATION_MS, lead + interval + chooseDetectionLimit(settled.p99)),
  );
  setDurations(live, [
    [['heartbeat', 'interval'], interval],
    [['warmup'], lead],
    [['duration'], liveDuration],
    [['faults', 0, 'at'], lead],
  ]);
  const young = await simulate(live, detector, { thresholds: {}, trials: YOUNG_TRIALS }, signal);

  const rate = Math.max(lowestRate, RATE_HEADROOM_FACTOR * settled.rate);
  const liveRate = Math.max(rate, MIN_LIVE_RATE_PER_HOUR, RATE_HEADROOM_FACTOR * young.rate);
  const finish = (scenario: Document, directory: string, p99: Ms, perHour: number): string => {
    scenario.setIn(['detectors', 0], rebaseDetector(detector, resolve(folder, directory)));
    scenario.setIn(
      ['thresholds', 'detection_time'],
      `p(99) < ${formatDurationAsFlag(chooseDetectionLimit(p99))}`,
    );
    scenario.setIn(['thresholds', 'false_positive_rate'], chooseRateLimit(perHour));
    return scenario.toString({ lineWidth: 0, flowCollectionPadding: false });
  };
  return {
    simulated: finish(simulated, 'scenarios', settled.p99, rate),
    live: finish(live, 'scenarios/live', Math.max(settled.p99, young.p99), liveRate),
    liveTime: lead + liveDuration,
  };
}

function setDurations(scenario: Document, entries: readonly (readonly [path: unknown[], time: Ms])[]): void {
  for (const [path, time] of entries) scenario.setIn(path, formatDurationAsFlag(Math.round(time)));
}

async function simulate(
  template: Document,
  detector: string,
  changes: { readonly thresholds: object; readonly trials?: number },
  signal: AbortSignal,
): Promise<{ readonly p99: Ms; readonly rate: number }> {
  const { detectors: _, ...scenario } = template.toJS();
  const result = await runFromOptions({
    scenario: { ...scenario, ...changes, name: 'first' },
    detectors: [detector],
    simulate: true,
    signal,
  });
  const { metrics, figures } = result.json.scenarios[0]!.rows[0]!;
  // A detector that misses its crashes gets a limit all the same, and fails it.
  return {
    p99: metrics['detection_time_p99']?.value ?? MINUTE,
    rate: figures.perHour.value ?? 0,
  };
}

function chooseDetectionLimit(p99: Ms): Ms {
  return roundUp(DETECTION_HEADROOM.factor * p99 + DETECTION_HEADROOM.slack);
}

function chooseRateLimit(perHour: number): string {
  const [text] = RATE_LIMITS.find(([, limit]) => limit >= perHour) ?? RATE_LIMITS.at(-1)!;
  return `< ${text}`;
}

/** Rounds up to two digits. */
function roundUp(time: Ms): Ms {
  const step = 10 ** (Math.floor(Math.log10(time)) - 1);
  return step * Math.ceil(time / step);
}

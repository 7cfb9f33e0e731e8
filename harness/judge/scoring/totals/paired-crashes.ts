/** Pairs the detection times that two candidates had for the same crashes, for paired tests. */
import type { Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import type { ComparisonSamples } from '../../../base/stats/paired-tests.ts';
import type { CrashOutcome, PerObserver } from '../../../base/stats/survival.ts';

/**
 * With at least this many trials, a statistical test treats each trial as one sample. With fewer, each block
 * of time or each crash is a sample. The limit is a judgement call.
 */
export const MIN_TRIALS_FOR_PER_TRIAL_TEST = 20;

/** The outcome of one crash at each observer, for one candidate. */
export interface ObservedCrash {
  readonly trial: number;
  /**
   * Groups the crashes that a paired test counts as one sample. Crashes at the same moment meet the same state of
   * the network, so they are not independent.
   */
  readonly sample: string;
  readonly views: PerObserver<ObserverOutcome>;
}

type ObserverOutcome = Pick<CrashOutcome, 'kind' | 'time' | 'observerEnded' | 'observed'>;

/** The letter `o` marks a crash whose observer ended first. */
const KINDS_BY_LETTER = { d: 'detected', m: 'missed', c: 'censored', o: 'censored' } as const;

/** Decodes the crash outcomes that a row stores, keyed by trial index and crash name. */
export function decodeObservedCrashes(
  { trials: scenarioTrials }: Pick<ScenarioResult, 'trials'>,
  { trials: rowTrials }: Pick<Row, 'trials'>,
): Map<string, ObservedCrash> {
  const { crashes, moments } = rowTrials?.observed ?? scenarioTrials;
  const crashesByKey = new Map<string, ObservedCrash & { views: ObserverOutcome[] }>();
  for (const [trial, keys] of buildCrashKeys(crashes).entries()) {
    for (const [i, key] of keys.entries()) {
      const letter = rowTrials!.outcomes[trial]![i] as keyof typeof KINDS_BY_LETTER;
      const kind = KINDS_BY_LETTER[letter];
      const time = rowTrials!.detection[trial]![i]!;
      const completed = rowTrials!.completed?.[trial]?.[i] ?? null;
      const observed: ObserverOutcome = letter === 'o' ? { kind, observerEnded: true, time } : { kind, time };
      const view: ObserverOutcome =
        completed === null ? observed : { kind: 'detected', time: completed, observed };
      const crash = crashesByKey.get(key);
      if (crash) crash.views.push(view);
      else
        crashesByKey.set(key, {
          trial,
          sample: moments ? `${trial} ${moments[trial]![i]}` : key,
          views: [view],
        });
    }
  }
  return crashesByKey;
}

/**
 * Builds the map key of each crash. The keys are memoized because the rows of a scenario share one list of
 * crashes.
 */
const buildCrashKeys = memoizeWeak((crashes: ScenarioResult['trials']['crashes']) =>
  crashes.map((names, trial) => names.map((name) => `${trial} ${name}`)),
);

/**
 * Pairs the detection times that two candidates had for the same crashes. A crash is included only if every
 * observer detected it with both candidates. `amounts` holds the samples for a paired test: one sum per trial
 * if there are enough trials, or else one per crash or shared moment.
 */
export function pairDetectionTimes(
  a: ReadonlyMap<string, ObservedCrash>,
  b: ReadonlyMap<string, ObservedCrash>,
  trials: number,
): { amounts: ComparisonSamples; times: readonly (readonly [number, number])[] } {
  const times: [number, number][] = [];
  const byUnit = new Map<number | string, { a: number; b: number }>();
  for (const [key, crash] of a) {
    const timeA = averageDetectionTime(crash);
    const timeB = averageDetectionTime(b.get(key));
    if (timeA === undefined || timeB === undefined) continue;
    times.push([timeA, timeB]);
    const unit = trials >= MIN_TRIALS_FOR_PER_TRIAL_TEST ? crash.trial : crash.sample;
    const sums = byUnit.get(unit);
    if (sums) {
      sums.a += timeA;
      sums.b += timeB;
    } else byUnit.set(unit, { a: timeA, b: timeB });
  }
  const units = [...byUnit.values()];
  return { amounts: { a: units.map((unit) => unit.a), b: units.map((unit) => unit.b), paired: true }, times };
}

/** Pairs the blocks of time of two rows. Returns undefined unless both assumed the same crashes. */
export function pairAssumedDetectionTimes(
  { trials: ofA }: Pick<Row, 'trials'>,
  { trials: ofB }: Pick<Row, 'trials'>,
): ComparisonSamples | undefined {
  const a = ofA?.assumedDetection;
  const b = ofB?.assumedDetection;
  return a && b && a.length === b.length ? { a, b, paired: true } : undefined;
}

/**
 * Returns the mean detection time over a crash's observers, or undefined if any observer did not detect the
 * crash.
 */
function averageDetectionTime(crash: ObservedCrash | undefined): number | undefined {
  if (!crash) return undefined;
  let total = 0;
  for (const { kind, time } of crash.views) {
    if (kind !== 'detected') return undefined;
    total += time;
  }
  return total / crash.views.length;
}

/** The same crashes, as two candidates noticed them. */
import type { Row, ScenarioResult } from '../../base/result.ts';
import { oncePer } from '../../base/stats/once.ts';
import type { Amounts } from '../../base/stats/paired-tests.ts';
import type { CrashOutcome, Views } from '../../base/stats/survival.ts';

/** With so many trials, trials are the units of a test; with fewer, blocks of time or crashes are. */
export const ENOUGH_TRIALS = 20;

/** What the observers of one candidate saw of one crash. */
export interface Crash {
  readonly trial: number;
  readonly views: Views<View>;
}

type View = Pick<CrashOutcome, 'kind' | 'time' | 'observerEnded'>;

const VIEWS = {
  d: { kind: 'detected' },
  m: { kind: 'missed' },
  c: { kind: 'censored' },
  o: { kind: 'censored', observerEnded: true },
} as const;

/** By trial and name. */
export function crashesOf(
  { trials: shared }: Pick<ScenarioResult, 'trials'>,
  { trials: own }: Pick<Row, 'trials'>,
): Map<string, Crash> {
  const { crashes } = own?.observed ?? shared;
  const all = new Map<string, { trial: number; views: View[] }>();
  for (const [trial, keys] of keysOf(crashes).entries()) {
    for (const [i, key] of keys.entries()) {
      const letter = own!.outcomes[trial]![i] as keyof typeof VIEWS;
      const view = { ...VIEWS[letter], time: own!.detection[trial]![i]! };
      const crash = all.get(key);
      if (crash) crash.views.push(view);
      else all.set(key, { trial, views: [view] });
    }
  }
  return all;
}

/** All rows of a scenario have the same crashes. */
const keysOf = oncePer((crashes: ScenarioResult['trials']['crashes']) =>
  crashes.map((names, trial) => names.map((name) => `${trial} ${name}`)),
);

/** Detection times of crashes that every observer of both sides detected, and their sums by trial if there are many trials. */
export function timePairing(
  a: ReadonlyMap<string, Crash>,
  b: ReadonlyMap<string, Crash>,
  trials: number,
): { amounts: Amounts; times: readonly (readonly [number, number])[] } {
  const times: [number, number][] = [];
  const byTrial = new Map<number, { a: number; b: number }>();
  for (const [key, crash] of a) {
    const timeA = timeOf(crash);
    const timeB = timeOf(b.get(key));
    if (timeA === undefined || timeB === undefined) continue;
    times.push([timeA, timeB]);
    const sofar = byTrial.get(crash.trial);
    if (sofar) {
      sofar.a += timeA;
      sofar.b += timeB;
    } else byTrial.set(crash.trial, { a: timeA, b: timeB });
  }
  const units =
    trials >= ENOUGH_TRIALS ? [...byTrial.values()] : times.map(([ofA, ofB]) => ({ a: ofA, b: ofB }));
  return { amounts: { a: units.map((unit) => unit.a), b: units.map((unit) => unit.b), paired: true }, times };
}

/** The mean over observers; undefined if one of them did not detect it. */
function timeOf(crash: Crash | undefined): number | undefined {
  if (!crash) return undefined;
  let total = 0;
  for (const { kind, time } of crash.views) {
    if (kind !== 'detected') return undefined;
    total += time;
  }
  return total / crash.views.length;
}

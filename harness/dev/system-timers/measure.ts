/** Measures the figures of a system's naive timers over many random timings. */
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import { Rng } from '../../base/stats/random.ts';
import type { ModelFigures } from '../../catalogue/systems/model/figures.ts';
import { climb } from './climb.ts';
import { runTimers, type World } from './world.ts';

/** With this many crashes, the standard error of a mean is under 2% for a detection time of 0.5 to 1.5 times it. */
const ORDINARY_RUNS = 300;
/** The runs that look for the best and the worst case. */
const EXTREME_RUNS = 400;
/** The number of the earliest detections whose timing is repeated with pauses. */
const PAUSED_RUNS = 8;
const BISECTION_STEPS = 10;

/**
 * @param horizon a time within which every crash should be detected; a later detection counts as infinite
 */
export function measureTimers(
  start: (world: World) => void,
  warmup: Ms,
  horizon: Ms,
  hasRareExtremes = false,
): ModelFigures {
  const runs = Array.from({ length: ORDINARY_RUNS + EXTREME_RUNS }, (_, index) => {
    const suspectAfter = createRun(start, warmup, horizon, index);
    return { suspectAfter, detection: suspectAfter(Number.POSITIVE_INFINITY) };
  });
  if (hasRareExtremes) runs.push(...[1, -1].map((sign) => searchRun(start, warmup, horizon, sign)));
  const ordinary = runs.slice(0, ORDINARY_RUNS).map(({ detection }) => detection);
  const sorted = runs.toSorted((a, b) => a.detection - b.detection);
  // A lease holder may give up after a shorter pause than any observer, so ordinary timings are tried too.
  const paused = [...sorted.slice(0, PAUSED_RUNS), ...runs.slice(0, ORDINARY_RUNS / 3)];
  let toleratedPause = Math.min(horizon, sorted[0]!.detection * 2);
  for (const { suspectAfter } of paused) {
    if (!Number.isFinite(suspectAfter(toleratedPause))) continue;
    let survived = 0;
    for (let step = 0; step < BISECTION_STEPS; step++) {
      const pause = (survived + toleratedPause) / 2;
      if (Number.isFinite(suspectAfter(pause))) toleratedPause = pause;
      else survived = pause;
    }
  }
  return {
    toleratedPause,
    meanDetection: sum(ordinary) / ordinary.length,
    worstDetection: sorted.at(-1)!.detection,
  };
}

/**
 * Returns a function that runs one timing with a pause of the given length, and returns the time from its start
 * until the suspicion. That time is negative for a false positive before the pause.
 */
function createRun(start: (world: World) => void, warmup: Ms, horizon: Ms, index: number): (pause: Ms) => Ms {
  return (pause) => {
    const rng = new Rng(index, 'system timers');
    const from = warmup + (rng.float() * horizon) / 2;
    // Extreme cases need several extreme draws at once. Only the phases, drawn at the start, stay uniform.
    const shareHigh = rng.float();
    const drawExtreme = (): number => (rng.float() < shareHigh ? 1 - rng.float() / 50 : rng.float() / 50);
    const random = (now: Ms): number => (index >= ORDINARY_RUNS && now > 0 ? drawExtreme() : rng.float());
    const suspectedAt = runTimers(start, { from, until: from + pause }, from + 1.5 * horizon, random);
    return suspectedAt === undefined ? Number.POSITIVE_INFINITY : suspectedAt - from;
  };
}

/** Returns a run with a late detection if `sign` is 1, and with an early one if it is -1. */
function searchRun(start: (world: World) => void, warmup: Ms, horizon: Ms, sign: number) {
  const run = (random: () => number, pause: Ms): Ms => {
    const from = warmup + (random() * horizon) / 2;
    const suspectedAt = runTimers(start, { from, until: from + pause }, from + 1.5 * horizon, random);
    return (suspectedAt ?? Number.POSITIVE_INFINITY) - from;
  };
  const replayBest = climb((random) => sign * run(random, Number.POSITIVE_INFINITY));
  const suspectAfter = (pause: Ms): Ms => run(replayBest(), pause);
  return { suspectAfter, detection: suspectAfter(Number.POSITIVE_INFINITY) };
}

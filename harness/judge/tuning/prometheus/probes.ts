/** What counts of probes say about false positives. Unlike histograms they have every probe, but not in which order. */
import type { Ms } from '../../../base/model.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { type Growth, NONE, totalOf } from './counters.ts';
import type { Between } from './result.ts';

export interface CountedProbes {
  readonly failed: Between;
  /** The most failures that can have followed one another, for each time of trouble. */
  readonly runs: readonly { readonly failures: number; readonly isAtStart: boolean }[];
  readonly observedTime: Ms;
  /** How many the settings ask for in this time. */
  readonly due: number;
  /** The mean time between probes; infinite without any. */
  readonly interval: Ms;
}

/**
 * @param containers their counts by result
 * @param interval between probes, as the settings say
 */
export function probesOf(containers: readonly Growth<string>[], interval: Ms): CountedProbes {
  const failed: Between[] = [];
  const runs: { failures: number; isAtStart: boolean }[] = [];
  let observedTime = 0;
  let seenTime = 0;
  let seen = 0;
  for (const { stretches, counts } of containers) {
    let run = { failures: 0, isAtStart: true };
    for (const [i, { from, until, isRestart, isGap }] of stretches.entries()) {
      const bad = counts.get('failed')?.[i] ?? NONE;
      const good = counts.get('successful')?.[i] ?? NONE;
      const isBlind = isRestart || isGap;
      // each probe that nobody counted may have failed
      const unseen = isBlind ? Math.max(0, Math.ceil((until - from) / interval) - good.least - bad.least) : 0;
      failed.push({ least: bad.least, most: bad.most + unseen });
      run.failures += bad.most + unseen;
      if (bad.most + unseen === 0 && good.least > 0) {
        if (run.failures > 0) runs.push(run);
        run = { failures: 0, isAtStart: false };
      }
      observedTime += until - from;
      if (isBlind) continue;
      seenTime += until - from;
      seen += good.least + bad.least;
    }
    if (run.failures > 0) runs.push(run);
  }
  return {
    failed: totalOf(failed),
    runs,
    observedTime,
    due: observedTime / interval,
    interval: seen > 0 ? seenTime / seen : Infinity,
  };
}

/** How often so many probes can have failed in a row. At the start, all but one may have failed before. */
export function mostRuns({ runs }: CountedProbes, inRow: number): number {
  return sum(
    runs.map(({ failures, isAtStart }) => Math.floor((failures + (isAtStart ? inRow - 1 : 0)) / inRow)),
  );
}

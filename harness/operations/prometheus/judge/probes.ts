/**
 * Derives bounds on false positives from probe counters. Unlike histograms, the counters include every probe,
 * but they do not show the order of successes and failures.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { type CounterIncreases, sumCountBounds, ZERO_COUNT_BOUNDS } from './counters.ts';
import type { GuaranteedBounds } from './result.ts';

export interface ProbeCountSummary {
  readonly failed: GuaranteedBounds;
  /** For each episode of failures, the maximum number of probes that can have failed in a row. */
  readonly runs: readonly { readonly failures: number; readonly isAtStart: boolean }[];
  readonly observedTime: Ms;
  /** The number of probes expected in the observed time, according to the settings. */
  readonly due: number;
  /** The measured mean time between probes. Infinity if there were none. */
  readonly interval: Ms;
}

/**
 * Summarizes the probe counters of all containers.
 * @param containers the probe counts of each container, by result
 * @param interval the configured time between probes
 */
export function summarizeProbeCounters(
  containers: readonly CounterIncreases<string>[],
  interval: Ms,
): ProbeCountSummary {
  const failed: GuaranteedBounds[] = [];
  const runs: { failures: number; isAtStart: boolean }[] = [];
  let observedTime = 0;
  let seenTime = 0;
  let seen = 0;
  for (const { stretches, counts } of containers) {
    let run = { failures: 0, isAtStart: true };
    for (const [i, { from, until, isRestart, isGap }] of stretches.entries()) {
      const failures = counts.get('failed')?.[i] ?? ZERO_COUNT_BOUNDS;
      const successes = counts.get('successful')?.[i] ?? ZERO_COUNT_BOUNDS;
      const isBlind = isRestart || isGap;
      // Any probe that was not counted may have failed.
      const unseen = isBlind
        ? Math.max(0, Math.ceil((until - from) / interval) - successes.least - failures.least)
        : 0;
      failed.push({ least: failures.least, most: failures.most + unseen });
      run.failures += failures.most + unseen;
      if (failures.most + unseen === 0 && successes.least > 0) {
        if (run.failures > 0) runs.push(run);
        run = { failures: 0, isAtStart: false };
      }
      observedTime += until - from;
      if (isBlind) continue;
      seenTime += until - from;
      seen += successes.least + failures.least;
    }
    if (run.failures > 0) runs.push(run);
  }
  return {
    failed: sumCountBounds(failed),
    runs,
    observedTime,
    due: observedTime / interval,
    interval: seen > 0 ? seenTime / seen : Infinity,
  };
}

/**
 * Returns the maximum number of times that `inRow` probes can have failed in a row. Failures at the start of
 * the data may have been preceded by up to `inRow - 1` unseen failures.
 */
export function countMaxFailureRuns({ runs }: ProbeCountSummary, inRow: number): number {
  return sum(
    runs.map(({ failures, isAtStart }) => Math.floor((failures + (isAtStart ? inRow - 1 : 0)) / inRow)),
  );
}

/** Measures how often intervals contain the true value, known from a much longer trace of the same kind. */

import { describe, expect, test } from 'vitest';
import type { ConfidenceBounds } from '../../base/stats/intervals.ts';
import { parseDetectorFlag } from '../../candidates/loading/parse.ts';
import { Replay } from '../../candidates/replay/replay.ts';
import { generateSmallLossyTrace } from '../../dev/testing/traces.ts';
import { resolveNamedDetectors } from '../../operations/tune/judge/named-detectors.ts';
import type { Trace } from '../../trace/trace.ts';
import { toExactTask } from './best-settings.ts';
import { TradeoffCurveAccumulator } from './curve.ts';
import { buildReplayInput } from './replay-input.ts';
import type { ConfigurationReplayResult } from './result.ts';
import { runReplayTask } from './task.ts';

const TRIALS = 60;
const SHORT = 6000;
const LONG = 400_000;

async function measured(written: string, trace: Trace): Promise<ConfigurationReplayResult> {
  const [{ candidates }] = await resolveNamedDetectors(
    [{ written, use: parseDetectorFlag(written) }],
    '.',
    100,
  );
  const task = toExactTask(candidates[0], candidates[0].params, written);
  const [point] = await runReplayTask(task!, buildReplayInput(trace, 'x', {}), {
    TradeoffCurveAccumulator,
    Replay,
  });
  return point!;
}

const FIGURES: readonly [
  string,
  (point: ConfigurationReplayResult) => { value: number | null; bounds: ConfidenceBounds | undefined },
][] = [
  ['mean', ({ detection }) => ({ value: detection.mean, bounds: detection.intervals?.['mean'] })],
  ['p50', ({ detection }) => ({ value: detection.p50, bounds: detection.intervals?.['p50'] })],
  ['p99', ({ detection }) => ({ value: detection.p99, bounds: detection.intervals?.['p99'] })],
  [
    'false positive duration',
    ({ falsePositiveDuration, bounds }) => ({
      value: falsePositiveDuration,
      bounds: bounds?.falsePositiveDuration,
    }),
  ],
  ['accuracy', ({ accuracy, bounds }) => ({ value: accuracy, bounds: bounds?.accuracy })],
  ['rate', ({ rate }) => ({ value: rate.value, bounds: { low: rate.low ?? null, high: rate.high ?? null } })],
];

describe.each(['phi:threshold=8,window=100', 'fixed:timeout=250ms'])('%s', (written) => {
  test('at least 86 % of the 95 % intervals contain the true value', async () => {
    const truth = await measured(written, generateSmallLossyTrace(LONG, 1));
    const trials: ConfigurationReplayResult[] = [];
    for (let seed = 100; seed < 100 + TRIALS; seed++)
      trials.push(await measured(written, generateSmallLossyTrace(SHORT, seed)));
    const checked: string[] = [];
    for (const [name, look] of FIGURES) {
      const { value } = look(truth);
      const bounded = trials.map(look).filter(({ bounds }) => bounds?.low != null || bounds?.high != null);
      const correct = bounded.filter(
        ({ bounds }) => (bounds!.low ?? -Infinity) <= value! && value! <= (bounds!.high ?? Infinity),
      );
      // A metric of rare events has no confidence interval in most trials, and is skipped.
      if (bounded.length < TRIALS / 2) continue;
      checked.push(name);
      // The chance that fewer than 52 of sixty 95% intervals contain the true value is about 1%.
      expect(
        correct.length / bounded.length,
        `${name}: ${correct.length} of ${bounded.length}`,
      ).toBeGreaterThan(0.86);
    }
    expect(checked).toEqual(expect.arrayContaining(['mean', 'p50', 'accuracy', 'rate']));
  });
});

test('a few false positives give no interval for their duration', async () => {
  const rare = await measured('fixed:timeout=1s', generateSmallLossyTrace(3000, 5));
  expect(rare.falsePositives).toBeLessThan(20);
  expect(rare.bounds?.falsePositiveDuration).toEqual({ low: null, high: null });
});

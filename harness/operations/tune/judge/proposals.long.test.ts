import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type TuneOptions, tuneFromTraces } from '../../../app/api/tune.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../../../dev/testing/traces.ts';
import { countTuningHeartbeats, takeLeadingRounds } from '../../../judge/scoring/margins/recording.ts';
import { buildReplayInput } from '../../../judge/tuning/replay-input.ts';
import type { TuneResult } from '../../../judge/tuning/result.ts';
import { buildTraceRecording } from '../../../judge/tuning/search/trace-recording.ts';

/** Every 100 s, a gap of 5 s. The grid of `fixed` ends at 2 s. */
const trace = buildTestTrace([
  buildTestObservation(buildSteadyHeartbeats(40_001, 100, (seq) => (seq % 1000 > 950 ? null : 1))),
]);
const RATE_TARGET = 'false_positive_rate < 20/h';

function tune(detector: string, target: string, options: Partial<TuneOptions> = {}): Promise<TuneResult> {
  const file = join(createTestFolder(), 'gaps.fltrace');
  writeTestTrace(file, trace);
  const { cache, onProgress } = options;
  return tuneFromTraces({
    trace: file,
    detectors: [detector],
    targets: [target],
    jobs: 1,
    cache,
    onProgress,
  });
}

test('the recording has every heartbeat, and observes the time after the warm-up', () => {
  const recording = buildTraceRecording(buildReplayInput(trace, 'gaps', { warmup: 500 }));
  const observed = recording.scenarios[0]!.observedTime.reduce((total, time) => total + time);
  expect(countTuningHeartbeats(recording)).toBe(40 * 951);
  expect(observed).toBeCloseTo(3_950_000);
  expect(recording.rounds).toHaveLength(32);
  expect(takeLeadingRounds(recording, 1).rounds).toHaveLength(1);
});

test('recommends a timeout beyond the grid, with the safety margin of 10%', async () => {
  const { decision, rows, recommended } = await tune('fixed', RATE_TARGET);
  expect(decision).toBe('change');
  const { params, falsePositives } = rows[recommended!]!.point;
  expect(falsePositives).toBe(0);
  expect(params['timeout']).toBeGreaterThanOrEqual(5500);
  expect(params['timeout']).toBeLessThan(6000);
});

test('uses a detection limit beyond the grid, and keeps the parameters that the user wrote', async () => {
  const { rows } = await tune('chen:window=7', 'detection_time p(99) < 8s');
  expect(rows[0]!.point).toMatchObject({ falsePositives: 0, params: { window: 7 } });
});

test('does not widen a sweep', async () => {
  const { decision, chosenOn } = await tune('fixed:timeout=1s|2s', 'false_positive_rate < 1/h');
  expect(decision).toBe('no setting');
  expect(chosenOn.curves.flatMap(({ points }) => points)).toHaveLength(2);
});

test('reads a search from the cache', async () => {
  const cachedSearches: number[] = [];
  const options: Partial<TuneOptions> = {
    cache: createTestFolder(),
    onProgress: (step, _done, _all, cached) => {
      if (step === 'search') cachedSearches.push(cached);
    },
  };
  const { rows } = await tune('fixed', RATE_TARGET, options);
  expect((await tune('fixed', RATE_TARGET, options)).rows).toEqual(rows);
  expect(cachedSearches).toEqual([0, 1]);
});

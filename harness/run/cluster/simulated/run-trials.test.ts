import { expect, test } from 'vitest';
import { toPlannedTrials } from '../../../base/model.ts';
import { silentProgress } from '../../../base/progress.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { runSimulatedTrials } from './run-trials.ts';

/** Simulates 60 trials of ten minutes each. */
function run(
  jobs: number,
  record: (trial: RecordedTrial) => readonly RecordedTrial[],
  stop = new AbortController().signal,
) {
  const { plans } = planTestTrials({ phases: [{ name: 'a', for: '10m' }], trials: 60 });
  const scenario = { id: 'a', title: 'a', ...toPlannedTrials(plans), candidates: [], again: '', record };
  return runSimulatedTrials({
    scenarios: [scenario],
    jobs,
    stop,
    progress: silentProgress,
    begin: () => undefined,
  });
}

test.each([1, 3])('ends all work if a trial cannot be recorded, with %d threads', async (jobs) => {
  let recorded = 0;
  const full = (): never => {
    recorded++;
    throw new Error('disk full');
  };
  await expect(run(jobs, full)).rejects.toThrow('disk full');
  const before = recorded;
  await new Promise((resolve) => setImmediate(resolve));
  expect(recorded).toBe(before);
  expect(recorded).toBeLessThan(60);
});

test('runs nothing if it was stopped before', async () => {
  let recorded = 0;
  const count = (): [] => {
    recorded++;
    return [];
  };
  await run(1, count, AbortSignal.abort());
  expect(recorded).toBe(0);
});

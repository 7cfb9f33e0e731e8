import { expect, onTestFinished, test } from 'vitest';
import { toPlannedTrials } from '../../../base/model/trial-plan.ts';
import { silentProgress } from '../../../base/progress.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { runSimulatedTrials } from './run-trials.ts';
import { acquireThreadPool, TASKS_PER_THREAD } from './threads.ts';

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

test('a long simulation has a worker thread for each job', async () => {
  const { plans } = planTestTrials({ phases: [{ name: 'a', for: '1h' }], trials: 200 });
  const stop = new AbortController();
  const record = (): [] => {
    stop.abort();
    return [];
  };
  // An earlier test of the CLI may have prestarted a pool.
  await acquireThreadPool(1).destroy();
  let threads = 0;
  const countThread = () => threads++;
  process.on('worker', countThread);
  onTestFinished(() => void process.off('worker', countThread));
  await runSimulatedTrials({
    scenarios: [{ id: 'a', title: 'a', ...toPlannedTrials(plans), candidates: [], again: '', record }],
    jobs: 2,
    stop: stop.signal,
    progress: silentProgress,
    begin: () => undefined,
  });
  expect(threads).toBe(2);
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

test('few trials wait to be recorded if each has many scores', async () => {
  const { plans } = planTestTrials({ phases: [{ name: 'a', for: '1s' }], warmup: '1s', trials: 200 });
  const { candidates } = await resolveCandidates([{ use: 'fixed', with: {}, grid: {} }], 100, '.');
  let countSimulated = (): number => 0;
  let recorded = 0;
  let maxWaiting = 0;
  const record = (): [] => {
    maxWaiting = Math.max(maxWaiting, countSimulated() - recorded++);
    return [];
  };
  const manyCandidates = Array.from({ length: 125 }, () => candidates[0]!);
  await runSimulatedTrials({
    scenarios: [
      { id: 'a', title: 'a', ...toPlannedTrials(plans), candidates: manyCandidates, again: '', record },
    ],
    jobs: 2,
    stop: new AbortController().signal,
    progress: {
      ...silentProgress,
      advancing(getSimulatedTime) {
        countSimulated = () => getSimulatedTime() / plans[0]!.end;
      },
    },
    begin: () => undefined,
  });
  expect(recorded).toBe(200);
  // A task has two trials of 125 scores each.
  expect(maxWaiting).toBeGreaterThan(0);
  expect(maxWaiting).toBeLessThanOrEqual(2 * TASKS_PER_THREAD);
});

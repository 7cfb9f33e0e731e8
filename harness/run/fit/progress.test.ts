import { expect, test } from 'vitest';
import { SearchProgress } from '../../judge/tuning/search/progress.ts';
import { DetectorFitProgress, FitProgress } from './progress.ts';

const candidate = { params: { threshold: 8, window: 100, minStd: 0 }, writtenParams: { minStd: '0ms' } };

test('counts the recording at its pace so far, and the searches that wait for it', () => {
  let now = 0;
  const searches = [0, 0.5].map((time) => new DetectorFitProgress(candidate, 1000, time, () => now));
  const progress = new FitProgress(1200, searches, 2, () => now);
  progress.beginRecording();
  expect(progress.estimateRemaining()).toBeUndefined();
  now = 200;
  progress.addRecorded(200);
  // The slower search takes 0.3 × 1,000 × 2 ms, plus 12 replays of 500 ms, and cannot share its work.
  expect(progress.estimateRemaining()).toBeCloseTo(1000 + 6600);
  progress.addRecorded(1000);
  for (const search of searches) search.isDone = true;
  expect(progress.estimateRemaining()).toBe(0);
});

// The first stage takes a third of the replays, and the milder networks the rest.
test.each([
  [2, 10],
  [44, 10],
  [44, 150],
])(
  'the estimate for a search of %i replays and %i shapes a stage grows less than sixfold',
  (replays, shapes) => {
    let now = 0;
    const search = new DetectorFitProgress(candidate, 1000, 1, () => now);
    const totals = [];
    const progress = new SearchProgress(['thresholds'], 1, (fraction, best) => {
      search.update({ fraction, best });
      totals.push(now + search.estimateRemaining(0));
    });
    for (const [stage, share] of Object.entries({ budget: 1 / 3, 'milder networks': 2 / 3 })) {
      progress.begin(stage, {});
      for (let shape = 0; shape < shapes; shape++) {
        now += (share * replays * 1000) / shapes;
        progress.countShape(undefined);
      }
    }
    const growth = totals.map((total, i) => total / Math.min(...totals.slice(0, i + 1)));
    expect(Math.max(...growth)).toBeLessThan(6);
  },
);

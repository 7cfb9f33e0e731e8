import { expect, test } from 'vitest';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { Rng } from './random.ts';
import {
  computeRestrictedMean,
  concatCrashOutcomeColumns,
  createRestrictedMeanStatistic,
  packCrashOutcomes,
} from './restricted-mean.ts';
import { type DetectionOutcome, kaplanMeierDetectionCurve } from './survival.ts';

const detected = (time: number): DetectionOutcome => ({ kind: 'detected', time });
const censored = (time: number): DetectionOutcome => ({ kind: 'censored', time });
const missed = (time: number): DetectionOutcome => ({ kind: 'missed', time });

test('a crash that ended counts as those that lasted longer in the mean, and as the limit if none did', () => {
  const mean = (...outcomes: DetectionOutcome[]) =>
    createRestrictedMeanStatistic(
      packCrashOutcomes(outcomes.map((outcome) => [outcome])),
      100,
    )(new Uint32Array(outcomes.length).fill(1));
  expect(mean(...[30, 10, 20, 20].map(detected))).toBe(20);
  expect(mean(detected(10), missed(50))).toBe(55);
  expect(mean(detected(10), censored(20), detected(30))).toBeCloseTo((10 + 30 + 30) / 3, 9);
});

prop.prop([
  fc.array(
    fc.array(
      fc.record({
        kind: fc.constantFrom('detected', 'missed', 'censored'),
        time: fc.integer({ min: 0, max: 12 }),
      }),
      { minLength: 1, maxLength: 3 },
    ),
    { minLength: 1, maxLength: 8 },
  ),
  fc.array(fc.nat({ max: 3 }), { minLength: 8, maxLength: 8 }),
  fc.integer({ min: 0, max: 14 }),
])('a mean in which crashes count so many times is that of so many crashes', (events, counts, limit) => {
  const sample = events.flatMap((views, i) => Array.from({ length: counts[i]! }, () => views));
  fc.pre(sample.length > 0);
  const mean = createRestrictedMeanStatistic(packCrashOutcomes(events), limit)(Uint32Array.from(counts));
  expect(mean).toBeCloseTo(
    createRestrictedMeanStatistic(packCrashOutcomes(sample), limit)(new Uint32Array(sample.length).fill(1)),
    9,
  );
  expect(mean).toBeCloseTo(computeRestrictedMean(kaplanMeierDetectionCurve(sample), limit), 9);
});

test('the mean of thousands of crashes is the area above their curve, if a few were not detected', () => {
  const random = new Rng(5, 'crashes');
  const events = Array.from({ length: 9000 }, (_, i): DetectionOutcome[] => {
    const time = Math.ceil(random.exponential(300));
    return [{ time, kind: i % 2000 === 1000 ? 'censored' : i % 3500 === 0 ? 'missed' : 'detected' }];
  });
  const counts = new Uint32Array(500).map(() => random.below(3));
  const sample = events.flatMap((views, i) => Array.from({ length: counts[i % 500]! }, () => views));
  for (const limit of [200, 1500, 5000])
    expect(createRestrictedMeanStatistic(packCrashOutcomes(events), limit, 500)(counts)).toBeCloseTo(
      computeRestrictedMean(kaplanMeierDetectionCurve(sample), limit),
      6,
    );
});

test('lists can be joined', () => {
  const events = [[detected(3), missed(5)], [censored(2)], [detected(7)]];
  expect(
    concatCrashOutcomeColumns([packCrashOutcomes(events.slice(0, 2)), packCrashOutcomes(events.slice(2))]),
  ).toEqual(packCrashOutcomes(events));
});

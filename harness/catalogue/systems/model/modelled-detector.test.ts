import { expect, test } from 'vitest';
import { getDeadlineCheckPeriod, parseModelParams, scaleModelParams } from './modelled-detector.ts';

const AS_NUMBERS = { use: 'fixed', with: { timeout: 6000, check: 1500, samples: 'drop-above:5s' } };
const AS_TEXTS = { use: 'fixed', with: { timeout: '6000ms', check: '1.5s', samples: 'drop-above:5s' } };

test('takes durations as milliseconds, and as texts', () => {
  expect(parseModelParams(AS_TEXTS)).toEqual(parseModelParams(AS_NUMBERS));
  expect(parseModelParams(AS_NUMBERS)).toMatchObject({ timeout: 6000, check: 1500 });
  expect(getDeadlineCheckPeriod(AS_TEXTS)).toBe(1500);
});

test('scales durations, and nothing else', () => {
  expect(scaleModelParams(AS_NUMBERS, 0.1)).toEqual({
    timeout: '600ms',
    check: '150ms',
    samples: 'drop-above:500ms',
  });
  expect(scaleModelParams(AS_TEXTS, 0.1)).toEqual(scaleModelParams(AS_NUMBERS, 0.1));
  expect(scaleModelParams({ use: 'missed', with: { mode: 'slot', misses: 3, period: 2000 } }, 0.5)).toEqual({
    mode: 'slot',
    misses: 3,
    period: '1000ms',
  });
});

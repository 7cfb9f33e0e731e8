import { expect, test } from 'vitest';
import { computeHourlyRate, computeMeanFalsePositiveDuration, computeQueryAccuracy } from './mistakes.ts';

test('3 false positives in half an hour are 6 per hour', () => {
  expect(computeHourlyRate(3, 1_800_000)).toBe(6);
});

test('250 ms of suspicion in a second leave an accuracy of 75 %', () => {
  expect(computeQueryAccuracy(250, 1000)).toBe(0.75);
});

test('4 false positives of 600 ms in all last 150 ms on average', () => {
  expect(computeMeanFalsePositiveDuration(600, 4)).toBe(150);
});

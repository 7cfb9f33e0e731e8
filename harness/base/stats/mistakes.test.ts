import { expect, test } from 'vitest';
import { accuracyOf, durationOf, hourlyRate } from './mistakes.ts';

test('3 false positives in half an hour are 6 per hour', () => {
  expect(hourlyRate(3, 1_800_000)).toBe(6);
});

test('250 ms of suspicion in a second leave an accuracy of 75 %', () => {
  expect(accuracyOf(250, 1000)).toBe(0.75);
});

test('4 false positives of 600 ms in all last 150 ms on average', () => {
  expect(durationOf(600, 4)).toBe(150);
});

import { expect, test } from 'vitest';
import { listCalculationMisses } from './calculated-rates.ts';
import { drawCalculableQuestion } from './questions.ts';

const WINDOWS = 300;

test.each([1, 2, 3, 4])('the calculation agrees with both simulators on the question %i', async (seed) => {
  expect(await listCalculationMisses(drawCalculableQuestion(seed), WINDOWS)).toEqual([]);
});

test.each([
  ['loss:10% latency:100ms,jitter=50ms', 'fixed:2s fixed:3.5s'],
  ['loss:20%,from=observer loss:5%,to=observer reorder:20%,by=700ms,from=observer', 'fixed:1.5s fixed:3s'],
])('the calculation agrees with both simulators on round trips with %s', async (faults, detectors) => {
  const link = { interval: 1000, transport: 'oneshot', roundTrip: true, faults: faults.split(' ') };
  const question = { ...link, detectors: detectors.split(' '), nodes: 10, length: 2 * 3_600_000, seed: 1 };
  expect(await listCalculationMisses(question, WINDOWS)).toEqual([]);
});

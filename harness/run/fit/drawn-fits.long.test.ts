import { expect, test } from 'vitest';
import { endsWithProvenWinner, fitAndRunTenTimesAsLong } from '../../dev/testing/drawn-fits.ts';

test('a fit whose grid has a multiple of the interval ends with a proven tie', async () => {
  const args = '--nodes 5 --fault loss:2% latency:40ms --budget 1/h --fit -d chen fixed';
  expect(await endsWithProvenWinner(args.split(' '))).toBe(true);
});

test('a fitted moving average keeps its budget in trials that are ten times as long', async () => {
  const { outcome, budgetShare } = await fitAndRunTenTimesAsLong('ewma', 1);
  expect(outcome).toBe('within budget');
  expect(budgetShare).toBeLessThanOrEqual(1);
});

import { expect, test } from 'vitest';
import {
  drawFaultFit,
  endsWithProvenWinner,
  fitAndRunTenTimesAsLong,
  MODULE_KIND_NAMES,
} from '../../dev/testing/drawn-fits.ts';

// The seeds are fixed, because a correct fit leaves a few draws in a hundred undecided.
const listSeeds = (count) => Array.from({ length: count }, (_, i) => 1 + i);

test('of 40 drawn fits of built-in detectors, at least 38 end with a proven winner or tie', async () => {
  const undecided = [];
  for (const args of listSeeds(40).map(drawFaultFit))
    if (!(await endsWithProvenWinner(args))) undecided.push(args.join(' '));
  process.stdout.write(`undecided fits: ${['', ...undecided].join('\n') || 'none'}\n`);
  expect(undecided.length).toBeLessThanOrEqual(2);
}, 1_800_000);

test.each(MODULE_KIND_NAMES.flatMap((kind) => listSeeds(3).map((seed) => [kind, seed])))(
  'a fitted %s detector keeps its budget in trials that are ten times as long (seed %i)',
  async (kind, seed) => {
    const { argument, outcome, budgetShare } = await fitAndRunTenTimesAsLong(kind, seed);
    process.stdout.write(`${kind} ${seed}: ${argument} used ${budgetShare.toFixed(2)} of its budget\n`);
    expect(outcome).toBe('within budget');
    expect(budgetShare).toBeLessThanOrEqual(1);
  },
);

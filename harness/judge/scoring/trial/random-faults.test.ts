import { expect, test } from 'vitest';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import type { TestFaultInput } from '../../../dev/testing/simulated.ts';
import { countMaxPairsAffectedByUnfiredFaults, findLongestRandomFaultDuration } from './random-faults.ts';

const rarely = { every: { mean: '1000h' }, for: { mean: '3s' } } as const;

test.for<[string, TestFaultInput, number]>([
  ['all links', { fault: 'partition', ...rarely }, 20],
  ['links from one node', { fault: 'partition', from: 'n1', ...rarely }, 4],
  ['links of one node', { fault: 'stall', node: 'n2', ...rarely }, 8],
  ['a crash causes no false positives', { fault: 'crash', node: 'n1', ...rarely }, 0],
  ['a fault that came is known', { fault: 'partition', at: '1s', for: '1s' }, 0],
])('a random fault that did not come could have struck: %s', ([, fault, pairs]) => {
  const { plans, problems } = planTestTrials({
    topology: { shape: 'all-to-all', nodes: 5 },
    phases: [{ name: 'all', for: '20s', faults: [fault] }],
  });
  expect(problems).toEqual([]);
  expect(countMaxPairsAffectedByUnfiredFaults(plans[0]!)).toBe(pairs);
  expect(findLongestRandomFaultDuration(plans[0]!)).toBe(pairs > 0 ? 3000 : 0);
});

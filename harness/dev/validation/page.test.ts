import { expect, test } from 'vitest';
import type { DetectorExperiment, FormulaComparison } from './agreement.ts';
import {
  type CompletedValidationRun,
  findConsistentDisagreements,
  renderDetectorValidationPage,
} from './page.ts';

const experiment: DetectorExperiment = {
  id: 'a',
  title: 'An experiment',
  description: 'On a network.',
  interval: 1000,
  cases: [],
  method: { kind: 'scored', scenario: { description: '', phases: [] } },
};

const compared = (measured: number): FormulaComparison => {
  const z = (measured - 1000) / 10;
  const verdict = Math.abs(z) <= 3 ? 'pass' : 'fail';
  return {
    setting: 's',
    quantity: 'recurrence',
    expected: 1000,
    measured,
    error: 10,
    z,
    events: 1000,
    verdict,
  };
};

const runOf = (seed: number, measured: number): CompletedValidationRun => ({
  seed,
  completed: [{ experiment, result: { comparisons: [compared(measured)], heartbeats: 1e6 } }],
});

test('the first line counts the values that agree', () => {
  const text = renderDetectorValidationPage([runOf(1, 1001), runOf(2, 1100)], '0');
  expect(text).toContain('**1 of 2 simulated values agree');
  expect(text).toContain('| 1 | 1 of 1 | 0 | 0 |\n| 2 | 0 of 1 | 1 | 1 |\n');
  expect(text).toContain('- With seed 2, E(T_MR) of s is 10.0 standard errors away.');
  expect(text).toContain('| s | E(T_MR), s | 1.000 | 1.001 | 0.010 | 0.10 | 1,000 false positives | pass |');
});

test('a value is wrong if it does not agree with most seeds', () => {
  const good = runOf(1, 1001);
  const bad = runOf(2, 1100);
  expect(findConsistentDisagreements([good, good, bad])).toEqual([]);
  expect(findConsistentDisagreements([good, bad, bad])).toEqual(['s: recurrence']);
  expect(findConsistentDisagreements([bad])).toEqual(['s: recurrence']);
});

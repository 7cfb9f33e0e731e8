import { expect, test } from 'vitest';
import {
  predictSwimFalsePositiveProbability,
  predictSwimTimeToFirstPing,
  predictSwimTimeToPingByGivenNode,
} from './formulas.ts';

test.each([
  { nodes: 5, simulated: 0.816 },
  { nodes: 10, simulated: 0.909 },
  { nodes: 50, simulated: 0.977 },
  { nodes: 200, simulated: 0.993 },
])('the first ping of $nodes nodes agrees with an independent simulation', ({ nodes, simulated }) => {
  expect(Math.abs(predictSwimTimeToFirstPing(nodes) - simulated)).toBeLessThan(0.004);
});

test('with one other node, its next ping follows after half an interval', () => {
  expect(predictSwimTimeToFirstPing(2)).toBeCloseTo(0.5);
  expect(predictSwimTimeToPingByGivenNode(2)).toBeCloseTo(0.5);
});

test.each([
  { nodes: 50, q: 0.95, helpers: 1, published: 0.017926 },
  { nodes: 50, q: 0.95, helpers: 3, published: 6.221e-4 },
  { nodes: 100, q: 0.9, helpers: 3, published: 0.0076982 },
  { nodes: 56, q: 0.85, helpers: 0, published: 0.24286 },
])('false declarations: $nodes nodes, $helpers helpers', ({ nodes, q, helpers, published }) => {
  expect(predictSwimFalsePositiveProbability(nodes, q, helpers) / published).toBeCloseTo(1, 3);
});

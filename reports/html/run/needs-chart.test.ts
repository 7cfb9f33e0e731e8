import { expect, test } from 'vitest';
import { needsChart } from './needs-chart.ts';

const missed = { crashes: 1, slowest: null, falsePositives: 0, rows: [] };

test.each([
  ['a system and its model that suspected no node', 'real', missed, false],
  ['a system that detected a crash', 'real', { ...missed, slowest: 2100 }, true],
  ['a system with false positives', 'real', { ...missed, falsePositives: 2 }, true],
  ['simulated detectors', 'simulated', missed, true],
])('whether the trade-off chart is drawn for %s', (_, cluster, configuration, expected) => {
  const group = { scenarios: [{ cluster, rows: [] }], configurations: [configuration, missed] };
  expect(needsChart(group as never)).toBe(expected);
});

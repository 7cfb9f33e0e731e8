import { expect, test } from 'vitest';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import {
  describeMetricForThresholds,
  expandMetricAggregates,
  formatAggregateId,
  type MetricDefinition,
} from './metric.ts';

const metric: MetricDefinition = {
  id: 'wait',
  label: 'waiting',
  unit: 'ms',
  better: 'lower',
  definition: 'Time in a queue.',
  compute: ({ planned }, aggregate) => ({
    value: typeof aggregate === 'object' ? planned * aggregate.quantile : planned,
  }),
};
const evidence = buildTestEvidence({ planned: 1000 });

test('a metric without aggregates is one figure', () => {
  const [figure, ...others] = expandMetricAggregates(metric);
  const { compute, ...described } = figure!;
  expect(others).toEqual([]);
  expect(described).toStrictEqual({
    id: 'wait',
    label: 'waiting',
    unit: 'ms',
    better: 'lower',
    definition: 'Time in a queue.',
    scope: 'detector',
    metric,
  });
  expect(compute(evidence)).toEqual({ value: 1000 });
  expect(expandMetricAggregates({ ...metric, perPhase: true, compare: false })).toMatchObject([
    { perPhase: true, compare: false },
  ]);
});

test('each aggregate is a figure with its own name, definition and value', () => {
  const figures = expandMetricAggregates({ ...metric, aggregates: { p50: {}, 'p99.9': {}, mean: {} } });
  expect(figures).toMatchObject([
    {
      id: 'wait_p50',
      label: 'waiting, p50',
      definition: 'Median time in a queue.',
      aggregate: { quantile: 0.5 },
    },
    {
      id: 'wait_p99.9',
      label: 'waiting, p99.9',
      definition: '99.9th percentile of the time in a queue.',
      aggregate: { quantile: 0.999 },
    },
    { id: 'wait_mean', label: 'waiting, mean', definition: 'Mean time in a queue.', aggregate: 'avg' },
  ]);
  expect(figures.map(({ compute }) => compute(evidence).value)).toEqual([500, 999, 1000]);
  expect(figures[0]).not.toHaveProperty('compare');
  expect(figures[0]).not.toHaveProperty('perPhase');
});

test('an aggregate inherits from its metric what it does not say itself', () => {
  const aggregates = { p50: {}, p90: { compare: false, definition: 'Its own.' } } as const;
  expect(expandMetricAggregates({ ...metric, perPhase: true, compare: 'sizes', aggregates })).toMatchObject([
    { perPhase: true, compare: 'sizes' },
    { perPhase: true, compare: false, definition: 'Its own.' },
  ]);
});

test('a value without an interval says why, and a missing value does not', () => {
  const unbounded = { ...metric, unbounded: 'too rare' };
  expect(expandMetricAggregates(unbounded)[0]!.compute(evidence)).toEqual({
    value: 1000,
    note: 'no CI: too rare',
  });
  const missing = { ...unbounded, compute: () => ({ value: null }) };
  expect(expandMetricAggregates(missing)[0]!.compute(evidence)).toEqual({ value: null });
});

test.each([
  [{}, []],
  [{ p50: {} }, ['p']],
  [{ mean: {} }, ['avg']],
  [{ p50: {}, mean: {} }, ['p', 'avg']],
])('thresholds on a metric with the aggregates %j may use %j', (aggregates, allowed) => {
  expect(describeMetricForThresholds({ ...metric, aggregates })).toEqual({
    definition: 'Time in a queue.',
    unit: 'ms',
    better: 'lower',
    aggregates: allowed,
  });
});

test('the definition for thresholds mentions the tag cause if the metric has it', () => {
  expect(describeMetricForThresholds({ ...metric, hasCause: true }).definition).toMatch(
    /^Time in a queue\. .*`cause`/,
  );
});

test('names of aggregates have no rounding errors', () => {
  // In floating point, 100 × 0.07 is 7.000000000000001, so the percentile must be rounded.
  expect([
    formatAggregateId({ quantile: 0.07 }),
    formatAggregateId({ quantile: 0.9999 }),
    formatAggregateId('avg'),
  ]).toEqual(['p7', 'p99.99', 'mean']);
});

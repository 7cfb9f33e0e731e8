import { describe, expect, test } from 'vitest';
import { buildTestScenario } from '../../../dev/testing/scenarios.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';
import { thresholdMetrics } from '../totals/metrics.ts';
import { isLimitParseError, parseLimitExpression } from './limit-expression.ts';
import { type AllowedTagValues, readThresholds } from './thresholds.ts';

const named = { detectors: ['phi', 'phi threshold=8'], phases: ['quiet'] };
const read = (thresholds: NonNullable<ScenarioInput['thresholds']>, known: AllowedTagValues = named) =>
  readThresholds(buildTestScenario({ thresholds }).thresholds, known);

test('reads metric, tags, limit and options', () => {
  const { thresholds, problems } = read({
    'false_positive_rate{detector:phi, phase:quiet}': ['< 0.5/h @99%', { limit: '< 0.2/h', level: 'warn' }],
    'false_positives{cause:clean}': '<= 0',
    detection_time: { limit: 'p(99) < 1s', abortOnFail: true },
  });
  expect(problems).toEqual([]);
  expect(thresholds).toMatchObject([
    {
      metric: 'false_positive_rate',
      tags: { detector: 'phi', phase: 'quiet' },
      op: '<',
      value: 0.5,
      unit: '1/h',
      confidence: 0.99,
      level: 'fail',
      text: 'false_positive_rate{detector:phi, phase:quiet} < 0.5/h @99%',
      path: ['thresholds', 'false_positive_rate{detector:phi, phase:quiet}', 0],
    },
    {
      value: 0.2,
      level: 'warn',
      path: ['thresholds', 'false_positive_rate{detector:phi, phase:quiet}', 1, 'limit'],
    },
    { metric: 'false_positives', tags: { cause: 'clean' }, op: '<=', value: 0, unit: 'count' },
    { metric: 'detection_time', aggregate: { quantile: 0.99 }, value: 1000, abortOnFail: true },
  ]);
});

describe('rejects', () => {
  test.each([
    [
      { false_positive_rat: '< 1/h' },
      /^unknown metric "false_positive_rat"; did you mean "false_positive_rate"\?/,
    ],
    [{ retrust_time_p50: '< 1s' }, /write retrust_time: p\(50\) < /],
    [{ detection_time_mean: '< 1s' }, /write detection_time: avg < /],
    [{ observer_cpu_share: '< 5%' }, /^"observer_cpu_share" cannot have a threshold/],
    [{ 'false_positive_rate{phase:queit}': '< 1/h' }, /^unknown phase "queit"; did you mean "quiet"\?/],
    [{ 'false_positive_rate{detektor:phi}': '< 1/h' }, /^unknown tag "detektor"; did you mean "detector"\?/],
    [{ 'false_positive_rate{detector:phy}': '< 1/h' }, /^unknown detector "phy"; did you mean "phi"\?/],
    [{ 'false_positive_rate{cause:clean}': '< 1/h' }, /^unknown tag "cause"/],
    [{ 'false_positives{cause:dirty}': '<= 1' }, /^unknown cause "dirty"/],
    [{ 'missed{phase:quiet,phase:quiet}': '<= 1' }, /^tag "phase" is given twice/],
    [{ 'missed{phase:quiet': '<= 1' }, /^invalid tags "\{phase:quiet"; write missed\{detector:phi\}/],
    [
      { detection_time: '< 1s' },
      /^"< 1s", character 1: detection_time needs an aggregate; write p\(99\) < 1s$/,
    ],
    [{ missed: '< 0' }, /a count cannot be below 0; write <= 0/],
    [{ missed: '<= -1' }, /"-1" is not a valid limit for missed; write a whole number/],
    [{ false_positive_rate: '< 0.5' }, /0\.5 has no unit; write a rate/],
    [{ missed: '>= 3' }, /missed needs an upper limit/],
    [{ missed: ['<= 1', '<= 2'] }, /^this threshold duplicates "missed <= 1"; remove one of them/],
    [{ missed: '<= 1', 'missed{}': '<= 2' }, /^unknown tag ""/],
  ])('%j', (thresholds, message) => {
    const { problems } = read(thresholds as NonNullable<ScenarioInput['thresholds']>);
    expect(problems).toHaveLength(1);
    expect(problems[0]!.message).toMatch(message);
    expect(problems[0]!.path[0]).toBe('thresholds');
  });
});

test('accepts any detector in tags if detectors are not known', () => {
  expect(read({ 'missed{detector:chen}': '<= 0' }, { phases: ['quiet'] }).problems).toEqual([]);
});

test.each(Object.entries(thresholdMetrics))('suggests a valid limit for %s', (name, metric) => {
  const empty = parseLimitExpression('', name, metric);
  const limit = isLimitParseError(empty) && empty.fix!.replace(`write ${name} `, '');
  expect(parseLimitExpression(String(limit), name, metric)).toMatchObject({
    unit: metric.unit,
    confidence: 0.95,
  });
});

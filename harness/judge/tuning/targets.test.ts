import { describe, expect, test } from 'vitest';
import type { MetricUnit } from '../../base/model/checks.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { formatAggregate } from '../scoring/checks/limit-expression.ts';
import { tuneTargetMetrics } from '../scoring/totals/metrics.ts';
import type { ConfigurationReplayResult } from './result.ts';
import { computeRankKey, parseTarget, parseTargets, selectBestForTargets } from './targets.ts';

function point(
  spec: string,
  p99: number,
  rate: number,
  high: number,
  accuracy = 0.999,
): ConfigurationReplayResult {
  return {
    detector: 'fixed',
    spec,
    params: {},
    falsePositives: rate,
    rate: { value: rate, low: 0, high },
    observedTime: 3_600_000,
    clustering: 1,
    accuracy,
    falsePositiveDuration: rate > 0 ? 100 : null,
    detection: { mean: p99 - 20, p50: p99 - 20, p90: p99 - 10, p99, worst: p99 },
  };
}

const nervous = point('nervous', 200, 50, 60, 0.99);
const middling = point('middling', 500, 2, 4);
const patient = point('patient', 900, 0, 3, 1);

describe('best', () => {
  test.each([
    [
      ['detection_time p(99) < 1s', 'false_positive_rate < 5/h'],
      'patient',
      'fewest false positives of those that are fast enough',
    ],
    [['detection_time p(99) < 2s', 'false_positive_rate < 6/h'], 'patient', 'the same with more room'],
    [['detection_time p(99) < 600ms'], 'middling', 'fewest false positives of those that are fast enough'],
    [['detection_time p(99) < 510ms'], 'nervous', 'a limit needs some room'],
    [['false_positive_rate < 5/h'], 'middling', 'fastest of those with few false positives'],
    [
      ['query_accuracy > 99.5%', 'detection_time p(50) < 700ms'],
      'middling',
      'accuracy counts by its distance from 100 %',
    ],
    [['false_positive_duration < 1s'], 'nervous', 'fastest if all keep the target'],
  ])('%j: %s (%s)', (targets, expected) => {
    expect(selectBestForTargets(parseTargets(targets), [patient, nervous, middling])?.spec).toBe(expected);
  });

  test('takes the setting that breaks targets least if none keeps them', () => {
    const targets = parseTargets(['detection_time p(99) < 100ms', 'false_positive_rate < 1/h']);
    expect(selectBestForTargets(targets, [patient, nervous, middling])?.spec).toBe('middling');
    expect(computeRankKey(targets, middling)[0]).toBe(0);
    expect(computeRankKey(targets, middling)[1]).toBeLessThan(0);
  });

  test('compares rates by their upper bound', () => {
    const lucky = point('lucky', 400, 0, 40);
    const sure = point('sure', 500, 1, 2);
    const targets = parseTargets(['detection_time p(99) < 1s', 'false_positive_rate < 5/h']);
    expect(selectBestForTargets(targets, [lucky, sure])?.spec).toBe('sure');
  });

  test('never takes a setting that always suspects', () => {
    const always = point('always', 0, 0, 0, 0);
    const targets = parseTargets(['detection_time p(99) < 1s', 'false_positive_rate < 5/h']);
    expect(selectBestForTargets(targets, [always, patient])?.spec).toBe('patient');
    expect(selectBestForTargets(targets, [always])).toBeUndefined();
  });

  test('prefers a target that may be broken to one that is', () => {
    const late = point('late', 1100, 1, 1.5);
    const unsure = point('unsure', 950, 2, 40);
    const targets = parseTargets(['detection_time p(99) < 1s', 'false_positive_rate < 5/h']);
    expect(selectBestForTargets(targets, [late, unsure])?.spec).toBe('unsure');
  });

  test('is undefined without settings', () => {
    expect(selectBestForTargets(parseTargets(['false_positive_rate < 1/h']), [])).toBeUndefined();
  });
});

/** Returns the message, location and fix of the error that invalid targets cause. */
function errorOf(...texts: string[]): string {
  try {
    parseTargets(texts);
  } catch (error) {
    expect(error).toBeInstanceOf(FlatlineError);
    const { exit, message, where, fix } = error as FlatlineError;
    expect(exit).toBe(64);
    return `${message} | ${where} | ${fix}`;
  }
  throw new Error('the targets are valid');
}

test.each([
  ['detection_time p(99) < 1s', { aggregate: { quantile: 0.99 }, op: '<', value: 1000, confidence: 0.95 }],
  ['detection_time  avg<=800ms', { aggregate: 'avg', op: '<=', value: 800, confidence: 0.95 }],
  ['detection_time p(99.9)<1m30s @99%', { aggregate: { quantile: 0.999 }, value: 90_000, confidence: 0.99 }],
  ['false_positive_rate < 0.5/h @95%', { op: '<', value: 0.5, confidence: 0.95 }],
  ['false_positive_rate < 1/s', { value: 3600 }],
  ['false_positive_rate < 2 / m', { value: 120 }],
  ['false_positive_rate < 3/d', { value: 0.125 }],
  ['false_positive_rate < 1/30d', { value: 1 / 720 }],
  ['  false_positive_duration < 200ms@ 90 % ', { value: 200, confidence: 0.9 }],
  ['query_accuracy > 99.9%', { op: '>', value: 0.999 }],
  ['query_accuracy >= 99.999%', { op: '>=' }],
] as const)('%s', (text, expected) => {
  const target = parseTarget(text);
  const { value = target.value, ...rest } = expected as { value?: number };
  expect(target).toMatchObject({ ...rest, metric: text.trim().split(' ')[0] });
  expect(target.value).toBeCloseTo(value, 12);
});

test('keeps the text with single spaces', () => {
  expect(parseTarget('  false_positive_rate <\t 0.5/h ').text).toBe('false_positive_rate < 0.5/h');
});

test.each([
  ['', 1, 'use detection_time, false_positive_rate'],
  ['detection-time p(99) < 1s', 1, 'use'],
  ['false_positives == 0', 1, 'false_positive_rate'],
  [' toString < 1s', 2, 'use'],
  ['detection_time', 15, 'write detection_time p(99) < 1s'],
  ['detection_time p(99) 1s', 15, 'write detection_time p(99) < 1s'],
  ['detection_time < 1s', 16, 'write detection_time p(99) < 1s'],
  ['detection_time p99 < 1s', 16, 'write p(99)'],
  ['detection_time agv < 1s', 16, 'write avg'],
  ['detection_time maximum < 1s', 16, 'write p(99) or avg'],
  ['detection_time p(100) < 1s', 16, 'write p(99)'],
  ['false_positive_duration p(99) < 1s', 25, 'write false_positive_duration < 1s'],
  ['false_positive_rate avg < 1/h', 21, 'write false_positive_rate < 0.5/h'],
  ['detection_time avg > 1s', 20, 'write < or <='],
  ['query_accuracy < 99%', 16, 'write > or >='],
  ['false_positive_rate == 1/h', 21, 'write < or <='],
  ['detection_time avg <', 21, 'write a duration'],
  ['detection_time avg < 1000', 22, 'write a duration, such as 250ms'],
  ['detection_time avg < 5/h', 22, 'write a duration'],
  ['false_positive_rate < 0.5', 23, 'write a rate, such as 0.5/h'],
  ['false_positive_rate < 1/0h', 23, 'write a rate'],
  ['false_positive_rate < 0/h', 23, 'allow a small margin'],
  ['query_accuracy > 0.999', 18, 'write a percentage'],
  ['query_accuracy > 101%', 18, 'write less than 100%'],
  ['query_accuracy >= 100%', 19, 'allow a small margin'],
  ['false_positive_rate < 1/h @95', 28, 'such as @95%'],
  ['false_positive_rate < 1/h @100%', 28, 'below 100%'],
  ['false_positive_rate < 1/h @5%', 28, 'at least 50%'],
  ['false_positive_rate < 1/h @', 28, 'such as @95%'],
])('rejects the target "%s" with its place and a fix', (text, character, fix) => {
  expect(() => parseTargets([text])).toThrow(
    expect.objectContaining({
      code: 'invalid-value',
      where: `flag --target "${text}", character ${character}`,
      fix: expect.stringContaining(fix),
    }),
  );
});

test('rejects two targets for the same figure', () => {
  expect(
    errorOf('false_positive_rate < 1/h', 'detection_time avg < 1s', 'false_positive_rate <= 0.5/h @99%'),
  ).toContain(
    '"false_positive_rate < 1/h" and "false_positive_rate <= 0.5/h @99%" both limit false_positive_rate |',
  );
  expect(errorOf('detection_time p(99) < 1s', 'detection_time p(99.0) < 2s')).toContain(
    'both limit detection_time p(99)',
  );
});

test('rejects a target that another one implies', () => {
  expect(errorOf('detection_time p(50) < 2s', 'detection_time p(99) < 1s')).toContain(
    '"detection_time p(99) < 1s" already implies "detection_time p(50) < 2s"',
  );
  // A target on a lower quantile is not redundant if it has a tighter limit or a higher confidence.
  expect(parseTargets(['detection_time p(50) < 500ms', 'detection_time p(99) < 1s'])).toHaveLength(2);
  expect(parseTargets(['detection_time p(50) < 2s @99%', 'detection_time p(99) < 1s'])).toHaveLength(2);
  expect(parseTargets(['detection_time avg < 2s', 'detection_time p(99) < 1s'])).toHaveLength(2);
});

const amount = fc.integer({ min: 1, max: 999 });
const aggregates = {
  p: fc.integer({ min: 1, max: 999 }).map((tenths) => `p(${tenths / 10})`),
  avg: fc.constant('avg'),
};
const units: Readonly<Partial<Record<MetricUnit, string[]>>> = {
  ms: ['us', 'ms', 's', 'm', 'h', 'd'],
  '1/h': ['/s', '/m', '/h', '/d', '/30d'],
  share: ['%'],
};
const written = fc.constantFrom(...Object.entries(tuneTargetMetrics)).chain(([name, limited]) => {
  const { unit, better, aggregates: has } = limited;
  const ops = better === 'lower' ? ['<', '<='] : ['>', '>='];
  return fc.record({
    name: fc.constant(name),
    aggregate: has.length === 0 ? fc.constant('') : fc.oneof(...has.map((kind) => aggregates[kind])),
    op: fc.constantFrom(...ops),
    amount: unit === 'share' ? amount.map((n) => n / 10) : amount,
    unit: fc.constantFrom(...units[unit]!),
    confidence: fc.integer({ min: 50, max: 99 }),
  });
});

prop.prop([written])('accepts every aggregate, operator and unit of every metric', (made) => {
  const target = parseTarget(
    `${made.name} ${made.aggregate} ${made.op} ${made.amount}${made.unit} @${made.confidence}%`,
  );
  expect(target).toMatchObject({ metric: made.name, op: made.op });
  expect(formatAggregate(target.aggregate)).toBe(made.aggregate);
  expect(target.confidence).toBeCloseTo(made.confidence / 100, 12);
  const once = parseTarget(`${made.name} ${made.aggregate} ${made.op} 1${made.unit}`).value;
  expect(target.value / once).toBeCloseTo(made.amount, 6);
});

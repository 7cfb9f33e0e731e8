/**
 * Tests the syntax of thresholds. Error messages are checked for their location and their facts, not for
 * their wording.
 */
import { describe, expect, test } from 'vitest';
import type { MetricUnit, ThresholdMetricInfo } from '../../../base/model/checks.ts';
import {
  formatAggregate,
  formatExampleLimit,
  isLimitParseError,
  parseLimitExpression,
} from './limit-expression.ts';
import {
  type AllowedTagValues,
  checkLevelSchema,
  extractDetectorTag,
  readThresholds,
  thresholdsSchema,
} from './thresholds.ts';

function metric(
  unit: MetricUnit,
  better: ThresholdMetricInfo['better'] = 'neither',
  aggregates: ThresholdMetricInfo['aggregates'] = [],
): ThresholdMetricInfo {
  return { definition: '', unit, better, aggregates };
}

const LATENCY = metric('ms', 'lower', ['p', 'avg']);
const ACCURACY = metric('share', 'higher');

const parse = (text: string, limited: ThresholdMetricInfo) => parseLimitExpression(text, 'gauge', limited);

function errorOf(text: string, limited: ThresholdMetricInfo) {
  const parsed = parse(text, limited);
  if (!isLimitParseError(parsed)) throw new Error(`"${text}" was accepted`);
  return parsed;
}

describe('units', () => {
  test.each([
    ['ms', '500us', 0.5],
    ['ms', '250ms', 250],
    ['ms', '1.5s', 1500],
    ['ms', '2m', 120_000],
    ['ms', '1h', 3_600_000],
    ['ms', '1d', 86_400_000],
    ['us', '50us', 50],
    ['us', '2ms', 2000],
    ['h', '90m', 1.5],
    ['h', '2d', 48],
    ['h', '1h', 1],
    ['h', '6m', 0.1],
    ['1/h', '0.5/h', 0.5],
    ['1/h', '12.25 / h', 12.25],
    ['1/h', '2/s', 7200, 'second'], // 2 × 3600
    ['1/h', '2/m', 120, 'minute'], // 2 × 60
    ['1/h', '12/d', 0.5, 'day'], // 12 / 24
    ['1/h', '36/30d', 0.05, 'month'], // 36 / 720
    ['1/h', '3/h30m', 2, 'minute'], // 3 / 1.5
    ['1/s', '10/s', 10],
    ['1/s', '30/m', 0.5], // 30 / 60
    ['1/s', '7200/h', 2], // 7200 / 3600
    ['1/s', '43200/d', 0.5], // 43 200 / 86 400
    ['1/s', '1/100ms', 10],
    ['share', '12.5%', 0.125],
    ['count', '3', 3],
    ['count', '120', 120],
    ['B', '500B', 500],
    ['B', '4kB', 4000],
    ['B', '12.25 kB', 12_250],
    ['B', '2MB', 2_000_000],
    ['MB', '100MB', 100],
    ['MB', '500kB', 0.5],
    ['MB', '250000B', 0.25],
    ['B/s', '500B/s', 500],
    ['B/s', '4kB/s', 4000],
    ['B/s', '1.5MB/s', 1_500_000],
  ] as const)('a metric in %s reads %s as %d', (unit, written, value, rateUnit) => {
    expect(parse(`< ${written}`, metric(unit))).toStrictEqual({
      op: '<',
      ...(rateUnit && { rateUnit }),
      value,
      unit,
      confidence: 0.95,
    });
  });

  test.each([
    ['ms', ['fast', '1/s', 'x1', '1x'], /\b\d+ms\b/],
    ['us', ['1kB'], /\b\d+ms\b/],
    ['h', ['5%'], /\b\d+ms\b/],
    ['1/h', ['1h', '-1/h', '1/fortnight', '1/0s', '1/', '1./h'], /\d\/h\b/],
    ['1/s', ['10s'], /\/s\b/],
    ['share', ['1s'], /\d%/],
    ['count', ['-1', '1.5', '3s'], /\b\d\b/],
    ['B', ['-1B', '1Bit', '1KB', '1GB', '1xB'], /\dkB\b/],
    ['MB', ['1s'], /\bMB\b/],
    ['B/s', ['4kB', '4kB/h', '4/s'], /\dkB\/s\b/],
  ] as const)('a metric in %s rejects %j and suggests its units', (unit, values, suggestion) => {
    for (const value of values) {
      const { message, at, fix } = errorOf(`< ${value}`, metric(unit));
      expect(at).toBe(2);
      expect(message).toContain(`"${value}"`);
      expect(message).toContain('gauge');
      expect(fix).toMatch(suggestion);
    }
  });

  test.each(['5', '250', '0.5'])('%s lacks a unit', (value) => {
    expect(errorOf(`<= ${value}`, metric('ms'))).toMatchObject({
      at: 3,
      message: expect.stringMatching(`${value}.* unit`),
    });
  });

  test('an operator alone lacks a value', () => {
    expect(errorOf('<', metric('ms'))).toMatchObject({ at: 1, message: expect.stringContaining('no value') });
  });
});

describe('the range of a limit', () => {
  test.each([
    ['count', '<= 0', 0],
    ['count', '< 1', 1],
    ['count', '> 0', 0],
    ['count', '>= 0', 0],
    ['ms', '> 0ms', 0],
    ['ms', '>= 2ms', 2],
    ['share', '< 100%', 1],
    ['share', '<= 100%', 1],
    ['share', '> 0%', 0],
    ['share', '>= 99%', 0.99],
  ] as const)('%s %s is allowed', (unit, text, value) => {
    expect(parse(text, metric(unit))).toMatchObject({ value });
  });

  test('a share is at most 100%', () => {
    expect(errorOf('< 100.5%', metric('share'))).toEqual({
      at: 2,
      message: expect.stringMatching(/100\.5%.*100%/),
      fix: expect.stringContaining('100%'),
    });
  });

  test('a count is never below 0', () => {
    expect(errorOf('< 0', metric('count'))).toEqual({
      at: 2,
      message: expect.stringContaining('0'),
      fix: expect.stringContaining('gauge <= 0'),
    });
  });

  test.each([
    ['< 0/h', metric('1/h'), 2, 'gauge < 0.5/h'],
    ['<= 0ms', metric('ms'), 3, 'gauge < 1s'],
    ['<= 0%', metric('share'), 3, 'gauge < 1%'],
    ['> 100%', ACCURACY, 2, 'gauge > 99.9%'],
    ['>= 100%', ACCURACY, 3, 'gauge > 99.9%'],
  ])('no run can prove %s', (text, limited, at, example) => {
    expect(errorOf(text, limited)).toEqual({
      at,
      message: expect.stringContaining(`gauge ${text}`),
      fix: expect.stringContaining(example),
    });
  });
});

describe('operators', () => {
  test.each([
    ['lower', '<', '<'],
    ['lower', '<=', '<='],
    ['lower', '≤', '<='],
    ['higher', '>', '>'],
    ['higher', '>=', '>='],
    ['higher', '≥', '>='],
    ['neither', '<', '<'],
    ['neither', '<=', '<='],
    ['neither', '>', '>'],
    ['neither', '>=', '>='],
  ] as const)('if %s is better, %s means %s', (better, typed, op) => {
    expect(parse(`${typed} 1s`, metric('ms', better))).toMatchObject({ op });
  });

  test.each([
    ['lower', '>', /gauge.* upper .*lower/, ['<', '<=']],
    ['lower', '>=', /gauge.* upper .*lower/, ['<', '<=']],
    ['higher', '<', /gauge.* lower .*higher/, ['>', '>=']],
    ['higher', '<=', /gauge.* lower .*higher/, ['>', '>=']],
    ['lower', '==', /"=="/, ['<', '<=']],
    ['higher', '=>', /"=>"/, ['>', '>=']],
    ['neither', '!=', /"!="/, ['<', '<=', '>', '>=']],
  ] as const)('if %s is better, %s is rejected', (better, typed, facts, suggested) => {
    const { at, message, fix } = errorOf(`  ${typed} 1s`, metric('ms', better));
    expect(at).toBe(2);
    expect(message).toMatch(facts);
    expect(fix!.match(/[<>=]+/g)).toEqual(suggested);
  });
});

describe('aggregates', () => {
  test.each([
    ['avg', 'avg', 'avg'],
    ['p(50)', { quantile: 0.5 }, 'p(50)'],
    ['p(7)', { quantile: 0.07 }, 'p(7)'],
    ['p(  99.99  )', { quantile: 0.9999 }, 'p(99.99)'],
    ['p(0.1)', { quantile: 0.001 }, 'p(0.1)'],
  ] as const)('reads and names %s', (written, aggregate, name) => {
    expect(parse(`${written} < 1s`, LATENCY)).toHaveProperty('aggregate', aggregate);
    expect(formatAggregate(aggregate)).toBe(name);
  });

  test('no aggregate has no name', () => {
    expect(formatAggregate(undefined)).toBe('');
  });

  test.each([
    ['', LATENCY, /gauge needs/, /gauge p\(99\) < 1s/],
    ['avg', metric('ms'), /gauge.*"avg"/, /gauge < 1s/],
    ['p(0)', LATENCY, /p\(0\).*p\(0\).*p\(100\)/, /p\(99\)/],
    ['p(100)', LATENCY, /p\(100\).*p\(0\).*p\(100\)/, /p\(99\)/],
    ['avg', metric('ms', 'lower', ['p']), /"avg".*gauge/, /p\(99\)$/],
    ['p(50)', metric('ms', 'lower', ['avg']), /"p\(50\)".*gauge/, /avg$/],
    ['p99', LATENCY, /"p99".*gauge/, /p\(99\)$/],
    ['xp(99)', LATENCY, /"xp\(99\)"/, /p\(99\)$/],
    ['p(99)x', LATENCY, /"p\(99\)x"/, /p\(99\)$/],
    ['maximum', LATENCY, /"maximum"/, /p\(99\) .*avg$/],
  ])('rejects "%s" and suggests one that the metric has', (written, limited, message, fix) => {
    expect(errorOf(` ${written}< 1s`, limited)).toEqual({
      at: 1,
      message: expect.stringMatching(message),
      fix: expect.stringMatching(fix),
    });
  });
});

describe('confidence', () => {
  test.each([
    ['50%', 0.5],
    ['99.5%', 0.995],
  ])('@%s is allowed', (written, confidence) => {
    expect(parse(`< 1s @${written}`, metric('ms'))).toMatchObject({ value: 1000, confidence });
  });

  test.each(['49.9%', '100%', '95', ''])('@%s is rejected', (written) => {
    expect(errorOf(`< 1s @  ${written}`, metric('ms'))).toEqual({
      at: 8,
      message: expect.stringContaining(`"${written}"`),
      fix: expect.stringMatching(/50%.*100%/),
    });
  });

  test('an error quotes it without the spaces after it', () => {
    expect(errorOf('< 1s @high  ', metric('ms')).message).toContain('"high"');
  });
});

test.each(['avg<=1s@90%', '  avg  <=  1s  @  90%  '])('spaces do not matter in "%s"', (text) => {
  expect(parse(text, LATENCY)).toEqual({
    aggregate: 'avg',
    op: '<=',
    value: 1000,
    unit: 'ms',
    confidence: 0.9,
  });
});

test.each(['1s', '@95% avg < 1s'])('"%s" is no limit at all', (text) => {
  expect(errorOf(` ${text} `, LATENCY)).toEqual({
    at: 0,
    message: expect.stringContaining(`"${text}"`),
    fix: expect.stringContaining('gauge p(99) < 1s'),
  });
});

test('only an object with a message is a parse error', () => {
  expect([{ message: '' }, {}, null, undefined, 'avg'].map(isLimitParseError)).toEqual([
    true,
    false,
    false,
    false,
    false,
  ]);
});

test.each([
  ['gauge p(99) < 1s', metric('ms', 'lower', ['avg', 'p'])],
  ['gauge avg < 50us', metric('us', 'lower', ['avg'])],
  ['gauge > 1h', metric('h', 'higher')],
  ['gauge < 0.5/h', metric('1/h')],
  ['gauge < 10/s', metric('1/s')],
  ['gauge < 1%', metric('share', 'lower')],
  ['gauge > 99.9%', ACCURACY],
  ['gauge <= 0', metric('count')],
  ['gauge < 4kB', metric('B')],
  ['gauge < 100MB', metric('MB')],
  ['gauge < 4kB/s', metric('B/s')],
])('gives the example %s', (example, limited) => {
  expect(formatExampleLimit('gauge', limited)).toBe(example);
});

describe('the schema', () => {
  test('by default there are no thresholds, and a threshold fails the run at its end', () => {
    expect(thresholdsSchema.parse(undefined)).toEqual({});
    expect(thresholdsSchema.parse({ missed: { limit: '< 1' } })).toEqual({
      missed: { limit: '< 1', level: 'fail', abortOnFail: false },
    });
    expect(['fail', 'warn'].map((name) => checkLevelSchema.parse(name))).toEqual(['fail', 'warn']);
  });

  test.each([[[]], [3], [{ limit: '< 1', level: 'info' }], [{ limit: '< 1', abort: true }]])(
    'rejects %j',
    (missed) => {
      expect(thresholdsSchema.safeParse({ missed }).error!.issues[0]!.path[0]).toBe('missed');
    },
  );

  test('an error shows both forms of a limit', () => {
    const { error } = thresholdsSchema.safeParse({ missed: 3 });
    expect(JSON.stringify(error!.issues)).toMatch(/< 0\.5\/h.*limit:.*level: warn/);
  });

  test('explains every field to editors', () => {
    const described = JSON.stringify(thresholdsSchema.toJSONSchema());
    for (const fact of ['p(99) < 1s', '`warn`', '1, 2, 4, 8', 'flatline list thresholds'])
      expect(described).toContain(fact);
  });
});

const NAMED: AllowedTagValues = { detectors: ['phi', 'fixed timeout=1s'], phases: ['calm', 'lossy'] };
const read = (body: object, named = NAMED) => readThresholds(thresholdsSchema.parse(body), named);

describe('keys', () => {
  test.each([
    ['  missed  ', {}],
    ['missed{detector:phi,phase:calm}', { detector: 'phi', phase: 'calm' }],
    ['  missed  {  phase  :  calm  ,  detector  :  phi  }  ', { detector: 'phi', phase: 'calm' }],
    ['missed{detector:fixed timeout=1s}', { detector: 'fixed timeout=1s' }],
    ['false_positives{cause:clean}', { cause: 'clean' }],
    ['false_positives{cause:stall}', { cause: 'stall' }],
    ['false_positives{cause:partition}', { cause: 'partition' }],
  ])('reads the tags of "%s"', (key, tags) => {
    expect(read({ [key]: '< 1' }).thresholds.map((threshold) => threshold.tags)).toEqual([tags]);
  });

  test.each([
    ['mised', /"mised".*"missed".*detection_time, first_detection/],
    ['toString', /"toString"/],
    ['missed{phase:calm  ', /"\{phase:calm".*missed\{detector:/],
    ['missed{{phase:calm}', /"\{\{phase:calm\}"/],
    ['missed{phase:calm}s', /"\{phase:calm\}s"/],
    ['missed{phaze:calm}', /"phaze".*"phase".*missed.* detector, phase(?!, cause)/],
    ['false_positives{node-id:n1}', /"node-id".* detector, phase, cause/],
    ['missed{ calm }', /"calm"/],
    ['missed{in phase:calm}', /"in phase:calm"/],
    ['missed{phase:calm,phase:lossy}', /"phase".*twice/],
    ['missed{phase:clam}', /phase "clam".*"calm".*calm, lossy/],
  ])('rejects "%s" at its key', (key, facts) => {
    expect(read({ [key]: '< 1' })).toEqual({
      thresholds: [],
      problems: [{ path: ['thresholds'], key, message: expect.stringMatching(facts) }],
    });
  });

  test.each([
    ['missed', undefined],
    ['missed{phase:calm}', undefined],
    ['missed{detector:phi}', 'phi'],
    ['missed{detector:phi,phase:calm}', 'phi'],
    ['missed{phase:calm,  detector:  fixed timeout=1s  }', 'fixed timeout=1s'],
    ['missed{detector  :phi}', 'phi'],
    ['missed{mydetector:phi}', undefined],
  ])('the detector in "%s" is %s', (key, detector) => {
    expect(extractDetectorTag(key)).toBe(detector);
  });
});

test('a plain limit fails the run at its end, and its text has single spaces', () => {
  expect(read({ missed: '  <=   3 ' })).toStrictEqual({
    problems: [],
    thresholds: [
      {
        metric: 'missed',
        tags: {},
        op: '<=',
        value: 3,
        unit: 'count',
        confidence: 0.95,
        text: 'missed <= 3',
        level: 'fail',
        abortOnFail: false,
        path: ['thresholds', 'missed'],
      },
    ],
  });
});

test('an invalid limit is reported with its place and column, and the others are still read', () => {
  const { thresholds, problems } = read({ missed: [{ limit: '<  0' }, '<= 2'] });
  expect(thresholds.map(({ text }) => text)).toEqual(['missed <= 2']);
  // The threshold's key already names the metric, so the suggested fix leaves the metric out.
  expect(problems).toEqual([
    {
      path: ['thresholds', 'missed', 0, 'limit'],
      message: expect.stringMatching(/"< {2}0".* 4\b.*(?<!missed) <= 0$/),
    },
  ]);
});

describe('duplicates', () => {
  test('thresholds that differ in metric, a tag, aggregate or level are all kept', () => {
    const { thresholds, problems } = read({
      missed: '< 1',
      false_positives: ['< 2', { limit: '< 1', level: 'warn' }],
      'false_positives{detector:phi}': '< 1',
      'false_positives{phase:calm}': '< 1',
      'false_positives{cause:stall}': '< 1',
      detection_time: ['p(50) < 1s', 'p(99) < 1s', 'avg < 1s'],
    });
    expect(problems).toEqual([]);
    expect(thresholds).toHaveLength(9);
  });

  test('the same tags in another order are a duplicate, which names the first', () => {
    const { thresholds, problems } = read({
      'missed{detector:phi,phase:calm}': '< 1',
      'missed{phase:calm,detector:phi}': '< 2',
    });
    expect(thresholds.map(({ value }) => value)).toEqual([1]);
    expect(problems).toEqual([
      {
        path: ['thresholds', 'missed{phase:calm,detector:phi}'],
        message: expect.stringContaining('missed{detector:phi,phase:calm} < 1'),
      },
    ]);
  });
});

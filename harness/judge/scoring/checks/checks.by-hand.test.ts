/** Tests how thresholds become checks, using hand-written estimates instead of trials. */
import { describe, expect, test } from 'vitest';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { createModuleSource } from '../../../base/util/source-file.ts';
import { HOUR } from '../../../base/util/units.ts';
import { buildTestEvidence } from '../../../dev/testing/literal-evidence.ts';
import { buildTestConnectionSystem } from '../../../dev/testing/literal-patterns.ts';
import { buildTestScenario } from '../../../dev/testing/scenarios.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import {
  buildChecksFromEstimates,
  deduplicateThresholds,
  estimateThresholdMetric,
  evaluateThresholds,
  failChecksOnDetectorError,
  listDetectorTagValues,
  markChecksInvalid,
  parseSharedThresholds,
  readScenarioChecks,
  type SharedThresholds,
} from './checks.ts';
import { thresholdsSchema } from './thresholds.ts';

const ROW = { detector: 'fixed', label: 'fixed timeout=1s' };
const CANDIDATES = [
  ROW,
  { detector: 'fixed', label: 'fixed timeout=2s' },
  { detector: 'phi', label: 'phi' },
] as Candidate[];
const FACTS = { candidate: {}, cluster: 'simulated', isPartial: false, plansCrashes: () => true } as const;
const NAMED = { detectors: ['fixed'], phases: ['calm'] };

function read(thresholds: object, shared?: SharedThresholds[], suspected = 'n1') {
  const given = buildTestScenario({
    thresholds: thresholdsSchema.parse(thresholds),
    phases: [
      { name: 'calm', for: '10s', expect: [{ suspected: { nodes: suspected }, level: 'warn' }] },
      { name: 'rest', for: '10s', score: false },
    ],
  });
  return readScenarioChecks(given, CANDIDATES, createModuleSource('crash.ts', {}), shared);
}

const thresholdsOf = (thresholds: object) => read(thresholds).checks.thresholds;

function shared(thresholds: object, at: SharedThresholds['at'] = []): SharedThresholds {
  const source = createModuleSource('config.ts', {}, 'invalid-config');
  return { thresholds: thresholdsSchema.parse(thresholds), source, at };
}

describe('reading', () => {
  test('each check knows its place, and a shared threshold counts once', () => {
    const { checks, problems } = read({ missed: '< 1' }, [
      shared({ missed: '< 2' }),
      shared({ missed: '< 2', undetected: '< 3' }, ['projects', 0]),
    ]);
    expect(problems).toEqual([]);
    expect(checks.thresholds.map(({ text, where }) => [text, where])).toEqual([
      ['missed < 1', 'crash.ts, thresholds.missed'],
      ['missed < 2', 'config.ts, thresholds.missed'],
      ['undetected < 3', 'config.ts, projects[0].thresholds.undetected'],
    ]);
    expect(checks.expectations).toMatchObject([
      { nodes: ['n1'], where: 'crash.ts, phases[0].expect[0].suspected' },
    ]);
  });

  test('returns the problems of thresholds and of expectations', () => {
    const body = { 'missed{phase:calm}': '< 1', 'missed{phase:rest}': '< 1', 'missed{detector:chen}': '< 1' };
    expect(read(body, [], 'n9').problems).toMatchObject([
      { key: 'missed{phase:rest}' },
      { key: 'missed{detector:chen}' },
      { path: ['phases', 0, 'expect', 0, 'suspected', 'nodes'] },
    ]);
  });

  test('tags may name each detector and each setting', () => {
    expect(listDetectorTagValues(CANDIDATES)).toEqual({
      detectors: ['fixed', 'fixed timeout=1s', 'fixed timeout=2s', 'phi'],
    });
  });

  test('thresholds are the same only with the same text and level', () => {
    const distinct = [
      { text: 'missed < 1', level: 'fail' },
      { text: 'missed < 1', level: 'warn' },
      { text: 'missed < 2', level: 'fail' },
    ] as const;
    expect(deduplicateThresholds([...distinct, { ...distinct[1] }])).toEqual(distinct);
  });
});

describe('shared thresholds', () => {
  const invalidConfig = (facts: RegExp) =>
    expect.objectContaining({ code: 'invalid-config', message: expect.stringMatching(facts) });

  test('those of a configuration may name any detector, those of a project only its own', () => {
    const body = { 'missed{detector:chen}': '< 1' };
    expect(parseSharedThresholds(shared(body), NAMED)).toMatchObject([{ tags: { detector: 'chen' } }]);
    expect(() => parseSharedThresholds(shared(body, ['projects', 1]), NAMED)).toThrow(
      invalidConfig(/^config\.ts, projects\[1\]\.thresholds.*"chen"/),
    );
  });

  test('an unsupported one is reported once, together with the errors of others', () => {
    const unsupported = (key: string) => (key === 'missed' ? 'needs crashes' : undefined);
    expect(() =>
      parseSharedThresholds(shared({ missed: '< x', undetected: '< y' }), NAMED, unsupported),
    ).toThrow(
      invalidConfig(
        /^config\.ts, thresholds\.missed: needs crashes\nconfig\.ts, thresholds\.undetected: "< y".*$/,
      ),
    );
  });
});

describe('checking', () => {
  test('a check has the threshold, its verdict and what was measured', () => {
    const thresholds = thresholdsOf({
      'detection_time{phase:calm}': { limit: 'p(50) < 1s @90%', level: 'warn' },
    });
    expect(
      buildChecksFromEstimates(thresholds, ROW, () => ({ value: 500, low: 400, high: 700, oneSided: 0.9 })),
    ).toStrictEqual([
      {
        condition: 'detection_time{phase:calm} p(50) < 1s @90%',
        name: 'detection_time@calm',
        metric: 'detection_time',
        tags: { phase: 'calm' },
        kind: 'threshold',
        where: thresholds[0]!.where,
        level: 'warn',
        row: 'fixed timeout=1s',
        phase: 'calm',
        verdict: 'pass',
        why: expect.stringContaining('700 ms'),
        measured: {
          unit: 'ms',
          limit: 1000,
          confidence: 0.9,
          value: 500,
          low: 400,
          high: 700,
          metric: 'detection_time_p50',
        },
      },
    ]);
  });

  test.each([
    ['115ms', 1.8], // (20 / 15)² = 1.78
    ['100ms', null], // No amount of data decides this limit. Null stands for Infinity in JSON.
  ])('100 ± 20 ms against %s needs %s times the data', (limit, moreObservedTime) => {
    const estimate = { value: 100, low: 80, high: 120, oneSided: 0.95 };
    const checks = buildChecksFromEstimates(
      thresholdsOf({ detection_time: `avg < ${limit}` }),
      ROW,
      () => estimate,
    );
    expect(checks).toMatchObject([{ verdict: 'inconclusive', moreObservedTime }]);
  });

  test.each([
    ['detection_time', 'p(99) < 1s', 'detection_time_p99'],
    ['detection_time', 'avg < 1s', 'detection_time_mean'],
    ['query_accuracy', '> 99%', 'query_accuracy'],
    ['query_accuracy{phase:calm}', '> 99%', 'query_accuracy'],
    // Results report no p75 at all, and no p99 for single phases.
    ['detection_time', 'p(75) < 1s', undefined],
    ['detection_time{phase:calm}', 'p(75) < 1s', undefined],
    ['detection_time{phase:calm}', 'p(99) < 1s', undefined],
    ['missed', '< 1', undefined],
  ])('%s %s refers to the figure %s', (key, limit, figure) => {
    const [check] = buildChecksFromEstimates(thresholdsOf({ [key]: limit }), ROW, () => ({ value: 1 }));
    expect(check!.measured!.metric).toBe(figure);
  });

  test('a threshold applies to the detector or the setting in its tag, or to all', () => {
    const thresholds = thresholdsOf({
      missed: '< 1',
      'missed{detector:fixed}': '< 2',
      'missed{detector:fixed timeout=1s}': '< 3',
      'missed{detector:fixed timeout=2s}': '< 4',
      'missed{detector:phi}': '< 5',
    });
    const checks = buildChecksFromEstimates(thresholds, ROW, () => ({ value: 2 }));
    expect(checks.map(({ measured, verdict }) => [measured!.limit, verdict])).toEqual([
      [1, 'fail'],
      [2, 'fail'],
      [3, 'pass'],
    ]);
  });

  test.each([
    ['< 1h', 'fail'],
    ['<= 1h', 'pass'],
    ['> 1h', 'fail'],
    ['>= 1h', 'pass'],
  ])('exactly one observed hour against %s: %s', (limit, verdict) => {
    const checks = evaluateThresholds(
      thresholdsOf({ observed_time: limit }),
      ROW,
      () => buildTestEvidence({ observedTime: HOUR }),
      FACTS,
    );
    expect(checks).toMatchObject([{ verdict }]);
  });

  test('a threshold with a phase is checked against the evidence of that phase', () => {
    const thresholds = thresholdsOf({ observed_time: '> 2h', 'observed_time{phase:calm}': '> 2h' });
    const evidenceIn = (phase?: string) =>
      buildTestEvidence({ observedTime: (phase === 'calm' ? 1 : 3) * HOUR });
    expect(evaluateThresholds(thresholds, ROW, evidenceIn, FACTS)).toMatchObject([
      { phase: null, verdict: 'pass', measured: { value: 3 } },
      { phase: 'calm', verdict: 'fail', measured: { value: 1 } },
    ]);
  });
});

describe('estimates', () => {
  const estimateOf = (body: object, evidence: object) =>
    estimateThresholdMetric(thresholdsOf(body)[0]!, evidence as Evidence);

  test('a cause selects its false positives', () => {
    const falsePositives = { clean: 1, stall: 2, partition: 4 };
    expect(estimateOf({ 'false_positives{cause:stall}': '< 1' }, { falsePositives })).toEqual({ value: 2 });
  });

  test('a count loses its interval, because the limit is about this run', () => {
    expect(estimateOf({ crashes_discarded: '< 1' }, { planned: 10, discarded: 2 })).toEqual({ value: 2 });
  });

  test('other metrics keep all of their estimate', () => {
    const cluster = { blind: { length: 600, times: 3 } };
    expect(estimateOf({ blind_time: '< 1s' }, { cluster })).toEqual({ value: 200, n: 3 });
  });
});

test('a detector that threw fails its thresholds and all expectations', () => {
  const { checks } = read({ missed: '< 1', 'missed{detector:phi}': '< 1' });
  const failed = { row: 'fixed timeout=1s', verdict: 'fail', why: expect.stringContaining('out of range') };
  expect(failChecksOnDetectorError(checks, ROW, 'out of range')).toStrictEqual([
    {
      ...failed,
      condition: 'missed < 1',
      name: 'missed',
      metric: 'missed',
      kind: 'threshold',
      where: 'crash.ts, thresholds.missed',
      level: 'fail',
      phase: null,
    },
    {
      ...failed,
      condition: checks.expectations[0]!.text,
      name: 'detection@calm',
      kind: 'expectation',
      where: 'crash.ts, phases[0].expect[0].suspected',
      level: 'warn',
      phase: 'calm',
    },
  ]);
});

test('the first reason why a run is invalid replaces verdicts and forecasts', () => {
  const check = {
    condition: 'missed < 1',
    verdict: 'inconclusive',
    why: 'too few',
    moreObservedTime: 2,
  } as CheckResult;
  expect(markChecksInvalid([check], [])).toStrictEqual([check]);
  expect(markChecksInvalid([check], ['late timers', 'lost fault'])).toStrictEqual([
    { condition: 'missed < 1', verdict: 'invalid', why: 'late timers' },
  ]);
});

describe('an end that was disconnected for 95% of the time', () => {
  const pattern = buildTestConnectionSystem();

  function check(limit: string, candidate: object): CheckResult {
    const { falsePositives } = buildTestEvidence();
    const evidence = buildTestEvidence({
      observedTime: 1000,
      allowed: 950,
      falsePositives: { ...falsePositives, stall: 1 },
    });
    const thresholds = thresholdsOf({ false_positives: limit });
    return evaluateThresholds(thresholds, ROW, () => evidence, { ...FACTS, candidate })[0]!;
  }

  test('fails with the number of connections that it dropped', () => {
    expect(check('<= 0', { pattern })).toMatchObject({ verdict: 'fail', why: '1 in this run' });
  });

  test.each([
    ['that number is within the limit', '<= 1', { pattern }],
    ['it is a detector', '<= 0', {}],
  ])('fails for the suspected time if %s', (_, limit, candidate) => {
    expect(check(limit, candidate)).toMatchObject({ verdict: 'fail', why: expect.stringContaining('95%') });
  });
});

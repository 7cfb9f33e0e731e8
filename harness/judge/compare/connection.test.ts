import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { CheckVerdict } from '../../base/result/checks.ts';
import type { LinkTimeline } from '../../base/result/timeline.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { summarizeReconnects } from '../scoring/programs/reconnects.ts';
import { baselineToComparisonSide, readBaseline, updateBaseline } from './baseline.ts';
import { compareSides } from './compare.ts';
import { type ComparisonSide, resultToComparisonSide } from './result.ts';

const PARTITION_START_MS = 2500;
const END_MS = 60_000;

interface Outcome {
  /** The detection time of each end. An end without one never detects the partition. */
  readonly server?: number;
  readonly client?: number;
  readonly reconnects?: readonly number[];
  readonly check?: CheckVerdict;
  readonly level?: 'fail' | 'warn';
  readonly median?: {
    readonly value: number;
    readonly n: number;
    readonly low?: number;
    readonly high?: number;
  };
}

function buildLink(from: string, to: string, detectionTime: number | undefined): LinkTimeline {
  const spans = detectionTime === undefined ? [] : [[PARTITION_START_MS + detectionTime, END_MS] as const];
  return {
    ...SAMPLE_RUN_RESULT.scenarios[0]!.links[0]!,
    from,
    to,
    truth: [
      { state: 'up', from: 0, until: PARTITION_START_MS },
      { state: 'cut', from: PARTITION_START_MS, until: END_MS },
    ],
    // The first suspicion precedes the partition, so it is not a detection.
    suspected: [{ label: 'heartbeat', spans: [[100, 200], ...spans] }],
  };
}

/** Builds a run with a heartbeat interval of 2 s, and with one scenario for each outcome. */
function buildSide(outcomes: readonly Outcome[], overrides: Partial<ScenarioResult> = {}): ComparisonSide {
  const sample = SAMPLE_RUN_RESULT.scenarios[0]!;
  const scenarios = outcomes.map(
    ({ server, client, check = 'pass', level = 'fail', median, reconnects }, i): ScenarioResult => ({
      ...sample,
      title: `silent-${i}`,
      cluster: 'real',
      testsConnections: true,
      interval: 2000,
      invalid: [],
      trials: { observedTime: [[1000]], crashes: [[]] },
      checks: [
        {
          condition: 'all suspected by all',
          kind: 'expectation',
          where: 'silent.yaml:9:16',
          level,
          row: 'heartbeat',
          phase: 'main',
          verdict: check,
          why: '',
        },
      ],
      links: [buildLink('client', 'server', server), buildLink('server', 'client', client)],
      rows: [
        {
          ...sample.rows[0]!,
          trials: { falsePositives: [[0]], suspected: [[0]], detection: [[]], outcomes: [''] },
          label: 'heartbeat',
          partitionsByTrial: [],
          reconnects: reconnects && summarizeReconnects(reconnects),
          metrics: median ? { unreachable_time_p50: median } : {},
        },
      ],
      ...overrides,
    }),
  );
  return resultToComparisonSide({ ...SAMPLE_RUN_RESULT, scenarios }, 'side', 'run');
}

function buildServerSide(...times: number[]): ComparisonSide {
  return buildSide(times.map((server) => ({ server })));
}

function listComparisons(a: ComparisonSide, b: ComparisonSide, metric: string) {
  return compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS)
    .scenarios.flatMap(({ rows }) => rows[0]!.comparisons)
    .filter((comparison) => comparison.metric === metric);
}

function listVerdicts(a: ComparisonSide, b: ComparisonSide, metric = 'unreachable_time_server'): string[] {
  return listComparisons(a, b, metric).map(({ verdict }) => verdict);
}

describe('checks of a connection system', () => {
  test.each([
    ['pass', 'fail', 'fail', 'worse'],
    ['pass', 'fail', 'warn', 'worse'],
    ['fail', 'pass', 'fail', 'better'],
    ['fail', 'fail', 'fail', 'no difference'],
    ['pass', 'pass', 'fail', 'no difference'],
    ['inconclusive', 'fail', 'fail', 'inconclusive'],
    ['pass', 'inconclusive', 'fail', 'inconclusive'],
  ] as const)('%s to %s at level %s is %s', (before, after, level, verdict) => {
    const a = buildSide([{ check: before, level }]);
    const b = buildSide([{ check: after, level }]);
    expect(listVerdicts(a, b, 'check')).toEqual([verdict]);
  });

  test('a check that the old side lacks gets no verdict', () => {
    const comparisons = listComparisons(
      buildSide([{}], { checks: [] }),
      buildSide([{ check: 'fail' }]),
      'check',
    );
    expect(comparisons).toMatchObject([{ a: null, b: 1, verdict: 'inconclusive' }]);
  });
});

describe('partition detection of a connection system', () => {
  test('two more missed heartbeats are worse, although every check passes', () => {
    const healthy = buildServerSide(3500, 3900);
    const slow = buildServerSide(7500, 7900);
    expect(listComparisons(healthy, slow, 'unreachable_time_server')).toMatchObject([
      { a: 3500, b: 7500, verdict: 'worse' },
      { a: 3900, b: 7900, verdict: 'worse' },
    ]);
    expect(listVerdicts(slow, healthy)).toEqual(['better', 'better']);
  });

  test('a change to one end is found', () => {
    const before = { server: 3500, client: 3500 };
    const after = { server: 3500, client: 7500 };
    const a = buildSide([before, before]);
    const b = buildSide([after, after]);
    expect(listVerdicts(a, b, 'unreachable_time_client')).toEqual(['worse', 'worse']);
    expect(listVerdicts(a, b, 'unreachable_time_server')).toEqual(['no difference', 'no difference']);
  });

  test.each([
    ['one interval', 2000, 4000, 'inconclusive'],
    ['over one interval', 2000, 4001, 'worse'],
    ['a third', 9000, 12_000, 'inconclusive'],
    ['over a third', 9000, 12_001, 'worse'],
  ])('slower by %s (%d to %d ms) is %s', (_, before, after, verdict) => {
    const verdicts = listVerdicts(buildServerSide(before, before), buildServerSide(after, after));
    expect(verdicts).toEqual([verdict, verdict]);
  });

  test('at least two partitions, and more than half, must agree', () => {
    expect(listVerdicts(buildServerSide(3500), buildServerSide(7500))).toEqual(['inconclusive']);
    const healthy = buildServerSide(3500, 3500, 3500, 3500);
    expect(listVerdicts(healthy, buildServerSide(7500, 7500, 3500, 3500))).not.toContain('worse');
    expect(listVerdicts(healthy, buildServerSide(7500, 7500, 7500, 3500))).toEqual([
      'worse',
      'worse',
      'worse',
      'no difference',
    ]);
  });

  test.each([
    ['twice as long', { value: 2400, low: 1500, high: 3300 }, 'worse'],
    ['longer by chance', { value: 1700, low: 1250, high: 2150 }, 'inconclusive'],
  ])('within one interval, confidence intervals judge a median that is %s', (_, after, verdict) => {
    const dropouts = { median: { value: 3000, n: 200 } };
    const a = buildSide([{ median: { value: 1200, low: 750, high: 1650, n: 20 } }, dropouts]);
    const b = buildSide([{ median: { ...after, n: 20 } }, dropouts]);
    expect(listVerdicts(a, b, 'unreachable_time_p50')).toEqual([verdict, 'no difference']);
  });

  test('one scenario is enough if it has several trials', () => {
    const a = buildSide([{ server: 3500, median: { value: 3500, n: 3 } }]);
    const b = buildSide([{ server: 7500, median: { value: 7500, n: 3 } }]);
    expect(listVerdicts(a, b, 'unreachable_time_p50')).toEqual(['worse']);
  });
});

test('a baseline keeps the checks and detection times of a connection system', () => {
  const directory = mkdtempSync(join(tmpdir(), 'flatline-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'baseline.json');
  updateBaseline(file, buildServerSide(3500, 3500));
  const baseline = baselineToComparisonSide(readBaseline(file), 'baseline');
  const broken = buildSide([{ server: 7500 }, { server: 7500, check: 'fail' }]);
  expect(compareSides(baseline, broken, DEFAULT_TEST_COMPARE_OPTIONS).verdicts.worse).toBe(3);
});

test.each<[string, Partial<ScenarioResult>]>([
  ['a detector', { cluster: 'live', testsConnections: undefined }],
  ['another real system', { testsConnections: undefined }],
])('the checks and partitions of %s are not compared', (_, overrides) => {
  const a = buildSide([{ server: 3500 }, { server: 3500 }], overrides);
  const b = buildSide([{ server: 7500 }, { server: 7500, check: 'fail' }], overrides);
  expect(compareSides(a, b, DEFAULT_TEST_COMPARE_OPTIONS).verdicts.worse).toBe(0);
  expect(b.scenarios[0]!.rows[0]).not.toHaveProperty('connection');
});

test.each([
  ['timeout', 2000],
  ['interval', 1000],
])('a changed %s is rejected, and the error suggests a sweep', (setting, interval) => {
  const changed = buildSide([{}], { interval, content: { phases: 'other' } });
  expect(() => compareSides(buildSide([{}]), changed, DEFAULT_TEST_COMPARE_OPTIONS)).toThrow(
    expect.objectContaining({ code: 'not-comparable', fix: expect.stringContaining(`:${setting}=1s|2s`) }),
  );
});

test.each([
  [[3000, 3000, 3000, 3000, 3000, 3000], 'worse'],
  [[300, 300, 300, 300, 300, 300], 'better'],
  [[1300, 1300, 1300, 1300, 1300, 1300], 'no difference'],
  [[900, 3000, 3000, 3000, 3000, 3000], 'inconclusive'],
  [[3000], undefined],
])('reconnects of %j ms after those of about 1 s are %s', (reconnects, verdict) => {
  const before = buildSide([{ reconnects: [800, 900, 1000, 1000, 1100, 1200] }]);
  const { scenarios } = compareSides(before, buildSide([{ reconnects }]), DEFAULT_TEST_COMPARE_OPTIONS);
  expect(
    scenarios[0].rows[0].comparisons.find(({ metric }) => metric === 'reconnect_time_p50')?.verdict,
  ).toBe(verdict);
});

/** Result fixtures: a small result with every kind of data, and a variant with checks of every verdict. */
import type { Ms } from '../../base/model/cluster.ts';
import type { CheckResult } from '../../base/result/checks.ts';
import type { Incident } from '../../base/result/incident.ts';
import { MEASUREMENT_REVISIONS } from '../../base/result/revision.ts';
import type { PerTrialValues, Row } from '../../base/result/row.ts';
import { RESULT_SCHEMA, type Result, type ScenarioResult } from '../../base/result.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { computeMeanDetectionTime } from '../../base/stats/restricted-mean.ts';
import { computeMedianDetectionTime } from '../../base/stats/survival.ts';
import { CrashDetectionTally } from '../../judge/scoring/aggregation/events.ts';
import { scenarioMetrics } from '../../judge/scoring/overhead/overhead.ts';
import { perCandidateMetrics } from '../../judge/scoring/totals/metrics.ts';
import { addFiguresToRow } from '../../judge/scoring/totals/row.ts';

/** A name that breaks HTML, Markdown and CSV unless it is escaped. */
export const MARKUP_INJECTION_STRING = '</script><img src=x onerror=alert(1)>|`=1+1';

export const SAMPLE_RUN_RESULT: Result = {
  schema: RESULT_SCHEMA,
  id: '2026-01-02-030405-abcd',
  flatline: '0.1.0',
  startedAt: '2026-01-02T03:04:05.678Z',
  tookMs: 28_400,
  state: 'complete',
  inconclusive: 'warn',
  findings: [{ kind: 'invalid', scenario: 'crash', reason: 'a fault was not delivered' }],
  machine: { platform: 'linux x64', cpu: 'Test CPU', cores: 2, memoryGb: 8, node: '24.0.0' },
  harnessMemory: 120,
  metrics: [...perCandidateMetrics, ...scenarioMetrics].map(
    ({ id, label, unit, better, scope, definition }) => ({
      id,
      label,
      unit,
      better,
      scope,
      definition,
    }),
  ),
  scenarios: [
    {
      id: 'crash',
      revision: MEASUREMENT_REVISIONS.detector,
      title: 'crash',
      name: 'crash',
      cluster: 'live',
      engine: { name: 'toxiproxy 2.12.0', origin: 'PATH: /usr/bin/toxiproxy-server' },
      description: `Harmless, with ${MARKUP_INJECTION_STRING} in it.`,
      file: 'crash.yaml',
      seed: 42,
      again: 'flatline run crash --seed 42',
      interval: 100,
      transport: 'stream',
      pattern: 'push',
      topology: '2 senders → 1 observer',
      truth: { paused: 'trust', partitioned: 'trust' },
      warmup: 2000,
      rewarm: 2000,
      length: 12_000,
      trialCount: { planned: 1, completed: 1 },
      phases: [
        { name: 'calm', from: 2000, until: 7000, score: true },
        { name: 'crashes', from: 7000, until: 12_000, score: true },
      ],
      heartbeats: { heard: 210, excluded: 40 },
      state: 'complete',
      invalid: ['delivery, phase calm, all links: loss: 0 of 100 lost, 10.0 requested'],
      checks: [],
      warnings: [{ id: 'lagging', message: 'observers were late', advice: 'use --jobs 1' }],
      metrics: Object.fromEntries(scenarioMetrics.map(({ id }, i) => [id, { value: i + 1 }])),
      rows: [row('fixed', 'fixed timeout', '300ms', true), row('patient', 'patient timeout', '3s', false)],
      deliveriesLeftOut: 0,
      delivery: [
        {
          trialIndex: 0,
          phase: 'calm',
          link: 'all links',
          sent: 100,
          delivered: 100,
          requestedLoss: 0.1,
          loss: { value: 0, low: 0, high: 0.037, n: 100 },
          requestedDelay: 50,
          delay: { value: 51.2, n: 100 },
          held: { sent: 30, delivered: 30, burst: 6.4 },
          rate: null,
          verdict: 'missed',
          missed: ['loss: 0 of 100 lost, 10.0 requested'],
        },
      ],
      connections: { opened: 3, lives: 2 },
      links: [
        {
          link: 'n1-observer',
          from: 'n1',
          to: 'observer',
          end: 12_000,
          truth: [
            { state: 'up', from: 0, until: 9000 },
            { state: 'down', from: 9000, until: 12_000 },
          ],
          observer: [
            { state: 'up', from: 0, until: 4000 },
            { state: 'stalled', from: 4000, until: 4300 },
            { state: 'up', from: 4300, until: 12_000 },
          ],
          observedTime: [[2000, 9000]],
          faults: [{ fault: 'crash', from: 9000, until: 12_000 }],
          suspected: [
            {
              label: 'fixed timeout=300ms',
              spans: [
                [4000, 4100],
                [9300, 12_000],
              ],
            },
            { label: 'patient timeout=3s', spans: [] },
          ],
          cut: false,
        },
      ],
      linksLeftOut: 0,
      content: { phases: '0123456789ab' },
      trials: { observedTime: [[30_000, 29_760]], crashes: [['n1.0', 'n1.0']] },
    },
  ],
  pooled: [
    {
      cluster: 'live',
      interval: 100,
      scenarios: ['crash', 'other'],
      rows: [row('fixed', 'fixed timeout', '300ms', true), row('patient', 'patient timeout', '3s', false)],
    },
  ],
};

function row(detector: string, title: string, timeout: string, hasFalsePositives: boolean): Row {
  return addFiguresToRow({
    label: `${detector} timeout=${timeout}`,
    detector,
    title,
    params: { timeout: 300 },
    crashes: 12,
    views: 24,
    detection: [
      { time: 210, detected: 0.5 },
      { time: 290, detected: 1 },
    ],
    phases: [
      { phase: 'calm', metrics: { false_positives: { value: 0 } } },
      { phase: 'crashes', metrics: { detection_time_p50: { value: 210, n: 12 } } },
    ],
    metrics: buildMetrics(hasFalsePositives),
  });
}

function buildMetrics(hasFalsePositives: boolean): Row['metrics'] {
  return allMetrics({
    detection_time_mean: { value: 250, n: 12 },
    detection_time_p50: { value: 210, low: 205, high: 290, n: 12, views: 24 },
    detection_time_p90: {
      value: 285,
      low: 250,
      high: null,
      n: 12,
      note: 'an upper bound needs 36 crashes',
    },
    detection_time_p99: { value: 290, low: 280, high: null, n: 12 },
    already_suspected: { value: 0, low: 0, high: 0.243, n: 12 },
    missed: { value: 1, n: 12 },
    undetected: { value: 0, n: 12 },
    crashes_discarded: { value: 1, n: 14 },
    crashes_unobserved: { value: 1, n: 14 },
    observed_time: { value: 0.0166 },
    false_positives: { value: hasFalsePositives ? 7 : 0 },
    false_positives_clean: { value: hasFalsePositives ? 4 : 0 },
    false_positives_stall: { value: hasFalsePositives ? 2 : 0 },
    false_positives_partition: { value: hasFalsePositives ? 1 : 0 },
    false_positives_healthy: { value: 0 },
    false_positive_rate: hasFalsePositives
      ? { value: 420, low: 169, high: 865, n: 7 }
      : { value: 0, low: 0, high: 180, n: 0, note: 'none seen; the upper bound is one-sided 95 %' },
    false_positive_duration: hasFalsePositives ? { value: 42, n: 7 } : { value: null },
    query_accuracy: { value: hasFalsePositives ? 0.99512 : 1 },
    state_bytes: { value: 214 },
    lateness_p50: { value: 0.7, n: 12 },
    lateness_p99: { value: 1.9, n: 12 },
  });
}

/**
 * Returns a copy of a row with its crashes replaced.
 * @param crashes for each crash, each observer's detection time in ms, or null if the observer missed the
 * crash
 */
export function replaceRowCrashes(row: Row, crashes: readonly (readonly (Ms | null)[])[]): Row {
  const views = crashes.map((times, i) =>
    times.map((time) => {
      const outcome = { crash: `n${i}.0`, already: false, wavered: false } as const;
      return time === null
        ? ({ ...outcome, kind: 'missed', time: 5000 } as const)
        : ({ ...outcome, kind: 'detected', time } as const);
    }),
  );
  const tally = new CrashDetectionTally();
  for (const outcomes of views) tally.add(outcomes);
  const seen = tally.crashes();
  const metrics = {
    ...row.metrics,
    detection_time_p50: { value: computeMedianDetectionTime(seen.times) ?? null, n: seen.count },
    detection_time_mean: { value: computeMeanDetectionTime(seen.times) ?? null, n: seen.count },
  };
  const count = [row.metrics['false_positives']?.value ?? 0];
  const trials: PerTrialValues = {
    falsePositives: [count],
    suspected: [[0]],
    detection: [views.flat().map(({ time }) => time)],
    outcomes: [
      views
        .flat()
        .map(({ kind }) => kind[0])
        .join(''),
    ],
    observed: { observedTime: [[1000]], crashes: [views.flat().map(({ crash }) => crash)] },
  };
  return addFiguresToRow({ ...row, metrics, trials }, seen);
}

function allMetrics(values: Record<string, Estimate>): Record<string, Estimate> {
  return Object.fromEntries(perCandidateMetrics.map(({ id }) => [id, values[id] ?? { value: null }]));
}

const invalid = SAMPLE_RUN_RESULT.scenarios[0]!;
const valid: ScenarioResult = { ...invalid, invalid: [] };
const [fixed, patient] = valid.rows.map(({ label }) => label);

const failed: CheckResult = {
  condition: 'detection_time{detector:fixed} p(99) < 250ms',
  kind: 'threshold',
  metric: 'detection_time',
  where: 'scenarios/crash.yaml:12:5',
  level: 'fail',
  row: fixed!,
  phase: null,
  verdict: 'fail',
  why: 'at least 280ms, 95 % sure (measured 290ms)',
  measured: { unit: 'ms', limit: 250, confidence: 0.95, value: 290, low: 280, high: null },
  likely: 'the deadline was 300ms after a heartbeat in 100 % of the crashes',
  baseline: { value: 210, low: 190, high: 240 },
};

const checks: readonly CheckResult[] = [
  { ...failed, tags: { detector: 'fixed' } },
  {
    ...failed,
    condition: 'false_positive_rate < 500/h',
    metric: 'false_positive_rate',
    where: 'scenarios/crash.yaml:13:5',
    verdict: 'inconclusive',
    why: 'at most 800/h, 95 % sure (7 seen in 1m)',
    measured: { unit: '1/h', limit: 500, confidence: 0.95, value: 420, low: 169, high: 800 },
    moreObservedTime: 3,
  },
  {
    ...failed,
    condition: 'query_accuracy > 99.9%',
    metric: 'query_accuracy',
    where: 'a.ts, thresholds.query_accuracy',
    level: 'warn',
  },
  {
    condition: `n1 suspected by all within 2s of ${MARKUP_INJECTION_STRING},\u0000\r\n::error::%0A`,
    kind: 'expectation',
    where: 'C:\\mine, yours\\crash.yaml:14:5',
    level: 'fail',
    row: `${patient} ]]> \ud800 \uffff`,
    phase: MARKUP_INJECTION_STRING,
    verdict: 'fail',
    why: `so in 0 of 2 trials; ${MARKUP_INJECTION_STRING}`,
  },
  {
    ...failed,
    condition: 'missed <= 1',
    metric: 'missed',
    row: patient!,
    verdict: 'pass',
    why: '1 of 12 crashes',
    measured: { unit: 'count', limit: 1, confidence: 0.95, value: 1, low: 1, high: 1 },
  },
];

export const SAMPLE_RESULT_WITH_CHECKS: Result = {
  ...SAMPLE_RUN_RESULT,
  scenarios: [
    { ...valid, checks },
    {
      ...invalid,
      id: 'stalled',
      title: 'stalled',
      checks: [{ ...failed, verdict: 'invalid', why: invalid.invalid[0]! }],
    },
    { ...valid, id: 'nightly.calm.s43', title: 'nightly › calm, seed 43', project: 'nightly', checks: [] },
  ],
};

const incident: Incident = {
  kind: 'false positive',
  peer: 'n1',
  observer: 'observer',
  at: 2000,
  allowed: 300,
  silence: 500,
  interval: 100,
  cause: { what: 'lost', count: 4 },
  heartbeats: Array.from({ length: 20 }, (_, i) => ({
    at: 100 + 100 * i,
    deadline: 300,
    next: i === 19 ? 500 : 100,
    lost: i === 19 ? 4 : 0,
  })),
};

/** A fixture for the longest false positive of a row. */
export const SAMPLE_LONGEST_FALSE_POSITIVE: NonNullable<Row['longest']> = { trial: 1, lasted: 200, incident };

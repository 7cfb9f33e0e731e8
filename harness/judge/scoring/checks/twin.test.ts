import { expect, test } from 'vitest';
import { concludeWithTwin } from './twin.ts';

/** The limit is 100, and the live run has observed for six link-minutes. */
function buildScenario(metric, [verdict, low, value, high], rest = {}) {
  const unit = { false_positive_rate: '1/h', false_positives: 'count' }[metric] ?? 'ms';
  const measured = { unit, limit: 100, low, value, high };
  const check = {
    metric,
    condition: `${metric} < 100`,
    row: 'mine',
    phase: null,
    verdict,
    why: 'a figure',
    measured,
  };
  const rows = [{ label: 'mine', figures: { observedTime: 360_000 } }];
  return { state: 'complete', warnings: [], rows, checks: [check], ...rest };
}

const finished = (result) => ({ kind: 'finished', result });
const PASSED = ['pass', 8, 10, 12];
const FAILED = ['fail', 180, 200, 220];

test.for([
  ['false_positive_rate', ['inconclusive', 0, 0, 900], PASSED, 'pass'],
  ['false_positive_rate', ['inconclusive', 5, 150, 900], PASSED, 'pass'],
  ['false_positive_rate', ['inconclusive', 40, 90, 900], PASSED, 'pass'],
  ['false_positive_rate', ['inconclusive', 40, 150, 900], PASSED, 'inconclusive'],
  ['false_positive_rate', ['inconclusive', 0, 0, 900], FAILED, 'fail'],
  ['false_positive_rate', ['pass', 0, 0, 30], FAILED, 'fail'],
  ['false_positive_rate', FAILED, PASSED, 'fail'],
  ['false_positives', ['pass', 0, 0, 0], FAILED, 'pass'],
  ['detection_time', ['inconclusive', null, 90, null], PASSED, 'pass'],
  ['detection_time', ['inconclusive', 95, 110, 120], PASSED, 'inconclusive'],
  ['detection_time', ['inconclusive', null, null, null], PASSED, 'inconclusive'],
  ['detection_time', ['inconclusive', null, 90, null], FAILED, 'fail'],
  ['detection_time', ['inconclusive', null, 90, null], ['inconclusive', 80, 95, 110], 'inconclusive'],
  ['retrust_time', ['inconclusive', null, 90, null], PASSED, 'pass'],
  ['detection_time', ['invalid', null, 90, null], PASSED, 'invalid'],
])('%s that is %j live and %j simulated is %s', ([metric, live, simulated, verdict]) => {
  const [check] = concludeWithTwin(
    buildScenario(metric, live),
    finished(buildScenario(metric, simulated)),
  ).checks;
  expect(check.verdict).toBe(verdict);
  expect(check.isSimulated).toBe(verdict === live[0] ? undefined : true);
});

const OPEN = ['inconclusive', null, 90, null];

test('no twin vouches for a detector whose replay differs, or for an interrupted run', () => {
  const twin = finished(buildScenario('detection_time', PASSED));
  for (const rest of [{ warnings: [{ id: 'disagreement' }] }, { state: 'interrupted' }])
    expect(concludeWithTwin(buildScenario('detection_time', OPEN, rest), twin).checks[0].verdict).toBe(
      'inconclusive',
    );
});

test('an unfinished twin leaves the check open, with its reason', () => {
  const { checks, twin } = concludeWithTwin(buildScenario('detection_time', OPEN), {
    kind: 'unfinished',
    why: 'too slow',
  });
  expect([checks[0].verdict, checks[0].why, twin]).toEqual([
    'inconclusive',
    'a figure. The simulation did not finish: too slow',
    undefined,
  ]);
});

test.for([
  [{ discarded: 2, limit: 0 }, 'fail'],
  [{ discarded: 2, limit: 1 }, 'fail'],
  [{ discarded: 2, limit: 2 }, 'pass'],
  [{ discarded: 0, limit: 0 }, 'pass'],
])(
  'if the twin misses two crashes in three, a live count with %j is %s',
  ([{ discarded, limit }, verdict]) => {
    const build = (own, value, n, discardedCrashes) => {
      const metrics = { undetected: { value, n }, crashes_discarded: { value: discardedCrashes } };
      const scenario = buildScenario('undetected', [own], { rows: [{ label: 'mine', metrics }] });
      return { ...scenario, checks: [{ ...scenario.checks[0], measured: { unit: 'count', limit, value } }] };
    };
    const live = build('pass', 0, 3 - discarded, discarded);
    expect(concludeWithTwin(live, finished(build('fail', 600, 900, 0))).checks[0].verdict).toBe(verdict);
  },
);

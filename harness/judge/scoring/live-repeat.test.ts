import { describe, expect, test } from 'vitest';
import { describeFindings } from '../../../reports/findings.ts';
import { buildLiveRepeatTables } from '../../../reports/sections/live-repeat.ts';
import type { Finding } from '../../base/result/findings.ts';
import type { Row } from '../../base/result/row.ts';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { poissonInterval } from '../../base/stats/intervals.ts';
import { HOUR } from '../../base/util/units.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { deriveFindings } from './findings.ts';
import { compareSimulatedAndLiveRates } from './live-repeat.ts';

const base: ScenarioResult = { ...SAMPLE_RUN_RESULT.scenarios[0]!, invalid: [], checks: [], warnings: [] };

/**
 * Builds rows with the given numbers of false positives. The first row is `fixed 300ms`, and the second is
 * `patient 3s`.
 */
function rowsWith(hours: number, counts: readonly number[]): Row[] {
  return counts.map((count, i) => {
    const row = base.rows[i]!;
    const { low, high } = count === 0 ? { low: 0, high: 3 } : poissonInterval(count);
    const perHour = { value: count / hours, low: low / hours, high: high / hours };
    const figures = {
      ...row.figures,
      crashes: 10,
      typical: hours > 1 ? 250 : 270,
      unnoticed: 0,
      falsePositives: count,
      observedTime: hours * HOUR,
      perHour,
    };
    return { ...row, figures };
  });
}

/**
 * Builds the result of a scenario that ran simulated for 12 link-hours, and was then repeated live for 6
 * link-minutes.
 */
function repeated(simulatedCounts: readonly number[], liveCounts: readonly number[]): Result {
  const scenarios: ScenarioResult[] = [
    { ...base, cluster: 'simulated', rows: rowsWith(12, simulatedCounts) },
    { ...base, id: 'crash.live', title: 'crash, live', repeats: base.id, rows: rowsWith(0.1, liveCounts) },
  ];
  return { ...SAMPLE_RUN_RESULT, scenarios, findings: deriveFindings({ ...SAMPLE_RUN_RESULT, scenarios }) };
}

function said(given: Result): string {
  const { text, more } = describeFindings(given).find(({ kind }) => kind === 'repeated live')!;
  return `${text} ${more}`;
}

function cellsOf(given: Result): string[][] {
  return buildLiveRepeatTables(given)[0]!.rows.map(({ cells }) => cells.slice(0, 4).map(({ text }) => text));
}

describe('two rates', () => {
  const simulated = { value: 20, low: 10, high: 30 };

  test.each([
    [{ value: 40, low: 30, high: 60 }, 'compatible'],
    [{ value: 40, low: 30.1, high: 60 }, 'higher live'],
    [{ value: 0, low: 0, high: 10 }, 'compatible'],
    [{ value: 0, low: 0, high: 9.9 }, 'lower live'],
    [{ value: 40, low: null, high: null }, 'no interval'],
    [{ value: 5, low: 2, high: null }, 'no interval'],
    [{ value: 40, low: 25, high: null }, 'compatible'],
    [{ value: null }, 'no interval'],
  ])('disagree only if their intervals do not overlap: %o', (live, expected) => {
    expect(compareSimulatedAndLiveRates(simulated, live, 1)).toBe(expected);
  });

  test('confirm the budget only if the live upper bound is within it', () => {
    const quiet = { value: 0, low: 0, high: 0.25 };
    expect(compareSimulatedAndLiveRates(quiet, { value: 0, low: 0, high: 1 }, 1)).toBe('compatible');
    expect(compareSimulatedAndLiveRates(quiet, { value: 0, low: 0, high: 24 }, 1)).toBe('too short');
  });
});

test('2,640 simulated and 21 live false positives are the same rate', () => {
  const given = repeated([2640, 0], [21, 0]);
  expect(cellsOf(given)).toEqual([
    ['patient 3s', '< 30', '< 0.25', 'live run too short'],
    ['fixed 300ms', '210', '220', 'agree'],
  ]);
  const text = said(given);
  expect(text).toContain('rates agree for 1 of 2 configurations');
  expect(text).toContain('The live run covered 6 link-minutes, and the simulation covered 12 link-hours');
  expect(text).toContain(
    'patient 3s had 0 false positives live (95% upper bound 30) and 0 simulated (95% upper bound 0.25). Its p50 detection time was 0.27 s live and 0.25 s simulated.',
  );
  expect(text).toContain(
    'The live run is too short to confirm that patient 3s meets the false-positive budget',
  );
});

test('rates agree for all configurations only if the table marks each one', () => {
  const given = repeated([2640, 2640], [21, 21]);
  expect(cellsOf(given).map((cells) => cells[3])).toEqual(['agree', 'agree']);
  expect(said(given)).toContain('rates agree for all 2 configurations');
});

test('a disagreement is named although the best configuration agrees', () => {
  const given = repeated([2640, 0], [90, 0]);
  expect(said(given)).toMatch(/^Live and simulated false-positive rates disagree for fixed 300ms\./);
  expect(said(given)).toContain(
    'fixed 300ms had 900 false positives live (95% CI 724–1,106) and 220 simulated (95% CI 212–229)',
  );
  expect(cellsOf(given)[1]).toEqual(['fixed 300ms', '900', '220', 'disagree: higher live']);
});

test('live false positives of the best configuration are a disagreement', () => {
  expect(said(repeated([2640, 0], [21, 2]))).toContain('disagree for patient 3s.');
});

test('a live run without any false positive does not claim agreement with rare ones', () => {
  expect(said(repeated([1, 0], [0, 0]))).toMatch(/^The live run is too short to confirm or contradict/);
});

test('a rate without an interval is not counted as agreeing', () => {
  const [simulation, live] = repeated([2640, 0], [21, 0]).scenarios as [ScenarioResult, ScenarioResult];
  const [fixed, patient] = live.rows as [Row, Row];
  const unbounded = {
    ...patient,
    figures: { ...patient.figures, falsePositives: 4, perHour: { value: 40 } },
  };
  const scenarios = [simulation, { ...live, rows: [fixed, unbounded] }];
  const given = {
    ...SAMPLE_RUN_RESULT,
    scenarios,
    findings: deriveFindings({ ...SAMPLE_RUN_RESULT, scenarios }),
  };
  expect(said(given)).toContain(
    'agree for 1 of 2 configurations. There is too little data to compare the live and simulated rates for patient 3s.',
  );
  expect(cellsOf(given)[0]).toEqual(['patient 3s', '40', '< 0.25', 'too little data']);
});

test('a stored finding with only counts shows them, and claims no agreement', () => {
  const counts = (falsePositives: number) => ({ typical: 250, falsePositives });
  const stored: Finding = {
    kind: 'repeated live',
    scenarios: 1,
    planned: 1,
    trials: { simulated: 100, live: 1 },
    settings: [{ candidate: 'fixed timeout=300ms', simulated: counts(2750), live: counts(26) }],
  };
  const given = { ...repeated([2750, 0], [26, 0]), findings: [stored] };
  expect(said(given)).toContain('26 in 1 live trial of each scenario, and 2750 in 100 simulated trials');
  expect(said(given)).not.toContain('agree');
  expect(cellsOf(given)).toEqual([['fixed 300ms', '26', '2,750', '0.25 s']]);
});

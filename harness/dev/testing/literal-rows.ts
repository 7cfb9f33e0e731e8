/** Builds rows and scenario results from plain data, for tests whose expected totals are computed by hand. */
import type { Figures, Row } from '../../base/result/row.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { SAMPLE_RUN_RESULT } from './results.ts';

/**
 * Builds a row that by default has one observed hour, no crashes and no false positives. The first word of
 * the label names the detector.
 */
export function buildTestRow(
  label: string,
  figures: Partial<Figures> = {},
  overrides: Partial<Row> = {},
): Row {
  const detector = label.split(' ')[0]!;
  return {
    label,
    detector,
    title: `${detector} detector`,
    params: {},
    metrics: {},
    detection: [],
    crashes: 0,
    views: 0,
    phases: [],
    figures: {
      crashes: 0,
      typical: null,
      p99: null,
      slowest: null,
      mean: null,
      unnoticed: 0,
      falsePositives: 0,
      suspectedWhileCut: 0,
      excused: 0,
      observedTime: 3_600_000,
      perHour: { value: 0 },
      phases: [],
      ...figures,
    },
    ...overrides,
  };
}

/** Builds a scenario result that by default is valid, complete and live, with an interval of 100 ms. */
export function buildTestScenarioResult(
  id: string,
  rows: readonly Row[],
  overrides: Partial<ScenarioResult> = {},
): ScenarioResult {
  return {
    ...SAMPLE_RUN_RESULT.scenarios[0]!,
    id,
    name: id,
    title: id,
    invalid: [],
    warnings: [],
    rows,
    ...overrides,
  };
}

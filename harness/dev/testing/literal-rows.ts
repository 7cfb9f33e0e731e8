/** Rows and scenario results written out as plain data, for tests that add them up by hand. */
import type { Figures, Row, ScenarioResult } from '../../base/result.ts';
import { result } from './results.ts';

/** By default, it watched live peers for an hour and nothing happened. The first word of the label is the detector. */
export function literalRow(label: string, figures: Partial<Figures> = {}, given: Partial<Row> = {}): Row {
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
    ...given,
  };
}

/** By default, it is valid and complete, and ran live with an interval of 100 ms. */
export function literalResult(
  id: string,
  rows: readonly Row[],
  given: Partial<ScenarioResult> = {},
): ScenarioResult {
  return { ...result.scenarios[0]!, id, name: id, title: id, invalid: [], warnings: [], rows, ...given };
}

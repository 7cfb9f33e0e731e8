/** The curve of an observer, which no replay can measure, is made of the rows of a sweep or a fit. */
import { findFittedSetting } from '../../../base/fit.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { MarginCurve, MeasuredMarginCurve } from '../../../base/result/curves.ts';
import type { Row } from '../../../base/result/row.ts';
import { findMin } from '../../../base/stats/arrays.ts';
import { HOUR } from '../../../base/util/units.ts';

/** A row, with its value of the parameter that varies. */
export interface SweptRow {
  readonly row: Row;
  readonly value: number;
  /** The value in the syntax of `-d`. */
  readonly text: string;
}

/** Returns undefined if fewer than two rows have figures. */
export function buildCurveOfRows(param: string, rows: readonly SweptRow[]): MeasuredMarginCurve | undefined {
  const measured = rows
    .filter(({ row: { figures } }) => figures.observedTime > 0 && figures.mean !== null)
    .sort((a, b) => a.value - b.value);
  if (measured.length < 2) return undefined;
  // Each row has trials of its own, but a curve has one observed time.
  const observedTime = findMin(measured.map(({ row }) => row.figures.observedTime));
  const points = measured.map(({ row: { figures, worstLinks }, value, text }) => ({
    value: text,
    margin: value,
    mean: figures.mean,
    falsePositives: Math.round((figures.perHour.value! * observedTime) / HOUR),
    low: figures.perHour.low ?? null,
    high: figures.perHour.high ?? null,
    ...(worstLinks && { worstLinks }),
  }));
  const crashes = findMin(measured.map(({ row }) => row.figures.crashes));
  return { kind: 'measured', param, density: 'sparse', observedTime, crashes, points };
}

/** @param rows in the order of the scenario's candidates */
export function listObserverCurves(planned: PlannedScenario, rows: readonly Row[]): MarginCurve[] {
  if (!planned.hasCurves) return [];
  const observers = planned.candidates
    .map((candidate, i) => ({ candidate, row: rows[i]! }))
    .filter(({ candidate }) => candidate.pattern?.kind === 'observer');
  if (planned.fit) {
    return observers.flatMap(({ candidate: { label } }) => {
      const curve = findFittedSetting(planned, label)?.tunedCurve;
      return curve ? { rows: [label], ...curve } : [];
    });
  }
  const sweeps = Map.groupBy(observers, ({ candidate: { file, interval } }) => `${interval} ${file}`);
  return [...sweeps.values()].flatMap((members) => {
    const param = findOnlyVariedParam(members.map(({ candidate }) => candidate));
    if (param === undefined) return [];
    const swept = members.map(({ row, candidate: { params, writtenParams } }) => ({
      row,
      value: params[param] as number,
      text: String(writtenParams?.[param] ?? params[param]),
    }));
    const curve = buildCurveOfRows(param, swept);
    return curve ? { rows: members.map(({ row }) => row.label), ...curve } : [];
  });
}

function findOnlyVariedParam(candidates: readonly Candidate[]): string | undefined {
  const { params: first } = candidates[0]!;
  const varied = Object.keys(first).filter((name) =>
    candidates.some(({ params }) => JSON.stringify(params[name]) !== JSON.stringify(first[name])),
  );
  const [only] = varied;
  const isNumeric = candidates.every(({ params }) => typeof params[only!] === 'number');
  return varied.length === 1 && isNumeric ? only : undefined;
}

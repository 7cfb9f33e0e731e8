/** Pools the headline estimates (`Figures`) of one configuration over several scenarios. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { WriteDowntimeSummary } from '../../../base/result/failovers.ts';
import type { Figures, Row, Traffic } from '../../../base/result/row.ts';
import { findMax, sum, sumBy } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { computeMeanDetectionTime } from '../../../base/stats/restricted-mean.ts';
import {
  computeDetectionTimeQuantile,
  computeMedianDetectionTime,
  type DetectionTimesByOutcome,
  mergeDetectionTimes,
  tabulateDetectionTimes,
} from '../../../base/stats/survival.ts';
import { poolFalsePositiveRates } from '../aggregation/pooled-rate.ts';
import { poolProcessUsage } from '../overhead/process-usage.ts';
import { poolToleratedPauses } from '../trial/deadline-sample.ts';

/**
 * Pools the headline estimates of one configuration's rows. Cluster-wide and per-phase values are left out,
 * because scenarios differ in cluster size and phases.
 */
export function poolFigures(rows: readonly Row[]): Figures {
  if (rows.length === 0) return computePooledFigures(rows);
  const last = getLastPooling(rows[0]!);
  if (last.rows?.length !== rows.length || last.rows.some((row, i) => row !== rows[i])) {
    last.figures = computePooledFigures(rows);
    last.rows = rows;
  }
  return last.figures!;
}

/** The latest pooling that began with a row. A report pools the same rows again for each budget. */
const getLastPooling = memoizeWeak((_: Row): { rows?: readonly Row[]; figures?: Figures } => ({}));

function computePooledFigures(rows: readonly Row[]): Figures {
  const figures = rows.map((row) => row.figures);
  const count = (
    field: 'crashes' | 'unnoticed' | 'falsePositives' | 'suspectedWhileCut' | 'excused' | 'observedTime',
  ): number => sum(figures.map((rowFigures) => rowFigures[field]));
  const completed = sumBy(figures, (rowFigures) => rowFigures.completed ?? 0);
  const slowest = figures.flatMap((rowFigures) => rowFigures.slowest ?? []);
  const writes = figures.flatMap((rowFigures) => rowFigures.writes ?? []);
  const downtimes = writes.flatMap(({ anyClient }) => anyClient ?? []);
  const traffic = poolTraffic(figures.map((rowFigures) => rowFigures.traffic));
  const processes = poolProcessUsage(figures.map((rowFigures) => rowFigures.processes));
  const hasAssumedCrashes = figures.some((rowFigures) => rowFigures.assumesCrashes);
  const tables = rows.flatMap(({ detectionTimes }) => detectionTimes ?? []);
  const recorded = hasAssumedCrashes ? weighEqually(tables) : tables;
  const merged = recorded.length > 0 ? mergeDetectionTimes(recorded) : undefined;
  const withReplays =
    merged && recorded.length === rows.length ? merged : mergeDetectionTimes(rows.map(getDetectionTimes));
  const toleratedPause = poolToleratedPauses(figures.map((rowFigures) => rowFigures.toleratedPause));
  const assumesCrashes = figures.length > 0 && figures.every((rowFigures) => rowFigures.assumesCrashes);
  // A row stores only a digest of its assumed crashes, so its own quantiles are more exact.
  const single = assumesCrashes && rows.length === 1 ? figures[0] : undefined;
  return {
    crashes: count('crashes'),
    typical: single ? single.typical : (computeMedianDetectionTime(withReplays) ?? null),
    p99: single ? single.p99 : poolP99DetectionTime(rows, merged),
    slowest: slowest.length > 0 ? findMax(slowest) : null,
    mean: poolMeanDetectionTime(rows, hasAssumedCrashes ? undefined : merged),
    ...(assumesCrashes && { assumesCrashes }),
    ...(toleratedPause && { toleratedPause }),
    unnoticed: count('unnoticed'),
    ...(completed > 0 && { completed }),
    ...(figures.some(({ exceedsCeiling }) => exceedsCeiling) && { exceedsCeiling: true }),
    falsePositives: count('falsePositives'),
    suspectedWhileCut: count('suspectedWhileCut'),
    excused: count('excused'),
    observedTime: count('observedTime'),
    perHour: poolFalsePositiveRates(figures),
    ...(traffic && { traffic }),
    ...(processes && { processes }),
    ...(writes.length > 0 && {
      writes: {
        failed: writes.flatMap(({ failed }) => failed),
        unended: writes.flatMap(({ unended }) => unended),
        faults: sum(writes.map(({ faults }) => faults)),
        lost: writes.some(({ lost }) => lost === null) ? null : sum(writes.map(({ lost }) => lost ?? 0)),
        ...(downtimes.length === writes.length && { anyClient: poolWriteDowntimes(downtimes) }),
      },
    }),
    phases: [],
  };
}

/** Keeps the thousands of assumed crashes of one scenario from hiding the few scripted ones of another. */
function weighEqually(tables: readonly DetectionTimesByOutcome[]): DetectionTimesByOutcome[] {
  const sizes = tables.map(({ detected, missed, censored }) =>
    sumBy([detected, missed, censored], ({ counts }) => sum(counts)),
  );
  return tables.map(({ detected, missed, censored }, i) => {
    const weight = Math.round(findMax(sizes) / Math.max(1, sizes[i]!));
    const weigh = ({ times, counts }: typeof detected) => ({
      times,
      counts: counts.map((count) => weight * count),
    });
    return { detected: weigh(detected), missed: weigh(missed), censored: weigh(censored) };
  });
}

/**
 * Returns the time-weighted mean traffic of several scenarios, or undefined unless all of them measured
 * traffic in the same unit.
 */
export function poolTraffic(parts: readonly (Traffic | undefined)[]): Traffic | undefined {
  const per = parts[0]?.per;
  if (per === undefined || !parts.every((part): part is Traffic => part?.per === per)) return undefined;
  const getWeight = (part: Traffic): number => part.seconds ?? 1;
  const seconds = sum(parts.map(getWeight));
  const mean = (field: 'messages' | 'bytes' | 'wireBytes'): number =>
    sum(parts.map((part) => part[field] * getWeight(part))) / seconds;
  return { per, messages: mean('messages'), bytes: mean('bytes'), wireBytes: mean('wireBytes'), seconds };
}

/**
 * Returns the mean detection time over all rows. With assumed crashes, the means are averaged, because their
 * number says nothing about a scenario.
 */
function poolMeanDetectionTime(rows: readonly Row[], merged: DetectionTimesByOutcome | undefined): Ms | null {
  if (merged) return computeMeanDetectionTime(merged) ?? null;
  const means = rows.flatMap(({ figures: { mean } }) => mean ?? []);
  return means.length > 0 ? sum(means) / means.length : null;
}

/**
 * Returns the p99 detection time over all rows. Trace replays store no individual detection times, so their
 * largest p99 is used, which is an upper bound on the pooled p99.
 */
function poolP99DetectionTime(rows: readonly Row[], merged: DetectionTimesByOutcome | undefined): Ms | null {
  if (merged) return computeDetectionTimeQuantile(merged, 0.99) ?? null;
  const percentiles = rows.flatMap(({ figures: { p99 } }) => p99 ?? []);
  return percentiles.length > 0 ? findMax(percentiles) : null;
}

/**
 * Returns the detection times of a row. A replayed trace stores no individual times, so its median is
 * returned as the only time.
 */
function getDetectionTimes({ detectionTimes: times, figures: { typical } }: Row) {
  return times ?? tabulateDetectionTimes(typical === null ? [] : [{ kind: 'detected', time: typical }]);
}

/** Combines the write downtimes of several scenarios. */
function poolWriteDowntimes(summaries: readonly WriteDowntimeSummary[]): WriteDowntimeSummary {
  return {
    failed: summaries.flatMap(({ failed }) => failed),
    unended: summaries.flatMap(({ unended }) => unended),
    faults: sumBy(summaries, ({ faults }) => faults),
    unreplaced: sumBy(summaries, ({ unreplaced }) => unreplaced),
    early: sumBy(summaries, ({ early }) => early),
    duringOutage: sumBy(summaries, ({ duringOutage }) => duringOutage),
  };
}

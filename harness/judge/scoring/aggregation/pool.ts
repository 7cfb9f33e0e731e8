/** Pools each candidate's results over several scenarios. */

import { isDeepStrictEqual } from 'node:util';
import type { Figures, Row } from '../../../base/result/row.ts';
import type { PooledResult, ScenarioResult } from '../../../base/result.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { Rng } from '../../../base/stats/random.ts';
import { assertHeapAvailable } from '../../../base/util/memory.ts';
import { poolFigures } from '../totals/figures.ts';
import { buildRowWithoutFigures } from '../totals/row.ts';
import { isSimulatedShortForm } from '../totals/summary.ts';
import { type Evidence, poolEvidence } from './evidence.ts';
import { selectCountPooling } from './pooled-rate.ts';
import { compactBlocksForPooling } from './stretches.ts';

export interface ScoredScenario {
  readonly result: ScenarioResult;
  /**
   * The measurements of each candidate by row label, for combining with other scenarios. Detectors that threw
   * an error have no entry.
   */
  readonly evidence: ReadonlyMap<string, Evidence>;
}

/**
 * Returns a smaller copy of a candidate's measurements, which can stay in memory until all scenarios have
 * run.
 */
export function compactEvidenceForPooling({ columns: _, ...evidence }: Evidence): Evidence {
  const { crashes, unreachable, retrust, stretches } = evidence;
  // Copying the event objects lets their cached detection curves be garbage-collected.
  const events = { crashes: { ...crashes }, unreachable: { ...unreachable }, retrust: { ...retrust } };
  return { ...evidence, ...events, stretches: compactBlocksForPooling(stretches) };
}

/**
 * Combines the results of several scenarios into one row per candidate. Projects are kept apart, and so are
 * live and simulated scenarios, and the heartbeat intervals of a sweep.
 */
export function poolScenarios(scenarios: readonly ScoredScenario[]): PooledResult[] {
  const sweptProjects = new Set(scenarios.flatMap(({ result }) => (result.sweep ? [result.project] : [])));
  const poolable = scenarios.filter(({ result }) => !isSimulatedShortForm(result) && !result.isSituation);
  const groups = Map.groupBy(poolable, ({ result: { project, cluster, virtualTime, interval } }) =>
    JSON.stringify([project, cluster, virtualTime, sweptProjects.has(project) && interval]),
  );
  return [...groups.values()].map(poolGroup).filter((pooled) => pooled !== undefined);
}

/**
 * Pools the valid scenarios that have the most common heartbeat interval. Only candidates that ran in all of
 * those scenarios get a row, so a scenario that some systems skipped is left out.
 */
function poolGroup(scenarios: readonly ScoredScenario[]): PooledResult | undefined {
  const valid = scenarios.filter(
    ({ result }) => result.invalid.length === 0 && result.state === 'complete' && !result.skippedRows,
  );
  const intervals = valid.map(({ result }) => result.interval);
  const count = (interval: number): number => intervals.filter((other) => other === interval).length;
  const interval = [...intervals].sort((a, b) => count(b) - count(a))[0];
  const pooled = valid.filter(({ result }) => result.interval === interval);
  if (interval === undefined || pooled.length < 2) return undefined;
  const { project, cluster, virtualTime, seed } = pooled[0]!.result;
  const random = new Rng(seed, 'pooled');
  const rows = pooled[0]!.result.rows.flatMap((first): Row[] => {
    assertHeapAvailable();
    const { label, detector, params } = first;
    const evidence = pooled.flatMap((scenario) => scenario.evidence.get(label) ?? []);
    const candidateRows = pooled.flatMap(({ result }) =>
      result.rows.filter((row) =>
        isDeepStrictEqual([row.label, row.detector, row.params], [label, detector, params]),
      ),
    );
    if (evidence.length < pooled.length || candidateRows.length < pooled.length) return [];
    const row = buildRowWithoutFigures(first, poolEvidence(evidence, random.fork(label)));
    return [attachPooledFigures(row, candidateRows)];
  });
  if (rows.length === 0) return undefined;
  const titles = pooled.map(({ result }) => result.title);
  return {
    ...(project !== undefined && { project }),
    cluster,
    ...(virtualTime && { virtualTime }),
    interval,
    scenarios: titles,
    rows,
  };
}

function toRateEstimate({ perHour, falsePositives }: Figures): Estimate {
  const rate = { ...perHour, n: falsePositives };
  if (perHour.high === null) return { ...rate, note: 'one of the scenarios has no upper bound' };
  return falsePositives > 0 ? rate : { ...rate, note: 'none observed; one-sided 95% upper bound' };
}

/** Matches the ids of the metrics that count suspicions of live peers. */
const SUSPICION_COUNTS = /^(false_positives(_|$)|excused_suspicions$)/;

/**
 * Adds the headline estimates (`figures`) to a row that combines several scenarios, and gives the row's
 * false-positive metrics the same confidence intervals. These intervals are combined from the interval of
 * each scenario. An interval computed from all data together would be too narrow if one scenario has rare,
 * large bursts.
 * @param parts The candidate's row in each scenario.
 */
export function attachPooledFigures<T extends Pick<Row, 'metrics'>>(
  row: T,
  parts: readonly Row[],
): T & Pick<Row, 'figures'> {
  const figures = poolFigures(parts);
  const observed = parts.filter((part) => part.figures.observedTime > 0);
  const poolCounts = selectCountPooling(observed.map((part) => part.figures));
  const pooledMetric = (id: string, estimate: Estimate): Estimate => {
    if (observed.length === 0) return estimate;
    if (id === 'false_positive_rate') return toRateEstimate(figures);
    if (!SUSPICION_COUNTS.test(id)) return estimate;
    const { low, high } = poolCounts(observed.flatMap(({ metrics }) => metrics[id] ?? []));
    return { ...estimate, low, high };
  };
  const metrics = Object.entries(row.metrics).map(([id, estimate]) => [id, pooledMetric(id, estimate)]);
  return { ...row, metrics: Object.fromEntries(metrics), figures };
}

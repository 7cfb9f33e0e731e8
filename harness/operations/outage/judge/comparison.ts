/** Compares two measurements of `flatline outage`, or two configurations within one measurement. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { MedianWriteOutage } from '../../../base/result/failovers.ts';
import { centredRankSum, wilcoxonRankSumTest } from '../../../base/stats/rank-test.ts';
import { type LostWriteCounts, sumLostWrites } from './lost-writes.ts';
import type { OutageConfigurationResult, OutageTryResult } from './tries.ts';

export interface OutageComparison {
  readonly a: OutageComparisonSide;
  readonly b: OutageComparisonSide;
  /**
   * The p-value of the rank test over all tries, including tries without an outage. Null if a side has no
   * tries.
   */
  readonly chance: number | null;
  /**
   * Whether the outages of b are shorter or longer than those of a. Null if the difference is not
   * significant.
   */
  readonly difference: 'shorter' | 'longer' | null;
  /** The respects in which b is worse than a. Empty if there is no regression. */
  readonly regressions: readonly ('downtime' | 'recovery' | 'lost-writes')[];
}

/** A summary of the tries on one side of an outage comparison. */
export interface OutageComparisonSide extends MedianWriteOutage {
  readonly name: string;
  readonly tries: number;
  /** The number of tries with an outage. `typical` is the median downtime of these tries. */
  readonly outages: number;
  /** The number of tries in which the cluster did not recover. */
  readonly unrecovered: number;
  /** The acknowledged writes that were lost in all tries. Null if no writes were read back. */
  readonly lost: LostWriteCounts | null;
}

/** The conventional 5% level, matching the 95% confidence of other verdicts. */
const SIGNIFICANCE_LEVEL = 0.05;

export function compareOutageMeasurements(
  [nameOfA, first]: readonly [string, OutageConfigurationResult],
  [nameOfB, second]: readonly [string, OutageConfigurationResult],
): OutageComparison {
  const a = summarize(nameOfA, first);
  const b = summarize(nameOfB, second);
  const before = first.tries.map(getRankedDowntime);
  const after = second.tries.map(getRankedDowntime);
  const chance = wilcoxonRankSumTest(before, after) ?? null;
  const direction = centredRankSum(before, after) > 0 ? 'longer' : 'shorter';
  const difference = chance !== null && chance <= SIGNIFICANCE_LEVEL ? direction : null;
  const regressions: OutageComparison['regressions'][number][] = [];
  if (difference === 'longer') regressions.push('downtime');
  if (hasStoppedRecovering(first.tries, second.tries)) regressions.push('recovery');
  if (a.lost?.old === 0 && b.lost !== null && b.lost.old > 0) regressions.push('lost-writes');
  return { a, b, chance, difference, regressions };
}

/**
 * Returns a try's downtime for the rank test. A try that did not recover counts with the time that flatline
 * waited.
 */
function getRankedDowntime({ failed, unrecovered }: OutageTryResult): Ms {
  return Math.max(failed, unrecovered?.after ?? 0);
}

/**
 * Returns whether the cluster always recovered in `before` but stayed down in `after`. A measurement ends at
 * the first try that stays down, so the rank test would never have enough tries to detect this.
 */
function hasStoppedRecovering(
  before: readonly OutageTryResult[],
  after: readonly OutageTryResult[],
): boolean {
  if (before.length === 0 || before.some(({ unrecovered }) => unrecovered)) return false;
  return after.some(
    ({ unrecovered }) =>
      unrecovered !== undefined &&
      unrecovered.state !== 'stopped' &&
      before.every(({ failed }) => failed < unrecovered.after),
  );
}

function summarize(name: string, { tries, typical }: OutageConfigurationResult): OutageComparisonSide {
  return {
    name,
    ...typical,
    tries: tries.length,
    outages: tries.filter(({ failed }) => failed > 0).length,
    unrecovered: tries.filter(({ unrecovered }) => unrecovered).length,
    lost: sumLostWrites(tries),
  };
}

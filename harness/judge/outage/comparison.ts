/** Compares two measurements of `flatline outage`, or two settings of one. */
import type { Ms } from '../../base/model.ts';
import type { TypicalOutage } from '../../base/result.ts';
import { rankShift, rankTest } from '../../base/stats/rank-test.ts';
import { type LostWrites, totalLost } from './lost-writes.ts';
import type { TriedSetting, TryResult } from './tries.ts';

export interface TriesComparison {
  readonly a: ComparedTries;
  readonly b: ComparedTries;
  /** The p-value of the rank test over all tries, including those without an outage; null if a side has no try. */
  readonly chance: number | null;
  /** How the outages of b differ from those of a; null if that can be chance. */
  readonly difference: 'shorter' | 'longer' | null;
  /** In what b is worse than a. */
  readonly regressions: readonly ('downtime' | 'recovery' | 'lost-writes')[];
}

export interface ComparedTries extends TypicalOutage {
  readonly name: string;
  readonly tries: number;
  /** Tries with an outage. `typical` is the median of these. */
  readonly outages: number;
  /** Tries in which the cluster did not recover. */
  readonly unrecovered: number;
  /** Null if nothing was read back. */
  readonly lost: LostWrites | null;
}

const SIGNIFICANCE = 0.05;

export function compareTries(
  [nameOfA, first]: readonly [string, TriedSetting],
  [nameOfB, second]: readonly [string, TriedSetting],
): TriesComparison {
  const a = summarize(nameOfA, first);
  const b = summarize(nameOfB, second);
  const before = first.tries.map(downtimeOf);
  const after = second.tries.map(downtimeOf);
  const chance = rankTest(before, after) ?? null;
  const direction = rankShift(before, after) > 0 ? 'longer' : 'shorter';
  const difference = chance !== null && chance <= SIGNIFICANCE ? direction : null;
  const regressions: TriesComparison['regressions'][number][] = [];
  if (difference === 'longer') regressions.push('downtime');
  if (stoppedRecovering(first.tries, second.tries)) regressions.push('recovery');
  if (a.lost?.old === 0 && b.lost !== null && b.lost.old > 0) regressions.push('lost-writes');
  return { a, b, chance, difference, regressions };
}

/** A try that did not recover counts with the time that was waited for it. */
function downtimeOf({ failed, unrecovered }: TryResult): Ms {
  return Math.max(failed, unrecovered?.after ?? 0);
}

/** A measurement ends with the first try that stays down, so the rank test would never get enough tries to notice it. */
function stoppedRecovering(before: readonly TryResult[], after: readonly TryResult[]): boolean {
  if (before.length === 0 || before.some(({ unrecovered }) => unrecovered)) return false;
  return after.some(
    ({ unrecovered }) =>
      unrecovered !== undefined &&
      unrecovered.state !== 'stopped' &&
      before.every(({ failed }) => failed < unrecovered.after),
  );
}

function summarize(name: string, { tries, typical }: TriedSetting): ComparedTries {
  return {
    name,
    ...typical,
    tries: tries.length,
    outages: tries.filter(({ failed }) => failed > 0).length,
    unrecovered: tries.filter(({ unrecovered }) => unrecovered).length,
    lost: totalLost(tries),
  };
}

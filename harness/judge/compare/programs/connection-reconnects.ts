/** Compares the median time that the clients of a connection system take to reconnect. */
import type { Ms } from '../../../base/model/cluster.ts';
import { isIdenticalInSimulation, type UnjudgedComparison } from '../measures.ts';
import type { MatchedRowPair, ScenarioPair } from '../pairs.ts';
import type { ComparisonMargins } from '../result.ts';

// Jitter and a busy host explain smaller changes. Both numbers are judgement calls.
const MIN_CHANGE_FRACTION = 1 / 3;
const MIN_CHANGE_MS: Ms = 100;

/** Returns no comparison unless both medians have a confidence interval, because retry delays are random. */
export function measureReconnectTime(
  pair: ScenarioPair,
  row: MatchedRowPair,
  margins: ComparisonMargins,
): UnjudgedComparison[] {
  const before = row.a.connection?.reconnects;
  const after = row.b.connection?.reconnects;
  if (!before?.bounds || !after?.bounds) return [];
  const { median: a } = before;
  const { median: b } = after;
  const tolerance = Math.max(MIN_CHANGE_MS, Math.min(a, b) * Math.max(MIN_CHANGE_FRACTION, margins.time));
  let decided: UnjudgedComparison['decided'] = 'inconclusive';
  if (Math.abs(b - a) <= tolerance) decided = 'no difference';
  else if (after.bounds.low > before.bounds.high) decided = 'worse';
  else if (after.bounds.high < before.bounds.low) decided = 'better';
  return [
    {
      metric: 'reconnect_time_p50',
      label: 'time to reconnect, p50',
      unit: 'ms',
      margin: 'time',
      a,
      b,
      test: null,
      ratio: b / a,
      identical: isIdenticalInSimulation(pair, pair.paired, a, b),
      decided,
      evidence: `${before.count} and ${after.count} reconnects`,
    },
  ];
}

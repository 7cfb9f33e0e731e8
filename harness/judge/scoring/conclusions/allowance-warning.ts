/** Tells the author of a protocol which limit applied, if it has persistent suspicions and declares none. */
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { ESTIMATE_FACTOR, resolveAllowance } from '../trial/allowance.ts';

export function warnOfEstimatedAllowances(
  { candidates, trials, planOf }: PlannedScenario,
  rows: readonly Row[],
): ResultWarning[] {
  const affected = candidates.flatMap(({ label, pattern }) => {
    const isAffected = rows.some((row) => row.label === label && row.persistent?.count);
    return isAffected && pattern?.kind === 'protocol' && pattern.file !== undefined ? [pattern] : [];
  });
  return [...new Set(affected)].flatMap((pattern) => {
    const limit = resolveAllowance({ ...planOf(trials[0]!), pattern })?.estimateLimit;
    if (limit === undefined) return [];
    return {
      id: 'estimated-allowance',
      message: `${pattern.label} declares no allowance, so it had at most ${formatDurationSpaced(limit)} to trust a recovered peer again, ${ESTIMATE_FACTOR} times the estimate, or the estimate itself if it never did`,
      advice: 'if it needs longer, add allowance() to its definition',
    };
  });
}

/** How long a pattern needs to trust, or to hear from, a peer that is back. */
import type { Ms, PatternUse } from '../../base/model.ts';
import { defaultAllowance, type Pattern, type PatternCluster } from './define.ts';
import { idleNode } from './idle-node.ts';

type Params = PatternUse['params'];

/** Nodes that a pattern is started with to see its timers. A real size can take long. */
const MAX_PROBED_NODES = 10;

export function patternAllowance(
  pattern: Pattern,
  params: Params,
  { size, interval }: PatternCluster,
): { readonly allowance: Ms; readonly isAllowanceEstimate?: true } {
  const savings = params as { readonly interval?: Ms; readonly stretch?: number; readonly batch?: Ms };
  const cluster = {
    size,
    interval: (savings.interval ?? interval) * (savings.stretch ?? 1) + (savings.batch ?? 0),
  };
  if (pattern.allowance) return { allowance: pattern.allowance(params, cluster) };
  const slowestTimer = longestPeriod(pattern, params, { size: Math.min(size, MAX_PROBED_NODES), interval });
  return { allowance: defaultAllowance(cluster) + slowestTimer, isAllowanceEstimate: true };
}

/** Of the timers that a node starts with `every`. */
function longestPeriod(pattern: Pattern, params: Params, cluster: PatternCluster): Ms {
  let longest = 0;
  const every = (period: Ms): void => {
    longest = Math.max(longest, period);
  };
  try {
    pattern.create(params, { ...idleNode(cluster), every });
  } catch {
    // the run reports it, with its place
  }
  return longest;
}

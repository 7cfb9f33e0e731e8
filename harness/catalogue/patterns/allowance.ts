/**
 * Computes a protocol's allowance: the time that it needs to trust, or hear from, a peer that has recovered.
 */
import type { Ms, PatternConfiguration } from '../../base/model.ts';
import { type ClusterSizeAndInterval, defaultAllowance, type Pattern } from './define.ts';
import { createStubNode } from './idle-node.ts';

type Params = PatternConfiguration['params'];

/**
 * The cluster size limit when a protocol is started only to inspect its timers. The real size could be slow.
 */
const MAX_PROBED_NODES = 10;

/**
 * Returns the allowance that the protocol declares, or else an estimate based on its slowest periodic timer.
 */
export function computePatternAllowance(
  pattern: Pattern,
  params: Params,
  { size, interval }: ClusterSizeAndInterval,
): { readonly allowance: Ms; readonly isAllowanceEstimate?: true } {
  const savings = params as { readonly interval?: Ms; readonly stretch?: number; readonly batch?: Ms };
  const cluster = {
    size,
    interval: (savings.interval ?? interval) * (savings.stretch ?? 1) + (savings.batch ?? 0),
  };
  if (pattern.allowance) return { allowance: pattern.allowance(params, cluster) };
  const slowestTimer = findLongestPeriod(pattern, params, {
    size: Math.min(size, MAX_PROBED_NODES),
    interval,
  });
  return { allowance: defaultAllowance(cluster) + slowestTimer, isAllowanceEstimate: true };
}

/** Returns the longest period of the timers that a node starts with `every`. */
function findLongestPeriod(pattern: Pattern, params: Params, cluster: ClusterSizeAndInterval): Ms {
  let longest = 0;
  const every = (period: Ms): void => {
    longest = Math.max(longest, period);
  };
  try {
    pattern.create(params, { ...createStubNode(cluster), every });
  } catch {
    // Ignore the error here. The run reports it, with its source location.
  }
  return longest;
}

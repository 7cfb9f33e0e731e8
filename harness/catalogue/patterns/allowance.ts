/**
 * Computes a protocol's allowance: the time that it needs to trust, or hear from, a peer that has recovered.
 */

import type { PatternAllowance, PatternConfiguration } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { type ClusterSizeAndInterval, defaultAllowance, type Pattern } from './define.ts';
import { createStubNode } from './idle-node.ts';

type Params = PatternConfiguration['params'];

/**
 * The maximum cluster size with which a protocol is started just to find out which timers it sets. Starting
 * the protocol with the real size could be slow.
 */
const MAX_PROBED_NODES = 10;

/**
 * Returns the allowance that the protocol declares. If the protocol declares none, returns an estimate: the
 * default allowance plus the period of its slowest timer.
 */
export function computePatternAllowance(
  pattern: Pattern,
  params: Params,
  { size, interval }: ClusterSizeAndInterval,
): PatternAllowance {
  const trafficValues = params as { readonly interval?: Ms; readonly stretch?: number; readonly batch?: Ms };
  const cluster = {
    size,
    interval:
      (trafficValues.interval ?? interval) * (trafficValues.stretch ?? 1) + (trafficValues.batch ?? 0),
  };
  if (pattern.allowance) return { duration: pattern.allowance(params, cluster), isEstimate: false };
  const slowestTimer = findLongestPeriod(pattern, params, {
    size: Math.min(size, MAX_PROBED_NODES),
    interval,
  });
  return { duration: defaultAllowance(cluster) + slowestTimer, isEstimate: true };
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
    // Errors in the protocol are ignored here, because the trial reports them with their source location.
  }
  return longest;
}

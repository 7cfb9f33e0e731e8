/**
 * The backtest job for remote workers. A worker generates each network from its seed, so no trace is
 * transferred.
 */
import type { JobHandlerFactory } from '../../base/workers/work.ts';
import { backtestNetwork, type RecommendationOutcome } from './backtest.ts';
import { type GeneratedNetworkSpec, generateBacktestNetwork } from './networks.ts';

export const begin: JobHandlerFactory<undefined, GeneratedNetworkSpec, RecommendationOutcome[]> =
  async () =>
  ({ seed, days }) =>
    backtestNetwork(generateBacktestNetwork(seed, days));

/**
 * The backtest job for remote workers. A worker generates each network from its seed, so no trace is
 * transferred.
 */
import type { JobHandlerFactory } from '../../base/workers/work.ts';
import { type AdviceOutcome, backtest } from './backtest.ts';
import { type GeneratedNetwork, generateNetwork } from './networks.ts';

export const begin: JobHandlerFactory<undefined, GeneratedNetwork, AdviceOutcome[]> =
  async () =>
  ({ seed, days }) =>
    backtest(generateNetwork(seed, days));

/**
 * The backtest job for remote workers. A worker generates each network from its seed, so no trace is
 * transferred.
 */
import type { BeginWork } from '../../base/workers/work.ts';
import { type AdviceOutcome, backtest } from './backtest.ts';
import { type GeneratedNetwork, generateNetwork } from './networks.ts';

export const begin: BeginWork<undefined, GeneratedNetwork, AdviceOutcome[]> =
  async () =>
  ({ seed, days }) =>
    backtest(generateNetwork(seed, days));

import { createReadStream, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { importLog } from '../../operations/import/index.ts';
import { openTrace } from '../../trace/find.ts';
import { backtestNetwork, type RecommendationOutcome } from './backtest.ts';
import {
  type BacktestNetwork,
  type GeneratedNetworkSpec,
  generateBacktestNetwork,
  splitTraceInHalf,
} from './networks.ts';

export type BacktestJob = GeneratedNetworkSpec | { readonly recording: string };

export default async function runBacktestJob(job: BacktestJob): Promise<RecommendationOutcome[]> {
  return backtestNetwork(
    'seed' in job ? generateBacktestNetwork(job.seed, job.days) : await importRecordedNetwork(job.recording),
  );
}

/** Imports a file of round-trip times, one per line, as a trace with one heartbeat per second. */
async function importRecordedNetwork(path: string): Promise<BacktestNetwork> {
  const folder = mkdtempSync(join(tmpdir(), 'flatline-backtest-'));
  try {
    const out = join(folder, 'recorded.fltrace');
    const request = { from: 'rtt', out, name: 'recorded', interval: 1000, options: {} } as const;
    await importLog(createReadStream(path), path, request, () => undefined, new AbortController().signal);
    const { about, trials } = openTrace(out);
    const [{ link, heard, until }] = trials[0]!.observations as [(typeof trials)[0]['observations'][0]];
    return { kind: 'recorded', halves: splitTraceInHalf(link, heard, until, about) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** `npm run backtest` evaluates the recommendations of `flatline tune --system` on held-out trace data. */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { Piscina } from 'piscina';
import { EXIT_CODES } from '../../base/util/errors.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import { logToStderr, printAndSavePage, runMeasurementScript } from '../scripts.ts';
import { findExternalTraceFile } from '../testing/traces.ts';
import type { RecommendationOutcome } from './backtest.ts';
import { type GeneratedNetworkSpec, PUBLISHED_BACKTEST_NETWORKS } from './networks.ts';
import { renderBacktestPage, tallyBacktestOutcomes } from './page.ts';
import type { BacktestJob } from './thread.ts';

const { values } = parseArgs({
  options: {
    /** Seed of the first network. */
    first: { type: 'string', default: `${PUBLISHED_BACKTEST_NETWORKS.first}` },
    networks: { type: 'string', default: `${PUBLISHED_BACKTEST_NETWORKS.networks}` },
    /** Days of heartbeats to generate for each network. */
    days: { type: 'string', default: `${PUBLISHED_BACKTEST_NETWORKS.days}` },
    /** The URL of the queue that `npm run worker` listens on. */
    workers: { type: 'string' },
  },
});
const first = Number(values.first);
const networks = Number(values.networks);
const days = Number(values.days);
const RECORDED_TRACE = 'tyrell-rtt/tyrell_roundtrip003.csv';

const recording = findExternalTraceFile(RECORDED_TRACE);
const outcomes = await runMeasurementScript(values.workers, async (workers, stop) => {
  const jobs: BacktestJob[] = [
    ...(recording === undefined ? [] : [{ recording }]),
    ...Array.from({ length: networks }, (_, i) => ({ seed: first + i, days })),
  ];
  const remote = await workers?.begin<undefined, GeneratedNetworkSpec, RecommendationOutcome[]>(
    'advise',
    undefined,
  );
  const pool = new Piscina<BacktestJob, RecommendationOutcome[]>({
    filename: new URL('./thread.ts', import.meta.url).href,
    maxThreads: remote ? 1 : availableParallelism(),
  });
  let done = 0;
  try {
    return await Promise.all(
      jobs.map(async (job) => {
        // A recorded trace is a local file, so only generated networks go to remote workers.
        const networkOutcomes = await (remote && 'seed' in job
          ? remote.run(job)
          : pool.run(job, { signal: stop }));
        if (++done % 10 === 0) logToStderr(`${done} of ${jobs.length} networks`);
        return networkOutcomes;
      }),
    );
  } finally {
    await pool.destroy();
  }
});
const page = renderBacktestPage({ networks: outcomes, first, days, version: flatlineVersion() });
const isPublishedSetup =
  first === PUBLISHED_BACKTEST_NETWORKS.first &&
  networks === PUBLISHED_BACKTEST_NETWORKS.networks &&
  days === PUBLISHED_BACKTEST_NETWORKS.days;
printAndSavePage(page, isPublishedSetup && recording !== undefined ? 'evidence/backtest.md' : undefined);
if (recording === undefined)
  logToStderr(`without ${RECORDED_TRACE}, docs/evidence/backtest.md stays as it is`);
const { worse, found } = tallyBacktestOutcomes(outcomes);
process.exitCode =
  (worse?.value ?? 0) < 0.01 && (found?.value ?? 1) >= 0.8 ? EXIT_CODES.ok : EXIT_CODES.failed;

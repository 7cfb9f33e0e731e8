/** Tests that validation experiments and the backtest run on remote workers, using a real Redis server. */
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { expect, test } from 'vitest';
import { withRemoteWorkers } from '../app/api/workers.ts';
import type { RemoteWorkers } from '../base/workers/work.ts';
import { begin } from './backtest/advise.ts';
import type { RecommendationOutcome } from './backtest/backtest.ts';
import type { GeneratedNetworkSpec } from './backtest/networks.ts';
import { spawnFlatline } from './testing/cli.ts';
import {
  findRedisBinary,
  TEST_REDIS_PASSWORD,
  waitForStreamOutput,
  withRedisServer,
} from './testing/redis.ts';
import type { DetectorExperiment, MeasurementMethod } from './validation/agreement.ts';
import { detectorExperiments } from './validation/experiments.ts';
import { runDetectorExperiment } from './validation/measure.ts';

const program = await findRedisBinary();

const env = { FLATLINE_REDIS_PASSWORD: TEST_REDIS_PASSWORD };
const network: GeneratedNetworkSpec = { seed: 1, days: 1 };
const { signal: stop } = new AbortController();

/** Starts Redis and one single-threaded worker, and calls `use` with the connection to them. */
async function withWorker(isOurs: boolean, use: (workers: RemoteWorkers) => Promise<void>): Promise<void> {
  await withRedisServer(program!, async ({ address }) => {
    const args = [address, '-j', '1'];
    const path = fileURLToPath(new URL('./worker.ts', import.meta.url));
    const worker = isOurs
      ? execaNode(path, args, { env, reject: false, nodeOptions: ['--conditions=flatline-source'] })
      : spawnFlatline(['worker', ...args], { env });
    try {
      await waitForStreamOutput(worker.stderr!, 'is waiting for jobs');
      const queue = `redis://:${encodeURIComponent(TEST_REDIS_PASSWORD)}@${new URL(address).host}`;
      await withRemoteWorkers({ address: queue, where: 'test', stop, say: () => undefined }, (workers) =>
        use(workers!),
      );
    } finally {
      worker.kill('SIGKILL');
      await worker;
    }
  });
}

test.skipIf(program === undefined)('give the same results as alone', async () => {
  await withWorker(true, async (workers) => {
    const work = await workers.begin<undefined, GeneratedNetworkSpec, RecommendationOutcome[]>(
      'advise',
      undefined,
    );
    const here = await begin(undefined, undefined);
    expect(await work.run(network)).toEqual(await here(network));

    const scored = detectorExperiments.find(({ id }) => id === 'nfd-s-scored')!;
    const { scenario } = scored.method as Extract<MeasurementMethod, { readonly kind: 'scored' }>;
    const short = { ...scenario, phases: [{ name: 'all', for: '5m' }] };
    const experiment: DetectorExperiment = { ...scored, method: { kind: 'scored', scenario: short } };
    const options = { seed: 42, jobs: 1, stop };
    expect(await runDetectorExperiment(experiment, { ...options, workers })).toEqual(
      await runDetectorExperiment(experiment, options),
    );
  });
});

test.skipIf(program === undefined)('a published worker names the one that can do it', async () => {
  await withWorker(false, async (workers) => {
    const work = await workers.begin<undefined, GeneratedNetworkSpec, RecommendationOutcome[]>(
      'advise',
      undefined,
    );
    await expect(work.run(network)).rejects.toMatchObject({ fix: expect.stringContaining('npm run worker') });
  });
});

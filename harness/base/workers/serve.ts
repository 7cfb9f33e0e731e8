/** The worker's side of the job queue: takes jobs, runs them on a thread pool, and sends back the results. */
import { hostname } from 'node:os';
import { extname } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Job, Worker } from 'bullmq';
import type { Redis } from 'ioredis';
import { Piscina } from 'piscina';
import type { Ms } from '../model/cluster.ts';
import { asFlatlineError, FlatlineError, getErrorMessage } from '../util/errors.ts';
import { pluralize } from '../util/text.ts';
import type { QueueAddress } from './address.ts';
import { bullMqOptions, connectToRedis, isRedisOutOfMemory, logReconnects } from './connect.ts';
import { renewQueueExpiry } from './expiry.ts';
import { encodeWorkerPayload } from './packet.ts';
import { getCurrentBuild, registerWorker } from './registry.ts';
import type { WorkerThreadData, WorkerThreadTask } from './thread.ts';
import {
  type QueuedJob,
  REDIS_KEY_TTL_MS,
  redisKeys,
  SERVER_FULL_MARKER,
  type WorkerJobModules,
  type WorkerJobOutcome,
} from './work.ts';

interface ServeOptions {
  readonly address: QueueAddress;
  readonly threads: number;
  /** The directory in which to unpack users' files. If undefined, the worker does not run users' code. */
  readonly folder: string | undefined;
  readonly modules: WorkerJobModules;
  /** The origin of the address, for error messages. */
  readonly where: string;
  readonly stop: AbortSignal;
  say(line: string): void;
}

/**
 * How long a worker's lock on a job lasts without renewal. If a worker dies or stalls for this long, other
 * workers take over its jobs.
 */
const LOCK_DURATION_MS: Ms = 10_000;
const STALLED_CHECK_INTERVAL_MS: Ms = 5000;
/**
 * Once this many workers have died while running the same job, the job is assumed to be the cause and fails.
 */
const MAX_STALLS_PER_JOB = 5;
const REGISTER_INTERVAL_MS: Ms = 5000;
/**
 * How many shared inputs a worker keeps in memory. A shared input is data that many jobs of one run need,
 * such as a trace.
 */
const MAX_CACHED_INPUTS = 4;

/** Processes jobs until `stop` is aborted. Returns the number of completed jobs. */
export async function serveWorkerJobs(options: ServeOptions): Promise<number> {
  const { address, threads, folder, modules, stop, say, where } = options;
  const redis = await connectToRedis(address, where, stop, say);
  const trusts = folder !== undefined;
  const workerInfo = { name: `${hostname()}:${process.pid}`, ...getCurrentBuild(), threads, trusts };
  const pool = new Piscina<WorkerThreadTask, Uint8Array>({
    filename: new URL(`./thread${extname(import.meta.url)}`, import.meta.url).href,
    workerData: { modules, folder } satisfies WorkerThreadData,
    minThreads: threads,
    maxThreads: threads,
    // A thread must run its timers between two jobs, to end the processes of a run that is over.
    atomics: 'disabled',
  });
  const inputs = new InputCache(redis);
  let computed = 0;
  let hasReportedFull = false;
  const sayFull = (): void => {
    if (!hasReportedFull) say(`${address.shown} is out of memory; waiting for space`);
    hasReportedFull = true;
  };
  const runJob = async ({ kind, input: hash, piece }: QueuedJob): Promise<Uint8Array | undefined> => {
    const input = await inputs.get(hash);
    return input && pool.run({ kind, hash, input, piece }).catch(encodeFailure);
  };
  const compute = async ({ data, stalledCounter }: Job<QueuedJob>): Promise<void> => {
    // Skip the job if its run has ended.
    if ((await redis.exists(redisKeys.run(data.run))) === 0) return;
    const outcome =
      stalledCounter < MAX_STALLS_PER_JOB ? await runJob(data) : encodeFailure(workersDiedError());
    await sendJobResult(redis, data, outcome, sayFull);
    if (outcome) computed++;
  };
  const startWorker = (trusted: boolean): Worker<QueuedJob> => {
    const worker = new Worker<QueuedJob>(redisKeys.queue(workerInfo.build, trusted), compute, {
      ...bullMqOptions(redis),
      concurrency: threads,
      lockDuration: LOCK_DURATION_MS,
      stalledInterval: STALLED_CHECK_INTERVAL_MS,
      maxStalledCount: MAX_STALLS_PER_JOB + 1,
    });
    worker.on('error', (error) => {
      if (isRedisOutOfMemory(error)) sayFull();
    });
    return worker;
  };
  const workers = [startWorker(false)];
  if (trusts) workers.push(startWorker(true));
  logReconnects(redis, address, (line) => {
    if (!stop.aborted) say(line);
  });
  say(`${workerInfo.name} is waiting for jobs at ${address.shown}, with ${pluralize(threads, 'thread')}`);
  try {
    while (!stop.aborted) {
      // Renew the worker's registration only while Redis is reachable, because queued commands would delay
      // shutdown.
      if (redis.status === 'ready')
        void Promise.all([registerWorker(redis, workerInfo), renewQueueExpiry(redis, workers)]).catch(
          () => 'the server is full, and runs will find this worker later',
        );
      await wait(REGISTER_INTERVAL_MS, undefined, { signal: stop }).catch(() => undefined);
    }
  } finally {
    await Promise.allSettled([
      redis.del(redisKeys.worker(workerInfo.name)),
      renewQueueExpiry(redis, workers),
    ]);
    // Closing a BullMQ worker waits until its running jobs have finished and sent their results.
    await Promise.allSettled(workers.map((worker) => worker.close()));
    // Disconnect before destroying the thread pool, so that jobs that it aborts are not reported as failures.
    redis.disconnect();
    await pool.destroy();
  }
  return computed;
}

/**
 * Encodes an error, such as a thread running out of memory, as the job's outcome. The job is not retried,
 * because it would fail on other workers too.
 */
function encodeFailure(error: unknown): Uint8Array {
  return encodeWorkerPayload(
    { failure: asFlatlineError(error).details } satisfies WorkerJobOutcome,
    'an error',
  );
}

function workersDiedError(): FlatlineError {
  return new FlatlineError(
    'workers-unavailable',
    `${MAX_STALLS_PER_JOB} workers died while processing the same job`,
    {
      fix: 'give the workers more memory, or run without --workers',
    },
  );
}

/**
 * Sends a job's outcome to its run, and retries while the server is out of memory or aborts the transaction,
 * as it does during a failover.
 * @param outcome the encoded outcome, or undefined to ask the run to resend the input
 */
export async function sendJobResult(
  redis: Redis,
  { run, number }: Pick<QueuedJob, 'run' | 'number'>,
  outcome: Uint8Array | undefined,
  sayFull: () => void,
): Promise<void> {
  const head = Buffer.alloc(4);
  head.writeUInt32LE(number);
  const result = Buffer.concat([head, outcome ?? Buffer.alloc(0)]);
  const key = redisKeys.results(run);
  const push = (value: Buffer): Promise<unknown> =>
    redis.multi().rpush(key, value).pexpire(key, REDIS_KEY_TTL_MS.results).exec();
  for (;;) {
    try {
      await push(result);
      return;
    } catch (error) {
      if (isRedisOutOfMemory(error)) {
        // The run frees memory by collecting results.
        sayFull();
        await push(SERVER_FULL_MARKER).catch(() => 'not even for this');
      } else if (!getErrorMessage(error).startsWith('EXECABORT')) throw error;
      await wait(500);
      if ((await redis.exists(redisKeys.run(run))) === 0) return;
    }
  }
}

/**
 * An LRU cache of job inputs, such as traces. A run stores an input in Redis once, and many jobs refer to it
 * by hash. Cached inputs are in memory that all threads share.
 */
class InputCache {
  readonly #redis: Redis;
  readonly #byHash = new Map<string, Promise<Uint8Array | undefined>>();

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  get(hash: string): Promise<Uint8Array | undefined> {
    const input = this.#byHash.get(hash) ?? this.#fetch(hash);
    this.#byHash.delete(hash);
    this.#byHash.set(hash, input);
    if (this.#byHash.size > MAX_CACHED_INPUTS) this.#byHash.delete(this.#byHash.keys().next().value!);
    return input;
  }

  async #fetch(hash: string): Promise<Uint8Array | undefined> {
    const bytes = await this.#redis.getBuffer(redisKeys.input(hash));
    if (!bytes) {
      this.#byHash.delete(hash);
      return undefined;
    }
    const shared = new Uint8Array(new SharedArrayBuffer(bytes.length));
    shared.set(bytes);
    return shared;
  }
}

/** The side of a worker: takes pieces from the queue, computes them on its threads, and sends the results back. */
import { hostname } from 'node:os';
import { extname } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Job, Worker } from 'bullmq';
import type { Redis } from 'ioredis';
import { Piscina } from 'piscina';
import type { Ms } from '../model.ts';
import { asFlatlineError, FlatlineError, messageOf } from '../util/errors.ts';
import { pluralize } from '../util/text.ts';
import type { QueueAddress } from './address.ts';
import { connect, isFull, sharedOptions, tellBreaks } from './connect.ts';
import { keepQueues } from './expiry.ts';
import { pack } from './packet.ts';
import { announce, thisBuild } from './registry.ts';
import type { PieceTask, ThreadData } from './thread.ts';
import { EXPIRES, FULL, keys, type PieceOutcome, type QueuedPiece, type WorkModules } from './work.ts';

interface ServeOptions {
  readonly address: QueueAddress;
  readonly threads: number;
  /** For files of users; undefined: it runs none. */
  readonly folder: string | undefined;
  readonly modules: WorkModules;
  /** For errors. */
  readonly where: string;
  readonly stop: AbortSignal;
  say(line: string): void;
}

/** A worker that has died or stands still loses its pieces to others after this time. */
const LOCK: Ms = 10_000;
const LOOK_FOR_LOST: Ms = 5000;
/** So many workers that ended with the same piece were killed by it. */
const MOST_LOST = 5;
const ANNOUNCE_EVERY: Ms = 5000;
/** Inputs of runs that are going on. */
const KEPT_INPUTS = 4;

/** Works until `stop`. Returns the number of pieces that it has computed. */
export async function serve(options: ServeOptions): Promise<number> {
  const { address, threads, folder, modules, stop, say, where } = options;
  const redis = await connect(address, where, stop, say);
  const trusts = folder !== undefined;
  const me = { name: `${hostname()}:${process.pid}`, ...thisBuild(), threads, trusts };
  const pool = new Piscina<PieceTask, Uint8Array>({
    filename: new URL(`./thread${extname(import.meta.url)}`, import.meta.url).href,
    workerData: { modules, folder } satisfies ThreadData,
    minThreads: threads,
    maxThreads: threads,
  });
  const inputs = new Inputs(redis);
  let computed = 0;
  let isTold = false;
  const sayFull = (): void => {
    if (!isTold) say(`${address.shown} is out of memory; waiting for space`);
    isTold = true;
  };
  const outcomeOf = async ({ kind, input: hash, piece }: QueuedPiece): Promise<Uint8Array | undefined> => {
    const input = await inputs.get(hash);
    return input && pool.run({ kind, hash, input, piece }).catch(failed);
  };
  const compute = async ({ data, stalledCounter }: Job<QueuedPiece>): Promise<void> => {
    // nobody waits for it any more
    if ((await redis.exists(keys.run(data.run))) === 0) return;
    const outcome = stalledCounter < MOST_LOST ? await outcomeOf(data) : failed(killing());
    await sendResult(redis, data, outcome, sayFull);
    if (outcome) computed++;
  };
  const workers = [false, ...(trusts ? [true] : [])].map((trusted) => {
    const worker = new Worker<QueuedPiece>(keys.queue(me.build, trusted), compute, {
      ...sharedOptions(redis),
      concurrency: threads,
      lockDuration: LOCK,
      stalledInterval: LOOK_FOR_LOST,
      maxStalledCount: MOST_LOST + 1,
    });
    worker.on('error', (error) => {
      if (isFull(error)) sayFull();
    });
    return worker;
  });
  tellBreaks(redis, address, (line) => {
    if (!stop.aborted) say(line);
  });
  say(`${me.name} is waiting for jobs at ${address.shown}, with ${pluralize(threads, 'thread')}`);
  try {
    while (!stop.aborted) {
      // a server that is away would hold up the end
      if (redis.status === 'ready')
        void Promise.all([announce(redis, me), keepQueues(redis, workers)]).catch(
          () => 'the server is full, and runs will find this worker later',
        );
      await wait(ANNOUNCE_EVERY, undefined, { signal: stop }).catch(() => undefined);
    }
  } finally {
    await Promise.allSettled([redis.del(keys.worker(me.name)), keepQueues(redis, workers)]);
    // what is being computed is finished and sent
    await Promise.allSettled(workers.map((worker) => worker.close()));
    // first this, because nobody needs to hear of pieces that end here
    redis.disconnect();
    await pool.destroy();
  }
  return computed;
}

/** Such as a thread without memory. It would be the same elsewhere. */
function failed(error: unknown): Uint8Array {
  return pack({ failure: asFlatlineError(error).details } satisfies PieceOutcome, 'an error');
}

function killing(): FlatlineError {
  return new FlatlineError('workers-unavailable', `${MOST_LOST} workers died while processing the same job`, {
    fix: 'give the workers more memory, or run without --workers',
  });
}

/** @param outcome packed; undefined asks for the input */
async function sendResult(
  redis: Redis,
  { run, number }: QueuedPiece,
  outcome: Uint8Array | undefined,
  sayFull: () => void,
): Promise<void> {
  const head = Buffer.alloc(4);
  head.writeUInt32LE(number);
  const result = Buffer.concat([head, outcome ?? Buffer.alloc(0)]);
  const key = keys.results(run);
  const push = (value: Buffer): Promise<unknown> =>
    redis.multi().rpush(key, value).pexpire(key, EXPIRES.results).exec();
  for (;;) {
    try {
      await push(result);
      return;
    } catch (error) {
      if (!isFull(error) && !/EXECABORT/.test(messageOf(error))) throw error;
      // the run takes results out
      sayFull();
      await push(FULL).catch(() => 'not even for this');
      await wait(500);
      if ((await redis.exists(keys.run(run))) === 0) return;
    }
  }
}

/** What runs sent ahead of their pieces. Threads share its memory. */
class Inputs {
  readonly #redis: Redis;
  readonly #known = new Map<string, Promise<Uint8Array | undefined>>();

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  get(hash: string): Promise<Uint8Array | undefined> {
    const known = this.#known.get(hash) ?? this.#fetch(hash);
    this.#known.delete(hash);
    this.#known.set(hash, known);
    if (this.#known.size > KEPT_INPUTS) this.#known.delete(this.#known.keys().next().value!);
    return known;
  }

  async #fetch(hash: string): Promise<Uint8Array | undefined> {
    const found = await this.#redis.getBuffer(keys.input(hash));
    if (!found) {
      this.#known.delete(hash);
      return undefined;
    }
    const shared = new Uint8Array(new SharedArrayBuffer(found.length));
    shared.set(found);
    return shared;
  }
}

/** The entry point of a worker's threads, which run the jobs. */
import { workerData } from 'node:worker_threads';
import { asFlatlineError, FlatlineError } from '../util/errors.ts';
import { pack, unpack } from './packet.ts';
import { UnpackedFiles } from './user-files.ts';
import type { BeginWork, PieceOutcome, SentInput, WorkKind, WorkModules } from './work.ts';

export interface PieceTask {
  readonly kind: WorkKind;
  /** The hash of `input`, which identifies it across jobs. */
  readonly hash: string;
  readonly input: Uint8Array;
  readonly piece: string;
}

export interface ThreadData {
  readonly modules: WorkModules;
  /** The directory in which to unpack users' files. If undefined, the worker does not run users' code. */
  readonly folder: string | undefined;
}

const { modules, folder } = workerData as ThreadData;

interface PreparedWork {
  readonly name: string;
  readonly files: UnpackedFiles | undefined;
  readonly work: ReturnType<BeginWork<unknown, unknown, unknown>>;
}

/** The work for the most recent input. It is cached because a run sends many jobs with the same input. */
let prepared: PreparedWork | undefined;

/** Runs one job, and returns its encoded result or error. */
export default async function compute({ kind, hash, input, piece }: PieceTask): Promise<Uint8Array> {
  const packed = (outcome: PieceOutcome): Uint8Array => pack(outcome, 'a result');
  try {
    const name = `${kind} ${hash}`;
    if (prepared?.name !== name) {
      prepared?.files?.remove();
      prepared = prepareWork(name, kind, unpack(input) as SentInput);
    }
    const { files } = prepared;
    const work = await prepared.work;
    const job = unpack(Buffer.from(piece, 'base64'));
    const value = await work(files ? files.toWorkerPaths(job) : job);
    return packed({ value: files ? files.toRunPaths(value) : value });
  } catch (error) {
    return packed({ failure: asFlatlineError(error).details });
  }
}

function prepareWork(name: string, kind: WorkKind, { input, files: sent }: SentInput): PreparedWork {
  const module = modules[kind];
  if (module === undefined)
    throw new FlatlineError('unsupported', `this worker cannot process "${kind}" jobs`, {
      fix: 'start the workers from a clone of the flatline repository: npm run worker -- redis://…',
    });
  const files = sent && folder !== undefined ? new UnpackedFiles(sent, folder) : undefined;
  const work = import(module).then(({ begin: start }: { begin: BeginWork<unknown, unknown, unknown> }) =>
    start(files ? files.toWorkerPaths(input) : input, files),
  );
  return { name, files, work };
}

/** The entry point of a worker's threads, which run the jobs. */

import { workerData } from 'node:worker_threads';
import { containTask } from '../side-effects/contain.ts';
import { asFlatlineError, FlatlineError } from '../util/errors.ts';
import { decodeWorkerPayload, encodeWorkerPayload } from './packet.ts';
import { UnpackedUserFiles, untrustedFileError } from './user-files.ts';
import {
  type JobHandlerFactory,
  runsLocalUserCode,
  type WorkerInputMessage,
  type WorkerJobKind,
  type WorkerJobModules,
  type WorkerJobOutcome,
} from './work.ts';

export interface WorkerThreadTask {
  readonly kind: WorkerJobKind;
  /** The hash of `input`, which identifies it across jobs. */
  readonly hash: string;
  readonly input: Uint8Array;
  readonly piece: string;
}

export interface WorkerThreadData {
  readonly modules: WorkerJobModules;
  /** The directory in which to unpack users' files. If undefined, the worker does not run users' code. */
  readonly folder: string | undefined;
}

const { modules, folder } = workerData as WorkerThreadData;

interface PreparedWork {
  readonly name: string;
  readonly files: UnpackedUserFiles | undefined;
  readonly work: ReturnType<JobHandlerFactory<unknown, unknown, unknown>>;
}

/**
 * The job handler for the most recent input. It is cached because a run sends many jobs with the same input.
 */
let prepared: PreparedWork | undefined;

/** Runs one job, and returns its encoded result or error. */
export default async function compute(task: WorkerThreadTask): Promise<Uint8Array> {
  const packed = (outcome: WorkerJobOutcome): Uint8Array => encodeWorkerPayload(outcome, 'a result');
  try {
    return packed({ value: await containTask(() => runJob(task)) });
  } catch (error) {
    return packed({ failure: asFlatlineError(error).details });
  }
}

async function runJob({ kind, hash, input, piece }: WorkerThreadTask): Promise<unknown> {
  const name = `${kind} ${hash}`;
  if (prepared?.name !== name) {
    prepared?.files?.remove();
    prepared = prepareWork(name, kind, decodeWorkerPayload(input) as WorkerInputMessage);
  }
  const { files } = prepared;
  const work = await prepared.work;
  const job = decodeWorkerPayload(Buffer.from(piece, 'base64'));
  const value = await work(files ? files.toWorkerPaths(job) : job);
  return files ? files.toRunPaths(value) : value;
}

function prepareWork(
  name: string,
  kind: WorkerJobKind,
  { input, files: sent }: WorkerInputMessage,
): PreparedWork {
  const module = modules[kind];
  if (module === undefined)
    throw new FlatlineError('unsupported', `this worker cannot process "${kind}" jobs`, {
      fix: 'start the workers from a clone of the flatline repository: npm run worker -- redis://…',
    });
  if (runsLocalUserCode(kind) && folder === undefined) throw untrustedFileError('programs');
  const files = sent && folder !== undefined ? new UnpackedUserFiles(sent, folder) : undefined;
  const work = import(module).then(
    ({ begin: start }: { begin: JobHandlerFactory<unknown, unknown, unknown> }) =>
      start(files ? files.toWorkerPaths(input) : input, files),
  );
  return { name, files, work };
}

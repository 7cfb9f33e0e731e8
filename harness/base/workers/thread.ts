/** A thread of a worker. */
import { workerData } from 'node:worker_threads';
import { asFlatlineError, FlatlineError } from '../util/errors.ts';
import { pack, unpack } from './packet.ts';
import { UnpackedFiles } from './user-files.ts';
import type { BeginWork, PieceOutcome, SentInput, WorkKind, WorkModules } from './work.ts';

export interface PieceTask {
  readonly kind: WorkKind;
  /** Of the input. */
  readonly hash: string;
  readonly input: Uint8Array;
  readonly piece: string;
}

export interface ThreadData {
  readonly modules: WorkModules;
  /** For files of users; undefined: it runs none. */
  readonly folder: string | undefined;
}

const { modules, folder } = workerData as ThreadData;

interface Begun {
  readonly name: string;
  readonly files: UnpackedFiles | undefined;
  readonly work: ReturnType<BeginWork<unknown, unknown, unknown>>;
}

/** The last one: a run sends many pieces with the same input. */
let begun: Begun | undefined;

/** Returns the packed outcome. */
export default async function compute({ kind, hash, input, piece }: PieceTask): Promise<Uint8Array> {
  const packed = (outcome: PieceOutcome): Uint8Array => pack(outcome, 'a result');
  try {
    const name = `${kind} ${hash}`;
    if (begun?.name !== name) {
      begun?.files?.remove();
      begun = begin(name, kind, unpack(input) as SentInput);
    }
    const { files } = begun;
    const work = await begun.work;
    const given = unpack(Buffer.from(piece, 'base64'));
    const value = await work(files ? files.received(given) : given);
    return packed({ value: files ? files.sent(value) : value });
  } catch (error) {
    return packed({ failure: asFlatlineError(error).details });
  }
}

function begin(name: string, kind: WorkKind, { input, files: sent }: SentInput): Begun {
  const module = modules[kind];
  if (module === undefined)
    throw new FlatlineError('unsupported', `this worker cannot process "${kind}" jobs`, {
      fix: 'start the workers from a clone of the flatline repository: npm run worker -- redis://…',
    });
  const files = sent && folder !== undefined ? new UnpackedFiles(sent, folder) : undefined;
  const work = import(module).then(({ begin: start }: { begin: BeginWork<unknown, unknown, unknown> }) =>
    start(files ? files.received(input) : input, files),
  );
  return { name, files, work };
}

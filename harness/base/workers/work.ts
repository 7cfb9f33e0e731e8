/** What a run and its workers say to each other. */
import type { ErrorDetails } from '../util/errors.ts';
import type { UnpackedFiles, UserFiles } from './user-files.ts';

/** What workers can compute. */
export type WorkKind = 'simulate' | 'replay' | 'advise';

/** The module for each kind of work. No run can name another one. */
export type WorkModules = Readonly<Partial<Record<WorkKind, string>>>;

/**
 * A module for one kind of work exports it as `begin`. The input travels once; many pieces follow. Both are plain data, like the results.
 * It must refuse all files that are not in `files`.
 */
export type BeginWork<I, P, R> = (
  input: I,
  files: UnpackedFiles | undefined,
) => Promise<(piece: P) => Promise<R>>;

/** What travels as the input. */
export interface SentInput {
  readonly input: unknown;
  readonly files: UserFiles | undefined;
}

/** A piece in the queue. */
export interface QueuedPiece {
  /** Which run waits for it. */
  readonly run: string;
  readonly number: number;
  readonly kind: WorkKind;
  /** Hash of the input. */
  readonly input: string;
  /** The packed piece, in base64. */
  readonly piece: string;
}

/** Instead of a result: the server has no room for one. */
export const FULL = Buffer.from('full');

/** A result is the number of its piece and this, packed. Without this, the worker asks for the input. */
export type PieceOutcome = { readonly value: unknown } | { readonly failure: ErrorDetails };

export interface WorkerInfo {
  /** Of its machine, and its process. */
  readonly name: string;
  readonly version: string;
  /** Hash of its code. */
  readonly build: string;
  readonly threads: number;
  /** Whether it runs files of users. */
  readonly trusts: boolean;
}

/** A cluster puts keys with the same text in braces into one slot. BullMQ's scripts need that, because they use several keys at once. */
const PREFIX = 'flatline:{work}';

/** Names in Redis. All but the queues expire. */
export const keys = {
  prefix: PREFIX,
  worker: (name: string): string => `${PREFIX}:worker:${name}`,
  /** Their names. */
  workers: `${PREFIX}:workers`,
  /** Exists as long as the run waits for results. */
  run: (run: string): string => `${PREFIX}:run:${run}`,
  results: (run: string): string => `${PREFIX}:results:${run}`,
  input: (hash: string): string => `${PREFIX}:input:${hash}`,
  /** Workers with other code have other queues, so they never get a piece that they would compute differently. */
  queue: (build: string, trusted: boolean): string => `${build}${trusted ? '-trusted' : ''}`,
};

/** Where workers up to version 0.3 say that they are there. */
export const earlierKeys = {
  worker: (name: string): string => `flatline:worker:${name}`,
  workers: 'flatline:workers',
};

/** What nobody asks for any more is gone after this time. */
export const EXPIRES = {
  worker: 15_000,
  run: 60_000,
  results: 600_000,
  input: 600_000,
  queue: 86_400_000,
} as const;

/** Workers elsewhere, for computations that can use them. They never load the queue themselves. */
export interface RemoteWorkers {
  /** Of all workers together. */
  readonly threads: number;
  /** Whether some of them run files of users. */
  readonly trust: boolean;
  /**
   * Sends the input. Pieces follow, and run in any order.
   * @param files of the user, which only some workers run
   */
  begin<I, P, R>(kind: WorkKind, input: I, files?: UserFiles): Promise<RemoteWork<P, R>>;
}

export interface RemoteWork<P, R> {
  run(piece: P): Promise<R>;
}

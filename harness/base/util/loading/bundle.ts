/** What flatline asks of the compiler's process, and what it gets back. */
import type { SourceMapPayload } from 'node:module';

/** The name by which the code of a bundle reaches its `BundleScope`. */
export const SCOPE_NAME = '__flatline';
/** The export in which a file passes options to the compiler. */
export const OPTIONS_EXPORT = 'bundler';

/**
 * The exports to keep. Top-level statements that belong to no export, such as `import './polyfills'`, stay with
 * the kind `except`.
 */
export type ExportSelection =
  | { readonly kind: 'only'; readonly names: readonly string[] }
  | { readonly kind: 'except'; readonly names: readonly string[] };

export interface BundleRequest {
  /** An absolute path. */
  readonly file: string;
  /** A bundle for `node` leaves installed packages to Node.js. The others contain their browser builds. */
  readonly target: 'node' | 'page' | 'worker';
  readonly selection?: ExportSelection;
  /** The file whose options apply, if that is not `file`. */
  readonly optionsFile?: string;
}

export function toWorkerRequest(file: string, pageFile: string): BundleRequest {
  return { file, target: 'worker', optionsFile: pageFile };
}

export interface Bundle {
  /** A script for a worker. For the other targets, the body of an async function of a `BundleScope` and `require`. */
  readonly code: string;
  /** The sources of the map are absolute paths. */
  readonly map: SourceMapPayload;
  /** The files that the code was built from, each with its `readFileStamp`. */
  readonly stamps: Readonly<Record<string, string>>;
  /** The variables of `import.meta.env` that the code reads, and that have no value. */
  readonly missingVariables: readonly string[];
  /** The option `env`, whose secrets must be redacted. */
  readonly env: Readonly<Record<string, unknown>>;
}

export interface WorkerBundle {
  readonly request: BundleRequest;
  readonly bundle: Bundle;
}

export interface CompileProblem {
  readonly message: string;
  readonly file?: string | undefined;
  /** The line and the column, as in `3:7`. */
  readonly position?: string | undefined;
  readonly fix?: string | undefined;
}

export type CompilerAnswer =
  | { readonly kind: 'compiled'; readonly bundle: Bundle; readonly workers: readonly WorkerBundle[] }
  | { readonly kind: 'failed'; readonly problem: CompileProblem };

/** Carries a problem of the user's code out of the compiler. */
export class CompileError extends Error {
  readonly problem: CompileProblem;

  constructor(problem: CompileProblem) {
    super(problem.message);
    this.problem = problem;
  }
}

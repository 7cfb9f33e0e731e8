/** The ways in which an external detector can fail a request. */
import { FlatlineError } from '../../base/util/errors.ts';

/** An external detector's failure to answer one request. */
export class ProgramRequestError extends FlatlineError {
  /** The line that was sent to the program. */
  readonly request: string;

  constructor({ message, where, fix }: Pick<FlatlineError, 'message' | 'where' | 'fix'>, request: string) {
    super('detector-failed', message, { where, fix });
    this.request = request;
  }
}

/** The program exited, or was stopped for breaking the protocol, while the request was pending. */
export class ProgramExitError extends ProgramRequestError {}

/** The program responded with an error, or with something invalid. It is still running. */
export class ProgramResponseError extends ProgramRequestError {}

/** The program responded with an infinite level, which JSON cannot represent. */
export class InfiniteLevelError extends ProgramResponseError {}

/** The advice for an `InfiniteLevelError`. */
export const INFINITE_LEVEL_FIX = 'Cap the level, for example at 1000, because JSON has no infinity.';

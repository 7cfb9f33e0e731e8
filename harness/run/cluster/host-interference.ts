import { FlatlineError } from '../../base/util/errors.ts';

/** The host spoiled a trial, which may well succeed if it is repeated. */
export class HostInterferenceError extends FlatlineError {
  constructor(message: string) {
    super('invalid-run', message);
  }
}

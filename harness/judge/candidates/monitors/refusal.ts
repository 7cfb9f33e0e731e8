import { FlatlineError } from '../../../base/util/errors.ts';
import { isObjectDetector } from '../kinds.ts';

/** A detector that flatline cannot replay exactly. */
export class DetectorRefusal extends FlatlineError {
  constructor(message: string, fix?: string) {
    super('unsupported', message, { fix });
  }

  /** Returns the same error with the configuration's label and file. */
  about(label: string, file: string | undefined): FlatlineError {
    const where = isObjectDetector(file) ? undefined : file;
    return new FlatlineError(this.code, `${label}: ${this.message}`, { where, fix: this.fix });
  }
}

/**
 * The message includes the way out, because a trial keeps no more of an error.
 * @param behaviour completes "the monitor …"
 */
export function refuseMonitor(behaviour: string): DetectorRefusal {
  return new DetectorRefusal(
    `the monitor ${behaviour}, so flatline cannot replay it exactly. Test it as a program instead, with --system (docs/clusters.md)`,
  );
}

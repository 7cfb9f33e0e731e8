import { FlatlineError } from '../../base/util/errors.ts';
import { isObjectDetector } from '../loading/kinds.ts';

/** A detector that flatline cannot run faithfully. */
export class DetectorRefusal extends FlatlineError {
  constructor(message: string, fix?: string) {
    super('unsupported', message, { fix });
  }

  /** Returns the same error with the configuration's label and file. */
  about(label: string, file: string | undefined): FlatlineError {
    const where = isObjectDetector(file) ? undefined : file;
    return new FlatlineError(this.code, `${label}: ${this.message}`, { where, fix: this.fix, cause: this });
  }
}

/**
 * The message includes the way out, because a trial keeps no more of an error.
 * @param behaviour completes "the monitor …"
 */
export function refuseMonitor(behaviour: string): DetectorRefusal {
  return new DetectorRefusal(
    `the monitor ${behaviour}, so flatline cannot replay it exactly. Define it as an \`observer\` instead (docs/detectors.md)`,
  );
}

export function refuseSharedState(): DetectorRefusal {
  return new DetectorRefusal(
    'instances of the detector share state, so one life or peer affects another',
    'create all state inside observer(), which serves all peers, and keep in `store` what must survive a restart',
  );
}

/** A detector that only trials of its own can follow. A run gives it those, and other commands refuse it. */
export class InexactReplayRefusal extends DetectorRefusal {
  readonly behaviour: string;

  /** @param behaviour completes "the detector …" */
  constructor(
    behaviour: string,
    fix = 'simulate it with `flatline run --simulate`, and add --fit to tune it',
  ) {
    super(`the detector ${behaviour}, so a replay of recorded heartbeats cannot follow it`, fix);
    this.behaviour = behaviour;
  }
}

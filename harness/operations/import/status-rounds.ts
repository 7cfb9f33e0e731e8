/**
 * Notices that the checks of several senders were taken for those of one. They then come in rounds: a few
 * close together, and a long pause. One sender's successes would hide another's outage.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { NumberedLogLine } from './unused.ts';

/** A step is within a round if it is shorter than this fraction of the step before. A judgement call. */
const MAX_STEP_FRACTION = 0.2;
/** The checks come in rounds if more than this fraction of the long steps are followed by a short one. */
const MIN_ROUND_FRACTION = 0.6;

interface LatestCheck {
  readonly at: Ms;
  readonly isLost: boolean;
  /** The latest step that was not within a round. */
  readonly longStep: Ms;
  readonly isInRound: boolean;
}

export class CheckRoundDetector {
  /** The first check that is over a minute older than the one before, in a log that runs forwards. */
  backwardStep: NumberedLogLine | undefined;
  readonly #latest = new Map<string, LatestCheck>();
  #hasForwardStep = false;
  #longSteps = 0;
  #rounds = 0;
  #firstDisagreement: NumberedLogLine | undefined;

  add(sender: string, at: Ms, isLost: boolean, source: NumberedLogLine): void {
    const previous = this.#latest.get(sender);
    const step = previous ? Math.abs(at - previous.at) : 0;
    const isInRound = previous !== undefined && step < MAX_STEP_FRACTION * previous.longStep;
    const disagrees = previous !== undefined && previous.isLost !== isLost;
    if (previous && this.#hasForwardStep && at < previous.at - MINUTE) this.backwardStep ??= source;
    this.#hasForwardStep ||= previous !== undefined && at > previous.at;
    if (disagrees && isInRound) this.#firstDisagreement ??= source;
    if (!isInRound) this.#longSteps++;
    else if (!previous.isInRound) this.#rounds++;
    // After one long pause of the script, the usual steps must not all look short.
    const longStep = isInRound ? previous.longStep / 2 : step;
    this.#latest.set(sender, { at, isLost, longStep, isInRound });
  }

  get hasRounds(): boolean {
    return this.#rounds > Math.max(2, MIN_ROUND_FRACTION * this.#longSteps);
  }

  /** The first check whose result differs from that of the check before it in the same round. */
  get disagreement(): NumberedLogLine | undefined {
    return this.hasRounds ? this.#firstDisagreement : undefined;
  }
}

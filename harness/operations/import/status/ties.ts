/**
 * Decides what a line means that has the same sender and time as the check before it, but another result. It
 * may be a second check, or a message about something else, such as `restart OK` after a failure.
 */
import type { Ms } from '../../../base/model/cluster.ts';

export interface TimedCheck {
  readonly at: Ms;
  /** The smallest step of the time, as it is written. */
  readonly resolution: Ms;
  readonly isLost: boolean;
  readonly wording: string;
}

/** Checks that are at most this many steps of their clock apart can share a time by jitter alone. */
const MAX_CLOCK_STEPS = 2;

interface SenderHistory {
  readonly latest: TimedCheck;
  /** The time between the latest two different times. */
  readonly step: Ms;
  readonly successWording: string | undefined;
  /** Whether the latest time has several lines, and whether the time before it had. */
  readonly isTied: boolean;
  readonly wasTied: boolean;
}

export class TiedCheckFilter {
  readonly #bySender = new Map<object, SenderHistory>();

  /** Returns whether a line counts as a check of its own, and remembers it if so. */
  accept(sender: object, check: TimedCheck): boolean {
    const history = this.#bySender.get(sender);
    if (history && isUnexplainedTie(check, history)) return false;
    const step = history ? Math.abs(check.at - history.latest.at) || history.step : 0;
    const successWording = check.isLost ? history?.successWording : check.wording;
    const isTied = check.at === history?.latest.at;
    const wasTied = (isTied ? history.wasTied : history?.isTied) ?? false;
    this.#bySender.set(sender, { latest: check, step, successWording, isTied, wasTied });
    return true;
  }
}

function isUnexplainedTie(
  check: TimedCheck,
  { latest, step, successWording, wasTied }: SenderHistory,
): boolean {
  // Lines that usually share their time are the checks of several hosts, and must not be dropped.
  if (check.at !== latest.at || check.isLost === latest.isLost || wasTied) return false;
  // A script retries a failure at once, or logs it only when its timeout ends.
  if (latest.isLost) return check.wording !== (successWording ?? check.wording);
  return step > MAX_CLOCK_STEPS * check.resolution;
}

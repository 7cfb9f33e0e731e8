/** Orders the starts and ends of link faults, so that those of one instant act as one change. */
import { targetsLinks } from '../../base/effects.ts';
import type { Clock, Ms } from '../../base/model/cluster.ts';
import type { FaultEvent } from '../../base/model/fault.ts';
import type { FaultStartOrEnd } from '../../trace/trace.ts';

interface LinkChange {
  readonly rank: number;
  apply(): void;
}

/**
 * Applies all changes of an instant in one synchronous call, so that no message meets a state between them.
 * Links that apply each change at once also need their order: see `rankChange`.
 */
export class FaultChangeScheduler {
  readonly #clock: Clock;
  readonly #linkChangesByTime = new Map<Ms, LinkChange[]>();
  readonly #cancels: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  schedule(faultEvent: FaultEvent, change: FaultStartOrEnd['change'], apply: () => void): void {
    const time = change === 'began' ? faultEvent.from : faultEvent.until;
    if (!targetsLinks(faultEvent.effect)) {
      this.#cancels.push(this.#clock.at(time, apply));
      return;
    }
    const changes = this.#linkChangesByTime.get(time) ?? this.#addInstant(time);
    changes.push({ rank: rankChange(faultEvent, change), apply });
  }

  cancelAll(): void {
    for (const cancel of this.#cancels) cancel();
  }

  #addInstant(time: Ms): LinkChange[] {
    const changes: LinkChange[] = [];
    this.#linkChangesByTime.set(time, changes);
    const applyAll = (): void => {
      for (const { apply } of changes.sort((a, b) => a.rank - b.rank)) apply();
    };
    this.#cancels.push(this.#clock.at(time, applyAll));
    return changes;
  }
}

/**
 * The end of a bandwidth limit or of a `hold` releases messages, which must meet the final state of the link.
 * These ends therefore come last, and all starts come first.
 */
function rankChange({ effect }: FaultEvent, change: FaultStartOrEnd['change']): number {
  if (change === 'began' || !targetsLinks(effect)) return 0;
  const { cut, rate } = effect.impairment;
  if (cut === 'hold') return 3;
  return rate === undefined ? 1 : 2;
}

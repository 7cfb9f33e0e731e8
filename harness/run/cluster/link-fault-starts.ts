/**
 * Lets application traffic wait for the link faults that are due before it or with it. Changing a link takes
 * longer than starting traffic, so a burst would otherwise cross the link before a bandwidth limit applies.
 */
import { getSendingNode, targetsLinks } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { FaultEvent } from '../../base/model/fault.ts';

export class LinkFaultStarts {
  readonly #starts = new Map<FaultEvent, PromiseWithResolvers<void>>();

  constructor(faultEvents: readonly FaultEvent[]) {
    if (faultEvents.every(({ effect }) => getSendingNode(effect) === undefined)) return;
    for (const faultEvent of faultEvents)
      if (targetsLinks(faultEvent.effect)) this.#starts.set(faultEvent, Promise.withResolvers());
  }

  /** Reports that a fault is being injected. */
  add(faultEvent: FaultEvent, injection: Promise<void>): void {
    const start = this.#starts.get(faultEvent);
    if (!start) return;
    const settle = (): void => {
      this.#starts.delete(faultEvent);
      start.resolve();
    };
    injection.then(settle, settle);
  }

  /** Resolves when every link fault that is due by `time` has taken effect. */
  async waitFor(time: Ms): Promise<void> {
    for (const [{ from }, start] of this.#starts) if (from <= time) await start.promise;
  }

  /** Ends all waiting, because no more faults will be injected. */
  release(): void {
    for (const start of this.#starts.values()) start.resolve();
  }
}

/** Whether a page is hidden, frozen or offline. Faults set these conditions, and the parts of the page follow. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type { PageFault } from '../../../../base/model/fault.ts';

/** After a live stall, a page is `reading`: its timers wait until it has read the input that queued up. */
export type PageCondition = PageFault['condition'] | 'reading';

/** What all faults of a page add up to. */
export type PageConditions = Readonly<Record<PageFault['condition'], boolean>> & Pick<PageState, 'wakeUp'>;

type Listener = (condition: PageCondition, holds: boolean) => void;

export class PageState {
  /** The time from hiding to one of the wake-ups of throttled timers. */
  wakeUp: Ms = 0;
  readonly #conditions = new Set<PageCondition>();
  readonly #listeners = new Set<Listener>();

  is(condition: PageCondition): boolean {
    return this.#conditions.has(condition);
  }

  set(condition: PageCondition, holds: boolean): void {
    if (this.is(condition) === holds) return;
    if (holds) this.#conditions.add(condition);
    else this.#conditions.delete(condition);
    for (const listener of Array.from(this.#listeners)) listener(condition, holds);
  }

  /** Changes the conditions in the order of a browser, in which only a hidden page is frozen. */
  update({ hidden, frozen, offline, wakeUp }: PageConditions): void {
    this.wakeUp = wakeUp;
    if (hidden) this.set('hidden', true);
    this.set('frozen', frozen);
    this.set('hidden', hidden);
    this.set('offline', offline);
  }

  /** Returns a function that removes the listener. Listeners are called in the order of their arrival. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}

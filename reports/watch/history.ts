/** The last events, and how many there were in a period such as seven days. Uses little memory, however much happens. */
import type { Ms } from '../../harness/base/model.ts';
import { sumBy } from '../../harness/base/stats/arrays.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { HOUR } from '../../harness/base/util/units.ts';
import type { WatchEvent } from '../../harness/judge/watch/peer.ts';
import { type ShownEvent, shownEvent } from './snapshot.ts';

/** What is counted, in the order in which it is shown. */
const WORDS: Readonly<Record<string, readonly [one: string, several: string]>> = {
  'false positive': ['false positive', 'false positives'],
  'near miss': ['near miss', 'near misses'],
  restarted: ['restart', 'restarts'],
  'came back': ['return', 'returns'],
};

const MOST_SHOWN = 500;

export class EventHistory {
  /** The newest last. */
  readonly shown: ShownEvent[] = [];
  readonly #period: Ms;
  /** By hour. */
  readonly #hours = new Map<number, Record<string, number>>();

  constructor(period: Ms) {
    this.#period = period;
  }

  add(event: WatchEvent, where = ''): void {
    this.show(shownEvent(event, where));
    const { what, at } = event;
    if (!Object.hasOwn(WORDS, what)) return;
    const hour = Math.floor(at / HOUR);
    const counts = this.#hours.get(hour) ?? {};
    counts[what] = (counts[what] ?? 0) + 1;
    this.#hours.set(hour, counts);
  }

  /** Something that does not count, such as a fault. */
  show(event: ShownEvent): void {
    if (this.shown.push(event) > MOST_SHOWN) this.shown.shift();
  }

  /** `3 false positives, 12 near misses` */
  totals(now: number): string {
    const first = Math.floor((now - this.#period) / HOUR);
    for (const hour of this.#hours.keys()) if (hour < first) this.#hours.delete(hour);
    const parts = Object.entries(WORDS).flatMap(([what, words]) => {
      const count = sumBy(this.#hours.values(), (counts) => counts[what] ?? 0);
      return count > 0 || what === 'false positive' || what === 'near miss' ? pluralize(count, ...words) : [];
    });
    return parts.join(', ');
  }
}

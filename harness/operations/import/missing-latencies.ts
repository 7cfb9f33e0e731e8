import { formatList, nounForCount, pluralize } from '../../base/util/text.ts';

const MAX_LISTED_LINES = 5;

/** Counts the successful probes that have no latency, and keeps the first line numbers for a warning. */
export class MissingLatencyTally {
  count = 0;
  readonly #lines = new Set<number>();

  add(line: number): void {
    this.count++;
    if (this.#lines.size < MAX_LISTED_LINES) this.#lines.add(line);
  }

  /** Returns a phrase such as `2 heartbeats without a latency, in lines 5 and 9`. */
  describe(): string {
    const lines = `${nounForCount(this.#lines.size, 'line')} ${formatList([...this.#lines].map(String))}`;
    const place = this.count > this.#lines.size ? `as in ${lines}` : `in ${lines}`;
    return `${pluralize(this.count, 'heartbeat')} without a latency, ${place}`;
  }
}

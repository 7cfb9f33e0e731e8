/** Decides which of the names in a status log stand for senders. */
import type { CheckSubject, StatusReport } from './text.ts';

/** Names that change on more than this fraction of the lines take turns, as the hosts of a loop do. */
const MIN_CHANGE_FRACTION = 0.45;
/** More names than this are counters or messages, and not senders. */
const MAX_NAMES = 10_000;

export type StatusSenders =
  | {
      readonly kind: 'single';
      readonly address: string | undefined;
      /** The name on most lines of success, or '' if most have none. Undefined if there is no usual name. */
      readonly usualName: string | undefined;
    }
  | { readonly kind: 'several'; readonly names: ReadonlySet<string> };

interface NameCounts {
  readonly kind: CheckSubject['kind'];
  lines: number;
  successes: number;
}

export class SubjectTally {
  readonly #counts = new Map<string, NameCounts>();
  #lines = 0;
  #successes = 0;
  #unnamedSuccesses = 0;
  #changes = 0;
  #previous: string | undefined;

  add({ subject, outcome }: StatusReport): void {
    const successes = outcome === 'down' ? 0 : 1;
    this.#lines++;
    this.#successes += successes;
    if (!subject) {
      this.#unnamedSuccesses += successes;
      return;
    }
    if (this.#previous !== undefined && subject.name !== this.#previous) this.#changes++;
    this.#previous = subject.name;
    const counts = this.#counts.get(subject.name) ?? { kind: subject.kind, lines: 0, successes: 0 };
    if (this.#counts.size < MAX_NAMES) this.#counts.set(subject.name, counts);
    counts.lines++;
    counts.successes += successes;
  }

  decide(): StatusSenders {
    const all = [...this.#counts];
    const addresses = all.filter(([, { kind }]) => kind === 'address');
    const answering = addresses.filter(([, { successes }]) => successes > 0);
    const isRepeating = all.length <= this.#lines / 2;
    const takeTurns = isRepeating && this.#changes > MIN_CHANGE_FRACTION * this.#lines;
    if (takeTurns || answering.length > 1) {
      // In a log of addresses, other words are part of an error message.
      const senders = answering.length > 0 ? addresses : all.filter(([, { lines }]) => lines > 1);
      if (senders.length > 1) return { kind: 'several', names: new Set(senders.map(([name]) => name)) };
    }
    const isUsual = (successes: number): boolean => successes > this.#successes / 2;
    const usualName = isUsual(this.#unnamedSuccesses)
      ? ''
      : all.find(([, { successes }]) => isUsual(successes))?.[0];
    return { kind: 'single', address: answering[0]?.[0], usualName };
  }
}

/** Counts the messages that arrived earlier than their faults allow. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { ArrivalCheck, CheckedArrival } from '../../../base/result/arrivals.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { ArrivalBound, MessageTransit } from './earliest.ts';

/** Toxiproxy and the simulator round a delay, and each jitter, to whole milliseconds. */
const MAX_ROUNDING_ERROR_MS: Ms = 2;

/** Adds up the checks of single messages, of links and of trials. */
export class ArrivalTally {
  #checked = 0;
  #early = 0;
  #unchecked = 0;
  readonly #uncheckedFaults = new Set<string>();
  #longest: CheckedArrival | undefined;
  #earliest: CheckedArrival | undefined;

  /** Undefined if there was nothing to check. */
  get parts(): ArrivalCheck | undefined {
    if (this.#checked + this.#unchecked + this.#uncheckedFaults.size === 0) return undefined;
    return {
      checked: this.#checked,
      early: this.#early,
      unchecked: this.#unchecked,
      uncheckedFaults: [...this.#uncheckedFaults].sort(),
      ...(this.#longest && { longest: this.#longest }),
      ...(this.#earliest && { earliest: this.#earliest }),
    };
  }

  add(link: string, { sentAt, arrivedAt }: MessageTransit, bound: ArrivalBound): void {
    if (bound.kind === 'unknown') this.#unchecked++;
    if (bound.kind !== 'earliest') return;
    this.#checked++;
    const minDelay = bound.at === Infinity ? null : roundToMicroseconds(bound.at - sentAt);
    const arrival = { link, sentAt, minDelay, delay: roundToMicroseconds(arrivedAt - sentAt) };
    if (arrivedAt >= bound.at - MAX_ROUNDING_ERROR_MS) this.#keepIfLongest(arrival);
    else {
      this.#early++;
      this.#keepIfEarliest(arrival);
    }
  }

  addUncheckedFault(name: string): void {
    this.#uncheckedFaults.add(name);
  }

  join(check: ArrivalCheck | undefined): void {
    if (!check) return;
    this.#checked += check.checked;
    this.#early += check.early;
    this.#unchecked += check.unchecked;
    for (const name of check.uncheckedFaults) this.addUncheckedFault(name);
    if (check.longest) this.#keepIfLongest(check.longest);
    if (check.earliest) this.#keepIfEarliest(check.earliest);
  }

  #keepIfLongest(arrival: CheckedArrival): void {
    if (!this.#longest || arrival.minDelay! > this.#longest.minDelay!) this.#longest = arrival;
  }

  #keepIfEarliest(arrival: CheckedArrival): void {
    if (!this.#earliest || getEarliness(arrival) > getEarliness(this.#earliest)) this.#earliest = arrival;
  }
}

function getEarliness({ minDelay, delay }: CheckedArrival): Ms {
  return (minDelay ?? Infinity) - delay;
}

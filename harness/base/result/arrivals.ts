import type { Ms } from '../model/cluster.ts';

/** Compares the arrival of each message with the earliest time that the faults of its link allow. */
export interface ArrivalCheck {
  /** The messages that a fault had to delay or hold back, and that arrived. */
  readonly checked: number;
  /** How many of them arrived too early. One is enough to make the run invalid. */
  readonly early: number;
  /** The messages that were sent while a fault was being injected or removed, and so may not have met it. */
  readonly unchecked: number;
  /** The names of the link faults whose effect was not checked. */
  readonly uncheckedFaults: readonly string[];
  /** The message that its faults had to delay longest, of those that were not early. */
  readonly longest?: CheckedArrival;
  /** The message that arrived too early by the most. */
  readonly earliest?: CheckedArrival;
}

export interface CheckedArrival {
  readonly link: string;
  /** Counts from the start of the trial. */
  readonly sentAt: Ms;
  /** The shortest delay that its faults allow; null if a partition had to hold it back for good. */
  readonly minDelay: Ms | null;
  readonly delay: Ms;
}

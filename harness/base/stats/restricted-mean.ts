/** Mean detection times, and how they vary between samples. */
import type { Ms } from '../model.ts';
import { greatest } from './arrays.ts';
import {
  type CrashOutcome,
  curveOf,
  type IncidenceStep,
  type Outcome,
  type TimesByOutcome,
  type Views,
} from './survival.ts';

/** What observers saw of events, in little space: for each view its time, its kind, and the number of the event. */
export interface ViewList {
  /** Number of events. */
  readonly count: number;
  readonly times: Float64Array;
  readonly kinds: Uint8Array;
  readonly events: Uint32Array;
  /** For each event, where in the heartbeat period it was. */
  readonly shares: Float64Array;
}

const KINDS: readonly Outcome['kind'][] = ['censored', 'detected', 'missed'];
export const DETECTED = KINDS.indexOf('detected');

export function listOf(events: readonly Views<Outcome & Pick<CrashOutcome, 'share'>>[]): ViewList {
  const views = events.flat();
  return {
    count: events.length,
    times: Float64Array.from(views, ({ time }) => time),
    kinds: Uint8Array.from(views, ({ kind }) => KINDS.indexOf(kind)),
    events: Uint32Array.from(events.flatMap((seen, event) => seen.map(() => event))),
    shares: Float64Array.from(events, ([first]) => first?.share ?? 0),
  };
}

export function joinedLists(lists: readonly ViewList[]): ViewList {
  let count = 0;
  const events = lists.flatMap((list) => {
    const first = count;
    count += list.count;
    return Array.from(list.events, (event) => first + event);
  });
  return {
    count,
    times: Float64Array.from(lists.flatMap(({ times }) => [...times])),
    kinds: Uint8Array.from(lists.flatMap(({ kinds }) => [...kinds])),
    events: Uint32Array.from(events),
    shares: Float64Array.from(lists.flatMap(({ shares }) => [...shares])),
  };
}

/** The mean; undefined without crashes. Those that took longer than any was observed count as that. */
export function meanOf(times: TimesByOutcome): Ms | undefined {
  const longest = longestIn(times);
  return longest === undefined ? undefined : areaAbove(curveOf(times, 1), longest);
}

/** The longest time that any crash was observed. */
export function longestIn(times: TimesByOutcome): Ms | undefined {
  const longest = Object.values(times).flatMap((one) => one.times.at(-1) ?? []);
  return longest.length > 0 ? greatest(longest) : undefined;
}

/** Restricted mean detection time: the area above the curve up to `limit`, so that an undetected crash counts as `limit`. */
export function areaAbove(curve: readonly IncidenceStep[], limit: Ms): Ms {
  let area = 0;
  let from = 0;
  let undetected = 1;
  for (const { time, detected } of curve) {
    if (time >= limit) break;
    area += undetected * (time - from);
    from = time;
    undetected = 1 - detected;
  }
  return area + undetected * (limit - from);
}

/**
 * The same for samples of the events.
 * @param groups of events that a bootstrap draws together: event i is in group i % groups (default: each by itself)
 * @returns the mean of a sample that has each group so many times; a bootstrap asks for thousands of them
 */
export function restrictedMean(
  list: ViewList,
  limit: Ms,
  groups: number = list.count,
): (counts: Uint32Array) => Ms {
  if (list.kinds.every((kind) => kind === DETECTED) && list.times.every((time) => time <= limit))
    return plainMean(list, groups);
  const order = Uint32Array.from(list.times.keys()).sort((a, b) => list.times[a]! - list.times[b]!);
  const times = Float64Array.from(order, (view) => list.times[view]!);
  const owners = Uint32Array.from(order, (view) => list.events[view]! % groups);
  const kinds = Uint8Array.from(order, (view) => list.kinds[view]!);
  const sizes = new Uint32Array(groups);
  for (const owner of owners) sizes[owner]!++;
  const sequences = detectionSequences({ times, kinds, owners }, limit, groups);
  return (counts) => {
    let atRisk = sumOfProducts(counts, sizes);
    let undetected = 1;
    let mean = 0;
    let from = 0;
    for (let i = 0; i < times.length && times[i]! < limit; ) {
      const sequence = sequences.get(i);
      if (sequence) {
        i = sequence.next;
        const found = sumOfProducts(counts, sequence.sizes);
        if (found === 0) continue;
        const each = undetected / atRisk;
        mean +=
          undetected * (sequence.last - from) -
          each * (found * sequence.last - sumOfProducts(counts, sequence.times));
        from = sequence.last;
        undetected -= each * found;
        atRisk -= found;
        continue;
      }
      const time = times[i]!;
      let found = 0;
      let ended = 0;
      for (; i < times.length && times[i] === time; i++) {
        const count = counts[owners[i]!]!;
        if (kinds[i] === DETECTED) found += count;
        else ended += count;
      }
      if (found + ended === 0) continue;
      mean += undetected * (time - from);
      from = time;
      undetected -= undetected * (found / atRisk);
      atRisk -= found + ended;
    }
    return mean + undetected * (limit - from);
  };
}

/** Detections without any other outcome between them. The curve falls by the same for each, so sums by group are enough. */
interface DetectionSequence {
  /** The index after it. */
  readonly next: number;
  readonly last: Ms;
  /** By group: how many there are, and the sum of their times. */
  readonly sizes: Float64Array;
  readonly times: Float64Array;
}

/** Sums save time only for more detections than this. */
const LONG_SEQUENCE = 1000;

/** Long sequences, by the index of their first detection. */
function detectionSequences(
  {
    times,
    kinds,
    owners,
  }: { readonly times: Float64Array; readonly kinds: Uint8Array; readonly owners: Uint32Array },
  limit: Ms,
  groups: number,
): Map<number, DetectionSequence> {
  const sequences = new Map<number, DetectionSequence>();
  for (let start = 0, end = 0; start < times.length; start = end + 1) {
    for (end = start; end < times.length && kinds[end] === DETECTED && times[end]! < limit; ) end++;
    // what happened at the same time as another outcome belongs to that
    let first = start;
    let next = end;
    while (first < end && times[first] === times[start - 1]) first++;
    while (next > first && times[next - 1] === times[end]) next--;
    if (next - first < LONG_SEQUENCE) continue;
    const sequence = {
      next,
      last: times[next - 1]!,
      sizes: new Float64Array(groups),
      times: new Float64Array(groups),
    };
    for (let i = first; i < next; i++) {
      sequence.sizes[owners[i]!]!++;
      sequence.times[owners[i]!]! += times[i]!;
    }
    sequences.set(first, sequence);
  }
  return sequences;
}

function sumOfProducts(counts: Uint32Array, amounts: Float64Array | Uint32Array): number {
  let sum = 0;
  for (let i = 0; i < amounts.length; i++) sum += counts[i]! * amounts[i]!;
  return sum;
}

/** If every crash was detected, the restricted mean is the mean. */
function plainMean({ times, events }: ViewList, groups: number): (counts: Uint32Array) => Ms {
  const views = new Float64Array(groups);
  const totals = new Float64Array(groups);
  events.forEach((event, view) => {
    views[event % groups]!++;
    totals[event % groups]! += times[view]!;
  });
  return (counts) => sumOfProducts(counts, totals) / sumOfProducts(counts, views);
}

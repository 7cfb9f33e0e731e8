/**
 * Accumulates detection times for crashes and partitions. Several observers can see the same event, and each
 * observer's outcome is called a *view*.
 */
import { sum, sumBy } from '../../../base/stats/arrays.ts';
import {
  type CrashOutcome,
  type DetectionCurveStep,
  type DetectionOutcome,
  type DetectionTimesByOutcome,
  DetectionTimeTally,
  kaplanMeierFromFrequencies,
  mergeDetectionTimes,
  type PerObserver,
} from '../../../base/stats/survival.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';

/** The detection statistics of a set of crashes, partitions or write outages. */
export interface EventDetectionStats {
  readonly count: number;
  /**
   * The number of pairs of an event and an observer. A crash that three observers could see counts three
   * times.
   */
  readonly views: number;
  /** The number of independent samples, if crashes that share a moment count as one (default: `count`). */
  readonly samples?: number;
  /**
   * The sum over all samples of the squared number of views. It is needed for the effective sample size.
   */
  readonly squares: number;
  /** The detection time of every observer. */
  readonly times: DetectionTimesByOutcome;
  /** The detection time of each event's fastest observer. */
  readonly first: DetectionTimesByOutcome;
  /** The detection time of each event's slowest observer. */
  readonly last: DetectionTimesByOutcome;
}

export interface CrashDetectionStats extends EventDetectionStats {
  /** The number of times that an observer already suspected a node when the node crashed. */
  readonly already: number;
  /** The number of times that a late heartbeat made an observer trust a crashed node again. */
  readonly wavered: number;
  /** The number of crashes that at least one observer survived. */
  readonly outlived: number;
  /** The number of crashes that every surviving observer detected. */
  readonly noticed: number;
  /** The number of further crashes, for which a deadline gave every surviving observer a detection time. */
  readonly completed: number;
  /** The number of times that a crash went undetected, and the deadline lay beyond the ceiling. */
  readonly overCeiling: number;
  /** How long observers waited for the crashes that ended undetected, whether or not they were completed. */
  readonly waits: DetectionTimesByOutcome;
}

/**
 * Returns the fraction of events that were detected within each time (a Kaplan–Meier curve). `by` selects
 * whether every observer counts, or only the first or the last observer of each event.
 */
export function getDetectionCurve(
  events: EventDetectionStats,
  by: 'times' | 'first' | 'last' = 'times',
): readonly DetectionCurveStep[] {
  const times = events[by];
  const weight =
    by === 'times' ? computeEffectiveSampleSize(events) / events.views : countSamples(events) / events.count;
  if (latestCurve?.times !== times || latestCurve.weight !== weight)
    latestCurve = { times, weight, steps: kaplanMeierFromFrequencies(times, weight) };
  return latestCurve.steps;
}

interface CachedCurve {
  readonly times: DetectionTimesByOutcome;
  readonly weight: number;
  readonly steps: readonly DetectionCurveStep[];
}

/** Consecutive metrics need the same curve. Earlier curves are not kept, because each takes up to a megabyte. */
let latestCurve: CachedCurve | undefined;

/**
 * Returns the effective sample size (Kish): the number of independent detection times that would be as
 * informative. It is below the actual number, because the observers of one event are strongly correlated.
 */
export function computeEffectiveSampleSize({ views, squares }: EventDetectionStats): number {
  return views ** 2 / squares;
}

export function countSamples({ count, samples = count }: EventDetectionStats): number {
  return samples;
}

const emptyEventTotals = () => ({
  count: 0,
  views: 0,
  squares: 0,
  /**
   * The detection times of events with a single observer, the most common case. They are stored once here
   * instead of in `times`, `first` and `last`.
   */
  alone: new DetectionTimeTally(),
  times: new DetectionTimeTally(),
  first: new DetectionTimeTally(),
  last: new DetectionTimeTally(),
});

export class EventDetectionTally extends CompositeTally<ReturnType<typeof emptyEventTotals>> {
  constructor() {
    super(emptyEventTotals());
  }

  /**
   * Adds the outcomes of one event, one for each observer.
   * @param lasting The outcomes of the observers that did not crash themselves, or all outcomes if every
   * observer crashed.
   */
  add(views: PerObserver<DetectionOutcome>, lasting: PerObserver<DetectionOutcome> = views): void {
    const { all } = this;
    all.count++;
    all.views += views.length;
    all.squares += views.length ** 2;
    const [first, another] = views;
    if (first && !another) {
      all.alone.add(first);
      return;
    }
    for (const view of views) all.times.add(view);
    all.first.add(findFirstDetection(lasting));
    all.last.add(findLastDetection(lasting));
  }

  events(): EventDetectionStats {
    const { alone, times, first, last, ...counts } = this.parts;
    if (counts.views === counts.count) return { ...counts, times: alone, first: alone, last: alone };
    const withAlone = (shared: DetectionTimesByOutcome): DetectionTimesByOutcome =>
      mergeDetectionTimes([alone, shared]);
    return { ...counts, times: withAlone(times), first: withAlone(first), last: withAlone(last) };
  }
}

function findFirstDetection(views: PerObserver<DetectionOutcome>): DetectionOutcome {
  const detections = views.filter(({ kind }) => kind === 'detected');
  return detections.length > 0
    ? detections.reduce((a, b) => (b.time < a.time ? b : a))
    : findLastDetection(views);
}

function findLastDetection(views: PerObserver<DetectionOutcome>): DetectionOutcome {
  const undetected = views.find(({ kind }) => kind !== 'detected');
  return undetected ?? views.reduce((a, b) => (b.time > a.time ? b : a));
}

const emptyCrashTotals = () => ({
  events: new EventDetectionTally(),
  samples: 0,
  squares: 0,
  already: 0,
  wavered: 0,
  outlived: 0,
  noticed: 0,
  completed: 0,
  overCeiling: 0,
  waits: new DetectionTimeTally(),
});

export class CrashDetectionTally extends CompositeTally<ReturnType<typeof emptyCrashTotals>> {
  constructor() {
    super(emptyCrashTotals());
  }

  /** Adds one sample of the network: a crash, or the crashes that share a moment. */
  add(...crashes: readonly PerObserver<CrashOutcome>[]): void {
    this.all.samples++;
    this.all.squares += sumBy(crashes, ({ length }) => length) ** 2;
    for (const views of crashes) this.#addCrash(views);
  }

  #addCrash(views: PerObserver<CrashOutcome>): void {
    const { all } = this;
    // An observer that crashed too can no longer detect anything.
    const lasting = views.filter(({ observerEnded }) => !observerEnded);
    all.events.add(views, lasting.length > 0 ? lasting : views);
    for (const view of views) {
      const { already, wavered, kind, observed } = view;
      if (observed || kind !== 'detected') all.waits.add(observed ?? view);
      if (observed && kind !== 'detected') all.overCeiling++;
      if (already) all.already++;
      if (wavered) all.wavered++;
    }
    if (lasting.length === 0) return;
    all.outlived++;
    if (lasting.some(({ kind }) => kind !== 'detected')) return;
    if (lasting.some(({ observed }) => observed)) all.completed++;
    else all.noticed++;
  }

  crashes(): CrashDetectionStats {
    const { events, waits, ...counts } = this.all;
    return { ...events.events(), ...counts, waits: waits.parts };
  }
}

/** Sums the statistics of one kind of event over several scenarios. */
export function sumEventDetectionStats<T extends EventDetectionStats>(scenarios: readonly T[]): T {
  const names = Object.keys(scenarios[0]!) as (keyof T)[];
  const added = names.map((name) => {
    const values = scenarios.map((events) => events[name]);
    return [
      name,
      typeof values[0] === 'number'
        ? sum(values as number[])
        : mergeDetectionTimes(values as DetectionTimesByOutcome[]),
    ];
  });
  return Object.fromEntries(added);
}

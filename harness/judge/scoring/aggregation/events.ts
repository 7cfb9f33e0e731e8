/** Crashes and partitions, which several observers see, in numbers that add up. */
import { sum } from '../../../base/stats/arrays.ts';
import { oncePer } from '../../../base/stats/once.ts';
import {
  type CrashOutcome,
  curveOf,
  DetectionTally,
  type IncidenceStep,
  type Outcome,
  sumOfTimes,
  type TimesByOutcome,
  type Views,
} from '../../../base/stats/survival.ts';
import { Tallies } from '../../../base/stats/tally.ts';

export interface Events {
  readonly count: number;
  /** How often they were seen: once by each observer. */
  readonly views: number;
  /** The sum of squares of that. It tells how many equal events would say as much. */
  readonly squares: number;
  /** How long each observer took to notice them, and the first and the last one. */
  readonly times: TimesByOutcome;
  readonly first: TimesByOutcome;
  readonly last: TimesByOutcome;
}

export interface Crashes extends Events {
  /** Views of crashes of nodes that were suspected already, and of those that were trusted again by a late heartbeat. */
  readonly already: number;
  readonly wavered: number;
  /** Crashes that an observer outlived, and those that all of these noticed. */
  readonly outlived: number;
  readonly noticed: number;
}

/** How the events were noticed over time: by all observers, or by the first or last one. */
export function curveIn(events: Events, by: 'times' | 'first' | 'last' = 'times'): readonly IncidenceStep[] {
  const curves = curvesOf(events);
  curves[by] ??= curveOf(events[by], by === 'times' ? worthOf(events) / events.views : 1);
  return curves[by];
}

/** Several quantiles need the same curve. */
const curvesOf = oncePer(
  (_: Events): { [by in 'times' | 'first' | 'last']?: readonly IncidenceStep[] } => ({}),
);

/** How many independent views would tell as much (Kish's effective sample size). Observers of one event say nearly the same. */
export function worthOf({ views, squares }: Events): number {
  return views ** 2 / squares;
}

const noEvents = () => ({
  count: 0,
  views: 0,
  squares: 0,
  /** Most events have one observer, who is the first and the last. */
  alone: new DetectionTally(),
  times: new DetectionTally(),
  first: new DetectionTally(),
  last: new DetectionTally(),
});

export class EventTally extends Tallies<ReturnType<typeof noEvents>> {
  constructor() {
    super(noEvents());
  }

  /** @param lasting without observers that ended themselves, unless all did */
  add(views: Views<Outcome>, lasting: Views<Outcome> = views): void {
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
    all.first.add(firstOf(lasting));
    all.last.add(lastOf(lasting));
  }

  events(): Events {
    const { alone, times, first, last, ...counts } = this.parts;
    if (counts.views === counts.count) return { ...counts, times: alone, first: alone, last: alone };
    const withAlone = (shared: TimesByOutcome): TimesByOutcome => sumOfTimes([alone, shared]);
    return { ...counts, times: withAlone(times), first: withAlone(first), last: withAlone(last) };
  }
}

function firstOf(seen: Views<Outcome>): Outcome {
  const noticed = seen.filter(({ kind }) => kind === 'detected');
  return noticed.length > 0 ? noticed.reduce((a, b) => (b.time < a.time ? b : a)) : lastOf(seen);
}

function lastOf(seen: Views<Outcome>): Outcome {
  const unnoticed = seen.find(({ kind }) => kind !== 'detected');
  return unnoticed ?? seen.reduce((a, b) => (b.time > a.time ? b : a));
}

const noCrashes = () => ({ events: new EventTally(), already: 0, wavered: 0, outlived: 0, noticed: 0 });

export class CrashTally extends Tallies<ReturnType<typeof noCrashes>> {
  constructor() {
    super(noCrashes());
  }

  add(views: Views<CrashOutcome>): void {
    const { all } = this;
    // those that crashed too can no longer notice anything
    const lasting = views.filter(({ observerEnded }) => !observerEnded);
    all.events.add(views, lasting.length > 0 ? lasting : views);
    for (const { already, wavered } of views) {
      if (already) all.already++;
      if (wavered) all.wavered++;
    }
    if (lasting.length > 0) all.outlived++;
    if (lasting.length > 0 && lasting.every(({ kind }) => kind === 'detected')) all.noticed++;
  }

  crashes(): Crashes {
    const { events, ...counts } = this.all;
    return { ...events.events(), ...counts };
  }
}

/** Of the same kind, in several scenarios. */
export function sumOfEvents<T extends Events>(all: readonly T[]): T {
  const names = Object.keys(all[0]!) as (keyof T)[];
  const added = names.map((name) => {
    const own = all.map((one) => one[name]);
    return [name, typeof own[0] === 'number' ? sum(own as number[]) : sumOfTimes(own as TimesByOutcome[])];
  });
  return Object.fromEntries(added);
}

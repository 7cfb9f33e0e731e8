/**
 * Finds what a monitor would do if no further heartbeat came. An instance cannot be copied, and its timers change
 * its state. So a *scout* finds out: a new instance that hears the latest heartbeats, takes over the times of the
 * pending timers, and then hears silence.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { TIME_EPSILON_MS, type TimeSpan } from '../../trace/timeline.ts';
import type { TimerQueue, VirtualTimer } from '../clock/timers.ts';
import {
  isSameReaction,
  isSameTime,
  MonitorInstance,
  type MonitorSource,
  type Reaction,
} from './instance.ts';
import { refuseMonitor } from './refusal.ts';

/** The heartbeats that are kept for scouts. It is over three times a window of 10,000. */
export const MAX_HISTORY_HEARTBEATS: number = 2 ** 15;
/** How often scouts may hear each heartbeat on average. With more, a long trace would take hours. */
const MAX_REPLAYS_PER_HEARTBEAT = 5000;

/** What can be seen of an instance from outside, just after a heartbeat. */
export class Snapshot {
  /** The number of heartbeats that the instance had heard. */
  heard = 0;
  suspects = false;
  /** The number of pending timers. The lists may be longer, because a snapshot is reused. */
  count = 0;
  readonly timers: VirtualTimer[] = [];
  readonly dues: Ms[] = [];

  take({ suspects, timers }: MonitorInstance, heard: number): this {
    this.heard = heard;
    this.suspects = suspects;
    this.count = timers.size;
    timers.collectPending(this.timers);
    for (let i = 0; i < this.count; i++) this.dues[i] = this.timers[i]!.due;
    return this;
  }

  /** Returns the indexes of the timers, in the order in which they were due. */
  sortByDue(): number[] {
    const { timers, dues } = this;
    const indexes = Array.from({ length: this.count }, (_, i) => i);
    return indexes.sort((a, b) => dues[a]! - dues[b]! || timers[a]!.id - timers[b]!.id);
  }

  hasTimersOf({ timers }: MonitorInstance): boolean {
    const order = this.sortByDue();
    const pending = listByDue(timers);
    return (
      pending.length === this.count && pending.every(({ due }, i) => isSameTime(due, this.dues[order[i]!]))
    );
  }
}

function listByDue(timers: TimerQueue): VirtualTimer[] {
  return timers.collectPending().sort((a, b) => a.due - b.due || a.id - b.id);
}

export class Scouts {
  /** The heartbeats that a scout hears at least. */
  leadIn: number;
  stalls: readonly TimeSpan[] = [];
  readonly #source: MonitorSource;
  readonly #onReplay: (() => void) | undefined;
  /** The arrival, sequence number and send time of each kept heartbeat. */
  #history: number[] = [];
  #dropped = 0;
  #replayed = 0;

  /** @param onReplay called for each heartbeat that a scout hears */
  constructor(source: MonitorSource, leadIn: number, onReplay?: () => void) {
    this.#source = source;
    this.leadIn = leadIn;
    this.#onReplay = onReplay;
  }

  get heard(): number {
    return this.#dropped + this.#history.length / 3;
  }

  record(at: Ms, seq: number, sentAt: Ms): void {
    if (this.#history.push(at, seq, sentAt) < 6 * MAX_HISTORY_HEARTBEATS) return;
    this.#history = this.#history.slice(3 * MAX_HISTORY_HEARTBEATS);
    this.#dropped += MAX_HISTORY_HEARTBEATS;
  }

  /** Returns a new instance that has heard all heartbeats of the snapshot, and so is like its own. */
  rebuild(snapshot: Snapshot): MonitorInstance {
    const instance = this.#replay(0, snapshot);
    if (snapshot.hasTimersOf(instance) && instance.suspects === snapshot.suspects) return instance;
    throw refuseMonitor('reacts differently to the same heartbeats, as with state that instances share');
  }

  /** Returns the reaction to silence after the snapshot. A scout that is unlike it gets a longer lead-in. */
  predict(snapshot: Snapshot): Reaction {
    if (this.#replayed > MAX_REPLAYS_PER_HEARTBEAT * this.heard) throw refuseOldState();
    for (let leadIn = this.leadIn; leadIn < snapshot.heard; leadIn *= 2) {
      const scout = this.#replay(snapshot.heard - leadIn, snapshot);
      if (adoptTimers(scout, snapshot)) return scout.runInSilence();
    }
    return this.rebuild(snapshot).runInSilence();
  }

  /** Doubles the lead-in until scouts predict the true reaction to silence after the snapshot. */
  calibrate(snapshot: Snapshot, truth: Reaction): void {
    while (this.leadIn < snapshot.heard && !isSameReaction(this.predict(snapshot), truth)) this.leadIn *= 2;
  }

  #replay(first: number, snapshot: Snapshot): MonitorInstance {
    if (first < this.#dropped) throw refuseOldState();
    const history = this.#history;
    const start = 3 * (first - this.#dropped);
    const instance = new MonitorInstance(this.#source, history[start]!);
    instance.stalls = this.stalls;
    for (let i = start; i < 3 * (snapshot.heard - this.#dropped); i += 3) {
      this.#onReplay?.();
      instance.hear(history[i]!, history[i + 1]!, history[i + 2]!);
      if (i === start && first > 0 && first + 1 < snapshot.heard) alignSweeps(instance, snapshot);
    }
    this.#replayed += snapshot.heard - first;
    return instance;
  }
}

function refuseOldState(): Error {
  return refuseMonitor('decides in its timers by state that is thousands of heartbeats old');
}

/** Gives the sweeps of a scout that has just started the phase of those in the snapshot. */
function alignSweeps({ timers }: MonitorInstance, snapshot: Snapshot): void {
  for (const timer of timers.collectPending()) {
    const i = snapshot.timers.findIndex(({ delay, isSweep }) => isSweep && delay === timer.delay);
    if (i < 0 || i >= snapshot.count) continue;
    const periods = Math.floor((snapshot.dues[i]! - timers.now + TIME_EPSILON_MS) / timer.delay);
    timers.schedule(timer, snapshot.dues[i]! - periods * timer.delay);
  }
}

/** Moves a scout's timers to the times in the snapshot. Returns false if its opinion or its timers are others. */
function adoptTimers(scout: MonitorInstance, snapshot: Snapshot): boolean {
  const { timers } = scout;
  if (scout.suspects !== snapshot.suspects || timers.size !== snapshot.count) return false;
  // The callbacks of two instances are different functions with the same source.
  const unmatched = Map.groupBy(listByDue(timers).reverse(), ({ callback }) => String(callback));
  const moves: [timer: VirtualTimer, due: Ms][] = [];
  for (const i of snapshot.sortByDue()) {
    const timer = unmatched.get(String(snapshot.timers[i]!.callback))?.pop();
    if (!timer) return false;
    moves.push([timer, snapshot.dues[i]!]);
  }
  timers.replaceAll(moves);
  return true;
}

/** Tracks the state that `flatline run --watch` shows: all running trials, or the last finished trial. */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { listParts } from '../../../base/model/parts.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { TrialProgressInfo } from '../../../base/progress.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { WatchedConfigurations } from '../../../judge/tuning/neighbours.ts';
import { LiveTrialWatcher, loadRunConfigurations } from '../../../operations/watch/judge/trial-watch.ts';
import { WatchEventHistory } from '../../../operations/watch/reports/history.ts';
import {
  type ObserverWatchSource,
  takeWatchSnapshot,
  type WatchSnapshot,
} from '../../../operations/watch/reports/snapshot.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { liveTrialFolder } from '../../../trace/run-traces.ts';
import { describeActiveFault } from '../fault-now.ts';

type SettingsByPart = readonly (WatchedConfigurations | undefined)[];

interface WatchedTrial {
  readonly name: TrialProgressInfo;
  readonly plan: TrialPlan;
  readonly watch: LiveTrialWatcher;
  /** The start of the trial, on the run's clock. */
  readonly start: Ms;
  /** The duration of the trial. Absent while the trial is running. */
  end?: Ms;
  /** A description of the active fault, or an empty string if there is none. */
  fault: string;
  /**
   * When this trial's state was last updated, in ms since the start of the trial. Faults that started up to
   * this time are already in the view's event list.
   */
  updated: Ms;
}

/**
 * For how long the view counts past events. The time is longer than any run, so the totals cover the whole
 * run.
 */
const HISTORY_WINDOW_MS = 100_000 * HOUR;

export class LiveRunViewModel {
  readonly #startedAt = Date.now();
  readonly #clock = LiveClock.fromNow();
  readonly #settings: ReadonlyMap<PlannedScenario, SettingsByPart>;
  readonly #history = new WatchEventHistory(HISTORY_WINDOW_MS);
  /** The running trials, or the last finished trial if none is running. */
  #trials: WatchedTrial[] = [];
  #folder = '';

  private constructor(settings: ReadonlyMap<PlannedScenario, SettingsByPart>) {
    this.#settings = settings;
  }

  /**
   * Creates a `LiveRunViewModel` for the live scenarios in which a detector evaluates heartbeats. Other
   * scenarios cannot be watched.
   */
  static async of(scenarios: readonly PlannedScenario[]): Promise<LiveRunViewModel> {
    const settings = new Map<PlannedScenario, SettingsByPart>();
    for (const planned of scenarios.filter(({ cluster }) => cluster === 'live')) {
      const byPart = await Promise.all(
        listParts(planned).map(({ candidates, scenario }) =>
          loadRunConfigurations(candidates, scenario.heartbeat.interval),
        ),
      );
      if (byPart.some(Boolean)) settings.set(planned, byPart);
    }
    return new LiveRunViewModel(settings);
  }

  get isEmpty(): boolean {
    return this.#settings.size === 0;
  }

  recordsTo(folder: string): void {
    this.#folder = folder;
  }

  /** Starts tracking a trial, and returns whether the trial can be watched. */
  begin(name: TrialProgressInfo): boolean {
    const [planned, byPart] = [...this.#settings].find(([{ title }]) => title === name.scenario) ?? [];
    const settings = byPart?.[planned!.planOf(name.trialIndex).part ?? 0];
    if (!planned || !settings) return false;
    const start = this.#clock.now();
    const trial: WatchedTrial = {
      name,
      plan: planned.planOf(name.trialIndex),
      watch: new LiveTrialWatcher(
        liveTrialFolder(this.#folder, planned, planned.planOf(name.trialIndex)),
        planned.planOf(name.trialIndex),
        settings,
        this.#startedAt + start,
        (observer) => ({
          event: (event) => this.#history.add(event, formatObserverLabel(trial, observer)),
        }),
      ),
      start,
      fault: '',
      updated: Number.NEGATIVE_INFINITY,
    };
    this.#trials = [...this.#trials.filter(({ end }) => end === undefined), trial];
    return true;
  }

  end(name: TrialProgressInfo): void {
    const trial = this.#trials.find(
      (candidate) =>
        candidate.name.scenario === name.scenario && candidate.name.trialIndex === name.trialIndex,
    );
    if (!trial) return;
    this.#update(trial);
    trial.end = Math.min(this.#clock.now() - trial.start, name.length);
    const running = this.#trials.filter(({ end }) => end === undefined);
    this.#trials = running.length > 0 ? running : [trial];
  }

  snapshot(): WatchSnapshot {
    for (const trial of this.#trials) this.#update(trial);
    // Only the trials of one scenario are shown, because scenarios can have different configurations.
    const shown = this.#trials.filter(({ name }) => name.scenario === this.#trials[0]!.name.scenario);
    const { name, start } = shown[0]!;
    const listening = shown.flatMap((trial) =>
      trial.watch.observers.map(
        ({ name: observer, watch }): ObserverWatchSource => ({
          where: formatObserverLabel(trial, observer),
          watch,
          now: this.#elapsedTime(trial),
        }),
      ),
    );
    const left = Math.max(0, name.length - this.#elapsedTime(shown[0]!));
    const trials =
      shown.length > 1
        ? ` (${shown.length} of ${name.trialCount} trials at once)`
        : name.trialCount > 1
          ? ` (trial ${name.trialIndex + 1} of ${name.trialCount})`
          : '';
    return takeWatchSnapshot(listening, {
      title: 'flatline run',
      note: `${name.scenario}${trials}, ${Math.ceil(left / 1000)} s left`,
      now: this.#startedAt + this.#clock.now(),
      since: this.#startedAt + start,
      inUse: 'shown',
      events: this.#history.shown,
      totals: `this run: ${this.#history.totals(this.#startedAt)}`,
      hint: 'The nodes are starting.',
      leaving: 'closes this view',
      status: shown.flatMap(({ fault }) => (fault === '' ? [] : fault)).join('; '),
    });
  }

  #elapsedTime({ start, end }: WatchedTrial): Ms {
    return end ?? this.#clock.now() - start;
  }

  #update(trial: WatchedTrial): void {
    if (trial.end !== undefined) return;
    const now = this.#elapsedTime(trial);
    const { trialCount, trialIndex } = trial.name;
    const faultAt = (time: Ms): string => {
      const state = describeActiveFault(trial.plan, time);
      return state !== '' && trialCount > 1 ? `trial ${trialIndex + 1}: ${state}` : state;
    };
    const times = trial.plan.faultEvents.map(({ from }) => from);
    for (const at of new Set(times.filter((from) => from > trial.updated && from <= now))) {
      const time = this.#startedAt + trial.start + at;
      this.#history.show({ time, name: 'fault:', where: '', words: faultAt(at) });
    }
    trial.fault = faultAt(now);
    trial.updated = now;
    trial.watch.update(now);
  }
}

/**
 * Returns the label that tells observers and trials apart, as in "→ n1 (trial 2)". Empty if there is only one
 * observer and one trial.
 */
function formatObserverLabel({ name, watch }: WatchedTrial, observer: NodeId): string {
  const parts = [
    watch.observers.length > 1 && `→ ${observer}`,
    name.trialCount > 1 && `(trial ${name.trialIndex + 1})`,
  ];
  return parts.filter(Boolean).join(' ');
}

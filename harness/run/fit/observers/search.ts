/**
 * Fits an observer. It acts on its trials, so each setting is simulated anew. A few trials rule out most settings,
 * and only the last ones get all trials.
 */
import type { FitConstraint, HeldOutRate } from '../../../base/fit.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { MeasuredMarginCurve } from '../../../base/result/curves.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { buildCurveOfRows, type SweptRow } from '../../../judge/scoring/curves/of-rows.ts';
import type { DetectorParams } from '../../../judge/scoring/margins/ranges.ts';
import { toFitRate } from '../../../judge/scoring/margins/score.ts';
import type { DetectorFit } from '../../../judge/tuning/search/fit-detector.ts';
import type { SearchStatus } from '../../../judge/tuning/search/progress.ts';
import type { TuningTrials } from '../tuning-plan.ts';
import { type FitGoal, ScenarioTrials, SettingTrials } from './setting-trials.ts';
import { hostInScenario, type MarginAxis, type ObserverSettings } from './settings.ts';

/** The shares of the trials after which a setting is judged. */
const TRIAL_SHARES = [1 / 16, 1 / 4, 1];
/** Other values of a parameter must shorten the timeout to this share. A smaller gain could be noise. */
const MIN_SPEEDUP = 0.95;
/** More probes would always detect sooner, so a setting may have little more traffic than the file's. */
const MAX_TRAFFIC_FACTOR = 1.25;
/** The points of the curve, as multiples of the fitted timeout. */
const CURVE_TIMEOUT_FACTORS = [0.4, 0.55, 0.7, 0.85, 1.25];
const CURVE_TRIAL_SHARE = 1 / 4;

export interface ObserverFit extends DetectorFit {
  /** In the order of the group's scenarios. */
  readonly curves: readonly (MeasuredMarginCurve | undefined)[];
  readonly observedTime: number;
}

export interface ObserverFitTask {
  readonly settings: ObserverSettings;
  readonly margin: MarginAxis;
  readonly tuning: readonly TuningTrials[];
  readonly heldOut: readonly TuningTrials[];
  readonly goal: FitGoal;
  readonly stop: AbortSignal;
  onStatus(status: SearchStatus): void;
}

/** A setting, as the values of all other parameters and the index of its margin. */
interface Found {
  readonly shape: DetectorParams;
  readonly index: number;
}

export class ObserverSearch {
  readonly #task: ObserverFitTask;
  readonly #tried = new Map<string, Promise<SettingTrials | undefined>>();
  /** The values to try for the parameters besides the margin. */
  readonly #otherValues: readonly { readonly param: string; readonly value: unknown }[];
  #steps = 0;

  constructor(task: ObserverFitTask) {
    this.#task = task;
    this.#otherValues = task.settings.axes
      .filter(({ param }) => param !== task.margin.param)
      .flatMap(({ param, values }) => values.map((value) => ({ param, value })));
  }

  /** Returns undefined if no setting meets the goal. */
  async run(): Promise<ObserverFit | undefined> {
    let best = await this.#findFastest({ shape: {}, index: this.#task.margin.start });
    for (const { param, value } of this.#otherValues) {
      best = (await this.#tryShape({ ...best?.shape, [param]: value }, best)) ?? best;
      this.#reportStep(best);
    }
    return best && this.#conclude(best);
  }

  /** Returns the fastest setting of a shape, if that is clearly faster than `best`. */
  async #tryShape(shape: DetectorParams, best: Found | undefined): Promise<Found | undefined> {
    if (!best) return this.#findFastest({ shape, index: this.#task.margin.start });
    const index =
      (await this.#findIndexOfTimeout({ ...best, shape }, MIN_SPEEDUP * (await this.#timeoutOf(best))!)) - 1;
    if (index < 0 || (await this.#findObstacle({ shape, index }, 1))) return undefined;
    return this.#findFastest({ shape, index });
  }

  async #findFastest({ shape, index: start }: Found): Promise<Found | undefined> {
    const { length } = this.#task.margin.values;
    let first = 0;
    for (const [stage, share] of TRIAL_SHARES.entries()) {
      const isTooFast = async (index: number): Promise<boolean> =>
        index < first || (await this.#findObstacle({ shape, index }, share)) !== undefined;
      first = await findBoundary(length, stage === 0 ? start : first, isTooFast);
      if (first === length) return undefined;
      if (this.#steps < TRIAL_SHARES.length) this.#reportStep({ shape, index: first });
    }
    return { shape, index: first };
  }

  /** The last step is the curve. */
  #reportStep(best: Found | undefined): void {
    const total = TRIAL_SHARES.length + this.#otherValues.length + 1;
    const fraction = Math.min(++this.#steps, total - 1) / total;
    this.#task.onStatus({ fraction, best: best && this.#listChanges(best) });
  }

  /** Returns the first index whose timeout is at least `timeout`. */
  #findIndexOfTimeout({ shape, index: start }: Found, timeout: number): Promise<number> {
    return findBoundary(this.#task.margin.values.length, start, async (index) => {
      const own = await this.#timeoutOf({ shape, index });
      return own === undefined ? index < start : own < timeout;
    });
  }

  async #findObstacle(found: Found, lastShare: number): Promise<FitConstraint | 'unusable' | undefined> {
    const { goal } = this.#task;
    const trials = await this.#open(this.#toValues(found));
    if (!trials) return 'unusable';
    for (const share of TRIAL_SHARES.filter((each) => each <= lastShare)) {
      const obstacle = await trials.findObstacle(goal, share);
      if (obstacle) return obstacle;
      if (await this.#sendsMore(trials)) return 'unusable';
    }
    return undefined;
  }

  async #sendsMore({ scenarios: [own] }: SettingTrials): Promise<boolean> {
    const written = await (await this.#open({}))?.scenarios[0]?.advanceTo(TRIAL_SHARES[0]!);
    const limit = written?.figures.traffic?.messages ?? Number.POSITIVE_INFINITY;
    return (own!.row!.figures.traffic?.messages ?? 0) > MAX_TRAFFIC_FACTOR * limit;
  }

  async #conclude(best: Found): Promise<ObserverFit> {
    const { goal } = this.#task;
    const trials = (await this.#open(this.#toValues(best)))!;
    const { high } = trials.estimateRate();
    const obstacle =
      best.index > 0 ? await this.#findObstacle({ ...best, index: best.index - 1 }, 1) : undefined;
    const unmetThresholds = await trials.listUnmetThresholds(goal);
    return {
      changes: this.#listChanges(best),
      outcome: {
        ...((high ?? Number.POSITIVE_INFINITY) <= goal.budget
          ? { kind: 'within budget' }
          : { kind: 'not proven', provenPerHour: high ?? null }),
        ...(obstacle && obstacle !== 'unusable' && { limitedBy: obstacle }),
        ...(unmetThresholds.length > 0 && { unmetThresholds }),
        cliffDistance: null,
      },
      heldOut: await this.#measureHeldOut(trials.candidate),
      curves: await this.#measureCurves(best),
      observedTime: sumBy(trials.listRows(), ({ figures }) => figures.observedTime),
    };
  }

  async #measureHeldOut(candidate: Candidate): Promise<HeldOutRate[]> {
    const { heldOut, goal } = this.#task;
    const trials = await this.#plan(candidate, heldOut);
    for (const scenario of trials.scenarios) await scenario.advanceTo(goal.trialShare);
    return [...new Set(heldOut.map(({ variant }) => variant!))].map((variant) => {
      const figures = trials.listRows(variant).map((row) => row.figures);
      const pooled = trials.estimateRate(variant);
      return {
        variant,
        observedTime: sumBy(figures, ({ observedTime }) => observedTime),
        perHour: toFitRate(pooled),
        isOverBudget: [pooled, ...figures.map(({ perHour }) => perHour)].some(
          ({ low }) => (low ?? 0) > goal.budget,
        ),
      };
    });
  }

  async #measureCurves(best: Found): Promise<ObserverFit['curves']> {
    const { margin, settings, goal, tuning } = this.#task;
    const indexes = new Set([best.index]);
    for (const factor of CURVE_TIMEOUT_FACTORS)
      indexes.add(await this.#findIndexOfTimeout(best, factor * (await this.#timeoutOf(best))!));
    const points = goal.limits.map((): SweptRow[] => []);
    for (const index of indexes) {
      const value = margin.values[index];
      if (value === undefined) continue;
      const candidate = await settings.host(this.#toValues({ ...best, index }));
      if (!candidate) continue;
      // The search has left each setting with another number of trials.
      const { scenarios } = await this.#plan(candidate, tuning.slice(0, points.length));
      const text = String(settings.format({ [margin.param]: value })[margin.param]);
      for (const [i, scenario] of scenarios.entries())
        points[i]!.push({ value, text, row: await scenario.advanceTo(CURVE_TRIAL_SHARE * goal.trialShare) });
    }
    return points.map((rows) => buildCurveOfRows(margin.param, rows));
  }

  #toValues({ shape, index }: Found): DetectorParams {
    const { param, values } = this.#task.margin;
    return { ...shape, [param]: values[index] };
  }

  #listChanges(found: Found): DetectorParams {
    return this.#task.settings.format(this.#toValues(found));
  }

  #timeoutOf(found: Found): Promise<number | undefined> {
    return this.#task.settings.rehearseTimeout(this.#toValues(found));
  }

  #open(values: DetectorParams): Promise<SettingTrials | undefined> {
    return this.#tried.getOrInsertComputed(JSON.stringify(values), async () => {
      const candidate = await this.#task.settings.host(values);
      return candidate && this.#plan(candidate, this.#task.tuning);
    });
  }

  /** The length of a crash can depend on the timeout, so each setting has its own plan. */
  async #plan(candidate: Candidate, plans: readonly TuningTrials[]): Promise<SettingTrials> {
    const scenarios: ScenarioTrials[] = [];
    for (const { scenario, planFor } of plans) {
      // These trials have no other part.
      const { interval: _, ...alone } = await hostInScenario(candidate, scenario);
      const planned = await planFor(alone);
      scenarios.push(await ScenarioTrials.create(planned, this.#task.stop));
    }
    return new SettingTrials(candidate, scenarios);
  }
}

/** Returns the first index below `length` that is not `isBefore`, or else `length`. Tries those near `start` first. */
async function findBoundary(
  length: number,
  start: number,
  isBefore: (index: number) => Promise<boolean>,
): Promise<number> {
  let low = -1;
  let high = length;
  for (let index = start, step = 1; low < index && index < high; step *= 2) {
    const isEarly = await isBefore(index);
    if (isEarly) low = index;
    else high = index;
    index += isEarly ? step : -step;
  }
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (await isBefore(middle)) low = middle;
    else high = middle;
  }
  return high;
}

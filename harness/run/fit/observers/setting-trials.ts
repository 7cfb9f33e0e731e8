/** Simulates the tuning trials of one setting of an observer, and only as many as a decision needs. */
import type { FitConstraint, MilderVariant, UnmetThreshold } from '../../../base/fit.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { ScenarioChecks } from '../../../base/model/checks.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { Row } from '../../../base/result/row.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { computeHourlyRate } from '../../../base/stats/mistakes.ts';
import { poolFalsePositiveRates } from '../../../judge/scoring/aggregation/pooled-rate.ts';
import { meetsLimit } from '../../../judge/scoring/checks/verdict.ts';
import { ScenarioScorer } from '../../../judge/scoring/score.ts';
import { PREFERRED_MARGIN_CI_HALF_WIDTHS } from '../../../judge/tuning/search/goals.ts';
import { simulateTrial } from '../../cluster/simulated/simulate.ts';
import { findLimitedQuantity, findLimitedSpan } from '../thresholds.ts';
import type { TuningTrials } from '../tuning-plan.ts';

type Threshold = ScenarioChecks['thresholds'][number];

/** A setting that suspects live peers most of the time has few false positives, and is useless. */
const MIN_QUERY_ACCURACY = 0.9;

/** The trials of one scenario, or of one of its milder variants. */
export class ScenarioTrials {
  readonly planned: TuningTrials;
  /** Undefined before the first trial. */
  row: Row | undefined;
  readonly #scorer: ScenarioScorer;
  readonly #stop: AbortSignal;

  static async create(planned: TuningTrials, stop: AbortSignal): Promise<ScenarioTrials> {
    return new ScenarioTrials(planned, await ScenarioScorer.create(planned), stop);
  }

  private constructor(planned: TuningTrials, scorer: ScenarioScorer, stop: AbortSignal) {
    this.planned = planned;
    this.#scorer = scorer;
    this.#stop = stop;
  }

  /** Simulates until this share of all trials has run. */
  async advanceTo(share: number): Promise<Row> {
    const { trials, planOf } = this.planned;
    const control = { stopped: () => this.#stop.aborted, reached: () => undefined };
    const pending = trials.slice(this.#scorer.trialCount, Math.ceil(share * trials.length));
    for (const index of pending) {
      const trial = await simulateTrial(planOf(index), control);
      this.#stop.throwIfAborted();
      this.#scorer.add(trial);
    }
    if (pending.length > 0) this.row = await this.#scorer.scoreRowSoFar(0);
    return this.row!;
  }

  async check(threshold: Threshold): Promise<CheckResult | undefined> {
    const applies = findLimitedSpan(this.planned, threshold) !== undefined;
    return applies ? (await this.#scorer.checkThresholdsSoFar([threshold]))[0] : undefined;
  }
}

/** What a setting must keep in one scenario of its group. */
interface ScenarioLimits {
  readonly thresholds: readonly Threshold[];
  /** The trials that rank the setting, to which a limit on a count applies. */
  readonly rankedTrials: number;
  readonly minToleratedPause: number | undefined;
}

export interface FitGoal {
  /** The false positives per link-hour. */
  readonly budget: number;
  /** The share of the planned trials that this budget needs. */
  readonly trialShare: number;
  /** In the order of the group's scenarios. */
  readonly limits: readonly ScenarioLimits[];
}

export class SettingTrials {
  readonly candidate: Candidate;
  /** The scenarios of the group in their order, followed by their variants. */
  readonly scenarios: readonly ScenarioTrials[];

  constructor(candidate: Candidate, scenarios: readonly ScenarioTrials[]) {
    this.candidate = candidate;
    this.scenarios = scenarios;
  }

  /** Returns the rows of a variant, or those of the scenarios as they are written. */
  listRows(variant?: MilderVariant): Row[] {
    return this.scenarios.flatMap(({ planned, row }) => (row && planned.variant === variant ? row : []));
  }

  estimateRate(variant?: MilderVariant): Estimate {
    return poolFalsePositiveRates(this.listRows(variant).map(({ figures }) => figures));
  }

  /**
   * Returns why the setting is too fast. A part of the trials can only refute it. All of them must prove it, with
   * enough headroom that new trials prove it again.
   */
  async findObstacle(goal: FitGoal, share: number): Promise<FitConstraint | undefined> {
    const isFinal = share === 1;
    for (const [variant, scenarios] of Map.groupBy(this.scenarios, ({ planned }) => planned.variant)) {
      const rows: Row[] = [];
      for (const scenario of scenarios) rows.push(await scenario.advanceTo(share * goal.trialShare));
      if (!rows.every(trustsLivePeers)) return 'persistent suspicion';
      const pooled = this.estimateRate(variant);
      const isRefuted = [pooled, ...rows.map(({ figures }) => figures.perHour)].some(
        ({ low }) => (low ?? 0) > goal.budget,
      );
      if (isRefuted || (isFinal && !hasHeadroom(pooled, goal.budget)))
        return variant ? 'milder networks' : 'budget';
    }
    for (const [index, limits] of goal.limits.entries()) {
      const scenario = this.scenarios[index]!;
      const toleratedPause = scenario.row!.metrics['tolerated_pause']?.value ?? Number.POSITIVE_INFINITY;
      if (toleratedPause < (limits.minToleratedPause ?? 0)) return 'tolerated pause';
      for (const threshold of limits.thresholds.filter(needsLongTimeout))
        if (await isBroken(scenario, threshold, limits, share * goal.trialShare, isFinal))
          return threshold.metric === 'tolerated_pause' ? 'tolerated pause' : 'thresholds';
    }
    return undefined;
  }

  /** The search has found the fastest setting, so a limit on detection time is beyond all others too. */
  async listUnmetThresholds(goal: FitGoal): Promise<UnmetThreshold[]> {
    const unmet: UnmetThreshold[] = [];
    for (const [index, { thresholds }] of goal.limits.entries()) {
      const scenario = this.scenarios[index]!;
      for (const threshold of thresholds.filter(({ metric }) => metric === 'detection_time'))
        if ((await scenario.check(threshold))?.verdict === 'fail')
          unmet.push({ condition: threshold.text, scenario: scenario.planned.name, obstacle: 'budget' });
    }
    return unmet;
  }
}

/** A row whose observer threw has no figures. */
function trustsLivePeers({ metrics }: Row): boolean {
  const accuracy = metrics['query_accuracy_reachable']?.value ?? metrics['query_accuracy']?.value;
  return (accuracy ?? 0) >= MIN_QUERY_ACCURACY;
}

/** No setting can do better than to have no false positives, however few the trials are. */
function hasHeadroom({ value, high }: Estimate, budget: number): boolean {
  if (!value) return true;
  return value + PREFERRED_MARGIN_CI_HALF_WIDTHS * ((high ?? Number.POSITIVE_INFINITY) - value) <= budget;
}

function needsLongTimeout(threshold: Threshold): boolean {
  const kind = findLimitedQuantity(threshold, 1)?.kind;
  return threshold.metric === 'tolerated_pause' || (kind !== undefined && kind !== 'detection time');
}

async function isBroken(
  scenario: ScenarioTrials,
  threshold: Threshold,
  { rankedTrials }: ScenarioLimits,
  share: number,
  isFinal: boolean,
): Promise<boolean> {
  const check = await scenario.check(threshold);
  const value = check?.measured?.value ?? undefined;
  if (value === undefined) return false;
  if (threshold.unit !== 'count') {
    const isProven = check!.verdict === 'pass' || (value === 0 && meetsLimit(threshold, value));
    return isFinal ? !isProven : check!.verdict === 'fail';
  }
  const { observedTime } = scenario.row!.figures;
  const rankedTime = (observedTime * rankedTrials) / Math.ceil(share * scenario.planned.trials.length);
  const limit = findLimitedQuantity(threshold, rankedTime);
  return (
    isFinal && limit?.kind === 'false positives' && computeHourlyRate(value, observedTime)! > limit.perHour
  );
}

/**
 * Diagnoses a cold start: an adaptive detector had most of its false positives before it had learnt the link.
 * The evidence is a false-positive rate that falls during the first scored phase, under constant faults.
 */

import type { DetectorDefinition } from '../../../base/detector.ts';
import { targetsLinks } from '../../../base/effects.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../base/model/fault.ts';
import type { PlannedPhase, TrialPlan } from '../../../base/model/trial-plan.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { sum, sumBy } from '../../../base/stats/arrays.ts';
import { clopperPearsonBounds } from '../../../base/stats/intervals.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { ScopeScore } from './scope.ts';

/** The rate must fall by at least this factor, with this confidence. Both are judgement calls. */
const MIN_RATE_RATIO = 1.5;
const CONFIDENCE = 0.999;

/** All totals are integers, which add up exactly in any order. */
interface ColdStartTotals {
  /** The false positives in all scored time. */
  total: number;
  /** The false positives while the detector's window was filling, in at most the first half of the phase. */
  early: number;
  /** The false positives in the rest of the phase. */
  late: number;
  /** The time in which peers were trusted. A peer that is already suspected causes no new false positive. */
  earlyTime: Ms;
  lateTime: Ms;
  /** The false positives that a sudden change of delay can cause in a trained detector too: one per link. */
  atOnset: number;
}

export interface ColdStart {
  readonly label: string;
  readonly early: number;
  readonly total: number;
}

/** Counts early and late false positives itself, because a long run merges the time blocks of its trials. */
export class ColdStartTally extends CompositeTally<ColdStartTotals> {
  readonly #label: string;
  readonly #learningHeartbeats: number;

  constructor(candidate: Candidate, definition: DetectorDefinition) {
    super({ total: 0, early: 0, late: 0, earlyTime: 0, lateTime: 0, atOnset: 0 });
    this.#label = candidate.label;
    this.#learningHeartbeats = countLearningHeartbeats(candidate, definition);
  }

  add(plan: TrialPlan, whole: ScopeScore, firstPhase: ScopeScore): void {
    if (this.#learningHeartbeats === 0) return;
    const { all } = this;
    all.total += sumBy(whole.stretches, ({ count }) => sum(count));
    const steady = findSteadyFirstPhase(plan);
    const [blocks] = firstPhase.stretches;
    if (!steady || !blocks) return;

    const { from, until } = steady.phase;
    const learntAt = steady.since + this.#learningHeartbeats * plan.scenario.heartbeat.interval;
    const earlyFraction = Math.min(0.5, (learntAt - from) / (until - from));
    const earlyBlocks = Math.floor(earlyFraction * blocks.count.length);
    if (earlyBlocks <= 0) return;

    const trusted = blocks.observedTime.map((time, i) => time - blocks.suspected[i]!);
    all.early += sum(blocks.count.slice(0, earlyBlocks));
    all.late += sum(blocks.count.slice(earlyBlocks));
    all.earlyTime += Math.round(sum(trusted.slice(0, earlyBlocks)));
    all.lateTime += Math.round(sum(trusted.slice(earlyBlocks)));
    if (steady.hasOnset) all.atOnset += plan.links.length;
  }

  diagnose(): ColdStart | undefined {
    const { total, early, late, earlyTime, lateTime, atOnset } = this.all;
    const unexplained = early - atOnset;
    if (unexplained <= total / 2) return undefined;
    // Given their sum, two Poisson counts split binomially, in proportion to rate times exposure.
    const minEarlyShare = (MIN_RATE_RATIO * earlyTime) / (MIN_RATE_RATIO * earlyTime + lateTime);
    const { low } = clopperPearsonBounds(unexplained, unexplained + late, CONFIDENCE);
    return low > minEarlyShare ? { label: this.#label, early, total } : undefined;
  }
}

/**
 * Returns the number of heartbeats that a detector learns from, or 0 if that is unknown. Detectors that skip
 * outages, such as akka, declare no `memory` but still fill a `window`.
 */
function countLearningHeartbeats({ params, pattern }: Candidate, definition: DetectorDefinition): number {
  if (pattern) return 0;
  const heartbeats = definition.memory?.(params) ?? params['window'];
  return typeof heartbeats === 'number' && Number.isFinite(heartbeats) ? heartbeats : 0;
}

interface SteadyPhase {
  readonly phase: PlannedPhase;
  /** The time since which the links have behaved as they do in the phase. */
  readonly since: Ms;
  /** Whether anything but packet loss began or ended after the start of the trial. */
  readonly hasOnset: boolean;
}

/** Returns the first scored phase, unless its faults could explain a falling rate by themselves. */
const findSteadyFirstPhase = memoizeWeak(({ phases, faultEvents }: TrialPlan): SteadyPhase | undefined => {
  const phase = phases.find(({ score }) => score);
  if (!phase) return undefined;
  const started = faultEvents.filter(({ from }) => from < phase.until);
  const active = started.filter(({ until }) => until > phase.from);
  const isSteady = active.every(
    ({ from, until, effect }) =>
      from <= phase.from && until >= phase.until && impairsOnly(effect, ['loss', 'delay', 'jitter', 'draws']),
  );
  if (!isSteady) return undefined;
  return {
    phase,
    since: Math.max(0, ...active.map(({ from }) => from)),
    hasOnset: started.some(
      ({ from, until, effect }) => (from > 0 || until <= phase.from) && !impairsOnly(effect, ['loss']),
    ),
  };
});

function impairsOnly(effect: FaultEffect, properties: readonly string[]): boolean {
  return targetsLinks(effect) && Object.keys(effect.impairment).every((key) => properties.includes(key));
}

/**
 * Returns at most one warning. It has no `candidate`, because reports hide the warnings of configurations
 * that exceed the budget, and a cold start may be the reason why they do.
 */
export function warnOfColdStarts(coldStarts: readonly ColdStart[]): ResultWarning[] {
  const [worst, ...others] = coldStarts.toSorted((a, b) => b.early / b.total - a.early / a.total);
  if (!worst) return [];
  const counts = `${worst.early.toLocaleString('en')} of its ${worst.total.toLocaleString('en')} false positives`;
  const more = others.length > 0 ? `, as for ${pluralize(others.length, 'more configuration')}` : '';
  return [
    {
      id: 'cold-start',
      message: `${worst.label} had at least ${counts} while it was still learning (a cold start${more})`,
      advice:
        'to measure the steady state, put the faults in `background` with a `warmup` that fills the detector’s window, as the scenario steady-loss does',
    },
  ];
}

/**
 * Notices that all trials of a program in virtual time had the same faults at the same phase, and went alike. They
 * are one sample. If any trial differs, chance played a part, and equal outcomes are independent samples.
 */
import { isDeepStrictEqual } from 'node:util';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { isInVirtualTime } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { CandidateTrialScore } from '../trial.ts';
import { EvidenceTally } from './evidence.ts';

type TrialScopes = Pick<CandidateTrialScore, 'whole' | 'phases'>;

export class IdenticalTrials {
  /** Undefined once a trial has differed. */
  #first: { readonly course: unknown; readonly scopes: TrialScopes } | undefined;
  #count = 0;

  /** Whether there were several trials, all identical. */
  get isOneSample(): boolean {
    return this.#first !== undefined && this.#count > 1;
  }

  add(trial: RecordedTrial, scopes: TrialScopes): void {
    this.#count++;
    if (!isInVirtualTime(trial.plan.pattern) || trial.plan.chaos) return;
    if (this.#count === 1) this.#first = { course: describeCourse(trial), scopes };
    else if (this.#first && !isDeepStrictEqual(this.#first.course, describeCourse(trial)))
      this.#first = undefined;
  }

  /**
   * Returns the evidence of a single trial, or undefined unless several trials were all identical.
   * @param phaseIndex -1 for all scored time
   */
  tallyOnce(phaseIndex: number): EvidenceTally | undefined {
    if (!this.isOneSample) return undefined;
    const { whole, phases } = this.#first!.scopes;
    const tally = new EvidenceTally(1);
    tally.add(0, phases[phaseIndex] ?? whole);
    return tally;
  }

  /** Keeps an inconclusive check from asking for more of the same trials. */
  correctAdvice(original: CheckResult): CheckResult {
    const { moreObservedTime, ...check } = original;
    if (!this.isOneSample || !moreObservedTime) return original;
    return { ...check, why: `${check.why}, which takes a longer scenario` };
  }

  warn(label: string): ResultWarning[] {
    if (!this.isOneSample) return [];
    return [
      {
        id: 'identical-trials',
        message: `all ${this.#count} trials of ${label} were identical, and count as one`,
        advice: 'for more evidence, make the scenario longer, or add a random fault',
      },
    ];
  }
}

function describeCourse({ plan, observations, traffic, product }: RecordedTrial): unknown {
  const opinions = observations.map((observation) => observation.opinions);
  return [plan.faultEvents, plan.headStart, opinions, traffic, product?.leaders];
}

/** Remembers what a search of steps has seen in the trials that have no new failure. */
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { AcceptedStepFailure } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import {
  listCallOutcomes,
  mergeCallOutcomes,
  warnOfUnfinishedClose,
} from '../../../judge/scoring/programs/call-warnings.ts';
import { warnOfUnfiredTimer } from '../../../judge/scoring/programs/unfired-timers.ts';
import type { CallOutcome, RecordedTrial } from '../../../trace/trace.ts';
import type { VariantSearchOutcome } from '../../cluster/trials.ts';

export class StepFindings {
  readonly #plan: TrialPlan;
  readonly #accepted = new Map<string, AcceptedStepFailure>();
  readonly #warnings: ResultWarning[] = [];
  #calls: readonly CallOutcome[] = [];
  #knownToFail: TrialPlan | undefined;
  #withUnfiredTimer: TrialPlan | undefined;

  /** @param plan the trial without a fault at any step */
  constructor(plan: TrialPlan) {
    this.#plan = plan;
  }

  addTrial(plan: TrialPlan, trial: RecordedTrial, accepted: readonly AcceptedStepFailure[]): void {
    for (const failure of accepted) this.#accepted.set(JSON.stringify(failure), failure);
    if (accepted.length > 0) this.#knownToFail ??= plan;
    this.#calls = mergeCallOutcomes([...this.#calls, ...listCallOutcomes(trial)]);
    const unfinished = warnOfUnfinishedClose(trial);
    if (unfinished && !this.#warnings.some(({ id }) => id === unfinished.id)) this.addWarning(unfinished);
    const warning = this.#withUnfiredTimer ? undefined : warnOfUnfiredTimer(trial);
    if (!warning) return;
    this.#withUnfiredTimer = plan;
    this.addWarning(warning);
  }

  addWarning(warning: ResultWarning): void {
    if (!this.#warnings.includes(warning)) this.#warnings.push(warning);
  }

  /**
   * A known failure is kept only if no step has a new one, and a step that leaves an unfired timer only if
   * none fails.
   */
  conclude(newlyFailing?: TrialPlan): VariantSearchOutcome {
    const kept = newlyFailing ?? this.#knownToFail ?? this.#withUnfiredTimer;
    const hasCalls = this.#calls.length > 0;
    const steps = {
      accepted: [...this.#accepted.values()],
      warnings: this.#warnings,
      ...(hasCalls && { calls: this.#calls }),
    };
    const hasFindings = steps.accepted.length > 0 || steps.warnings.length > 0 || hasCalls;
    return { variant: kept === this.#plan ? undefined : kept, ...(hasFindings && { steps }) };
  }
}

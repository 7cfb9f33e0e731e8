/** Remembers what a search of steps has seen in its trials. */
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { AcceptedStepFailure } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import {
  listCallOutcomes,
  mergeCallOutcomes,
  warnOfUnfinishedClose,
} from '../../../judge/scoring/programs/call-warnings.ts';
import { warnOfUnfiredTimer } from '../../../judge/scoring/programs/unfired-timers.ts';
import { judgeRule } from '../../../judge/scoring/rules/index.ts';
import type { CallOutcome, FailingStep, RecordedTrial } from '../../../trace/trace.ts';
import type { VariantSearchOutcome } from '../../cluster/trials.ts';

export class StepFindings {
  readonly #plan: TrialPlan;
  readonly #accepted = new Map<string, AcceptedStepFailure>();
  readonly #warnings: ResultWarning[] = [];
  #calls: readonly CallOutcome[] = [];
  readonly #failing = new Map<string, FailingStep>();
  #newlyFailing: TrialPlan | undefined;
  #withLateExit: TrialPlan | undefined;
  #ifAllPass: TrialPlan | undefined;
  #knownToFail: TrialPlan | undefined;
  #withUnfiredTimer: TrialPlan | undefined;

  /** @param plan the trial without a fault at any step */
  constructor(plan: TrialPlan) {
    this.#plan = plan;
  }

  addTrial(
    plan: TrialPlan,
    trial: RecordedTrial,
    accepted: readonly AcceptedStepFailure[],
    failing: readonly FailingStep[],
  ): void {
    for (const failure of accepted) this.#accepted.set(JSON.stringify(failure), failure);
    for (const step of failing) {
      const key = identifyStepCause(step);
      this.#failing.getOrInsert(key, step);
    }
    if (failing.length > 0) this.#newlyFailing ??= plan;
    // A new failure says more than the warnings that may follow from it.
    if (this.#newlyFailing) return;
    if (hasLateExit(trial)) this.#withLateExit ??= plan;
    if (accepted.length > 0) this.#knownToFail ??= plan;
    this.#calls = mergeCallOutcomes([...this.#calls, ...listCallOutcomes(trial)]);
    const unfinished = warnOfUnfinishedClose(trial);
    if (unfinished && !this.#warnings.some(({ id }) => id === unfinished.id)) this.addWarning(unfinished);
    const warning = this.#withUnfiredTimer ? undefined : warnOfUnfiredTimer(trial);
    if (!warning) return;
    this.#withUnfiredTimer = plan;
    this.addWarning(warning);
  }

  keepIfAllPass(plan: TrialPlan): void {
    this.#ifAllPass = plan;
  }

  addWarning(warning: ResultWarning): void {
    if (!this.#newlyFailing && !this.#warnings.includes(warning)) this.#warnings.push(warning);
  }

  /**
   * A known failure is kept only if no step has a new one, and a step with a warning only if none fails.
   * @param last the trial that has ended the search early
   */
  conclude(last?: TrialPlan): VariantSearchOutcome {
    const kept =
      this.#newlyFailing ??
      last ??
      this.#knownToFail ??
      this.#withLateExit ??
      this.#withUnfiredTimer ??
      this.#ifAllPass;
    const hasCalls = this.#calls.length > 0;
    const failing = [...this.#failing.values()];
    const steps = {
      accepted: [...this.#accepted.values()],
      ...(failing.length > 0 && { failing }),
      warnings: this.#warnings,
      ...(hasCalls && { calls: this.#calls }),
    };
    const hasFindings =
      steps.accepted.length > 0 || failing.length > 0 || steps.warnings.length > 0 || hasCalls;
    return { variant: kept === this.#plan ? undefined : kept, ...(hasFindings && { steps }) };
  }
}

function hasLateExit(trial: RecordedTrial): boolean {
  const outcome = judgeRule({ name: 'clean-shutdown' }, { trial, pairs: [], until: trial.end.end });
  return outcome.kind === 'violated' && outcome.canBePolicy === true;
}

export function identifyStepCause({ rule, causes, line }: FailingStep): string {
  return JSON.stringify([rule, causes, line]);
}

/** Counts the outcomes of one rule or expectation for one configuration, trial by trial. */
import { CompositeTally } from '../../../base/stats/tally.ts';
import type { RuleNotJudged, RuleOutcome, ViolatedOutcome } from './outcome.ts';
import { selectOutcomeReason } from './reasons.ts';

/** `trial` is the number that users see. */
type InTrial<Outcome> = Outcome & { readonly trial: number };

export interface OutcomeTotals {
  /** The trials in which it held or was violated. */
  judged: number;
  held: number;
  firstViolation: InTrial<ViolatedOutcome> | undefined;
  /** The first violation that cannot be policy. */
  firstDefiniteViolation: InTrial<ViolatedOutcome> | undefined;
  firstOpenSuspicion: InTrial<RuleNotJudged> | undefined;
  /** The first outcome with each reason. Joined tallies can repeat a reason. */
  readonly notJudged: RuleNotJudged[];
}

export class OutcomeTally extends CompositeTally<OutcomeTotals> {
  constructor() {
    super({
      judged: 0,
      held: 0,
      firstViolation: undefined,
      firstDefiniteViolation: undefined,
      firstOpenSuspicion: undefined,
      notJudged: [],
    });
  }

  add(outcome: RuleOutcome, trial: number): void {
    const { all } = this;
    switch (outcome.kind) {
      case 'held':
        all.judged++;
        all.held++;
        return;
      case 'violated':
        all.judged++;
        all.firstViolation ??= { ...outcome, trial };
        if (!outcome.canBePolicy) all.firstDefiniteViolation ??= { ...outcome, trial };
        return;
      case 'not-judged':
        if (outcome.openSuspicion !== undefined) all.firstOpenSuspicion ??= { ...outcome, trial };
        if (!all.notJudged.some(({ reason }) => reason === outcome.reason)) all.notJudged.push(outcome);
    }
  }
}

/** Returns the outcome that says most about why trials were not judged. */
export function findMainNotJudged({ notJudged }: OutcomeTotals): RuleNotJudged | undefined {
  const main = selectOutcomeReason(notJudged.map(({ reason }) => reason));
  return notJudged.find(({ reason }) => reason === main);
}

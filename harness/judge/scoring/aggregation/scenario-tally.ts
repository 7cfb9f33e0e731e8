/** Everything that a scenario adds up over its trials. Parts of it can come from other processes, and the result is the same. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model.ts';
import { Most, Tallies } from '../../../base/stats/tally.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { DeliveryList } from '../delivery/list.ts';
import { DescriptionTally } from '../description.ts';
import { OverheadTally } from '../overhead/overhead.ts';
import type { TrialScore } from '../trial.ts';
import { longestFaultEvent } from './blocks.ts';
import { CandidateTally, type JudgedScenario } from './candidate-tally.ts';

interface Sums {
  trialCount: number;
  readonly candidates: readonly CandidateTally[];
  readonly description: DescriptionTally;
  readonly overhead: OverheadTally;
  readonly deliveries: DeliveryList;
  /** Why scoring itself is broken. */
  control: string | undefined;
  readonly longestFault: Most;
}

/** What some trials add. Plain data. */
export type ScenarioParts = ScenarioTally['parts'];

export class ScenarioTally extends Tallies<Sums> {
  /** @param phases scored ones, if there are several to compare */
  constructor(
    scenario: JudgedScenario,
    candidates: readonly Candidate[],
    definitions: readonly DetectorDefinition[],
    phases: readonly string[],
  ) {
    super({
      trialCount: 0,
      candidates: candidates.map(
        (candidate, i) => new CandidateTally(scenario, candidate, definitions[i]!, phases),
      ),
      description: new DescriptionTally(),
      overhead: new OverheadTally(),
      deliveries: new DeliveryList(),
      control: undefined,
      longestFault: new Most(0),
    });
  }

  add(trial: RecordedTrial, score: TrialScore): void {
    const { all } = this;
    all.trialCount++;
    all.candidates.forEach((one, i) => {
      const own = score.candidates[i];
      if (own) one.add(trial, own);
    });
    all.description.add(trial);
    all.overhead.add(trial);
    all.deliveries.add(score.deliveries);
    all.control ??= score.controlProblem;
    all.longestFault.join(longestFaultEvent(trial.plan));
  }

  /** Whether later trials only add to sums. */
  get hasFirst(): boolean {
    return this.all.candidates.every(({ hasFirst }) => hasFirst);
  }
}

/** What is left of trials that come after those that are kept one by one. */
export function sumsOnly(parts: ScenarioParts): ScenarioParts {
  const candidates = parts.candidates.map(({ whole, phases, ...rest }) => ({
    ...rest,
    whole: { ...whole, first: [] },
    phases: phases.map((phase) => ({ ...phase, first: [] })),
  }));
  return { ...parts, candidates };
}

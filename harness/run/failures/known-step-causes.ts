/** Tells a search of steps which of its failed trials have only causes that the user accepts. */
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { getErrorMessage } from '../../base/util/errors.ts';
import { splitRequirementByEnd } from '../../judge/failures/symptoms.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import type { ChaosViolation } from '../chaos/violations.ts';
import type { FailingVariantSearch } from '../cluster/trials.ts';
import {
  type AnalysedViolation,
  type AnalysisReplayer,
  FailureAnalyst,
  hasOnlyKnownCauses,
  listAcceptingEntries,
} from './analyst.ts';

type Simulator = Parameters<FailingVariantSearch>[1];

/** Resolves to the listed causes of each violation, up to the first violation that has another cause. */
export type KnownCauseFinder = (
  trial: RecordedTrial,
  violations: readonly ChaosViolation[],
  simulator: Simulator,
) => Promise<ReadonlyMap<ChaosViolation, readonly string[]>>;

export function createKnownCauseFinder(
  planned: PlannedScenario,
  knownCauses: readonly string[],
  runFolder: string,
): KnownCauseFinder {
  return async (recorded, violations, simulator) => {
    const causesByViolation = new Map<ChaosViolation, readonly string[]>();
    if (violations.length === 0 || knownCauses.length === 0) return causesByViolation;
    const analyst = new FailureAnalyst(runFolder, toReplayer(simulator), false);
    const findSymptom = await analyst.getSymptomFinder(planned);
    for (const violation of violations) {
      const { candidate, rule, end } = violation;
      if (rule === 'error') break;
      const row = candidate.label;
      const analyses: (AnalysedViolation | undefined)[] = [];
      for (const requirement of splitRequirementByEnd(findSymptom, recorded, row, {
        kind: 'rule',
        name: rule,
        end,
      }))
        analyses.push(await analyst.analyse({ planned, plan: recorded.plan, recorded, row, requirement }));
      if (analyses.length === 0 || !analyses.every((analysed) => hasOnlyKnownCauses(analysed, knownCauses)))
        break;
      causesByViolation.set(
        violation,
        analyses.flatMap((analysed) => listAcceptingEntries(analysed, knownCauses)),
      );
    }
    return causesByViolation;
  };
}

function toReplayer(simulator: Simulator): AnalysisReplayer {
  return {
    replayWithEventLog: (plan, keepsPayloads) => simulator.replayWithEventLog(plan, keepsPayloads),
    replay: (plan) =>
      simulator.simulateTrial(plan).then(
        (trial) => ({ trial }),
        (error: unknown) => ({ error: getErrorMessage(error) }),
      ),
  };
}

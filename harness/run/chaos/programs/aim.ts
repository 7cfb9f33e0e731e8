/**
 * Aims a fault at a reconnect. A handshake takes milliseconds, so a fault at a random time rarely hits one.
 * A simulation repeats exactly until the first fault that differs, so the time can come from an earlier run.
 */
import type { ChaosPlanner, PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { Rng } from '../../../base/stats/random.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { findUnfiredTimer } from '../../../judge/scoring/programs/unfired-timers.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { FailingVariantSearch } from '../../cluster/trials.ts';
import { createViolationFinder } from '../violations.ts';
import { listReconnects } from './reconnects.ts';

/** Returns a search that runs a trial that passed once more, with a fault in one of its reconnects. */
export async function createAimedSearch(
  planned: PlannedScenario,
  planner: ChaosPlanner,
): Promise<FailingVariantSearch> {
  const findViolations = await createViolationFinder(planned);
  return async (trial, simulator) => {
    if (findViolations(trial).length > 0) return { variant: undefined };
    const aimed = planAimedTrial(trial, planner);
    if (!aimed) return { variant: undefined };
    // An error recurs when the caller records the trial, and is reported there.
    const repeated = await simulator.simulateTrial(aimed).catch(() => undefined);
    const isNoteworthy = !repeated || findViolations(repeated).length > 0 || findUnfiredTimer(repeated);
    return { variant: isNoteworthy ? aimed : undefined };
  };
}

/**
 * Plans the trial with a fault in one of its reconnects. Later faults are left out, so that the rules judge
 * what follows the new one. Returns undefined if the trial has no reconnect at which a fault can start.
 */
function planAimedTrial(trial: RecordedTrial, planner: ChaosPlanner): TrialPlan | undefined {
  const { seed, scenario, trialIndex, repetition = trialIndex, chaos } = trial.plan;
  const reconnects = listReconnects(trial).filter(({ until }) => until + 1 < planner.getWindow(trialIndex));
  if (reconnects.length === 0) return undefined;

  const random = new Rng(seed, scenario.name, 'aim', repetition);
  const { from, until } = reconnects[random.below(reconnects.length)]!;
  const at = roundToMicroseconds(from + random.float() * (until - from));
  const earlier = chaos!.faults.filter((fault) => fault.at < at);
  const aimed = planner.planWith(trialIndex, [...earlier, planner.drawFault(trialIndex, at)]);
  // The planner leaves out a fault that conflicts with an earlier one.
  return aimed.chaos!.faults.length > earlier.length ? aimed : undefined;
}

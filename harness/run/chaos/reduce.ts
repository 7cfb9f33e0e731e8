/** Reduces one failed trial of a chaos search, by replaying it with other faults. */
import { isDeepStrictEqual } from 'node:util';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { ChaosFault, TrialPlan } from '../../base/model/trial-plan.ts';
import { isInVirtualTime } from '../../base/subject.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import { minimizeFaults } from './minimize.ts';
import { listReconnects } from './programs/reconnects.ts';
import type { ReplayOutcome, TrialReplayer } from './replayer.ts';
import {
  type ChaosViolation,
  createViolationFinder,
  getViolationKind,
  type ViolationFinder,
} from './violations.ts';

// The search is bounded by work instead of time, so that every machine gets the same result. The numbers are
// judgement calls: eight faults usually take about 40 replays.
const MAX_REPLAYS = 150;
const MIN_REPLAYS = 20;
/** Large clusters get fewer replays, so that all together span this many heartbeat intervals of a node. */
const MAX_REPLAYED_NODE_INTERVALS = 5_000_000;

export interface FailedTrial {
  readonly plan: TrialPlan;
  readonly violation: ChaosViolation;
}

/** Returns the simplest variant of a failed trial that fails in the same way, as far as the replays last. */
export async function reduceFailedTrial(
  planned: PlannedScenario,
  { plan, violation }: FailedTrial,
  replayer: TrialReplayer,
): Promise<{ readonly plan: TrialPlan; readonly isPartial: boolean }> {
  const findViolations = await createViolationFinder({ ...planned, candidates: [violation.candidate] });
  const planWith = (faults: readonly ChaosFault[]): TrialPlan =>
    planned.chaos!.planWith(plan.trialIndex, faults);
  let replaysLeft = countAllowedReplays(plan);
  let isPartial = false;
  const replay = async (faults: readonly ChaosFault[]): Promise<ReplayOutcome | undefined> => {
    const variant = planWith(faults);
    if (variant.chaos!.faults.length < faults.length) return undefined;
    isPartial ||= replaysLeft === 0;
    if (isPartial) return undefined;
    replaysLeft--;
    return replayer.replay(variant);
  };
  const fails = async (faults: readonly ChaosFault[]): Promise<boolean> => {
    const outcome = await replay(faults);
    return outcome !== undefined && findSameViolation(outcome, violation, findViolations) !== undefined;
  };

  const original = plan.chaos!.faults;
  if (!(await fails(original))) return { plan, isPartial };

  const listStarts = async (faults: readonly ChaosFault[]) => {
    const outcome = isInVirtualTime(plan.pattern) && faults.length > 0 ? await replay(faults) : undefined;
    return outcome && 'trial' in outcome ? listReconnects(outcome.trial) : [];
  };
  const lastStart = original.at(-1)?.at ?? 0;
  const struck = (await listStarts(original.slice(0, -1))).findLast(
    ({ from, until }) => from <= lastStart && lastStart <= until,
  );

  const faults = await minimizeFaults(
    original,
    plan.scenario.heartbeat.interval,
    async (proposed, current) => {
      if (await fails(proposed)) return proposed;
      // A change to an earlier fault moves the reconnect that the last fault struck, so that fault must
      // follow.
      if (!struck || !keepsLastFault(proposed, current)) return undefined;
      const earlier = proposed.slice(0, -1);
      const last = proposed.at(-1)!;
      const distanceTo = (time: Ms): Ms => Math.abs(time - last.at);
      const [nearest] = (await listStarts(earlier)).sort((a, b) => distanceTo(a.from) - distanceTo(b.from));
      if (!nearest) return undefined;
      const share = (lastStart - struck.from) / (struck.until - struck.from);
      const at = roundToMicroseconds(nearest.from + share * (nearest.until - nearest.from));
      const followed = [...earlier, { ...last, at }];
      return (await fails(followed)) ? followed : undefined;
    },
  );
  return { plan: planWith(faults), isPartial };
}

/** Returns what happened in a replay, if it failed in the same way as `expected`. */
export function findSameViolation(
  outcome: ReplayOutcome,
  expected: ChaosViolation,
  findViolations: ViolationFinder,
): string | undefined {
  const found =
    'error' in outcome ? [{ rule: 'error', why: outcome.error } as const] : findViolations(outcome.trial);
  return found.find((violation) => getViolationKind(violation) === getViolationKind(expected))?.why;
}

/** Whether a proposal changes the faults before the last one, and at most the start of the last one. */
function keepsLastFault(proposed: readonly ChaosFault[], current: readonly ChaosFault[]): boolean {
  return (
    proposed.length > 1 &&
    isDeepStrictEqual({ ...proposed.at(-1), at: 0 }, { ...current.at(-1), at: 0 }) &&
    !isDeepStrictEqual(proposed.slice(0, -1), current.slice(0, -1))
  );
}

function countAllowedReplays({ nodes, end, scenario }: TrialPlan): number {
  const nodeIntervals = (nodes.length * end) / scenario.heartbeat.interval;
  return Math.min(
    MAX_REPLAYS,
    Math.max(MIN_REPLAYS, Math.floor(MAX_REPLAYED_NODE_INTERVALS / nodeIntervals)),
  );
}

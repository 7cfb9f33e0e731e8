/** Plans the fit of scenarios that share their settings: its trials, and a search for each detector and budget. */
import type { NotFittedReason } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { formatRateExact, type Rate } from '../../base/util/rate.ts';
import { formatList, pluralize } from '../../base/util/text.ts';
import { resolvePlannedBudget } from '../../judge/scoring/totals/budget.ts';
import { isBuiltInScenarioFile } from '../scenario/find.ts';
import { findReasonNotToFit } from './candidates.ts';
import { countTuningTrials, withBudget } from './exposure.ts';
import { DetectorFitProgress } from './progress.ts';
import { countPlannedHeartbeats } from './record.ts';
import { describeSlowFit, measureHeartbeatTime } from './slow-detectors.ts';
import { planTuning, type TuningPlan } from './tuning-plan.ts';

export interface PlannedGroup {
  readonly members: readonly PlannedScenario[];
  readonly plan: TuningPlan;
  /** The strictest comes first. */
  readonly budgets: readonly PlannedBudget[];
  /** What to say before the fit. */
  readonly notices: readonly string[];
}

export interface PlannedBudget {
  /** The false positives per link-hour. */
  readonly perHour: number;
  /** The budget as the user wrote it. Absent if it is the only one. */
  readonly written: Rate | undefined;
  /** The share of the recorded trials that this budget needs. */
  readonly trialShare: number;
  readonly searches: readonly PlannedSearch[];
}

export interface PlannedSearch {
  readonly candidate: Candidate;
  readonly reasonNotToFit: NotFittedReason | undefined;
  readonly progress: DetectorFitProgress;
}

/** @param readClock a clock for the progress, if it is shown */
export async function planGroup(
  members: readonly PlannedScenario[],
  groupCount: number,
  readClock: (() => Ms) | undefined,
): Promise<PlannedGroup> {
  const { scenario, fitting, clusterLinks = 1, candidates: own } = members[0]!;
  const { interval } = scenario.heartbeat;
  const detectors = [];
  for (const candidate of [...own, ...fitting!.references]) {
    const reasonNotToFit = own.includes(candidate)
      ? await findReasonNotToFit(candidate, interval)
      : ('reference' as const);
    const heartbeatTime =
      readClock && !reasonNotToFit && !candidate.pattern
        ? await measureHeartbeatTime(candidate, interval, readClock)
        : 0;
    detectors.push({ candidate, reasonNotToFit, heartbeatTime });
  }
  const plan = await planTuning(members, groupCount);
  const heartbeats = countPlannedHeartbeats(plan.tuning);
  const budgets: PlannedBudget[] = [];
  for (const written of fitting!.budgets ?? [undefined]) {
    const perHour = written ? written.perHour / clusterLinks : resolvePlannedBudget(members);
    const trialShare = budgets.length === 0 ? 1 : computeTrialShare(plan, perHour, groupCount);
    const searches = detectors.map(({ candidate, reasonNotToFit, heartbeatTime }) => {
      const searched = reasonNotToFit ? 0 : trialShare * heartbeats;
      const progress = new DetectorFitProgress(candidate, searched, heartbeatTime, readClock ?? (() => 0));
      return { candidate, reasonNotToFit, progress };
    });
    budgets.push({ perHour, written, trialShare, searches });
  }
  const notices = detectors.flatMap(
    ({ candidate, heartbeatTime }) => describeSlowFit(candidate.label, heartbeats * heartbeatTime) ?? [],
  );
  return { members, plan, budgets, notices: [...describeLengthenedWarmups(members), ...notices] };
}

/** The report says so too, but the author of a scenario should not have to look there. */
function describeLengthenedWarmups(members: readonly PlannedScenario[]): string[] {
  return members
    .filter(({ scenario }) => scenario.writtenWarmup !== undefined && !isBuiltInScenarioFile(scenario.file))
    .map(
      ({ title, scenario }) =>
        `${title}: warm-up lengthened to ${formatDuration(scenario.warmup)}, so that the detectors settle`,
    );
}

/** A looser budget is tuned on as many trials as it would get alone. A recording cannot be shortened. */
function computeTrialShare({ costs, tuning }: TuningPlan, budget: number, groupCount: number): number {
  if (tuning.some(({ scenario }) => scenario.recording)) return 1;
  return Math.min(1, countTuningTrials(withBudget(costs, budget), groupCount)[0]! / tuning[0]!.trials.length);
}

export function describePlannedFit(groups: readonly PlannedGroup[]): string {
  const labels = new Set(groups.flatMap(({ members }) => members[0]!.candidates.map(({ label }) => label)));
  const tuning = groups.flatMap(({ plan }) => plan.tuning);
  const trialCount = sumBy(tuning, ({ trials }) => trials.length);
  const intervals = new Set(tuning.map(({ scenario }) => formatDuration(scenario.heartbeat.interval)));
  const budgets = new Set(groups.flatMap((group) => group.budgets.flatMap(formatPlannedBudget)));
  const toBudgets = budgets.size > 0 ? ` to ${formatList([...budgets])}` : '';
  return `fitting ${pluralize(labels.size, 'detector')}${toBudgets} on ${pluralize(trialCount, 'simulated trial')}, heartbeat every ${formatList([...intervals])}`;
}

/** Returns the name of a budget, as a list that is empty if the fit has no other. */
export function formatPlannedBudget({ written }: PlannedBudget): string[] {
  return written ? [formatRateExact(written)] : [];
}

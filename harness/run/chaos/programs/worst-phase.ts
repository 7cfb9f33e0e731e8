/**
 * Tries the expectations that have a deadline at the worst phase of the heartbeat: the fault begins just after a
 * sign of life. A head start of the programs moves that sign, so the scenario keeps its times.
 */
import {
  getCrashedNode,
  getPartitionedLinks,
  getSendingNode,
  getStalledNode,
  silencesOpenConnections,
  targetsLinks,
} from '../../../base/effects.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../base/model/fault.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { isInVirtualTime } from '../../../base/subject.ts';
import { sumSuspicionCounts } from '../../../judge/scoring/totals/estimates.ts';
import { TrialScorer } from '../../../judge/scoring/trial.ts';
import type { LinkDetection, RecordedTrial } from '../../../trace/trace.ts';
import type { FailingVariantSearch, TrialSimulator } from '../../cluster/trials.ts';
import { keepSlowestDetections, searchSlowestPhase } from './slowest-phase.ts';

/** The time from a sign of life to the fault. Messages that are closer than twice this are one sign. */
const AFTER_SIGN_MS: Ms = 1;
/** All signs of one heartbeat lie within this share of an interval. A judgement call. */
const INTERVAL_SHARE = 0.999;

interface JudgedTrial {
  readonly plan: TrialPlan;
  readonly violated: readonly Expectation[];
  readonly falsePositives: number;
}

/** Returns undefined if the scenario has no expectation with `within`. */
export async function createWorstPhaseSearch({
  scenario,
  candidates,
  checks: { expectations },
}: PlannedScenario): Promise<FailingVariantSearch | undefined> {
  const phasesWithDeadline = scenario.phases
    .filter(({ expect }) => expect.some(({ suspected, trusted }) => (suspected ?? trusted)!.within))
    .map(({ name }) => name);
  // The recovery limit of a built-in scenario bounds a backoff, and would make each try take minutes.
  const deadlines: Expectation[] = expectations
    .filter(({ rule, phase }) => !rule && phasesWithDeadline.includes(phase))
    .filter(({ opinion }) => opinion === 'suspect' || scenario.recoveryLimit === undefined);
  if (deadlines.length === 0) return undefined;

  const scorer = await TrialScorer.create({ candidates, expectations, phases: [], falseAlarmsPerTest: 0 });
  const judge = (trial: RecordedTrial): JudgedTrial => {
    const { expected, whole } = scorer.score(trial).candidates.find((score) => score !== undefined)!;
    return {
      plan: trial.plan,
      violated: expectations.filter((_, i) => expected[i]?.kind === 'violated'),
      falsePositives: sumSuspicionCounts(whole.falsePositives),
    };
  };

  return async (trial, simulator) => {
    const { plan } = trial;
    if (plan.repetition !== 0 || !isInVirtualTime(plan.pattern) || trial.end.early)
      return { variant: undefined };
    const { label } = plan.pattern!;
    const own = deadlines.filter(({ configuration = label }) => configuration === label);
    const simulate = (variant: TrialPlan): Promise<RecordedTrial | undefined> =>
      simulator.simulateTrial(variant).catch(() => undefined);
    let worst = judge(trial);
    let failed: TrialPlan | undefined;
    let worstDetections: LinkDetection[] | undefined;
    for (const [faultAt, ofFault] of Map.groupBy(own, (deadline) => findFaultTime(deadline, plan))) {
      if (faultAt === undefined || hasReconnectedBefore(faultAt, trial)) continue;
      const until = Math.max(...ofFault.map((deadline) => deadline.until));
      const headStarts = await listHeadStarts(plan, faultAt, simulator);
      const slowest = await searchSlowestPhase(headStarts, async (headStart) => {
        const shifted = { ...plan, headStart };
        const tried = await simulate({ ...shifted, end: until });
        if (!tried) {
          failed ??= shifted;
          return [];
        }
        // Only a try that misses a further deadline needs the rest of the scenario.
        const missesMore = judge(tried).violated.some(
          (check) => ofFault.includes(check) && !worst.violated.includes(check),
        );
        const whole = missesMore ? await simulate(shifted) : undefined;
        const judged = whole && judge(whole);
        if (judged && isWorse(judged, worst)) worst = judged;
        if (missesMore && !whole) failed ??= shifted;
        return measureDetections(tried, faultAt, until);
      });
      if (slowest.length > 0 && ofFault.some(({ opinion }) => opinion === 'suspect'))
        worstDetections ??= keepSlowestDetections([...slowest, ...measureDetections(trial, faultAt, until)]);
    }
    // An error recurs when the caller records the trial, and is reported there.
    if (failed && worst.plan === plan) return { variant: failed };
    return {
      variant: worst.plan === plan ? undefined : worst.plan,
      worstDetections: worstDetections?.filter(({ time }) => Number.isFinite(time)),
    };
  };
}

/** A new connection starts a new heartbeat, which no head start can aim. */
function hasReconnectedBefore(time: Ms, { plan, observations }: RecordedTrial): boolean {
  return (
    plan.pattern?.kind === 'connection' &&
    observations.some(({ opinions: [changes = []] }) =>
      changes.some(({ state, at }) => state !== 'trust' && at < time),
    )
  );
}

/** Whether a trial misses a further deadline, and can replace the other without hiding a failure. */
function isWorse(tried: JudgedTrial, other: JudgedTrial): boolean {
  const missed = tried.violated.filter((check) => !check.rule && !other.violated.includes(check));
  const hidden = other.violated.filter((check) => !tried.violated.includes(check));
  if (missed.length === 0 || hidden.some(({ level }) => level === 'fail')) return false;
  return missed.some(({ level }) => level === 'fail') || tried.falsePositives >= other.falsePositives;
}

/** Returns the start of the first silence in the phase of a deadline, or else of the last one before it. */
function findFaultTime(deadline: Expectation, { phases, faultEvents }: TrialPlan): Ms | undefined {
  const phaseStart = phases.find(({ name }) => name === deadline.phase)!.from;
  const starts = faultEvents
    .filter(({ effect, from }) => from < deadline.from && canSilencePeer(effect))
    .map(({ from }) => from);
  return starts.find((from) => from >= phaseStart) ?? starts.at(-1);
}

function canSilencePeer(effect: FaultEffect): boolean {
  return (
    (getCrashedNode(effect) ?? getStalledNode(effect)) !== undefined ||
    getPartitionedLinks(effect).length > 0 ||
    silencesOpenConnections(effect) ||
    (targetsLinks(effect) && effect.impairment.loss === 1)
  );
}

/**
 * Lists the head starts that move each of the next signs of life to just before the fault. The scenario's own
 * traffic is left out, because no head start moves it.
 */
async function listHeadStarts(plan: TrialPlan, faultAt: Ms, simulator: TrialSimulator): Promise<Ms[]> {
  const { interval } = plan.scenario.heartbeat;
  const faultEvents = plan.faultEvents.filter(
    ({ from, effect }) =>
      from <= faultAt && !(from === faultAt && canSilencePeer(effect)) && !getSendingNode(effect),
  );
  const calm = { ...plan, faultEvents, end: faultAt + 2 * interval };
  const logged = await simulator.simulateWithMessages(calm).catch(() => undefined);
  const times = (logged?.log.events ?? [])
    .filter(({ kind, at }) => (kind === 'sent' || kind === 'delivered') && at >= faultAt)
    .map(({ at }) => at);
  const signs = times.filter((at, i) => (times[i + 1] ?? Infinity) - at > 2 * AFTER_SIGN_MS);
  return signs
    .filter((at) => at < signs[0]! + INTERVAL_SHARE * interval)
    .map((at) => Math.round(1000 * (at + AFTER_SIGN_MS - faultAt)) / 1000);
}

/** The time is infinite for a watcher that began no suspicion. */
function measureDetections({ observations }: RecordedTrial, faultAt: Ms, until: Ms): LinkDetection[] {
  return observations
    .filter((observation) => observation.from <= faultAt && faultAt < observation.until)
    .map(({ link, opinions: [changes = []] }) => {
      const suspicion = changes.find(({ state, at }) => state !== 'trust' && at >= faultAt && at < until);
      return { watcher: link.to, peer: link.from, time: (suspicion?.at ?? Infinity) - faultAt };
    });
}

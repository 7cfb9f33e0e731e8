/**
 * Finds trials that are too short to measure a false-positive rate under random loss. A false positive takes a
 * whole timeout of losses, so none can occur in the first timeout after the loss begins. More trials repeat that
 * bias instead of removing it.
 */

import type { DetectorDefinition } from '../../../base/detector.ts';
import { hasPartialLoss, targetsLinks } from '../../../base/effects.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultSpec } from '../../../base/model/scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { countsAsDetection, measureCalmTimeout } from '../../../candidates/traits/timeout.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import { intersectSpans, mergeSpans, totalSpanDuration } from '../../../trace/timeline.ts';
import { findPlannedObservation } from '../checks/planned-sample.ts';
import { isFalsePositiveCheck } from './budget.ts';

export const SHORT_TRIAL_WARNING = 'short-trial';

/** A rate from this many timeouts is at most a fifth too low. A judgement call. */
const MIN_OBSERVED_TIMEOUTS = 5;
/** Loss that covers less of the observation is an episode, whose rate is measured as written. A judgement call. */
const MIN_LOSSY_SHARE = 0.9;

/** Returns a warning if the trials are too short for this detector's timeout. */
export function warnOfShortTrials(
  plan: TrialPlan,
  candidate: Candidate,
  definition: DetectorDefinition,
): ResultWarning | undefined {
  if (candidate.pattern?.counts) return undefined;
  const loss = findLateLoss(plan);
  if (!loss) return undefined;
  const { params, label, interval = plan.scenario.heartbeat.interval } = candidate;
  const timeout = measureCalmTimeout(definition, params, interval);
  const needed = MIN_OBSERVED_TIMEOUTS * timeout;
  // A timeout beyond the ceiling is ruled out anyway, and no trial could be long enough for it.
  if (!countsAsDetection(timeout, candidate, interval) || loss.lead >= timeout || loss.observed >= needed)
    return undefined;
  return {
    id: SHORT_TRIAL_WARNING,
    candidate: label,
    message: `the trials prove no false-positive rate for ${label}: the loss starts after the warm-up and lasts ${formatDurationSpaced(loss.observed)}, which is under ${MIN_OBSERVED_TIMEOUTS} timeouts of ${formatDurationSpaced(timeout)}`,
    advice: `lengthen the time with loss (\`duration\`, or the phase’s \`for\`) beyond ${formatDurationSpaced(needed)}, or move the loss to \`background\``,
  };
}

/** Random loss that starts after the warm-up, and fills the observation. */
interface LateLoss {
  /** How long the loss has lasted when the observation begins. */
  readonly lead: Ms;
  readonly observed: Ms;
}

const findLateLoss = memoizeWeak((plan: TrialPlan): LateLoss | undefined => {
  const { warmup, heartbeat, chaos } = plan.scenario;
  const lossy = mergeSpans(listRandomLossSpans(plan).filter(({ from }) => from >= warmup));
  if (chaos || lossy.length === 0) return undefined;
  const observation = findPlannedObservation(plan);
  const observed = totalSpanDuration(intersectSpans(observation, lossy));
  // A crash that ends the observation comes up to one interval late.
  const whole = totalSpanDuration(observation) - heartbeat.interval;
  if (observed === 0 || observed < MIN_LOSSY_SHARE * whole) return undefined;
  const start = observation[0]!.from;
  return { lead: start - lossy.find(({ until }) => until > start)!.from, observed };
});

function listRandomLossSpans({ scenario, phases, faultEvents, end }: TrialPlan): TimeSpan[] {
  // A stream retransmits what a partial loss hits, which is only a delay.
  const isStream = scenario.heartbeat.transport === 'stream';
  const partial = faultEvents.filter(
    ({ fault, effect }) =>
      !isStream && fault !== 'burst-loss' && targetsLinks(effect) && hasPartialLoss(effect.impairment),
  );
  // The events of `burst-loss` are single bursts, so only the scenario says how long the fault lasts.
  const listBursty = (specs: readonly FaultSpec[], { from, until }: TimeSpan): TimeSpan[] =>
    specs
      .filter(({ fault, lossBad }) => fault === 'burst-loss' && (!isStream || lossBad === 1))
      .map(({ at, for: length }) => ({
        from: from + at,
        until: typeof length === 'number' ? from + at + length : until,
      }));
  return [
    ...partial,
    ...listBursty(scenario.background, { from: 0, until: end }),
    ...phases.flatMap((phase, i) => listBursty(scenario.phases[i]?.faults ?? [], phase)),
  ];
}

/** Makes the thresholds on rates inconclusive for the rows of `warnings`. A failure stands. */
export function limitChecksToTrialLength(
  checks: readonly CheckResult[],
  warnings: readonly ResultWarning[],
): CheckResult[] {
  return checks.map((check): CheckResult => {
    const warning = warnings.find(({ candidate }) => candidate === check.row);
    const isRate = isFalsePositiveCheck(check) && check.measured?.unit !== 'count';
    if (!warning || !isRate || check.verdict === 'fail' || check.verdict === 'invalid') return check;
    const { moreObservedTime: _, ...undecided } = check;
    return { ...undecided, verdict: 'inconclusive', why: `${warning.message}; ${warning.advice}` };
  });
}

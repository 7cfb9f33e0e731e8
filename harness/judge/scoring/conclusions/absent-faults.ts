/** Warns of recurring faults that, by chance, occurred in no trial. Such a run has no winner and no pass. */

import { getCrashedNode } from '../../../base/effects.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { FaultSpec } from '../../../base/model/scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ResultWarning, ScenarioResult } from '../../../base/result.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { roundUpDuration } from '../../../base/util/units.ts';
import { faults } from '../../../catalogue/faults/index.ts';
import { CRASH_FAULTS, findMeanPeriod } from '../trial/random-faults.ts';

const ABSENT_FAULT_WARNING = 'absent-fault';

/** A run of this many mean periods misses a fault once in 22,000 times. */
const ADVISED_PERIODS = 10;

export function warnOfAbsentFaults({
  cluster,
  repeats,
  scenario,
  trials,
  planOf,
}: PlannedScenario): ResultWarning[] {
  if (cluster === 'real' || repeats !== undefined || scenario.chaos) return [];
  const listed = [
    ...scenario.background.map((spec) => ({ spec, phase: undefined })),
    ...scenario.phases.flatMap(({ name, score, faults: specs }) =>
      score ? specs.map((spec) => ({ spec, phase: name })) : [],
    ),
  ];
  return listed.flatMap(({ spec, phase }): ResultWarning[] => {
    const period = findMeanPeriod(spec);
    if (period === undefined || CRASH_FAULTS.includes(spec.fault)) return [];
    const hasNamesake = listed.some((other) => other.spec !== spec && other.spec.fault === spec.fault);
    if (trials.some((index) => hasOccurred(spec, listEventsIn(planOf(index), phase, spec), hasNamesake)))
      return [];
    return [
      {
        id: ABSENT_FAULT_WARNING,
        message: `the fault ${spec.fault}, which comes every ${formatDuration(period)} on average, never occurred`,
        advice: `make it more frequent, or run longer, as with --simulate ${formatDuration(roundUpDuration(ADVISED_PERIODS * period))}`,
      },
    ];
  });
}

export function hasAbsentFault(scenarios: readonly ScenarioResult[]): boolean {
  return scenarios.some(({ warnings }) => warnings.some(({ id }) => id === ABSENT_FAULT_WARNING));
}

/** Makes passes inconclusive if `warnOfAbsentFaults` gave a warning. A failure stands. */
export function limitChecksToOccurredFaults(
  checks: readonly CheckResult[],
  [warning]: readonly ResultWarning[],
): CheckResult[] {
  return checks.map((check): CheckResult => {
    if (!warning || check.verdict !== 'pass') return check;
    return { ...check, verdict: 'inconclusive', why: `${warning.message}; ${warning.advice}` };
  });
}

/**
 * Returns the fault events of a phase that reach past the warm-up, apart from those that fill the phase. For
 * a staggered fault, they must also begin after the warm-up, and while a sender is still up.
 * @param phase undefined for the background faults
 */
function listEventsIn(plan: TrialPlan, phase: string | undefined, { staggered }: FaultSpec): FaultEvent[] {
  const { faultEvents, phases, end } = plan;
  const span = phases.find(({ name }) => name === phase) ?? { from: 0, until: end };
  const start = Math.max(span.from, phases[0]!.from);
  const lastUptime = staggered === true ? findLastSenderUptime(plan) : end;
  return faultEvents.filter(({ from, until }) => {
    const fillsSpan = from <= span.from && until >= span.until;
    const isAfterStart = staggered === true ? from >= start : until > start;
    return from < Math.min(span.until, lastUptime) && isAfterStart && !fillsSpan;
  });
}

/** Returns when the last sender crashes for good, or the end of the trial if one stays up. */
function findLastSenderUptime({ faultEvents, links, end }: TrialPlan): Ms {
  const finalCrashes = new Map(
    faultEvents.filter(({ until }) => until >= end).map(({ effect, from }) => [getCrashedNode(effect), from]),
  );
  return links.length === 0 ? end : findMax(links.map(({ from }) => finalCrashes.get(from) ?? end));
}

/** The faults whose one event lasts exactly as long as an occurrence. */
const SINGLE_EVENT_FAULTS: readonly string[] = ['pause', 'stall', 'partition', 'loss', 'latency'];

/** An event does not name its entry in the scenario. Where several entries could be its source, all count. */
function hasOccurred(
  { fault, for: length }: FaultSpec,
  events: readonly FaultEvent[],
  hasNamesake: boolean,
): boolean {
  // The events of a user's fault can have any name.
  if (!Object.hasOwn(faults, fault)) return events.length > 0;
  const named = events.filter((event) => event.fault === fault);
  if (!hasNamesake || typeof length !== 'number' || !SINGLE_EVENT_FAULTS.includes(fault))
    return named.length > 0;
  return named.some(({ from, until }) => Math.abs(until - from - length) < 1);
}

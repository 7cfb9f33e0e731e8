/** Gives an observer crashes that last until it detects them, because it has no deadlines to read. */

import type { Candidate } from '../../base/model/candidate.ts';
import type { FaultSpec, ScenarioBody } from '../../base/model/scenario.ts';
import type { ObserverTraits } from '../../base/observer.ts';
import { crashesAmidSteadyFaults } from '../../judge/scoring/assumed-crashes/scenarios.ts';
import { CRASH_FAULTS } from '../../judge/scoring/trial/random-faults.ts';
import type { FaultDefinitionsByName } from './fault-events.ts';
import { lengthenCrashes } from './lengthen-crashes.ts';
import { listScenarioFaults } from './plan.ts';

/**
 * Each sender crashes once in this many intervals, for one of these lengths. With the rewarm period, the shortest
 * takes a fifth of the observed time. The times do not follow the timeout, so that `compare` can pair the crashes
 * across an edit.
 */
const CRASH_PERIOD_INTERVALS = 200;
const CRASH_LENGTHS_INTERVALS = [20, 40, 100];
/** A timeout that is too long for all those lengths multiplies them and the period by this factor. */
const SCALE_STEP = 4;
/** A crash lasts at least this many rehearsed timeouts, because faults and other crashes may slow its detection. */
const MIN_CRASH_TIMEOUTS = 3;

/**
 * Adds crashes of single senders to the first phase, before any crash of the script.
 * @param isPauseLimited whether a threshold needs the tolerated pause, which only crashes show
 */
export function addSampledCrashes(
  body: ScenarioBody,
  candidate: Candidate | undefined,
  isPauseLimited: boolean,
): ScenarioBody {
  const timeout = findRehearsedTimeout(candidate);
  if (!timeout || body.topology.shape !== 'star') return body;
  const [first, ...others] = body.phases;
  const isCrash = ({ fault }: FaultSpec): boolean => CRASH_FAULTS.includes(fault);
  const isEligible = first?.score && first.expect.length === 0 && !body.background.some(isCrash);
  if (!isEligible || !(isPauseLimited || (body.assumeCrashes ?? crashesAmidSteadyFaults(body)))) return body;
  const needed = MIN_CRASH_TIMEOUTS * timeout.longest;
  let unit = body.heartbeat.interval;
  while (unit * CRASH_LENGTHS_INTERVALS.at(-1)! < needed) unit *= SCALE_STEP;
  const every = unit * CRASH_PERIOD_INTERVALS;
  const room = Math.min(first.for, ...first.faults.filter(isCrash).map(({ at }) => at));
  // Staggering delays a sender's crashes by up to one period.
  const times = Math.floor(room / every) - 1;
  if (times < 1) return body;
  const length = unit * CRASH_LENGTHS_INTERVALS.find((intervals) => unit * intervals >= needed)!;
  const crashes: FaultSpec = {
    fault: 'crash',
    node: 'senders',
    at: 0,
    every,
    for: length,
    times,
    staggered: true,
  };
  return { ...body, phases: [{ ...first, faults: [...first.faults, crashes] }, ...others] };
}

/** A crash must outlast the rehearsed timeout by this factor. */
const MIN_SCRIPTED_CRASH_TIMEOUTS = 1.5;

/** Lengthens the scripted crashes that would end before their detection. Few lengths occur, so that edits stay paired. */
export function lengthenCrashesForObserver(
  body: ScenarioBody,
  candidate: Candidate | undefined,
  customFaults: FaultDefinitionsByName,
): ScenarioBody {
  const timeout = findRehearsedTimeout(candidate);
  // A scenario that needs a detector is timed for it already.
  if (!timeout || body.stretch === false || body.needs?.includes('detector')) return body;
  const { interval } = body.heartbeat;
  const faults = listScenarioFaults(body, customFaults);
  const needed = MIN_SCRIPTED_CRASH_TIMEOUTS * timeout.longest;
  if (!lengthenCrashes(body, faults, needed, interval)) return body;
  const length = interval * SCALE_STEP ** Math.ceil(Math.log(needed / interval) / Math.log(SCALE_STEP));
  return lengthenCrashes(body, faults, length, interval)!;
}

/** Returns null for a subject that needs no longer crashes, or never detects one. */
function findRehearsedTimeout(candidate: Candidate | undefined): ObserverTraits['timeout'] {
  const pattern = candidate?.pattern;
  return pattern?.kind === 'observer' && !pattern.isReplayable ? pattern.traits.timeout : null;
}

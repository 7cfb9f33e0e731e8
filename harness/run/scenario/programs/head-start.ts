/**
 * Spreads the trials of programs over the phases of their heartbeat. Detectors and protocols need none of this,
 * because each trial draws the time of their first heartbeat.
 */

import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { isRealSystem } from '../../../base/subject.ts';
import { isSteadyBackground, listScheduleLevels, type ScheduledFault } from '../fault-events.ts';

/** The multiples of this number cover [0, 1) evenly, however many of them a run takes. */
const GOLDEN_FRACTION = (Math.sqrt(5) - 1) / 2;

/** Returns undefined if the trial's programs get no head start. */
type HeadStartPlanner = (pattern: PatternConfiguration, repetition: number) => Ms | undefined;

/** A head start depends only on the seed and the number of its trial, so a shorter run repeats it. */
export function createHeadStartPlanner(
  scenario: Scenario,
  faults: readonly ScheduledFault[],
  random: Rng,
): HeadStartPlanner {
  // A search draws or aims the times of its faults.
  const isNeeded = !scenario.chaos && faults.length > 0 && !areSpread(faults);
  const rotation = random.float();
  return (pattern, repetition) => {
    if (!isNeeded || repetition === 0 || !isRealSystem(pattern)) return undefined;
    const fraction = (rotation + repetition * GOLDEN_FRACTION) % 1;
    return Math.round(1000 * fraction * pattern.heartbeat.interval) / 1000;
  };
}

/** Whether the seed already decides at which phase each fault begins. */
function areSpread(faults: readonly ScheduledFault[]): boolean {
  const timed = faults.filter((fault) => !isSteadyBackground(fault));
  const isSpread = (fault: ScheduledFault): boolean =>
    fault.margins.shift > 0 || listScheduleLevels(fault).some(({ spec }) => typeof spec.every === 'object');
  return timed.length > 0 && timed.every(isSpread);
}

/**
 * Caps the automatic length of programs. A plan does not show how busy they are, so one trial of each system
 * counts its events, such as timers and packets. Unlike its CPU time, that count is the same on every machine.
 */
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { VIRTUAL_SYSTEM_CAPABILITIES } from '../../cluster/capabilities.ts';
import { VirtualTrialPool } from './pool.ts';

/** Measured: this many take a small server and client about half a minute on one core. */
const MAX_UNASKED_EVENTS = 5_000_000;
/** Measured: starting a program takes about as long as so many events. */
const EVENTS_PER_NODE_START = 1000;

/**
 * Returns how many trials each system may get.
 * @param turns the number of systems, which take turns in the trials
 */
export async function countAffordableTrials({ planOf }: PlannedScenario, turns: number): Promise<number> {
  const pool = await VirtualTrialPool.open({ jobs: 1 });
  try {
    let events = 0;
    for (let turn = 0; turn < turns; turn++) {
      const plan = planOf(turn);
      const counted = await pool.countEvents(plan);
      // The run itself reports why the trial did not complete.
      if (counted === undefined) return 1;
      events += counted + EVENTS_PER_NODE_START * plan.nodes.length;
    }
    const withinMaxDuration = VIRTUAL_SYSTEM_CAPABILITIES.maxDuration / (turns * planOf(0).end);
    return Math.floor(Math.min(MAX_UNASKED_EVENTS / events, withinMaxDuration));
  } finally {
    await pool.close();
  }
}

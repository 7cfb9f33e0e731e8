/** How far each kind of cluster may deviate from an ideal link. */
import type { Ms } from '../../base/model/cluster.ts';
import { createUniformLaw, type DelayLaw, parseDelayLaw } from './delay-laws.ts';
import type { TrialEvidence } from './evidence.ts';
import type { WrittenScenario } from './written-scenario.ts';

export interface LinkTolerances {
  /** The delay of a link without faults. */
  readonly baseDelay: DelayLaw;
  /** The error of a recorded time. This is the only tolerance of a lower bound. */
  readonly rounding: Ms;
  /**
   * How late a message may reach a stage of the link. A message that is sent just before a change can
   * therefore meet the conditions after it.
   */
  readonly stageLateness: Ms;
  /** How late a message may arrive, or be sent. */
  readonly lateness: Ms;
}

/** A simulation rounds each event to a microsecond, which adds up in a bandwidth queue. */
const SIMULATED_ROUNDING_MS: Ms = 0.05;
/** The timers of Node.js count whole milliseconds, and so does Toxiproxy. */
const LIVE_ROUNDING_MS: Ms = 2;
/** Judgement calls, for a host with several times more runnable processes than cores. */
const LIVE_STAGE_LATENESS_MS: Ms = 250;
const LIVE_LATENESS_MS: Ms = 1000;
/** From docs/reference/virtual-time.md. */
const VIRTUAL_PACKET_DELAY = createUniformLaw(0.9, 1.1);

export function selectLinkTolerances(scenario: WrittenScenario, evidence: TrialEvidence): LinkTolerances {
  if (evidence.isLive) {
    return {
      baseDelay: parseDelayLaw('0ms'),
      rounding: LIVE_ROUNDING_MS + evidence.clockError,
      stageLateness: LIVE_STAGE_LATENESS_MS + evidence.longestLag,
      lateness: LIVE_LATENESS_MS + evidence.longestLag,
    };
  }
  return {
    baseDelay: evidence.sender === 'program' ? VIRTUAL_PACKET_DELAY : scenario.simulatedDelay,
    rounding: SIMULATED_ROUNDING_MS,
    stageLateness: 0,
    lateness: 0,
  };
}

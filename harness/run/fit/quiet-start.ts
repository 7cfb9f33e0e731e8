/** Lets the faults of a trial begin after a quiet period, in which detectors have learned a calm network. */

import { changesClock, slowsNode, targetsHost, targetsLinks } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { FaultEvent } from '../../base/model/fault.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { getRewarmDuration } from '../../judge/scoring/trial/truth.ts';
import { reduceJitter } from '../scenario/less-jitter.ts';

/**
 * The quiet period replaces the warm-up and the unscored phases at the start, which would let detectors learn
 * the faults unobserved. Everything from the first scored phase on follows at its full length, with less
 * jitter.
 * @param heartbeats the least length of the quiet period, in heartbeat intervals
 */
export function withQuietStart(plan: TrialPlan, heartbeats: number): TrialPlan {
  const { scenario, phases, faultEvents, end } = plan;
  const { interval } = scenario.heartbeat;
  const firstScored = phases.findIndex(({ score }) => score);
  const first = phases[firstScored]!;
  // A whole number of intervals keeps each fault at its place between two heartbeats.
  const shift = interval * Math.max(0, Math.ceil(heartbeats - first.from / interval));
  const onset = first.from + shift;
  const events = faultEvents
    .filter(({ until }) => until > first.from)
    .flatMap((event) => {
      const shifted = {
        ...event,
        effect: reduceJitter(event.effect),
        from: Math.max(onset, event.from + shift),
        until: event.until + shift,
      };
      const isStanding = event.from <= first.from && event.until >= first.until;
      return isStanding ? extendIntoQuietPeriod(shifted, onset) : [shifted];
    });
  return {
    ...plan,
    scenario: {
      ...scenario,
      warmup: onset,
      rewarm: getRewarmDuration({ plan }),
      phases: scenario.phases.slice(firstScored),
    },
    phases: phases
      .slice(firstScored)
      .map((phase) => ({ ...phase, from: phase.from + shift, until: phase.until + shift })),
    faultEvents: events.sort((a, b) => a.from - b.from),
    end: end + shift,
  };
}

/**
 * Extends a fault back over the quiet period, as far as it affects every heartbeat. That covers latency with
 * its jitter and distribution, bandwidth limits, slow nodes, host load and clock faults.
 */
function extendIntoQuietPeriod(event: FaultEvent, onset: Ms): FaultEvent[] {
  const { effect } = event;
  if (slowsNode(effect) || targetsHost(effect) || changesClock(effect)) return [{ ...event, from: 0 }];
  if (!targetsLinks(effect)) return [event];
  const { delay = 0, jitter = 0, rate, draws = [] } = effect.impairment;
  const laws = draws.filter(({ share }) => share === 1);
  if (delay === 0 && rate === undefined && laws.length === 0) return [event];
  const impairment = { delay, jitter, draws: laws, ...(rate !== undefined && { rate }) };
  return [{ ...event, from: 0, until: onset, effect: { ...effect, impairment } }, event];
}

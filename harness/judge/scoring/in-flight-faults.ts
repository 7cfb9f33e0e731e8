/**
 * Finds the trials whose faults act on messages that are already under way. Before 0.6.0, flatline delivered
 * such faults wrongly, so `compare` must know them.
 */
import { targetsLinks } from '../../base/effects.ts';
import type { FaultEvent } from '../../base/model/fault.ts';
import {
  type FaultInteraction,
  findFaultInteractions,
  groupImpairmentsByLink,
  type PlannedImpairment,
} from '../../catalogue/faults/interactions.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

/** What carried the messages of a trial. */
type Carrier = 'simulator' | 'toxiproxy' | 'relays' | 'packets';

/** The interactions whose results each carrier has kept. Some of Toxiproxy's made the run invalid. */
const UNCHANGED_INTERACTIONS: Readonly<Record<Carrier, readonly FaultInteraction[]>> = {
  simulator: ['delay-with-bandwidth', 'hold-with-refusal', 'wait-with-reset'],
  toxiproxy: ['wait-with-reset'],
  relays: [
    'delay-with-hold',
    'hold-with-drop',
    'hold-with-refusal',
    'wait-with-reset',
    'hold-with-bandwidth',
    'bandwidth-with-drop',
    'bandwidth-changes',
  ],
  packets: ['hold-with-refusal', 'wait-with-reset', 'bandwidth-with-drop'],
};

export function hasInFlightFaults(trial: Pick<RecordedTrial, 'cluster' | 'plan'>): boolean {
  const { faultEvents, scenario } = trial.plan;
  const carrier = getCarrier(trial);
  const retransmits = carrier === 'simulator' && scenario.heartbeat.transport === 'stream';
  const isChanged = (planned: readonly PlannedImpairment[]): boolean =>
    findFaultInteractions(planned).some((found) => !UNCHANGED_INTERACTIONS[carrier].includes(found)) ||
    areDrawsChanged(planned, carrier) ||
    (retransmits && planned.some(({ impairment: { loss = 0 } }) => loss > 0 && loss < 1));
  // Most trials are ruled out without looking at each link.
  if (!isChanged(listImpairments(faultEvents))) return false;
  return [...groupImpairmentsByLink(faultEvents).values()].some(isChanged);
}

/** A random delay is drawn after the gate and the bandwidth queue, and a refusal removes what it delays. */
function areDrawsChanged(planned: readonly PlannedImpairment[], carrier: Carrier): boolean {
  const draws = planned.filter(({ impairment }) => impairment.draws);
  if (draws.length === 0) return false;
  if (carrier === 'packets' && draws.some(({ until }) => Number.isFinite(until))) return true;
  return planned.some(({ impairment: { cut, rate } }) => cut === 'hold' || cut === 'refuse' || rate);
}

function getCarrier({ cluster, plan: { pattern } }: Pick<RecordedTrial, 'cluster' | 'plan'>): Carrier {
  if (cluster !== 'real') return cluster === 'live' ? 'toxiproxy' : 'simulator';
  return pattern?.kind === 'connection' && pattern.mode === 'live' ? 'relays' : 'packets';
}

function listImpairments(faultEvents: readonly FaultEvent[]): PlannedImpairment[] {
  const planned: PlannedImpairment[] = [];
  for (const { from, until, effect } of faultEvents)
    if (targetsLinks(effect)) planned.push({ from, until, impairment: effect.impairment });
  return planned;
}

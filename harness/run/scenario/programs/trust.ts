/** Gives a scenario with `adapt: [settling]` the time to judge `suspicion-ends`. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { faults as builtInFaults } from '../../../catalogue/faults/index.ts';
import { addTcpBackoff } from '../../../judge/scoring/programs/trust/calm.ts';
import { listTrustSettings } from '../../../judge/scoring/programs/trust/settings.ts';
import type { AdaptedScenario } from '../adapt.ts';
import { expandScenarioFaults, type FaultDefinitionsByName } from '../fault-events.ts';
import { computePossibleFaultPeriods } from '../fault-times.ts';
import { planPhases } from '../plan.ts';

/** The time for a fault to end late, and for a node to get ready. A judgement call. */
const SETTLING_MARGIN_MS: Ms = 5000;

/**
 * Appends a phase in which a cluster must have settled. The phase is not scored, and is no part of the
 * scenario's identity, so the figures stay comparable with a baseline.
 */
export function addSettlingPhase(
  adapted: AdaptedScenario,
  systems: ResolvedRealSystems | undefined,
  ownFaults: FaultDefinitionsByName,
): AdaptedScenario {
  const { scenario, atOwnInterval } = adapted;
  if (!scenario.adapt?.includes('settling')) return adapted;
  const clusters = listTrustSettings(scenario, systems).filter(({ settings }) => !settings.lacksTrustPattern);
  if (clusters.length === 0) return adapted;
  const allowance = Math.max(...clusters.map(({ settings }) => settings.allowance));
  const margin = SETTLING_MARGIN_MS + scenario.heartbeat.interval;
  const missing = Math.ceil(allowance + margin - computeCalmTime(scenario, ownFaults));
  if (missing <= 0) return adapted;
  const settling = { name: 'settling', for: missing, score: false, faults: [], expect: [] };
  const { background, phases } = scenario.timesWithoutLimits ?? atOwnInterval;
  return {
    ...adapted,
    scenario: { ...scenario, phases: [...scenario.phases, settling] },
    atOwnInterval: { ...atOwnInterval, background, phases },
  };
}

/** Returns the time that a trial is sure to have left when its faults, and the backoff after them, are over. */
function computeCalmTime(scenario: Scenario, ownFaults: FaultDefinitionsByName): Ms {
  const phases = planPhases(scenario, []);
  const withoutNetwork = { ...scenario, background: [] };
  const definitions = { ...builtInFaults, ...ownFaults } as FaultDefinitionsByName;
  const { faults } = expandScenarioFaults(withoutNetwork, phases, definitions);
  const ends = faults.flatMap((fault) => {
    const { phase, sample } = fault;
    const { times } = computePossibleFaultPeriods([fault], phase.until - phase.from, 0);
    return times.flatMap((span) => sample.map(({ effect }) => phase.from + addTcpBackoff(span, effect)));
  });
  return phases.at(-1)!.until - Math.max(scenario.warmup, ...ends);
}

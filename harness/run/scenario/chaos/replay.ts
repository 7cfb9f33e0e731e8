/** Turns the faults of a chaos trial into an ordinary scenario. */

import { toExchangeInput } from '../../../base/model/exchange.ts';
import type { ChaosBounds } from '../../../base/model/rules.ts';
import type { ChaosFault, TrialPlan } from '../../../base/model/trial-plan.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import type { FaultInput, ScenarioInput } from '../schema.ts';

/** Returns a drawn fault as an entry of `faults` in a scenario file. */
export function toFaultInput({ fault, at, for: length, ...settings }: ChaosFault): FaultInput {
  return {
    fault,
    ...settings,
    at: formatDurationExact(at),
    ...(length !== undefined && { for: formatDurationExact(length) }),
  } as FaultInput;
}

/**
 * Builds a scenario of one trial that injects fixed faults and checks the chaos rules. With the trial's own
 * faults it repeats that trial, because it keeps the search's name, the seed and the number of the trial, from which
 * all random numbers follow. The scenario names no subject.
 * @param faults the trial's faults, or any others that end as early
 * @param bounds the bounds of the configuration that failed (see `ChaosRule`), if the trial had several
 */
export function buildReplayScenario(
  plan: TrialPlan,
  faults: readonly ChaosFault[] = plan.chaos!.faults,
  bounds: ChaosBounds = plan.chaos!.bounds,
): ScenarioInput {
  const { scenario, seed, trialIndex, repetition = trialIndex } = plan;
  const { name, topology, heartbeat, warmup, simulated } = scenario;
  return {
    seed,
    // A real system brings its own nodes and heartbeats.
    ...(topology.shape !== 'members' && {
      topology,
      heartbeat: {
        interval: formatDurationExact(heartbeat.interval),
        transport: heartbeat.transport,
        bytes: heartbeat.bytes,
        ...toExchangeInput(heartbeat),
      },
    }),
    simulated,
    stretch: false,
    chaos: {
      kinds: [],
      detection: formatDurationExact(bounds.detection),
      recovery: formatDurationExact(bounds.recovery),
      search: name,
      trial: repetition + 1,
    },
    warmup: formatDurationExact(warmup),
    duration: formatDurationExact(plan.end - warmup),
    faults: faults.map(toFaultInput),
  };
}

/** Applies the scenario key `scale`: what is counted in heartbeats grows with the heartbeat interval. */

import type { Ms } from '../../base/model/cluster.ts';
import type { FaultSpec, ScenarioBody } from '../../base/model/scenario.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { HOUR, MINUTE, roundToMicroseconds } from '../../base/util/units.ts';

/**
 * The faults whose effect depends on how many heartbeats they cover, with their parameters that are durations.
 * All others, such as pauses and latency, are physical and keep their length and period.
 */
const SCALED_FAULTS: ReadonlyMap<string, readonly string[]> = new Map([
  ['crash', []],
  ['shutdown', []],
  ['partition', []],
  ['reset', []],
  ['loss', []],
  ['burst-loss', ['good', 'bad']],
  ['flapping', ['down', 'up']],
]);

/** Beyond this interval, the phases stop growing at a length that leaves room for the warm-up in a trial. */
const MAX_FULLY_SCALED_INTERVAL_MS: Ms = MINUTE;
const MAX_SCALED_PHASES_MS: Ms = 6 * HOUR;

/** Returns 1 if the scenario keeps its times at this interval. */
export function findScaleFactor({ scale, heartbeat, phases }: ScenarioBody, interval: Ms): number {
  if (!scale || interval <= Math.max(scale.above, heartbeat.interval)) return 1;
  const unit = scale.from ?? scale.above;
  const affordable = MAX_SCALED_PHASES_MS / sumBy(phases, (phase) => phase.for);
  return Math.min(interval / unit, Math.max(1, MAX_FULLY_SCALED_INTERVAL_MS / unit, affordable));
}

/** Returns the scenario as it would have been written for a heartbeat that is `factor` times slower. */
export function scaleScenarioTimes(body: ScenarioBody, factor: number): ScenarioBody {
  if (factor === 1) return body;
  const { heartbeat, warmup, rewarm, background, phases } = body;
  return {
    ...body,
    heartbeat: { ...heartbeat, interval: scaleTime(heartbeat.interval, factor) },
    warmup: scaleTime(warmup, factor),
    ...(rewarm !== undefined && { rewarm: scaleTime(rewarm, factor) }),
    background: background.map((spec) => scaleFault(spec, factor)),
    phases: phases.map((phase) => ({
      ...phase,
      for: scaleTime(phase.for, factor),
      faults: phase.faults.map((spec) => scaleFault(spec, factor)),
    })),
  };
}

function scaleFault(spec: FaultSpec, factor: number): FaultSpec {
  const params = SCALED_FAULTS.get(spec.fault);
  // A physical fault that repeats keeps its start too, so that two such faults still alternate.
  if (!params) return spec.every === undefined ? { ...spec, at: scaleTime(spec.at, factor) } : spec;
  const scaled = ['at', 'for', 'every', ...params].flatMap((key) => {
    const length = spec[key] as FaultSpec['for'];
    if (length === undefined) return [];
    return [
      [
        key,
        typeof length === 'number' ? scaleTime(length, factor) : { mean: scaleTime(length.mean, factor) },
      ],
    ];
  });
  return { ...spec, ...Object.fromEntries(scaled) };
}

function scaleTime(time: Ms, factor: number): Ms {
  return roundToMicroseconds(time * factor);
}

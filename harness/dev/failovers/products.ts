/** The systems and faults that `npm run failovers` measures. */
import type { Failover } from '../../base/result/failovers.ts';
import { systems } from '../../catalogue/systems/index.ts';

/**
 * System variants that are not measured, because they differ from a measured system only in their timing
 * settings.
 */
const TIMING_VARIANTS = ['memberlist:wan', 'memberlist:local'];

/** The names of the measured systems, as passed to `--system`. */
export const FAILOVER_SYSTEM_NAMES: readonly string[] = Object.keys(systems).filter(
  (name) => systems[name]!.run && !TIMING_VARIANTS.includes(name),
);

/** The name of the built-in scenario that injects each fault of `FAILOVER_FAULT_KINDS` once per trial. */
export const FAILOVER_SCENARIO_NAME = 'failover';
export const FAILOVER_FAULT_KINDS = [
  'killed',
  'silent',
  'isolated',
  'stopped',
] as const satisfies readonly Failover['kind'][];
/**
 * How many valid failovers are measured for each system and kind of fault. The value is a judgement call:
 * more samples give a steadier median, but `npm run failovers` already takes hours.
 */
export const MIN_SAMPLES_PER_FAULT_KIND = 5;

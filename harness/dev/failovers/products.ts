/** The systems and faults that `npm run failovers` measures. */
import type { Failover } from '../../base/result.ts';
import { systems } from '../../catalogue/systems/index.ts';

/** Variants that are skipped because they differ from a measured system only in their timing. */
const TIMING_VARIANTS = ['memberlist:wan', 'memberlist:local'];

/** The names of the measured systems, as passed to `--system`. */
export const FAILOVER_SYSTEM_NAMES: readonly string[] = Object.keys(systems).filter(
  (name) => systems[name]!.run && !TIMING_VARIANTS.includes(name),
);

/** The built-in scenario whose trials inject each of the fault kinds below once. */
export const FAILOVER_SCENARIO_NAME = 'failover';
export const FAILOVER_FAULT_KINDS = [
  'killed',
  'silent',
  'isolated',
  'stopped',
] as const satisfies readonly Failover['kind'][];
/** The number of valid samples required for each kind of fault. */
export const MIN_SAMPLES_PER_FAULT_KIND = 5;

/** The systems and faults that `npm run failovers` measures. */
import type { Failover } from '../../base/result.ts';
import { systems } from '../../catalogue/systems/index.ts';

/** Variants that are skipped because they differ from a measured system only in their timing. */
const TIMING_VARIANTS = ['memberlist:wan', 'memberlist:local'];

/** The names of the measured systems, as passed to `--system`. */
export const PRODUCTS: readonly string[] = Object.keys(systems).filter(
  (name) => systems[name]!.run && !TIMING_VARIANTS.includes(name),
);

/** The built-in scenario whose trials inject each of the fault kinds below once. */
export const SCENARIO = 'failover';
export const KINDS = [
  'killed',
  'silent',
  'isolated',
  'stopped',
] as const satisfies readonly Failover['kind'][];
/** The number of valid samples required for each kind of fault. */
export const ENOUGH = 5;

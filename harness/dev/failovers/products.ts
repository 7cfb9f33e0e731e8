/** The systems and faults that `npm run failovers` measures. */
import type { Ms } from '../../base/model/cluster.ts';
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

export type FailoverFaultKind = (typeof FAILOVER_FAULT_KINDS)[number];

/**
 * A trial counts only if the host's 1-minute load average per core stayed below this value. The value is a
 * judgement call: above 1, processes wait for a CPU, but starting a node briefly needs more.
 */
export const MAX_LOAD_PER_CORE = 1.5;
export const MAX_CONCURRENT_SYSTEMS = 2;
/**
 * The interval between the writes of each client (`--pace`). At the default interval, etcd or MongoDB alone
 * can exceed `MAX_LOAD_PER_CORE` on two cores.
 */
export const FAILOVER_PACE_MS: Ms = 80;

/** The systems whose nodes need much CPU time to start, or to catch up after a restart. */
export const HEAVY_SYSTEM_NAMES: readonly string[] = [
  'kafka:broker',
  'mongodb',
  'patroni',
  'pekko',
  'rabbitmq:nodes',
  'zookeeper',
];

/**
 * The systems that get the host failure last, because it spoils the faults after it. A Pekko node needs
 * minutes to rejoin, and Patroni's client with the long timeout can hang until the trial ends.
 */
export const HOST_FAILURE_LAST_SYSTEM_NAMES: readonly string[] = ['patroni', 'pekko'];

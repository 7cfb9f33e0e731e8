import * as z from 'zod';
import { targetsHost } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { FaultEvent } from '../../base/model/fault.ts';
import { findMax, sumBy } from '../../base/stats/arrays.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'busy',
  description: 'loads the CPU that all nodes share, like a noisy neighbour',
  target: 'host',
  together: true,
  params: {
    cores: z.int().min(1).max(64).default(1).describe('Number of processes that each keep a core busy.'),
  },
  effects: ({ cores }, context) => applyThroughoutFault(context, { kind: 'busy', cores }),
});

/**
 * The mean time that a simulated node waits for the CPU, per busy core. The wait is exponentially
 * distributed. The value is a judgement call: a larger value makes the `busy` fault delay heartbeats more.
 */
export const CPU_WAIT_PER_CORE_MS: Ms = 2;

/**
 * The longest CPU wait that is considered possible, as a multiple of the mean wait. An exponentially
 * distributed wait is longer with a probability of e⁻²¹, about one in a billion.
 */
const MAX_WAIT_IN_MEANS = 21;

/** Returns a practical upper bound on how long these faults make a simulated node wait for the CPU. */
export function maxCpuWait(faultEvents: readonly FaultEvent[]): Ms {
  const busy = faultEvents.flatMap(({ from, until, effect }) =>
    targetsHost(effect) ? [{ from, until, cores: effect.cores }] : [],
  );
  const busyCores = busy.map(({ from: at }) =>
    sumBy(busy, ({ from, until, cores }) => (from <= at && at <= until ? cores : 0)),
  );
  return MAX_WAIT_IN_MEANS * CPU_WAIT_PER_CORE_MS * findMax([0, ...busyCores]);
}

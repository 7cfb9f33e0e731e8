/** The faults that can be injected into programs in virtual time, and the limits on their scenarios. */
import type { ClusterCapability } from '../../../base/model.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { ClusterCapabilities } from '../cluster.ts';

const LIMITATIONS: { readonly [capability in ClusterCapability]?: string } = {
  busy: 'computing takes no virtual time, so CPU load has no effect; use the stall fault, or run it live',
  process: 'each simulated node is one process; use the crash fault',
  slow: 'flatline cannot add random processing delays to your code; use the stall fault',
  clock: 'flatline cannot move the timers of your code; use clock-jump with `clock: wall`',
};

/** Capabilities of a connection system in virtual time. Links carry single packets, so all link faults work. */
export const VIRTUAL_CONNECTION_CAPABILITIES: ClusterCapabilities = {
  cluster: 'real',
  virtualTime: true,
  refuses: (capability) => LIMITATIONS[capability],
  /** A server and 100 clients. */
  maxNodes: 101,
  /** A judgement call: at about ten virtual hours per CPU second, a small cluster needs hours for this. */
  maxDuration: 100_000 * HOUR,
};

/** Capabilities of a cluster from `defineSystem` in virtual time. */
export const VIRTUAL_SYSTEM_CAPABILITIES: ClusterCapabilities = {
  ...VIRTUAL_CONNECTION_CAPABILITIES,
  refuses(capability) {
    if (capability === 'traffic')
      return 'flatline cannot make these nodes send application messages; use --system with a file that exports `server` and `client`';
    return capability === 'process' ? undefined : LIMITATIONS[capability];
  },
};

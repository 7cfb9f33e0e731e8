/** The faults that cannot be injected into a connection system. */
import type { ClusterCapability } from '../../../base/model.ts';

const LIMITATIONS: { readonly [capability in ClusterCapability]?: string } = {
  loss: 'Toxiproxy cannot lose single packets of a TCP connection; use --simulate, latency or a partition',
  reorder: 'TCP delivers the bytes of a connection in order; use --simulate, or latency with jitter',
  duplicate: 'TCP delivers each byte of a connection once',
  'delay-law': 'Toxiproxy cannot draw delays from a distribution; use --simulate, or latency with jitter',
  'fine-bandwidth': 'Toxiproxy limits bandwidth to whole kB/s, so `rate` must be a whole number',
  process: 'each end of a connection is one process; use the crash fault',
  slow: 'flatline cannot add random processing delays to your code; use the stall fault',
  clock: 'flatline cannot move the timers of your code; use clock-jump with `clock: wall`',
  sleep: 'only a simulated machine can sleep; leave out `host`, or use --simulate',
};

/** Returns the reason why connection systems lack a capability, or undefined if they have it. */
export function findConnectionLimitation(capability: ClusterCapability): string | undefined {
  return LIMITATIONS[capability];
}

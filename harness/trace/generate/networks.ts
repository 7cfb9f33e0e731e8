/**
 * Typical networks for `trace generate --model`. They are defined in terms of time, not heartbeats, so a
 * system that sends every ten seconds sees the same outages as a system that sends every 100 ms. Most of the
 * failure rates are assumptions.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { createDistribution, type Distribution } from '../../base/stats/distributions.ts';
import { HOUR, MINUTE } from '../../base/util/units.ts';
import type { RecurrenceRule } from './recurrence.ts';

export interface NetworkModel {
  /** The distribution of one-way delays, in ms. */
  readonly delay: Distribution;
  /** The time over which delays are correlated. If absent, delays are independent. */
  readonly memory?: Ms;
  /** The fraction of packets that are lost independently of each other. */
  readonly loss: number;
  /** Recurring periods in which the network loses every packet. */
  readonly outages?: readonly RecurrenceRule[];
  /** Recurring periods in which a machine is paused. */
  readonly pauses?: RecurrenceRule;
}

interface NamedNetwork extends NetworkModel {
  readonly description: string;
  /** Where the model's numbers come from. */
  readonly source: string;
}

const lognormal = (median: Ms, sigma: number) => createDistribution('lognormal', { median, sigma });
const exponential = (mean: Ms) => createDistribution('exponential', { mean });

const quiet = { delay: lognormal(0.3, 0.5), loss: 0.0001 };
const ASSUMED = 'Assumed.';

export const typicalNetworkModels = {
  datacenter: {
    description: 'a quiet data center that loses one packet in 10,000',
    source: ASSUMED,
    ...quiet,
  },
  wifi: {
    description: 'Wi-Fi with 2% packet loss and a dropout of about 1 s every 10 minutes',
    source: ASSUMED,
    delay: lognormal(4, 1.2),
    loss: 0.02,
    outages: [{ every: 10 * MINUTE, for: exponential(1000) }],
  },
  bursts: {
    description: 'a poor intercontinental route with an outage of about 3 s every 12 minutes',
    source:
      '814 bursts in a week with a mean length of 2.9 s, and a round-trip time of 283 ms, as in the trace that `wan` models. Assumed: exponential burst lengths and 0.05% independent loss',
    delay: lognormal(141, 0.1),
    memory: 10_000,
    loss: 0.0005,
    outages: [{ every: 12 * MINUTE, for: exponential(2900) }],
  },
  gc: {
    description: 'a sender with a GC pause every 5 minutes, usually under 1 s but sometimes several seconds',
    source: ASSUMED,
    ...quiet,
    pauses: { every: 5 * MINUTE, for: lognormal(700, 0.8) },
  },
  satellite: {
    description:
      'a satellite link with a 0.3 s dropout every 15 s, and an obstruction of about 2 s every 10 minutes',
    source: 'Delays and handovers as in `starlink`. The losses between handovers are an assumption',
    delay: lognormal(75, 0.16),
    loss: 0.01,
    outages: [
      { every: 15_000, for: createDistribution('constant', { value: 320 }), regular: true },
      { every: 10 * MINUTE, for: exponential(2000) },
    ],
  },
  outages: {
    description: 'a quiet network with an outage of about 30 s every 6 hours',
    source: ASSUMED,
    ...quiet,
    outages: [{ every: 6 * HOUR, for: exponential(30_000) }],
  },
} as const satisfies Readonly<Record<string, NamedNetwork>>;

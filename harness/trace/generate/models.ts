/** Network models for generated traces. */
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import { createDistribution, type Distribution } from '../../base/stats/distributions.ts';
import { deviationsOfPhi, phiOfDeviations } from '../../base/stats/normal.ts';
import { DAY } from '../../base/util/units.ts';
import { type NetworkModel, typicalNetworkModels } from './networks.ts';
import type { RecurrenceRule } from './recurrence.ts';

/** A statistical model of a heartbeat sender and its network, from which a trace is generated. */
export interface TraceModel {
  readonly interval: Ms;
  /**
   * How the sender times its heartbeats. With `absolute`, heartbeat k is due at k · interval, so timer delays
   * do not accumulate. With `relative`, the sender sleeps for one interval after each heartbeat, so timer
   * delays accumulate and a stall leaves one long gap.
   */
  readonly schedule: 'absolute' | 'relative';
  /** How late the sender's timer fires, in ms. */
  readonly sendJitter?: Distribution;
  readonly delay: Distribution;
  /**
   * How similar consecutive delays are, from 0 (independent) to less than 1. The value is close to their rank
   * correlation.
   */
  readonly correlation: number;
  /** The fraction of heartbeats that are lost independently of each other. */
  readonly loss: number;
  readonly bursts?: BurstLossModel;
  readonly stalls?: RecurrenceRule & {
    /**
     * If set, the sender sends only the newest overdue heartbeat after a stall, instead of the whole backlog.
     */
    readonly skip?: true;
  };
  readonly outages?: readonly (RecurrenceRule & {
    /** If set, heartbeats sent during the outage are delivered when it ends, instead of being lost. */
    readonly hold?: true;
  })[];
  /** Whether heartbeats always arrive in the order in which they were sent. */
  readonly fifo: boolean;
  /**
   * If set, heartbeats travel over a persistent TCP connection: a lost heartbeat is retransmitted, and delays
   * those behind it.
   */
  readonly tcp?: true;
}

/** A model of losses that occur in bursts. */
export type BurstLossModel =
  /**
   * The Gilbert model: at each heartbeat, the channel turns bad with probability `enter` or recovers with
   * probability `leave`. A bad channel loses every heartbeat.
   */
  | { readonly kind: 'gilbert'; readonly enter: number; readonly leave: number }
  /**
   * Bursts with the given lengths, each of which occurs once per `per` heartbeats. They are placed at random
   * and are never adjacent.
   */
  | { readonly kind: 'listed'; readonly lengths: readonly number[]; readonly per: number };

/** Returns the mean time between heartbeats, which is the interval that detectors should assume. */
export function meanHeartbeatInterval({ interval, schedule, sendJitter }: TraceModel): Ms {
  return schedule === 'relative' ? interval + (sendJitter?.mean ?? 0) : interval;
}

interface NamedModel extends ModelledTrace {
  /** A one-line description for lists of models. */
  readonly description: string;
  /** Where the model's numbers come from, and what the model assumes. */
  readonly source: string;
  /**
   * Returns the model of the same network for another heartbeat interval. Absent if only `interval` would
   * change.
   */
  at?(interval: Ms): ModelledTrace;
}

interface ModelledTrace {
  /** The default number of heartbeats: as many as in the original trace, or enough to be representative. */
  readonly count: number;
  readonly model: TraceModel;
}

const lan: NamedModel = {
  description: 'a quiet local network: a heartbeat every 20 ms, 0.09 ms delay, no loss',
  source:
    'the model is fitted to unverified statistics quoted for a trace by the authors of the φ accrual detector. That trace has 7,104,446 heartbeats, one every 20 ms, with no loss and a mean round trip of 179 µs. The model assumes that delays are lognormal (sigma 0.3), and that timers fire 0.1 ms late on average',
  count: 7_104_446,
  model: {
    interval: 20,
    schedule: 'absolute',
    sendJitter: createDistribution('normal', { mean: 0, sd: 0.125 }),
    // The median is chosen so that the mean delay is half the round trip.
    delay: createDistribution('lognormal', { median: 0.0895 / Math.exp(0.3 ** 2 / 2), sigma: 0.3 }),
    correlation: 0,
    loss: 0,
    fifo: false,
  },
};

/**
 * The number of pings in the log on which the Starlink model is based. The log has a ping every 10 ms, and
 * its ten satellite handovers 15 s apart make it about 150 s long.
 */
const PINGS = 15_000;
const PINGS_LOST = 0.0326 * PINGS;
const HANDOVERS = { count: 10, length: 32 };
/**
 * The ten loss bursts in the Starlink log that are not satellite handovers. Only their number and total
 * length are known.
 */
const OTHER_BURSTS = { count: 10, lost: PINGS_LOST - HANDOVERS.count * HANDOVERS.length };
const PING_ROUND_TRIP_MS = { p50: 151, p99: 217 };
/** The 99th percentile of the standard normal distribution. */
const Z99 = 2.326;

const starlink: NamedModel = {
  description:
    'a satellite link that loses 30 to 34 heartbeats in a row every 15 s, when it switches satellites, and has other bursts of loss in between',
  source:
    'the model is fitted to the statistics of a Starlink ping log with a nominal interval of 10 ms. In that log, 3.26% of pings were lost in 20 bursts. Ten bursts came 15.0 s apart and lost 30 to 34 pings each. This implies a log of 150 s, in which the other ten bursts lost 169 pings in total. Round trips took 151 ms (p50) and 217 ms (p99). The model assumes that delays are lognormal, half as long as a round trip, and similar from one heartbeat to the next (correlation 0.95). It also assumes no reordering, and exponentially distributed burst lengths',
  // This is one hour of heartbeats.
  count: 360_000,
  model: {
    interval: 10,
    schedule: 'absolute',
    delay: createDistribution('lognormal', {
      median: PING_ROUND_TRIP_MS.p50 / 2,
      sigma: Math.log(PING_ROUND_TRIP_MS.p99 / PING_ROUND_TRIP_MS.p50) / Z99,
    }),
    correlation: 0.95,
    loss: 0,
    bursts: {
      kind: 'gilbert',
      enter: OTHER_BURSTS.count / (PINGS - PINGS_LOST),
      leave: OTHER_BURSTS.count / OTHER_BURSTS.lost,
    },
    outages: [{ every: 15_000, for: createDistribution('uniform', { min: 300, max: 350 }), regular: true }],
    fifo: true,
  },
};

// The `wan` and `wan-light` models describe the path from JAIST in Japan to EPFL in Switzerland, 3 to 10
// April 2004. The trace is not available, and its published statistics do not include the distribution of
// delays. The two models make opposite assumptions about it, which matters for detectors that are faster than
// half a second.

const WAN_SENT = 5_845_713;
const WAN_LOST = 23_192;
const WAN_BURST_COUNT = 814;
const WAN_TOP_BURST_LENGTHS = [1093, 819, 621, 503, 495];
/** The published round-trip statistics, which are based on few measurements. */
const WAN_ROUND_TRIP_MS = { mean: 283.338, sd: 27.342, min: 270.201 };

/**
 * The sender of the original trace, whose sleeps of 100 ms took 103.501 ms (standard deviation 0.189). A
 * single outlier of 234 ms is excluded.
 */
const wanSender = {
  interval: 100,
  schedule: 'relative',
  sendJitter: createDistribution('normal', { mean: 3.501, sd: 0.189 }),
} as const;

/**
 * The shape of the burst-length distribution. Only the five longest bursts are published, with the number and
 * total length of the rest. The rest are assumed to be lognormal, truncated below the fifth longest. This
 * sigma reproduces the published standard deviation of gaps between arrivals, 104.1 ms.
 */
const BURST_LENGTH_SIGMA = 2.3;

function estimateBurstLengths(): number[] {
  const others = WAN_BURST_COUNT - WAN_TOP_BURST_LENGTHS.length;
  // Every burst has at least one loss, so the distribution describes the losses beyond the first.
  const total = WAN_LOST - sum(WAN_TOP_BURST_LENGTHS) - others;
  const max = WAN_TOP_BURST_LENGTHS.at(-1)! - 2;
  let low = 0;
  let high = max;
  for (let i = 0; i < 50; i++) {
    const median = (low + high) / 2;
    if (sum(truncatedLognormalQuantiles(median, others, max)) > total) high = median;
    else low = median;
  }
  // Round the running total, so that the sum stays exact.
  let exactTotal = 0;
  let roundedTotal = 0;
  const rounded = truncatedLognormalQuantiles(low, others, max).map((length) => {
    const before = roundedTotal;
    exactTotal += length;
    roundedTotal = Math.round(exactTotal);
    return 1 + roundedTotal - before;
  });
  return [...WAN_TOP_BURST_LENGTHS, ...rounded];
}

/** Returns evenly spaced quantiles of a lognormal distribution that is truncated at `max`. */
function truncatedLognormalQuantiles(median: number, count: number, max: number): number[] {
  const below = 1 - 10 ** -phiOfDeviations(Math.log(max / median) / BURST_LENGTH_SIGMA);
  return Array.from({ length: count }, (_, i) => {
    const above = 1 - ((i + 0.5) / count) * below;
    return median * Math.exp(BURST_LENGTH_SIGMA * deviationsOfPhi(-Math.log10(above)));
  });
}

const bursts = { kind: 'listed', lengths: estimateBurstLengths(), per: WAN_SENT } as const;
const wanBase = { ...wanSender, bursts, loss: 0, fifo: false } as const;
const WAN_SOURCE =
  'the model is fitted to the statistics quoted for the week-long trace in Hayashibara, Défago, Yared and Katayama, The φ Accrual Failure Detector, SRDS 2004. In that trace, 5,845,713 heartbeats were sent, one every 103.501 ms (sd 0.189). Of these, 23,192 were lost in 814 bursts. The five longest bursts lost 1093, 819, 621, 503 and 495 heartbeats. The mean gap was 103.9 ms (sd 104.1), and the mean round trip 283.338 ms (sd 27.342, minimum 270.201). The model estimates the lengths of the shorter bursts, and assumes that the network did not change during the week';

const wan: NamedModel = {
  description: 'a week between Japan and Switzerland in 2004, with burst loss and periods of high delay',
  source: `${WAN_SOURCE}. It also assumes that delays are lognormal, and that each delay is similar to the previous one (correlation 0.85)`,
  count: WAN_SENT,
  model: { ...wanBase, delay: heavyTailedDelay(), correlation: 0.85 },
};

/**
 * Returns a delay distribution of half the minimum round trip plus a lognormal part. The sum of two
 * independent delays then has the published mean and standard deviation of the round trips.
 */
function heavyTailedDelay(): Distribution {
  const shift = WAN_ROUND_TRIP_MS.min / 2;
  const mean = (WAN_ROUND_TRIP_MS.mean - WAN_ROUND_TRIP_MS.min) / 2;
  const sigma = Math.sqrt(Math.log1p(WAN_ROUND_TRIP_MS.sd ** 2 / 2 / mean ** 2));
  return createDistribution('lognormal', { median: mean / Math.exp(sigma ** 2 / 2), sigma, shift });
}

const wanLight: NamedModel = {
  description: 'the same link as wan, but with independent, normally distributed delays',
  source: `${WAN_SOURCE}. It also assumes that delays are normally distributed (sd 11.3 ms), so its round trips vary less than those in the paper`,
  count: WAN_SENT,
  model: {
    ...wanBase,
    // Without losses, the gaps between arrivals have a standard deviation of 16 ms, as in `wan`.
    delay: createDistribution('normal', { mean: WAN_ROUND_TRIP_MS.mean / 2, sd: 16 / Math.SQRT2 }),
    correlation: 0,
  },
};

/**
 * Builds the model of a sender with the given interval on a network. After a pause, the sender sends only the
 * newest overdue heartbeat.
 */
function buildTraceModel(network: NetworkModel, interval: Ms): TraceModel {
  const { delay, memory = 0, loss, outages, pauses } = network;
  return {
    interval,
    schedule: 'absolute',
    delay,
    loss,
    fifo: false,
    correlation: interval < 4 * memory ? Math.exp(-interval / memory) : 0,
    ...(outages && { outages }),
    ...(pauses && { stalls: { ...pauses, skip: true } }),
  };
}

/** A model for each typical network. The default is one heartbeat per second for four weeks. */
const typicalModels = Object.entries(typicalNetworkModels).map(
  ([name, { description, source, ...network }]) => {
    const at = (interval: Ms): ModelledTrace => ({
      count: Math.round((28 * DAY) / interval),
      model: buildTraceModel(network, interval),
    });
    return [name, { description, source, at, ...at(1000) }] as const;
  },
);

/** The models that `trace generate --model` accepts, by name. */
export const namedTraceModels: Readonly<Record<string, NamedModel>> = {
  wan,
  'wan-light': wanLight,
  lan,
  starlink,
  ...Object.fromEntries(typicalModels),
};

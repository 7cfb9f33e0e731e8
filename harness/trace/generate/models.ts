/** Network models for generated traces. */
import type { Ms } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import { type Distribution, distributionOf } from '../../base/stats/distributions.ts';
import { deviationsOfPhi, phiOfDeviations } from '../../base/stats/normal.ts';
import { DAY } from '../../base/util/units.ts';
import { type NetworkModel, networks } from './networks.ts';
import type { Recurring } from './recurrence.ts';

/** A sender and a network. */
export interface TraceModel {
  readonly interval: Ms;
  /**
   * `absolute`: heartbeat k is due at k · interval, so late timers do not add up. `relative`: the sender sleeps for an interval
   * after each heartbeat, so they do, and a stall leaves one long gap.
   */
  readonly schedule: 'absolute' | 'relative';
  /** Delay of the sender’s timer. */
  readonly sendJitter?: Distribution;
  readonly delay: Distribution;
  /** Rank correlation of consecutive delays, from 0 to below 1. */
  readonly correlation: number;
  /** Share of heartbeats that are lost independently. */
  readonly loss: number;
  readonly bursts?: Bursts;
  readonly stalls?: Recurring & {
    /** After a stall, send only the newest of the delayed heartbeats instead of all. */
    readonly skip?: true;
  };
  readonly outages?: readonly (Recurring & {
    /** Deliver heartbeats after the outage instead of losing them. */
    readonly hold?: true;
  })[];
  /** Heartbeats never overtake each other. */
  readonly fifo: boolean;
  /** On a lasting TCP connection: what is lost arrives late, and so does what follows. */
  readonly tcp?: true;
}

/** Losses in bursts. */
export type Bursts =
  /** Gilbert’s channel: at each heartbeat it turns bad or good with these probabilities. While it is bad, it loses everything. */
  | { readonly kind: 'gilbert'; readonly enter: number; readonly leave: number }
  /** Bursts of these lengths, each once per `per` heartbeats, at random places that do not touch. */
  | { readonly kind: 'listed'; readonly lengths: readonly number[]; readonly per: number };

/** The mean time between heartbeats, which detectors should use as the interval. */
export function meanInterval({ interval, schedule, sendJitter }: TraceModel): Ms {
  return schedule === 'relative' ? interval + (sendJitter?.mean ?? 0) : interval;
}

interface NamedModel extends ModelledTrace {
  /** Shown in lists, on one line. */
  readonly description: string;
  /** Sources of the numbers, and assumptions. */
  readonly source: string;
  /** The same network with another heartbeat interval, if that changes more than the interval. */
  at?(interval: Ms): ModelledTrace;
}

interface ModelledTrace {
  /** Default number of heartbeats: as many as in the original trace, or enough to be representative. */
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
    sendJitter: distributionOf('normal', { mean: 0, sd: 0.125 }),
    // the mean is half the round trip
    delay: distributionOf('lognormal', { median: 0.0895 / Math.exp(0.3 ** 2 / 2), sigma: 0.3 }),
    correlation: 0,
    loss: 0,
    fifo: false,
  },
};

/** The Starlink model is based on a log of pings every 10 ms. Ten handovers 15 s apart make it about 150 s long. */
const PINGS = 15_000;
const PINGS_LOST = 0.0326 * PINGS;
const HANDOVERS = { count: 10, length: 32 };
/** For the other ten bursts, only their number and total length are known. */
const OTHER = { count: 10, lost: PINGS_LOST - HANDOVERS.count * HANDOVERS.length };
/** In ms. */
const PING_ROUND_TRIP = { p50: 151, p99: 217 };
/** The 99th percentile of the standard normal distribution. */
const Z99 = 2.326;

const starlink: NamedModel = {
  description:
    'a satellite link that loses 30 to 34 heartbeats in a row every 15 s, when it switches satellites, and has other bursts of loss in between',
  source:
    'the model is fitted to the statistics of a Starlink ping log with a nominal interval of 10 ms. In that log, 3.26% of pings were lost in 20 bursts. Ten bursts came 15.0 s apart and lost 30 to 34 pings each. This implies a log of 150 s, in which the other ten bursts lost 169 pings in total. Round trips took 151 ms (p50) and 217 ms (p99). The model assumes that delays are lognormal, half as long as a round trip, and similar from one heartbeat to the next (correlation 0.95). It also assumes no reordering, and exponentially distributed burst lengths',
  // one hour
  count: 360_000,
  model: {
    interval: 10,
    schedule: 'absolute',
    delay: distributionOf('lognormal', {
      median: PING_ROUND_TRIP.p50 / 2,
      sigma: Math.log(PING_ROUND_TRIP.p99 / PING_ROUND_TRIP.p50) / Z99,
    }),
    correlation: 0.95,
    loss: 0,
    bursts: { kind: 'gilbert', enter: OTHER.count / (PINGS - PINGS_LOST), leave: OTHER.count / OTHER.lost },
    outages: [{ every: 15_000, for: distributionOf('uniform', { min: 300, max: 350 }), regular: true }],
    fifo: true,
  },
};

// The wan models describe the path from JAIST in Japan to EPFL in Switzerland, 3 to 10 April 2004. The trace is not available, and
// its published figures do not include the distribution of delays. Two variants mark the extremes: detectors that are faster than
// half a second behave very differently on them.

const SENT = 5_845_713;
const LOST = 23_192;
const BURSTS = 814;
const LONGEST = [1093, 819, 621, 503, 495];
/** In ms, from few measurements. */
const ROUND_TRIP = { mean: 283.338, sd: 27.342, min: 270.201 };

/** Sleeps of 100 ms took 103.501 ms (deviation 0.189). A single one of 234 ms is left out. */
const sending = {
  interval: 100,
  schedule: 'relative',
  sendJitter: distributionOf('normal', { mean: 3.501, sd: 0.189 }),
} as const;

/**
 * Only the five longest bursts are published, with the number and total length of the others. We assume that these follow a
 * lognormal distribution, truncated below the fifth longest. This sigma reproduces the published deviation of gaps between
 * arrivals, 104.1 ms.
 */
const SIGMA = 2.3;

function burstLengths(): number[] {
  const others = BURSTS - LONGEST.length;
  // Every burst has at least one loss, so the distribution describes the losses beyond the first.
  const total = LOST - sum(LONGEST) - others;
  const max = LONGEST.at(-1)! - 2;
  let low = 0;
  let high = max;
  for (let i = 0; i < 50; i++) {
    const median = (low + high) / 2;
    if (sum(quantiles(median, others, max)) > total) high = median;
    else low = median;
  }
  // Round the running total, so that the sum stays exact.
  let exact = 0;
  let whole = 0;
  const rounded = quantiles(low, others, max).map((length) => {
    const before = whole;
    exact += length;
    whole = Math.round(exact);
    return 1 + whole - before;
  });
  return [...LONGEST, ...rounded];
}

/** Evenly spaced quantiles of a lognormal distribution that is truncated at `max`. */
function quantiles(median: number, count: number, max: number): number[] {
  const below = 1 - 10 ** -phiOfDeviations(Math.log(max / median) / SIGMA);
  return Array.from({ length: count }, (_, i) => {
    const above = 1 - ((i + 0.5) / count) * below;
    return median * Math.exp(SIGMA * deviationsOfPhi(-Math.log10(above)));
  });
}

const bursts = { kind: 'listed', lengths: burstLengths(), per: SENT } as const;
const wanBase = { ...sending, bursts, loss: 0, fifo: false } as const;
const PUBLISHED =
  'the model is fitted to the statistics quoted for the week-long trace in Hayashibara, Défago, Yared and Katayama, The φ Accrual Failure Detector, SRDS 2004. In that trace, 5,845,713 heartbeats were sent, one every 103.501 ms (sd 0.189). Of these, 23,192 were lost in 814 bursts. The five longest bursts lost 1093, 819, 621, 503 and 495 heartbeats. The mean gap was 103.9 ms (sd 104.1), and the mean round trip 283.338 ms (sd 27.342, minimum 270.201). The model estimates the lengths of the shorter bursts, and assumes that the network did not change during the week';

const wan: NamedModel = {
  description: 'a week between Japan and Switzerland in 2004, with burst loss and periods of high delay',
  source: `${PUBLISHED}. It also assumes that delays are lognormal, and that each delay is similar to the previous one (correlation 0.85)`,
  count: SENT,
  model: { ...wanBase, delay: heavyTailedDelay(), correlation: 0.85 },
};

/**
 * Half of the shortest round trip, plus a lognormal part. Two independent delays then have the mean and deviation of the
 * round trips.
 */
function heavyTailedDelay(): Distribution {
  const shift = ROUND_TRIP.min / 2;
  const mean = (ROUND_TRIP.mean - ROUND_TRIP.min) / 2;
  const sigma = Math.sqrt(Math.log1p(ROUND_TRIP.sd ** 2 / 2 / mean ** 2));
  return distributionOf('lognormal', { median: mean / Math.exp(sigma ** 2 / 2), sigma, shift });
}

const wanLight: NamedModel = {
  description: 'the same link as wan, but with independent, normally distributed delays',
  source: `${PUBLISHED}. It also assumes that delays are normally distributed (sd 11.3 ms), so its round trips vary less than those in the paper`,
  count: SENT,
  model: {
    ...wanBase,
    // Without losses, gaps between arrivals deviate by 16 ms, as in wan.
    delay: distributionOf('normal', { mean: ROUND_TRIP.mean / 2, sd: 16 / Math.SQRT2 }),
    correlation: 0,
  },
};

/** Heartbeats at an interval. After a pause, the sender sends the newest of those that it missed. */
function heartbeatsOn(network: NetworkModel, interval: Ms): TraceModel {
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

/** A heartbeat a second for four weeks, unless you say otherwise. */
const typical = Object.entries(networks).map(([name, { description, source, ...network }]) => {
  const at = (interval: Ms): ModelledTrace => ({
    count: Math.round((28 * DAY) / interval),
    model: heartbeatsOn(network, interval),
  });
  return [name, { description, source, at, ...at(1000) }] as const;
});

export const models: Readonly<Record<string, NamedModel>> = {
  wan,
  'wan-light': wanLight,
  lan,
  starlink,
  ...Object.fromEntries(typical),
};

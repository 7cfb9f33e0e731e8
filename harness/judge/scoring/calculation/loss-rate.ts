/**
 * Calculates the false positives of any detector under independent loss. If k transmissions can arrive before the
 * deadline that a heartbeat sets, a false positive follows with the probability loss^k. Adding up these
 * probabilities reaches rates that no count could. A constant timeout has the formulas of a run's calculation.
 */

import { collectDeadlines } from '../../../base/detector.ts';
import type { Ms, Transport } from '../../../base/model/cluster.ts';
import { sum, sumBy } from '../../../base/stats/arrays.ts';
import { Rng } from '../../../base/stats/random.ts';
import { findTransmissionTime } from '../../../base/tcp-stream.ts';
import { UNREAD } from '../../../base/upcoming-heartbeats.ts';
import { HOUR } from '../../../base/util/units.ts';
import { findConstantTimeout } from '../../../candidates/traits/constant-timeout.ts';
import { getEvenRandomSource } from '../../../catalogue/systems/model/random-timing.ts';
import {
  canNoticeLateness,
  createDetectorWithoutChance,
  createTimeoutSampler,
  getLongestAcceptedDelay,
  getRetryDelay,
  probeTimeout,
  type Watcher,
  withoutSlowLink,
} from '../../../catalogue/systems/model/watcher.ts';
import { calculateFixedRate } from './fixed-rate.ts';
import { buildLossyLinkModel } from './link-model.ts';
import { PROBED_PHASE } from './reactions.ts';
import { createStreamRisk, type LossyStream } from './stream-risk.ts';

export interface LossyLink {
  readonly transport: Transport;
  /** The probability with which each packet is lost. */
  readonly loss: number;
  readonly roundTrip: Ms;
}

export interface CalculatedLossRate {
  readonly perHour: number;
  /** `about` averages over a sample of heartbeats. */
  readonly accuracy: 'exact' | 'at most' | 'about';
}

/** A heartbeat that is due this close to a deadline ties with it, and counts as too late. */
export const TIE_TOLERANCE_MS: Ms = 0.001;
/** The heartbeats of the first sample, and of the one that replaces it if its parts disagree. */
const SAMPLED_HEARTBEATS = { first: 16_000, second: 128_000 };
const SAMPLE_PARTS = 8;
const MAX_RELATIVE_ERROR = 0.02;
/** The jitter of the sampled heartbeats of an adaptive detector, as a fraction of the interval. */
const TIE_BREAKING_JITTER = 0.001;
/** Beyond this many chances, a false positive has no probability worth adding. */
const MAX_CHANCES = 400;
/** A detector whose deadlines have to be searched for is asked after only one heartbeat in this many. */
const POLLED_STRIDE = 4;

/** How a detector's past moves its deadlines, as the probes of `reactions.ts` find out. */
export type Learning = 'nothing' | 'lateness' | 'false positives' | 'gaps';

export function calculateLossRate(watcher: Watcher, link: LossyLink, learns: Learning): CalculatedLossRate {
  const { definition, params, interval } = watcher;
  const timeout = learns === 'nothing' ? findConstantTimeout(definition, params, interval) : undefined;
  // The timeout of a young detector can be constant for long, and then change.
  const isFinal = timeout !== undefined && Math.abs(timeout - probeTimeout(watcher, 0, 0)) < 1;
  const model = isFinal && buildLossyLinkModel(watcher, link);
  if (!model) {
    const meetsLateness = learns === 'nothing' && link.transport === 'stream' && canNoticeLateness(watcher);
    return estimateLossRate(watcher, link, meetsLateness ? 'lateness' : learns);
  }
  const { low, high } = calculateFixedRate(model, timeout - TIE_TOLERANCE_MS);
  return { perHour: high, accuracy: low === high ? 'exact' : 'at most' };
}

function estimateLossRate(watcher: Watcher, link: LossyLink, learns: Learning): CalculatedLossRate {
  let rates = sampleRates(watcher, link, learns, SAMPLED_HEARTBEATS.first);
  if (learns !== 'nothing' && isNoisy(rates))
    rates = sampleRates(watcher, link, learns, SAMPLED_HEARTBEATS.second);
  const perHour = sum(rates) / rates.length;
  // A timeout that is kept until it expires soon sticks at a long draw.
  if (watcher.params['keptDelay'] !== undefined) return { perHour, accuracy: 'at most' };
  const isExact =
    learns === 'nothing' && link.transport === 'oneshot' && rates.every((rate) => rate === rates[0]);
  return { perHour, accuracy: isExact ? 'exact' : 'about' };
}

/** Neighbouring heartbeats share their past, so the standard error comes from the means of a few long parts. */
function isNoisy(rates: readonly number[]): boolean {
  const length = Math.floor(rates.length / SAMPLE_PARTS);
  const parts = Array.from({ length: SAMPLE_PARTS }, (_, i) =>
    sum(rates.slice(i * length, (i + 1) * length)),
  );
  const mean = sum(parts) / SAMPLE_PARTS;
  const variance = sumBy(parts, (part) => (part - mean) ** 2) / (SAMPLE_PARTS - 1);
  return Math.sqrt(variance / SAMPLE_PARTS) > MAX_RELATIVE_ERROR * mean;
}

/** Returns the false positives per hour that each heartbeat of a drawn link stands for. */
function sampleRates(watcher: Watcher, link: LossyLink, learns: Learning, count: number): number[] {
  const { interval, settlesAfter, params, definition } = watcher;
  const legs = watcher.roundTrip ? 2 : 1;
  const loss = 1 - (1 - link.loss) ** legs;
  const isStream = link.transport === 'stream';
  const rng = new Rng(1);
  const schedule = drawSchedule(watcher, settlesAfter + count + MAX_CHANCES, rng);
  // A learned timeout is often a past gap. Without any jitter, it would tie with every gap of that length.
  if (learns === 'gaps')
    for (let seq = 0; seq < schedule.length; seq++)
      schedule[seq]! += TIE_BREAKING_JITTER * interval * rng.float();
  const delay = (link.roundTrip * legs) / 2;
  const maxLateness = getLongestAcceptedDelay(params) - delay;
  const stream = { ...link, interval, legs, maxLateness } as const;
  const heard = drawArrivals(schedule.subarray(0, -MAX_CHANCES), link.transport, stream, rng);
  const stride = learns !== 'nothing' && definition.isPolled ? POLLED_STRIDE : 1;
  const isSampled = (row: number): boolean => heard.seq[row]! >= settlesAfter && row % stride === 0;
  const horizonOf = (row: number): Ms => (isSampled(row) ? Number.POSITIVE_INFINITY : UNREAD);
  const learned =
    learns !== 'nothing' &&
    collectDeadlines(createDetectorWithoutChance(watcher, PROBED_PHASE), {
      ...heard,
      sentAt: heard.sentAt.map((sentAt) => sentAt - delay),
      from: 0,
      to: heard.at.length,
      horizonOf,
    });
  const calmTimeout = probeTimeout(watcher, PROBED_PHASE, link.roundTrip);
  const drawTimeout = createTimeoutSampler(learned ? withoutSlowLink(watcher) : watcher, link.roundTrip);
  const retryDelay = getRetryDelay(watcher);
  const getStreamRisk = createStreamRisk(stream);

  /** Returns the probability that the deadline after a heartbeat expires. */
  const getRisk = (row: number): number => {
    const seq = heard.seq[row]!;
    const at = heard.at[row]!;
    // A suspected peer cannot be suspected again, and a heartbeat that has queued up arrives with this one.
    if ((learned && learned[row]! <= at) || heard.at[row + 1] === at) return 0;
    // A ping that the sender would have slept through leaves the risk with the reply before it.
    if (learned && retryDelay > 0 && learned[row] === learned[row - 1]) return 0;
    const start = learned ? learned[row]! - calmTimeout : at;
    const latest = start + drawTimeout(getEvenRandomSource(seq)) - TIE_TOLERANCE_MS;
    // The next heartbeat may be under way, and is then known to be late.
    const next = schedule[seq + 1]!;
    if (isStream) return Math.min(1, getStreamRisk(latest - next) / getStreamRisk(at - next));
    let chances = 0;
    while (chances < MAX_CHANCES && schedule[seq + 1 + chances]! + chances * retryDelay < latest) chances++;
    return loss ** chances;
  };
  const heardShare = isStream ? heard.seq.length / (settlesAfter + count) : 1 - loss;
  return [...heard.seq.keys()].filter(isSampled).map((row) => getRisk(row) * heardShare * (HOUR / interval));
}

function drawSchedule({ interval, jitter = 0 }: Watcher, count: number, rng: Rng): Float64Array {
  const times = new Float64Array(count);
  for (let seq = 1; seq < count; seq++)
    times[seq] = jitter ? times[seq - 1]! + interval * (1 + jitter * (2 * rng.float() - 1)) : seq * interval;
  return times;
}

/** Returns the heartbeats that count. The times omit the link's steady delay. */
function drawArrivals(schedule: Float64Array, transport: Transport, link: LossyStream, rng: Rng) {
  const heard = { at: [] as Ms[], seq: [] as number[], sentAt: [] as Ms[] };
  const isLost = (): boolean => rng.float() < link.loss;
  const blockedUntil = new Float64Array(link.legs).fill(Number.NEGATIVE_INFINITY);
  for (const [seq, sentAt] of schedule.entries()) {
    let at = sentAt;
    for (let leg = 0; leg < link.legs; leg++) {
      if (transport === 'oneshot') at = isLost() ? Number.POSITIVE_INFINITY : at;
      else if (at <= blockedUntil[leg]!) at = blockedUntil[leg]!;
      else at = blockedUntil[leg] = findTransmissionTime(at, link, isLost, Infinity);
    }
    if (at === Number.POSITIVE_INFINITY || at - sentAt > link.maxLateness) continue;
    heard.at.push(at);
    heard.seq.push(seq);
    heard.sentAt.push(sentAt);
  }
  return heard;
}

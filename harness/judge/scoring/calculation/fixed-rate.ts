/**
 * Calculates the false-positive rate of a fixed timeout, and what it would take to exceed a limit. A false
 * positive is a heartbeat that arrives, followed by no newer one within the timeout.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { CalculatedPass } from '../../../base/result/calculation.ts';
import { partitionPoint } from '../../../base/stats/arrays.ts';
import type { Interval } from '../../../base/stats/intervals.ts';
import { maxOutageRecoveredBefore } from '../../../base/tcp-stream.ts';
import { HOUR } from '../../../base/util/units.ts';
import { measureDelaySpread } from './delay-law.ts';
import { type LinkModel, MAX_STREAM_LOSS } from './link-model.ts';
import { boundOneshotSilenceProbability } from './oneshot-silence.ts';
import { boundStreamSilenceProbability } from './stream-silence.ts';

/** Returns bounds on the false positives per link-hour. They are equal where the formula is exact. */
export function calculateFixedRate(link: LinkModel, timeout: Ms): Interval {
  // Beyond the longest calculable timeout, its rate is an upper bound: a longer one has no more false positives.
  if (timeout > link.maxTimeout) return { low: 0, high: calculateFixedRate(link, link.maxTimeout).high };
  const { low, high } =
    link.kind === 'stream'
      ? boundStreamSilenceProbability(link, timeout)
      : boundOneshotSilenceProbability(link, timeout);
  const toHourlyRate = (perSlot: number): number => roundForStorage((perSlot * HOUR) / link.interval);
  return { low: toHourlyRate(Math.max(0, low)), high: toHourlyRate(high) };
}

function roundForStorage(value: number): number {
  return Number(value.toPrecision(6));
}

/** Returns the longest outage of the link that causes no false positive, unless another fault adds to it. */
export function calculateToleratedOutage(link: LinkModel, timeout: Ms): Ms {
  const margin = timeout - link.interval - measureDelaySpread(link.delay);
  if (link.kind === 'stream') return Math.floor(maxOutageRecoveredBefore(margin, link.roundTrip));
  // An outage also drops the reply to a ping that was sent just before it.
  const pingDelay = Math.ceil(link.pings?.pingDelay ?? 0);
  return Math.max(0, Math.floor(margin / link.interval) * link.interval - pingDelay);
}

/** A setting has reserve if its rate, and also the loss, could grow by this factor. A judgement call. */
const RESERVE_FACTOR = 1.5;
/** The loss that a setting for a lossless link must survive to have reserve. A judgement call. */
const RESERVE_LOSS = 0.001;

export function meetsLimitWithReserve(link: LinkModel, timeout: Ms, limit: number): boolean {
  const lossier = { ...link, loss: Math.min(getMaxLoss(link), RESERVE_FACTOR * link.loss || RESERVE_LOSS) };
  return (
    RESERVE_FACTOR * calculateFixedRate(link, timeout).high <= limit &&
    calculateFixedRate(lossier, timeout).high <= limit
  );
}

/** Returns up to which loss a timeout meets a limit per link-hour, and a safer timeout if it only just does. */
export function describeCalculatedPass(link: LinkModel, timeout: Ms, limit: number): CalculatedPass {
  const hasReserve = (tried: Ms): boolean => meetsLimitWithReserve(link, tried, limit);
  const maxLoss = findMaxLoss(link, timeout, limit);
  if (hasReserve(timeout)) return { limit, maxLoss, reserve: 'ample' };
  const longer = findShortestSufficientTimeout(link, timeout, hasReserve);
  const safer = longer === undefined ? null : { timeout: longer, maxLoss: findMaxLoss(link, longer, limit) };
  return { limit, maxLoss, reserve: 'thin', safer };
}

/** Returns the shortest timeout that suffices, among those that are whole intervals above `tooShort`. */
export function findShortestSufficientTimeout(
  link: LinkModel,
  tooShort: Ms,
  suffices: (timeout: Ms) => boolean,
): Ms | undefined {
  const step = link.interval;
  let low = 0;
  let high = 1;
  // Long timeouts are slow to calculate, so the search starts at the short end.
  while (!suffices(tooShort + high * step)) {
    if (tooShort + high * step > link.maxTimeout) return undefined;
    low = high;
    high *= 2;
  }
  const first = tooShort + (low + 1) * step;
  return first + step * partitionPoint(high - low - 1, (i) => !suffices(first + i * step));
}

/**
 * The highest loss that the search for a break-even loss tries. Above this loss, the rate of a short timeout
 * falls again, because its peers are hardly ever trusted.
 */
const MAX_ONESHOT_LOSS = 0.5;
const MIN_SEARCHED_LOSS = 1e-9;

/** Whether a loss is the end of the search for a break-even loss, so that the true one may be higher. */
export function isHighestSearchedLoss(loss: number): boolean {
  return loss === MAX_STREAM_LOSS || loss >= MAX_ONESHOT_LOSS;
}

function getMaxLoss({ kind, loss }: LinkModel): number {
  return Math.max(loss, kind === 'stream' ? MAX_STREAM_LOSS : MAX_ONESHOT_LOSS);
}

function findMaxLoss(link: LinkModel, timeout: Ms, limit: number): number {
  const holdsAt = (loss: number): boolean => calculateFixedRate({ ...link, loss }, timeout).high <= limit;
  let within = Math.max(link.loss, MIN_SEARCHED_LOSS);
  let over = getMaxLoss(link);
  if (holdsAt(over)) return over;
  if (!holdsAt(within)) return link.loss;
  while (over > 1.0005 * within) {
    const middle = Math.sqrt(within * over);
    if (holdsAt(middle)) within = middle;
    else over = middle;
  }
  return roundForStorage(within);
}

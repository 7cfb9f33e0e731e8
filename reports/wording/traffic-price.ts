/** Formats the price of traffic, together with what it counts. */
import { unique } from '../../harness/base/stats/arrays.ts';
import { formatList } from '../../harness/base/util/text.ts';
import {
  type PriceBasis,
  priceConfiguration,
  type TrafficPrice,
} from '../../harness/judge/scoring/overhead/price.ts';
import type { ConfigurationSummary } from '../../harness/judge/scoring/totals/summary.ts';
import { formatByteRate } from './quantities.ts';

const BASIS_NAMES: Readonly<Record<PriceBasis, string>> = {
  datagram: 'UDP',
  stream: 'TCP',
  oneshot: 'oneshot TCP',
  measured: 'the network',
};

/** Returns the words that follow a byte rate, such as "over UDP". */
export function describePriceBases(prices: readonly (TrafficPrice | undefined)[]): string {
  const bases = unique(prices.flatMap((price) => price?.bases ?? []));
  if (bases.every((basis) => basis === 'measured')) return 'on the wire';
  return `over ${formatList(bases.toSorted().map((basis) => BASIS_NAMES[basis]))}`;
}

export function describeConfigurationBases(configurations: readonly ConfigurationSummary[]): string {
  return describePriceBases(configurations.map(priceConfiguration));
}

/** Formats a price, as in "92 B/s over UDP". */
export function formatPrice(price: TrafficPrice): string {
  return `${formatByteRate(price.bytesPerSecond)} ${describePriceBases([price])}`;
}

/**
 * Formats a price below a heading that names the bases of all prices, such as "over UDP and TCP". The price
 * names its own only if they differ.
 */
export function formatPriceCell(price: TrafficPrice | undefined, heading: string): string {
  if (!price) return '–';
  return describePriceBases([price]) === heading ? formatByteRate(price.bytesPerSecond) : formatPrice(price);
}

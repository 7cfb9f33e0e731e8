/** The distribution of a random delay, given by some of its quantiles and linear between them. */
import type { Ms } from '../model/cluster.ts';
import { parseDuration } from '../util/units.ts';

/** Both fields increase. The first quantile is 0, and the last is 1. */
export type DelayQuantiles = readonly { readonly quantile: number; readonly delay: Ms }[];

/** Returns the delay at a quantile between 0 and 1. */
export function delayAt(distribution: DelayQuantiles, quantile: number): Ms {
  let index = 1;
  while (index < distribution.length - 1 && distribution[index]!.quantile < quantile) index++;
  const low = distribution[index - 1]!;
  const high = distribution[index]!;
  return low.delay + ((quantile - low.quantile) / (high.quantile - low.quantile)) * (high.delay - low.delay);
}

/** Parses the minimum, any percentiles and the maximum, as in `0s:1s@90%:5s`. Returns undefined if invalid. */
export function parseDelayQuantiles(text: string): DelayQuantiles | undefined {
  const parts = text.split(':');
  const points = parts.map((part, index) => {
    if (index === 0 || index === parts.length - 1)
      return { quantile: Math.sign(index), delay: parseDuration(part) ?? Number.NaN };
    const [, duration = '', percent] = /^(.+)@([\d.]+)%$/.exec(part) ?? [];
    return { quantile: Number(percent) / 100, delay: parseDuration(duration) ?? Number.NaN };
  });
  const increases = points
    .slice(1)
    .every(
      ({ quantile, delay }, index) => quantile > points[index]!.quantile && delay >= points[index]!.delay,
    );
  return points.length > 1 && increases ? points : undefined;
}

export function formatDelayQuantiles(
  distribution: DelayQuantiles,
  formatDelay = (delay: Ms): string => `${Number(delay.toFixed(3))}ms`,
): string {
  return distribution
    .map(({ quantile, delay }) => {
      const duration = formatDelay(delay);
      return quantile > 0 && quantile < 1 ? `${duration}@${Number((100 * quantile).toFixed(6))}%` : duration;
    })
    .join(':');
}

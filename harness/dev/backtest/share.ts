/** Shares of answers. Answers on one network resemble each other, so evidence is counted in networks. */
import { sum } from '../../base/stats/arrays.ts';
import { wilsonInterval } from '../../base/stats/intervals.ts';

export interface NetworkShare {
  readonly value: number;
  /** 95% confidence. */
  readonly low: number;
  readonly high: number;
}

const ERROR = 0.05;

/**
 * The mean of all networks that have answers; undefined without any. Its interval is as wide as if each network had given a single answer: exact if
 * a network gives the same answer to all questions, and too wide otherwise.
 */
export function shareOf(networks: readonly (readonly boolean[])[]): NetworkShare | undefined {
  const shares = networks
    .filter(({ length }) => length > 0)
    .map((all) => all.filter(Boolean).length / all.length);
  const count = shares.length;
  if (count === 0) return undefined;
  const value = sum(shares) / count;
  // where nothing else was seen, only one side can be wrong
  if (value === 0) return { value, low: 0, high: 1 - ERROR ** (1 / count) };
  if (value === 1) return { value, low: ERROR ** (1 / count), high: 1 };
  return { value, ...wilsonInterval(value * count, count) };
}

/** Such as 78% (59–90%). Bounds are rounded away from the share. */
export function shareText(share: NetworkShare | undefined): string {
  if (!share) return '–';
  const { value, low, high } = share;
  const from = Math.floor(100 * low);
  const to = Math.ceil(100 * high);
  if (value === 0) return `0% (below ${to}%)`;
  if (value === 1) return `100% (above ${from}%)`;
  const percent = 100 * value;
  const digits = percent < 1 || percent > 99 ? 1 : 0;
  return `${percent.toFixed(digits)}% (${from}–${to}%)`;
}

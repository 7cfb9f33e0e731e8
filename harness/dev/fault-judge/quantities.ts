/** Parses the durations and percentages of a scenario, without the parsers that a run uses. */
import type { Ms } from '../../base/model/cluster.ts';

const MS_PER_UNIT: Readonly<Record<string, Ms>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** The settings of a connection system, to which a duration such as `2 promise` refers. */
export interface RelativeUnits {
  readonly interval: Ms;
  readonly timeout: Ms;
}

export function parseWrittenDuration(written: unknown, relative?: RelativeUnits): Ms {
  if (typeof written === 'number') return written;
  const [first, added] = String(written).split(' + ');
  if (added !== undefined) return parseWrittenDuration(first, relative) + parseWrittenDuration(added);
  const [, amount, unit = ''] = /^([\d.]+) ?([a-z]+)$/.exec(String(written)) ?? [];
  if (unit in MS_PER_UNIT) return Number(amount) * MS_PER_UNIT[unit]!;
  const units: Record<string, Ms> = relative
    ? { ...relative, promise: relative.interval + relative.timeout }
    : {};
  if (unit in units) return Math.round(Number(amount) * units[unit]!);
  throw new Error(`the judge cannot read the duration ${JSON.stringify(written)}`);
}

/** Returns a percentage such as `10%` as a fraction. */
export function parseWrittenPercentage(written: unknown): number {
  const [, amount] = /^([\d.]+)%$/.exec(String(written)) ?? [];
  if (amount === undefined)
    throw new Error(`the judge cannot read the percentage ${JSON.stringify(written)}`);
  return Number(amount) / 100;
}

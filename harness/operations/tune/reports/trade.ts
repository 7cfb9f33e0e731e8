/** Says what one setting gains and gives up against another. */
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { formatList, pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import type { ComparedSetting, FalsePositivesAtLoss } from '../../../judge/tuning/settings-result.ts';
import { MIN_SHOWN_PER_DAY } from './loss-chart.ts';

export function formatNumber(value: number, digits = 2): string {
  return value.toLocaleString('en', { maximumSignificantDigits: digits });
}

export function formatRateAtLoss({ perDay, accuracy }: FalsePositivesAtLoss): string {
  if (perDay < MIN_SHOWN_PER_DAY) return '< 0.01/year';
  const prefix = { exact: '', 'at most': '≤ ', about: '≈ ' }[accuracy];
  return perDay >= 1 ? `${prefix}${formatNumber(perDay)}/day` : `${prefix}${formatNumber(365 * perDay)}/year`;
}

interface Change {
  readonly isGain: boolean;
  /** The logarithm of the ratio between both values, times the weight of the figure. */
  readonly size: number;
  readonly text: string;
}

/** The headline has the largest gain and the largest price, and `rest` the other changes. */
export function describeTrade(
  old: ComparedSetting,
  next: ComparedSetting,
): { headline: string; rest?: string } {
  const changes = listChanges(old, next).sort((a, b) => b.size - a.size);
  const largest = [true, false].flatMap((wanted) => changes.find(({ isGain }) => isGain === wanted) ?? []);
  const others = changes.filter((change) => !largest.includes(change));
  const clauses =
    largest.map(({ text }) => text).join(', but ') || 'changes neither detection nor the tolerated pause';
  const headline = `Going from ${old.name} to ${next.name} ${clauses}.`;
  const rest = [true, false]
    .map((wanted) => others.filter(({ isGain }) => isGain === wanted).map(({ text }) => text))
    .flatMap((texts) => (texts.length > 0 ? formatList(texts) : []));
  return rest.length > 0 ? { headline, rest: `It also ${rest.join(', but ')}.` } : { headline };
}

/** Traffic, recovery and the count of losses matter less than the times and the rate. A judgement call. */
const MINOR_WEIGHT = 0.5;

function listChanges(old: ComparedSetting, next: ComparedSetting): Change[] {
  const changes: Change[] = [];
  /** @param getMerit is higher for the better setting, and never changes its sign */
  const compare = (
    getMerit: (setting: ComparedSetting) => number | undefined,
    describe: (difference: number, isGain: boolean) => string,
    weight = 1,
  ): void => {
    const before = getMerit(old);
    const after = getMerit(next);
    if (before === undefined || after === undefined) return;
    const size = Math.min(Math.abs(Math.log(after / before)), Number.MAX_SAFE_INTEGER);
    const isGain = after > before;
    if (size > 0.001)
      changes.push({ isGain, size: weight * size, text: describe(Math.abs(after - before), isGain) });
  };
  compare(
    ({ expiresWithoutFault }) => Number(!expiresWithoutFault),
    (_, isGain) => `${isGain ? 'no longer ' : ''}suspects live nodes without a fault`,
  );
  const middle = Math.floor(old.falsePositives.length / 2);
  const before = old.falsePositives[middle];
  const after = next.falsePositives[middle];
  if (before && after)
    compare(
      ({ falsePositives }) =>
        -Math.max(MIN_SHOWN_PER_DAY, Number(falsePositives[middle]!.perDay.toPrecision(2))),
      (_, isGain) =>
        `${isGain ? 'cuts' : 'raises'} false positives at ${formatPercent(before.loss)} loss from ${formatRateAtLoss(before)} to ${formatRateAtLoss(after)}`,
    );
  // A lower bound does not tell which pause is longer.
  compare(
    ({ pause, atMost }) => (old.atMost || next.atMost ? old.atMost && atMost?.pause : pause),
    (time, isGain) =>
      `${next.atMost ? 'may tolerate' : 'tolerates'} ${formatDurationSpaced(time)} ${isGain ? 'more' : 'less'} of a pause`,
  );
  compare(
    ({ losses }) => (losses === undefined ? undefined : losses + 1),
    (count, isGain) => `survives ${pluralize(count, `${isGain ? 'more' : 'fewer'} lost heartbeat`)}`,
    MINOR_WEIGHT,
  );
  compare(
    ({ detection }) => -Number(detection.mean.toPrecision(3)),
    (time, isGain) =>
      `detects a crash ${formatDurationSpaced(time)} ${isGain ? 'sooner' : 'later'} on average`,
  );
  if ([old, next].some(({ recovery }) => recovery && recovery.heartbeats > 1))
    compare(
      ({ recovery }) => recovery && -recovery.worst,
      (time, isGain) => `restores trust ${formatDurationSpaced(time)} ${isGain ? 'sooner' : 'later'}`,
      MINOR_WEIGHT,
    );
  compare(
    ({ messagesPerSecond }) => -messagesPerSecond,
    () => `sends ${formatNumber(next.messagesPerSecond / old.messagesPerSecond)} times the messages`,
    MINOR_WEIGHT,
  );
  return changes;
}

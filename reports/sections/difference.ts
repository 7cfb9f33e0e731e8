/**
 * Phrases for the effect of a configuration change, such as "1 s sooner" and "with 2 more false
 * positives".
 */
import type { Ms } from '../../harness/base/model/cluster.ts';
import { formatDurationCoarse } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';

/**
 * Detection times that differ by less than this fraction are described as equal. The value is a judgement
 * call, and affects only the wording.
 */
const EQUAL_TIME_TOLERANCE = 0.02;

export function describeDetectionTimeChange(typical: Ms, before: Ms): string {
  const sooner = before - typical;
  if (Math.abs(sooner) < EQUAL_TIME_TOLERANCE * before) return 'as fast as now';
  return `${formatDurationCoarse(Math.abs(sooner))} ${sooner > 0 ? 'sooner' : 'later'}`;
}

/** Describes the change from `before` to `count` false positives, as in "with 2 more false positives". */
export function describeFalsePositiveChange(count: number, before: number): string {
  if (count > before) return `with ${pluralize(count - before, 'more false positive')}`;
  if (count < before) return `with ${pluralize(before - count, 'fewer false positive')}`;
  return count === 0 ? 'still with no false positives' : `with the same number of false positives (${count})`;
}

/**
 * Fails limits that an endless suspicion would keep. A peer that is suspected for good cannot be suspected again, so it causes a single
 * false positive, and its crash counts as detected at once.
 */
import type { Threshold } from '../../base/model.ts';
import { formatDuration } from '../../base/util/units.ts';
import type { Evidence } from './evidence.ts';
import type { SettledVerdict } from './verdict.ts';

const FALSE_POSITIVE_LIMITS = /^false_positive(?:s|_rate)/;
const DETECTION_LIMITS = /^(?:detection_time|first_detection|full_detection|missed|undetected)$/;

/** undefined if the measured value can be trusted. */
export function verdictOnEndless(
  { metric }: Pick<Threshold, 'metric'>,
  { persistent, longestPersistent, crashes }: Pick<Evidence, 'persistent' | 'longestPersistent' | 'crashes'>,
): SettledVerdict | undefined {
  const { endless } = persistent;
  if (endless === 0) return undefined;
  const suspicions = endless === 1 ? '1 false positive' : `${endless} false positives`;
  const finding = `${suspicions} never ended, and a live peer stayed suspected for up to ${formatDuration(longestPersistent)}`;
  if (FALSE_POSITIVE_LIMITS.test(metric)) return { verdict: 'fail', why: finding };
  if (!DETECTION_LIMITS.test(metric) || crashes.already <= crashes.views / 2) return undefined;
  const why = `not measured: ${crashes.already} of ${crashes.views} crashed peers were already suspected; ${finding}`;
  return { verdict: 'fail', why };
}

/**
 * Fails limits that an endless suspicion would keep. A peer that is suspected for good cannot be suspected again, so it causes a single
 * false positive, and its crash counts as detected at once.
 */
import type { Threshold } from '../../base/model.ts';
import type { PersistentSuspicions } from '../../base/result.ts';
import { formatDuration, formatPercent } from '../../base/util/units.ts';
import type { Evidence } from './evidence.ts';
import type { ReplayedFigures } from './metric.ts';
import type { SettledVerdict } from './verdict.ts';

const FALSE_POSITIVE_LIMITS = /^false_positive(?:s|_rate)/;
const DETECTION_LIMITS = /^(?:detection_time|first_detection|full_detection|missed|undetected)$/;

/** undefined if the measured value can be trusted. */
export function verdictOnEndless(
  { metric }: Pick<Threshold, 'metric'>,
  { persistent, longestPersistent, crashes }: Pick<Evidence, 'persistent' | 'longestPersistent' | 'crashes'>,
): SettledVerdict | undefined {
  const { already, views } = crashes;
  return settle(
    metric,
    { ...persistent, longest: longestPersistent },
    already > views / 2 ? `${already} of ${views}` : undefined,
  );
}

/** The same for a trace. It has a crash at every instant, so query accuracy is the share of crashes of a trusted peer. */
export function verdictOnReplayedEndless(
  { metric }: Pick<Threshold, 'metric'>,
  { persistent, accuracy }: Pick<ReplayedFigures, 'persistent' | 'accuracy'>,
): SettledVerdict | undefined {
  if (!persistent) return undefined;
  return settle(metric, persistent, accuracy < 0.5 ? `${formatPercent(1 - accuracy)} of` : undefined);
}

/** @param alreadySuspected how many crashed peers were already suspected, if most were */
function settle(
  metric: string,
  { endless, longest }: PersistentSuspicions,
  alreadySuspected: string | undefined,
): SettledVerdict | undefined {
  if (endless === 0) return undefined;
  const suspicions = endless === 1 ? '1 false positive' : `${endless} false positives`;
  const finding = `${suspicions} never ended, and a live peer stayed suspected for up to ${formatDuration(longest)}`;
  if (FALSE_POSITIVE_LIMITS.test(metric))
    return {
      verdict: 'fail',
      endless: true,
      why: `${finding}; that fails any limit, because it hides later false positives`,
    };
  if (!DETECTION_LIMITS.test(metric) || alreadySuspected === undefined) return undefined;
  const why = `not measured: ${alreadySuspected} crashed peers were already suspected; ${finding}`;
  return { verdict: 'fail', endless: true, why };
}

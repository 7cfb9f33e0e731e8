/** Suggests more links rather than a longer run, if that decides a check sooner. */
import type { HeartbeatOrigin } from '../../../base/model/cluster.ts';

export const MORE_LINKS = 'more links (a larger `topology`, ideally all-to-all)';

/**
 * Whether more links would decide a check sooner. A false-positive rate needs link-hours, and the links of
 * flatline's own live nodes collect them in parallel.
 */
export function benefitsFromMoreLinks(origin: HeartbeatOrigin, metric: string | undefined): boolean {
  return origin === 'live' && metric === 'false_positive_rate';
}

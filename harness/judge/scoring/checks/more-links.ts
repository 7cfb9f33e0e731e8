/** Advises more links before more hours, where that decides a check sooner. */
import type { HeartbeatOrigin } from '../../../base/model.ts';

export const MORE_LINKS = 'more links (a larger `topology`, ideally all-to-all)';

/** A rate needs link-hours, and the links of flatline's own live nodes run side by side. */
export function benefitsFromMoreLinks(origin: HeartbeatOrigin, metric: string | undefined): boolean {
  return origin === 'live' && metric === 'false_positive_rate';
}

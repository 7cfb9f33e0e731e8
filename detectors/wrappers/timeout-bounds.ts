import { defineWrapper, withAdjustedDeadline } from '../../harness/base/detector.ts';
import { positiveDuration } from '../../harness/base/util/unit-schemas.ts';

/** Sets a lower bound on the timeout after each heartbeat. */
export const minTimeoutWrapper = defineWrapper<number>({
  name: 'minTimeout',
  cite: 'RFC 6298, section 2.4; Orleans ClusterMembershipOptions.cs (dotnet/orleans@e558829)',
  value: positiveDuration.describe(
    'Lower bound on the timeout. Longer: fewer false positives, slower detection.',
  ),
  wrap: (inner, shortest) => withAdjustedDeadline(inner, (deadline, at) => Math.max(deadline, at + shortest)),
});

/** Sets an upper bound on the timeout after each heartbeat. */
export const maxTimeoutWrapper = defineWrapper<number>({
  name: 'maxTimeout',
  cite: 'RFC 6298, section 2.5; Orleans ClusterMembershipOptions.cs (dotnet/orleans@e558829)',
  value: positiveDuration.describe(
    'Upper bound on the timeout. Shorter: fast detection even after outages, but more false positives.',
  ),
  wrap: (inner, longest) => withAdjustedDeadline(inner, (deadline, at) => Math.min(deadline, at + longest)),
});

/**
 * Ray's head node starts a health check one period after the previous one has ended, whether by a reply, an error
 * or its deadline (gcs_health_check_manager.cc).
 */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

/** @param failsAfter the time after which a check without a reply ends */
function startChecks({ observer, peer, between, suspect }: World, values: SettingValues, failsAfter: number) {
  const period = values['RAY_health_check_period_ms']!;
  const threshold = values['RAY_health_check_failure_threshold']!;
  let remaining = threshold;
  const check = (): void => {
    let hasEnded = false;
    const end = (hasPassed: boolean): void => {
      if (hasEnded) return;
      hasEnded = true;
      remaining = hasPassed ? threshold : remaining - 1;
      if (remaining === 0) suspect();
      else observer.after(period, check);
    };
    peer.receive(() => end(true));
    observer.after(failsAfter, () => end(false));
  };
  observer.after(between(0, period), check);
}

const otherValues = { RAY_health_check_failure_threshold: 2, RAY_health_check_timeout_ms: 1000 };

export default [
  {
    models: ['ray'],
    otherValues,
    start: (world, values) => startChecks(world, values, values['RAY_health_check_timeout_ms']!),
  },
  {
    models: ['ray'],
    when: 'the node refuses connections',
    otherValues,
    start: (world, values) => startChecks(world, values, 1),
  },
] satisfies SystemTimers[];

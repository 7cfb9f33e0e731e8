/**
 * Ray's head node starts a health check one period after the previous one has ended, whether by a reply, an error
 * or its deadline (gcs_health_check_manager.cc).
 */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';
import type { World } from '../world.ts';

/** @param refuses whether the host of a silent node refuses connections */
function startChecks(world: World, values: SettingValues, refuses: boolean) {
  const { observer, between, suspect } = world;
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
    if (refuses) world.sendRefusable(end);
    else sendPing(world, () => end(true));
    observer.after(values['RAY_health_check_timeout_ms']!, () => end(false));
  };
  observer.after(between(0, period), check);
}

export default [
  {
    models: ['ray'],
    start: (world, values) => startChecks(world, values, false),
  },
  {
    models: ['ray'],
    when: 'the node refuses connections',
    start: (world, values) => startChecks(world, values, true),
  },
] satisfies SystemTimers[];

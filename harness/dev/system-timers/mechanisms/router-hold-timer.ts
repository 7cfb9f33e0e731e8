/**
 * In BFD, BGP and VRRP, each packet restarts one timer of the receiver (FRR's bfd.c, bgp_keepalives.c and
 * bgp_fsm.c; keepalived's vrrp_scheduler.c).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { startPushing } from '../senders.ts';
import type { World } from '../world.ts';

function startHoldTimer(world: World, hold: Ms, periods: (Ms | (() => Ms))[]): void {
  const { observer, suspect } = world;
  let timer = observer.after(hold, suspect);
  for (const period of periods)
    startPushing(world, period, () => {
      timer.cancel();
      timer = observer.after(hold, suspect);
    });
}

function startBgp(world: World, { holdtime, keepalive }: SettingValues, updatePeriods: Ms[]): void {
  const thirdInSeconds = Math.floor(holdtime! / 1000 / 3);
  startHoldTimer(world, holdtime!, [Math.min(keepalive!, 1000 * thirdInSeconds), ...updatePeriods]);
}

export default [
  {
    models: ['frr'],
    start(world, values) {
      const interval = Math.max(values['transmit-interval']!, values['receive-interval']!);
      const multiplier = values['detect-multiplier']!;
      const drawPercent = (): number => 75 + Math.floor(world.between(0, multiplier === 1 ? 16 : 26));
      startHoldTimer(world, multiplier * interval, [() => (interval * drawPercent()) / 100]);
    },
  },
  {
    models: ['frr:bgp', 'frr:bgp-datacenter'],
    start: (world, values) => startBgp(world, values, []),
  },
  {
    models: ['frr:bgp', 'frr:bgp-datacenter'],
    when: 'the router sends an update every second',
    warmup: 2000,
    start: (world, values) => startBgp(world, values, [1000]),
  },
  {
    models: ['keepalived'],
    start(world, values) {
      const interval = values['advert_int']!;
      const skewUnit = values['vrrp_version'] === 3 ? interval : 1000;
      const skew = ((256 - values['priority']!) * skewUnit) / 256;
      startHoldTimer(world, values['down_timer_adverts']! * interval + skew, [interval]);
    },
  },
] satisfies SystemTimers[];

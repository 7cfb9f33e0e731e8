/** The heartbeats of JGroups (FailureDetection.java), and its two ways to check them (FD_ALL3.java, FD_ALL.java). */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

type Traffic = 'idle' | 'busy' | 'multicast after each heartbeat';

function startSender({ observer, peer }: World, interval: Ms, traffic: Traffic, onArrival: () => void): void {
  const deliver = (): void => observer.receive(onArrival);
  let hasMulticast = false;
  const multicast = (): void => {
    hasMulticast = true;
    deliver();
  };
  if (traffic === 'busy') peer.every(100, multicast);
  peer.every(interval, () => {
    if (hasMulticast) {
      hasMulticast = false;
      return;
    }
    deliver();
    if (traffic === 'multicast after each heartbeat') peer.after(1, multicast);
  });
}

function startBitmap(world: World, interval: Ms, timeout: Ms, traffic: Traffic): void {
  const heardInSlot = new Array<boolean>(Math.ceil(timeout / interval)).fill(true);
  let slot = 0;
  startSender(world, interval, traffic, () => {
    heardInSlot[slot] = true;
  });
  world.observer.every(interval, () => {
    if (!heardInSlot.includes(true)) world.suspect();
    slot = (slot + 1) % heardInSlot.length;
    heardInSlot[slot] = false;
  });
}

function listTimers(traffic: Traffic, condition: Pick<SystemTimers, 'when'>): SystemTimers[] {
  return [
    {
      ...condition,
      models: ['jgroups', 'jgroups:tcp', 'infinispan'],
      warmup: 20_000,
      start: (world, values) =>
        startBitmap(world, values['FD_ALL3.interval']!, values['FD_ALL3.timeout']!, traffic),
    },
    {
      ...condition,
      models: ['infinispan:13'],
      start(world, values) {
        let last = 0;
        startSender(world, values['FD_ALL.interval']!, traffic, () => {
          last = world.now();
        });
        world.observer.every(values['FD_ALL.timeout_check_interval']!, () => {
          if (world.now() - last > values['FD_ALL.timeout']!) world.suspect();
        });
      },
    },
  ];
}

export default [
  ...listTimers('idle', {}),
  ...listTimers('busy', { when: 'the member sends ten messages per second' }),
  ...listTimers('multicast after each heartbeat', { when: 'a multicast suppresses every other heartbeat' }),
] satisfies SystemTimers[];

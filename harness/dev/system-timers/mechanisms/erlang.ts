/**
 * At each tick, an Erlang node writes to a connection that it has not written to since the previous tick. It
 * gives up when a full round of ticks has passed since the tick that last saw data (dist_util.erl, send_tick).
 */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

/** Returns the function with which the peer sends a message. */
function startTicks({ observer, peer, suspect }: World, values: SettingValues): () => void {
  const intensity = Math.min(1000, Math.max(4, values['net_tickintensity'] ?? 4));
  const period = values['net_ticktime']! / intensity;
  let hasWritten = false;
  let hasRead = true;
  let ticksSinceRead = 0;
  const write = (): void =>
    observer.receive(() => {
      hasRead = true;
    });
  peer.every(period, () => {
    if (!hasWritten) write();
    hasWritten = false;
  });
  observer.every(period, () => {
    ticksSinceRead = hasRead ? 0 : ticksSinceRead + 1;
    hasRead = false;
    if (ticksSinceRead === intensity) suspect();
  });
  return () => {
    hasWritten = true;
    write();
  };
}

export default [
  {
    models: ['erlang'],
    start: (world, values) => void startTicks(world, values),
  },
  {
    models: ['erlang'],
    when: 'the node sends a message every second',
    start: (world, values) => void world.peer.every(1000, startTicks(world, values)),
  },
  {
    // aten sends a heartbeat to every connected node ten times a second (aten_emitter.erl).
    models: ['rabbitmq:nodes'],
    start: (world, values) => void world.peer.every(100, startTicks(world, values)),
  },
] satisfies SystemTimers[];

/**
 * A node of Galera sends keepalives on one timer, and looks for silent nodes on another (evs_proto.cpp). It also
 * acknowledges each keepalive and write of another node. A new view restarts the timers of all nodes together.
 */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

function startEvs({ observer, peer, now, between, suspect }: World, values: SettingValues): () => void {
  const timeout = Math.min(values['evs.suspect_timeout']!, values['evs.inactive_timeout']!);
  let lastMessage = 0;
  const sendMessage = (): void =>
    observer.receive(() => {
      lastMessage = now();
    });
  const askForAck = (): void => peer.receive(sendMessage);
  const viewInstalled = between(0, values['evs.keepalive_period']!);
  for (const [node, send] of [
    [peer, sendMessage],
    [observer, askForAck],
  ] as const) {
    const keepAlive = (): void => {
      send();
      node.after(values['evs.keepalive_period']!, keepAlive);
    };
    // The message that installs the view takes one delay to reach the peer.
    if (node === peer) observer.after(viewInstalled, () => peer.receive(keepAlive));
    else observer.after(viewInstalled, keepAlive);
  }
  observer.every(values['evs.inactive_check_period']!, () => {
    if (lastMessage + timeout < now()) suspect();
  });
  return askForAck;
}

export default [
  { models: ['galera'], start: startEvs },
  {
    models: ['galera'],
    when: 'the cluster replicates a write every 100 ms',
    warmup: 1000,
    start: (world, values) => world.observer.every(100, startEvs(world, values)),
  },
] satisfies SystemTimers[];

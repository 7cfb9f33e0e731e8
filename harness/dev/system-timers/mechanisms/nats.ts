/** NATS pings and counts unanswered pings on one timer (server/client.go, processPingTimer). */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing, startPushing } from '../senders.ts';
import type { World } from '../world.ts';

const HOUR = 3_600_000;

/** @param postpones says at each tick whether to skip it */
function startPings(world: World, interval: Ms, maxUnanswered: number, postpones = () => false): void {
  let unanswered = 0;
  world.observer.every(interval, () => {
    if (postpones()) return;
    if (unanswered + 1 > maxUnanswered) return world.suspect();
    unanswered++;
    sendPing(world, () => {
      unanswered = 0;
    });
  });
}

/** A client's messages and pings, but not its pongs, postpone the server's ping. Once an hour, nothing does. */
function startClient(world: World, values: SettingValues, clientSendsEvery: Ms): void {
  const { now, between } = world;
  const interval = values['ping_interval']!;
  let lastHeard = 0;
  let lastPing = -between(0, HOUR);
  startPushing(world, clientSendsEvery, () => {
    lastHeard = now();
  });
  startPings(world, interval, values['ping_max']!, () => {
    if (now() - lastHeard < interval && now() - lastPing <= HOUR) return true;
    lastPing = now();
    return false;
  });
}

/** A JetStream leader skips the heartbeat after a write, and each message draws a new timeout (server/raft.go). */
function startJetStream({ observer, peer, now, between, suspect }: World, writeEvery?: Ms): void {
  let election = observer.after(between(4000, 9000), suspect);
  let lastWrite = Number.NEGATIVE_INFINITY;
  const append = (): void =>
    observer.receive(() => {
      election.cancel();
      election = observer.after(between(4000, 9000), suspect);
    });
  peer.every(1000, () => {
    if (now() - lastWrite > 1000) append();
  });
  if (writeEvery === undefined) return;
  peer.every(writeEvery, () => {
    lastWrite = now();
    append();
  });
}

export default [
  {
    models: ['nats'],
    // On a slow link, the client's own pings can postpone the tick that would close the connection.
    isPessimisticAt: (values) => values['ping_max'] === 1 || values['ping_interval']! < 120_000,
    start: (world, values) => startClient(world, values, 120_000),
  },
  {
    models: ['nats'],
    when: 'the client is busy',
    start: (world, values) => startClient(world, values, values['ping_interval']! / 20),
  },
  {
    models: ['nats:route'],
    start: (world, values) =>
      startPings(world, Math.min(values['cluster.ping_interval']!, 30_000), values['cluster.ping_max']!),
  },
  {
    models: ['nats:gateway'],
    start: (world, values) =>
      startPings(world, Math.min(values['ping_interval']!, 15_000), values['ping_max']!),
  },
  { models: ['nats:jetstream'], start: (world) => startJetStream(world) },
  {
    models: ['nats:jetstream'],
    when: 'writes are continuous',
    start: (world) => startJetStream(world, 50),
  },
  {
    models: ['nats:jetstream'],
    when: 'writes are 2 s apart',
    start: (world) => startJetStream(world, 2000),
  },
] satisfies SystemTimers[];

/**
 * The observer pings once it has read nothing for a while, and then waits for a limited time. So do gRPC-Go
 * (http2_server.go, keepalive), Go's HTTP/2 client (transport.go, healthCheck) and CockroachDB (rpc/peer.go).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing, startPushing } from '../senders.ts';
import type { World } from '../world.ts';

/** Returns the function that handles anything read from the connection. */
function startPings(world: World, idleTime: Ms, timeout: Ms): () => void {
  const { observer, between, suspect } = world;
  const read = (): void => {
    timer.cancel();
    timer = observer.after(idleTime, ping);
  };
  const ping = (): void => {
    timer = observer.after(timeout, suspect);
    sendPing(world, read);
  };
  let timer = observer.after(between(0, idleTime), ping);
  return read;
}

/** The replies to CockroachDB's heartbeats also restart gRPC's keepalive (rpc/keepalive.go). */
function startCockroachHeartbeats(world: World, values: SettingValues, idleTime: Ms, timeout: Ms): void {
  const { observer, between, suspect } = world;
  const read = startPings(world, idleTime, timeout);
  const beat = (): void => {
    const timer = observer.after(values['COCKROACH_RPC_HEARTBEAT_TIMEOUT']!, suspect);
    sendPing(world, () => {
      timer.cancel();
      read();
      observer.after(1000, beat);
    });
  };
  observer.after(between(0, 1000), beat);
}

function listTimers(model: string, idleTime: string, timeout: string): SystemTimers[] {
  const start = (world: World, values: SettingValues) =>
    startPings(world, values[idleTime]!, values[timeout]!);
  return [
    { models: [model], start },
    {
      models: [model],
      when: 'data arrives continuously',
      start(world, values) {
        const read = start(world, values);
        read();
        startPushing(world, values[idleTime]! / 20, read);
      },
    },
  ];
}

export default [
  ...listTimers('grpc', 'Time', 'Timeout'),
  ...listTimers('etcd:grpc', 'grpc-keepalive-interval', 'grpc-keepalive-timeout'),
  ...listTimers('kubernetes:client-http2', 'HTTP2_READ_IDLE_TIMEOUT_SECONDS', 'HTTP2_PING_TIMEOUT_SECONDS'),
  {
    models: ['cockroachdb:rpc'],
    start: (world, values) => startCockroachHeartbeats(world, values, 10_000, 10_000),
  },
  {
    models: ['cockroachdb:rpc'],
    when: 'the link drops all packets',
    // Replies to the keepalive's own pings let a slower link pass.
    isPessimisticAt: () => true,
    // The observer stands in for the other end, which hears the same silence.
    start: (world, values) => startCockroachHeartbeats(world, values, 2000, 4000),
  },
] satisfies SystemTimers[];

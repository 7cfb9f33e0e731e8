import type { Ms } from '../../base/model/cluster.ts';
import {
  defineSystem,
  durationSetting,
  type SettingValues,
  type SystemDetectorModel,
} from './model/define.ts';
import { modelIdlePing } from './model/idle-ping.ts';
import { describeKeepaliveConditions, findKeepaliveTimeout, GO_KEEPALIVE } from './model/tcp-keepalive.ts';
import { DISABLED, unmodelledKey } from './model/unmodelled.ts';

/** The shortest keepalive time of a gRPC-Go server (server.go, KeepaliveParams). */
const MIN_KEEPALIVE_TIME_MS = 1000;

export const GRPC_VERSION = 'grpc-go v1.86.0';

export function getShortKeepaliveWarning(time: Ms): string | undefined {
  return time < MIN_KEEPALIVE_TIME_MS ? 'gRPC-Go raises a keepalive time below 1 s to 1 s' : undefined;
}

export function modelGrpcKeepalive(time: Ms, timeout: Ms): SystemDetectorModel {
  return modelIdlePing(time > 0 ? Math.max(time, MIN_KEEPALIVE_TIME_MS) : time, timeout);
}

const model = (values: SettingValues) => modelGrpcKeepalive(values['Time']!, values['Timeout']!);

/**
 * Maps the keepalive option names of other gRPC implementations (Java, and those built on the C core) to the
 * names in gRPC-Go.
 */
const names = {
  'keep-alive-time': 'Time',
  'keep-alive-timeout': 'Timeout',
  'grpc.keepalive_time_ms': 'Time',
  'grpc.keepalive_timeout_ms': 'Timeout',
};

export default defineSystem({
  title: 'gRPC-Go servers, keepalive',
  version: GRPC_VERSION,
  source:
    'internal/transport/defaults.go, http2_server.go keepalive; server.go KeepaliveParams; Go’s net/dial.go',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a client', watcher: 'the server', after: 'a hang', next: 'its connection is closed' },
  settings: {
    Time: durationSetting('2h', 'Idle time before the server sends a ping.', {
      tune: ['10s', '30s', '60s', '5m', '30m', '2h'],
    }),
    Timeout: durationSetting('20s', 'Time to wait for a ping response before closing the connection.'),
  },
  unmodelled: [
    unmodelledKey(
      ['MaxConnectionIdle', 'MaxConnectionAge'],
      'The server can close a connection for this reason before a ping times out',
      { unless: ['infinity'] },
    ),
    unmodelledKey(
      ['keepAliveWithoutCalls', 'keepalive_permit_without_calls'],
      'A client without active calls sends no pings',
      { when: DISABLED },
    ),
  ],
  model,
  conditions: describeKeepaliveConditions(model, (values) => ({
    idle: GO_KEEPALIVE.idle,
    timeout: findKeepaliveTimeout(GO_KEEPALIVE.idle, values['Timeout']),
  })),
  warning: ({ Time }) => getShortKeepaliveWarning(Time),
  libraries: [
    { used: /\bServerParameters\b|\bgrpc\.(?:aio\.)?server\(|ServerBuilder\b|new grpc\.Server\b/, names },
    {
      used: /\bClientParameters\b|keepalive_time_ms|\bkeepAliveTime\(/i,
      names,
      note: ({ Time }) =>
        Time! < 300_000
          ? 'This file configures a client, which times out before its server does. However, servers close connections that ping more often than every 5 minutes (too_many_pings), unless their enforcement policy allows it'
          : 'This file configures a client. The server has its own keepalive settings and may close an unresponsive connection earlier',
    },
  ],
  note: 'Clients send no pings by default. Timeout also becomes the socket’s TCP_USER_TIMEOUT, so a server that sends data to a failed host closes the connection after Timeout alone. Up to a Timeout of 30 s, a single lost probe of Go’s TCP keepalive closes an idle connection.',
});

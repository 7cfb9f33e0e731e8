import type { Ms } from '../../base/model/cluster.ts';
import { defineSystem, durationSetting } from './model/define.ts';
import { DISABLED, unmodelledKey } from './model/unmodelled.ts';

/** Returns a warning if the keepalive interval is below 1 s, the minimum that gRPC-Go servers enforce. */
export function getShortKeepaliveWarning(interval: Ms): string | undefined {
  return interval < 1000 ? 'gRPC-Go raises a keepalive time below 1 s to 1 s' : undefined;
}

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
  version: 'grpc/grpc-go@4793ad0',
  source: 'internal/transport/defaults.go l.31–40; keepalive.go; server.go l.346',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a client', next: 'its connection is closed' },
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
  model: ({ Time, Timeout }) => ({
    interval: Time,
    use: 'fixed',
    with: { timeout: Time + Timeout, answerTimeout: Timeout },
  }),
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
  note: 'Clients send no pings by default. When the model is scaled to a short heartbeat interval, the 20 s ping timeout becomes shorter than normal jitter.',
});

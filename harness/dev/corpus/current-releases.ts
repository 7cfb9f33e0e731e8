/**
 * The library releases that `npm run libraries` tests. When you update a version, check its causes against the
 * library's source and documentation.
 */
import type { ReleaseProject } from './run-releases.ts';

export interface FailureCause {
  readonly scenarios: readonly string[];
  /** `design` is documented by the library, its maintainers or its protocol. A regression is a `bug`. */
  readonly kind: 'bug' | 'design';
  readonly explanation: string;
}

export interface CurrentRelease extends ReleaseProject {
  /** The package whose heartbeat is tested. */
  readonly library: string;
  /** Follows the version in the table, if the result is not that of the library's own heartbeat as it comes. */
  readonly qualifier?: string;
  /** How the library is set up, where that affects the result. */
  readonly setup: string;
  /** A cause is printed only if one of its scenarios fails. */
  readonly causes: readonly FailureCause[];
}

const SLOW_LINK_SCENARIOS = ['slow-upload', 'slow-download'];

export const CURRENT_RELEASES: readonly CurrentRelease[] = [
  {
    name: 'socket-io',
    library: 'socket.io',
    file: 'socket-io.js',
    packages: { 'socket.io': '4.8.4', 'socket.io-client': '4.8.4' },
    setup: 'The [example of the guide](connections.md#test-a-library), with the WebSocket transport.',
    causes: [
      {
        scenarios: SLOW_LINK_SCENARIOS,
        kind: 'bug',
        explanation:
          'This is a regression. Engine.IO 6.5.5 with the client 6.5.4 counts any packet as a sign of life, and ' +
          'passes both scenarios. Version 6.6 gave that up to save timers, which users reported as a bug ' +
          '([socket.io#5450](https://github.com/socketio/socket.io/issues/5450)). In this release, other packets ' +
          'extend the wait of the server once per ping, and the client counts only pings.',
      },
    ],
  },
  {
    name: 'ws',
    library: 'ws',
    qualifier: 'README recipe',
    file: 'ws-readme.js',
    packages: { ws: '8.23.4' },
    setup: 'ws has no heartbeat of its own, so this tests the recipe in its README, and not the library.',
    causes: [
      {
        scenarios: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          'The recipe counts only pings and pongs. The [example of the guide](connections.md#write-the-file) ' +
          'also counts messages, and passes with the same release.',
      },
    ],
  },
  {
    name: 'graphql-ws',
    library: 'graphql-ws',
    file: 'graphql-ws.js',
    packages: { 'graphql-ws': '6.5.0', graphql: '16.15.0', ws: '8.23.4' },
    setup:
      '`keepAlive` at both ends. The client leaves the timeout to the application, which here calls ' +
      '`terminate()` if a pong is late.',
    causes: [
      {
        scenarios: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          '`keepAlive` is documented as an exchange of pings and pongs. The server counts nothing else, and ' +
          'neither does the example in the documentation of the client.',
      },
    ],
  },
  {
    name: 'grpc',
    library: '@grpc/grpc-js',
    file: 'grpc.js',
    packages: { '@grpc/grpc-js': '1.14.7' },
    setup: 'One bidirectional stream, with keepalive at both ends.',
    causes: [
      {
        scenarios: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          'Only the answer to a ping counts. The maintainers chose this algorithm for its simplicity ' +
          '([grpc-node#468](https://github.com/grpc/grpc-node/pull/468)). The ' +
          '[keepalive proposal of gRPC](https://github.com/grpc/proposal/blob/master/A8-client-side-keepalive.md) ' +
          'counts any byte that arrives.',
      },
    ],
  },
  {
    name: 'mqtt',
    library: 'mqtt',
    file: 'mqtt.js',
    packages: { mqtt: '5.17.0', aedes: '1.2.0' },
    setup: 'MQTT.js with the broker Aedes. Messages have QoS 0.',
    causes: [
      {
        scenarios: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          'MQTT advises a client to close the connection if PINGRESP is late (version 3.1.1, section 3.1.2.10). ' +
          'MQTT.js also counts acknowledgements, but messages with QoS 0 have none.',
      },
    ],
  },
  {
    name: 'stomp',
    library: '@stomp/stompjs',
    qualifier: 'not the defaults',
    file: 'stomp.js',
    packages: { '@stomp/stompjs': '7.5.0', ws: '8.23.4' },
    setup:
      '`discardWebsocketOnCommFailure` is on, which is not the default. The broker is a stand-in, so only the ' +
      'client is scored.',
    causes: [
      {
        scenarios: ['clock-back'],
        kind: 'bug',
        explanation:
          'The client measures silence with `Date.now()`. This rarely matters: the clock must step back after ' +
          'the last data from the broker, and before the client has detected the silence.',
      },
    ],
  },
  {
    name: 'ioredis',
    library: 'ioredis',
    qualifier: 'with PING',
    file: 'ioredis.js',
    packages: { ioredis: '6.2.0' },
    setup:
      'ioredis has no heartbeat of its own. The application sends PING to a Redis server, and `socketTimeout` ' +
      'limits the wait. Only the client is scored. flatline cannot stall Redis, step its clock or make it send ' +
      'messages, so those scenarios are skipped, including both with a slow link.',
    causes: [],
  },
];

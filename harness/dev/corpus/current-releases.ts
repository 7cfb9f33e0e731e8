/**
 * The library releases that `npm run libraries` tests. When you update a version, check its causes against the
 * library's source and documentation.
 */
import { CURRENT_COMMANDS } from './current-commands.ts';
import { type CurrentRelease, type FailureCause, SLOW_LINK_SCENARIOS } from './current-release.ts';

const WS_VERSION = '8.23.4';
const HANDSHAKE_SCENARIOS = ['no-answer', 'handshake-steps', 'reconnect-steps'];

const UNLIMITED_HANDSHAKE: FailureCause = {
  checks: HANDSHAKE_SCENARIOS,
  kind: 'unconfirmed',
  explanation:
    'Nothing limits the wait for the WebSocket handshake, so one unanswered attempt ends all reconnecting. ' +
    'An application could pass a subclass of ws that sets `handshakeTimeout`.',
};

const WALL_CLOCK_SILENCE: FailureCause = {
  checks: ['clock-back'],
  kind: 'unconfirmed',
  explanation:
    'The client measures silence with the wall clock. This matters only if the clock steps back between the ' +
    'last data and the timeout.',
};

const UNCLEARED_RETRY_TIMER: FailureCause = {
  checks: ['clean-shutdown'],
  kind: 'unconfirmed',
  explanation: 'The timer of the next attempt outlives the client, which delays the exit of the process.',
};

export const CURRENT_RELEASES: readonly CurrentRelease[] = [
  {
    name: 'socket-io',
    library: 'socket.io',
    file: 'current/socket-io.js',
    packages: { 'socket.io': '4.8.4', 'socket.io-client': '4.8.4' },
    setup: 'Both ends, on the WebSocket transport.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          'The Engine.IO protocol says to close a connection whose ping or pong is late. Engine.IO 6.5 counted ' +
          'any packet as a sign of life, and users have reported the change as a bug ' +
          '([socket.io#5450](https://github.com/socketio/socket.io/issues/5450)).',
      },
    ],
  },
  {
    name: 'ws',
    library: 'ws',
    qualifier: 'README recipe',
    file: 'current/ws.js',
    packages: { ws: WS_VERSION },
    setup:
      'ws has no heartbeat and does not reconnect, so this tests the recipe in its README, with our own retries ' +
      'and a `handshakeTimeout`. At both ends, a heartbeat may be 30 s late.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          'The recipe counts only pings and pongs. The [example of the guide](connections.md#write-the-file) ' +
          'also counts messages.',
      },
    ],
  },
  {
    name: 'reconnecting-websocket',
    library: 'reconnecting-websocket',
    qualifier: 'our heartbeat',
    file: 'current/reconnecting-websocket.js',
    packages: { 'reconnecting-websocket': '4.4.0', ws: WS_VERSION },
    setup:
      'The library has no heartbeat, so the application calls `reconnect()` if a ping, due every 30 s, is 10 s ' +
      'late. Only the client is scored.',
    causes: [
      {
        checks: [
          'silent',
          'silent-sending',
          'silent-receiving',
          'sleep',
          'clock-back',
          'reset-backlog',
          'reconnect',
          'two-hour-outage',
          ...HANDSHAKE_SCENARIOS,
          'close-steps',
        ],
        kind: 'bug',
        explanation:
          'One crash ends all these scenarios. When an attempt times out, the library removes its listeners and ' +
          'closes the socket, and ws then emits an error that nothing handles.',
        script: 'bugs/reconnecting-websocket-crashes-on-timeout.js',
      },
      UNCLEARED_RETRY_TIMER,
    ],
  },
  {
    name: 'graphql-ws',
    library: 'graphql-ws',
    file: 'current/graphql-ws.js',
    packages: { 'graphql-ws': '6.5.0', graphql: '16.15.0', ws: WS_VERSION },
    setup:
      '`keepAlive` of 12 s at both ends, `lazy: false`, and unlimited retries after 1 to 2 s. The client leaves ' +
      'the timeout to the application, which calls `terminate()` if a pong is 12 s late. ' +
      '`connectionAckWaitTimeout` is 12 s too.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          '`keepAlive` is documented as an exchange of pings and pongs. The server counts nothing else, and ' +
          'neither does the example in the documentation of the client.',
      },
      UNLIMITED_HANDSHAKE,
      {
        checks: ['stays-closed'],
        kind: 'bug',
        explanation:
          'A client that waits to retry still connects after `dispose()`. It closes that connection once the ' +
          'server has acknowledged it.',
        script: 'bugs/graphql-ws-connects-after-dispose.js',
      },
    ],
  },
  {
    name: 'trpc',
    library: '@trpc/client',
    file: 'current/trpc.js',
    packages: { '@trpc/client': '11.25.2', '@trpc/server': '11.25.2', ws: WS_VERSION },
    setup: 'One subscription, with `keepAlive` at both ends: an interval of 30 s and a timeout of 5 s.',
    causes: [UNLIMITED_HANDSHAKE, UNCLEARED_RETRY_TIMER],
  },
  {
    name: 'nes',
    library: '@hapi/nes',
    file: 'current/nes.js',
    packages: { '@hapi/nes': '14.0.1', '@hapi/hapi': '21.4.15' },
    setup: 'Both ends. The client has timeouts of 20 s for connecting and for requests.',
    causes: [
      {
        checks: ['silent-receiving'],
        kind: 'design',
        explanation:
          'The server counts a message that it has sent as a sign of life, so it keeps a dead client to which it ' +
          'sends. Only a comment in its source documents this.',
      },
      {
        checks: ['handshake-steps', 'reconnect-steps'],
        kind: 'bug',
        explanation:
          'If a connection is lost between the hello of the client and its answer, the client takes that for a ' +
          'rejection, and never reconnects. It has just reported `willReconnect` as true.',
        script: 'bugs/nes-stops-reconnecting.js',
      },
    ],
  },
  {
    name: 'phoenix',
    library: 'phoenix',
    file: 'current/phoenix.js',
    packages: { phoenix: '1.8.17', ws: WS_VERSION },
    setup: 'One channel, without `longPollFallbackMs`. The server is a stub.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'unconfirmed',
        explanation: 'Only the answer to a heartbeat counts as a sign of life.',
      },
      {
        checks: HANDSHAKE_SCENARIOS,
        kind: 'design',
        explanation:
          'By default, nothing limits the wait for the WebSocket handshake. The option `longPollFallbackMs` sets ' +
          'a time after which the client tries long polling; we did not run it.',
      },
      {
        checks: ['clean-shutdown'],
        kind: 'bug',
        explanation:
          'After a join has timed out, the channel sends a request to leave. Neither `leave()` nor ' +
          '`disconnect()` clears its timer, which delays the exit of the process by up to 10 s.',
        script: 'bugs/phoenix-timer-after-disconnect.js',
      },
    ],
  },
  {
    name: 'centrifuge',
    library: 'centrifuge',
    file: 'centrifuge.js',
    packages: { centrifuge: '5.8.0', ws: WS_VERSION },
    setup: 'The server is a stub that pings every 25 s, and sends no other messages.',
    causes: [],
  },
  {
    name: 'slack',
    library: '@slack/socket-mode',
    file: 'current/slack.js',
    packages: { '@slack/socket-mode': '3.2.0', ws: WS_VERSION },
    setup: 'HTTP requests have a timeout of 10 s. The server is a stub, and neither end sends messages.',
    causes: [
      {
        checks: ['stays-closed'],
        kind: 'bug',
        explanation:
          'Each connection begins with an HTTP request for its address, which is retried up to 100 times. ' +
          '`disconnect()` does not stop those retries.',
        script: 'bugs/slack-retries-after-disconnect.js',
      },
    ],
  },
  {
    name: 'y-websocket',
    library: 'y-websocket',
    file: 'y-websocket.js',
    packages: { 'y-websocket': '3.1.0', yjs: '13.6.33', ws: WS_VERSION },
    setup: 'The server is a stub that sends awareness updates back, which serve as heartbeats.',
    causes: [WALL_CLOCK_SILENCE, UNLIMITED_HANDSHAKE, UNCLEARED_RETRY_TIMER],
  },
  {
    name: 'hocuspocus',
    library: '@hocuspocus/provider',
    file: 'current/hocuspocus.js',
    packages: { '@hocuspocus/provider': '4.8.0', '@hocuspocus/server': '4.8.0', ws: WS_VERSION },
    setup:
      'Both ends, with awareness updates as heartbeats. The timeout of the server is 30 s instead of 60 s.',
    causes: [
      WALL_CLOCK_SILENCE,
      {
        checks: HANDSHAKE_SCENARIOS,
        kind: 'design',
        explanation:
          'By default, nothing limits the wait for the WebSocket handshake. The option `timeout` does, but is ' +
          'documented to end all retries too; we did not run it.',
      },
      {
        checks: ['close-steps'],
        kind: 'bug',
        explanation:
          '`destroy()` during an attempt to connect crashes the process. The provider closes the socket and ' +
          'removes its listeners, and ws then emits an error that nothing handles.',
        script: 'bugs/hocuspocus-crashes-on-destroy.js',
      },
    ],
  },
  {
    name: 'grpc',
    library: '@grpc/grpc-js',
    file: 'current/grpc.js',
    packages: { '@grpc/grpc-js': '1.14.7' },
    setup: 'One bidirectional stream, which the application restarts, with a keepalive of 30 s at both ends.',
    causes: [
      {
        checks: ['no-answer'],
        kind: 'bug',
        explanation:
          'Nothing limits the wait for the HTTP/2 settings of the server, so one unanswered attempt ends all ' +
          "reconnecting. gRPC's [backoff protocol](https://github.com/grpc/grpc/blob/master/doc/connection-backoff.md) " +
          'gives each attempt a deadline.',
        script: 'bugs/grpc-no-connect-timeout.js',
      },
      {
        checks: ['no-leak'],
        kind: 'bug',
        explanation:
          'After a keepalive timeout, the client closes its session gracefully before it destroys it. The socket ' +
          'then stays open until the peer closes it or TCP gives up.',
        script: 'bugs/grpc-socket-left-open.js',
      },
    ],
  },
  {
    name: 'mqtt',
    library: 'mqtt',
    file: 'current/mqtt.js',
    packages: { mqtt: '5.17.0', aedes: '1.2.0' },
    setup: 'MQTT.js with the broker Aedes. Messages have QoS 0.',
    causes: [
      {
        checks: ['slow-upload'],
        kind: 'design',
        explanation:
          'MQTT advises a client to close the connection if PINGRESP is late (version 3.1.1, section 3.1.2.10). ' +
          'MQTT.js also counts acknowledgements, but messages with QoS 0 have none.',
      },
      {
        checks: ['slow-download'],
        kind: 'design',
        explanation:
          'Aedes drops a client whose socket has not drained within `drainTimeout`, 60 s by default.',
      },
    ],
  },
  {
    name: 'stomp',
    library: '@stomp/stompjs',
    qualifier: 'not the defaults',
    file: 'current/stomp.js',
    packages: { '@stomp/stompjs': '7.5.0', ws: WS_VERSION },
    setup:
      '`discardWebsocketOnCommFailure` and a `connectionTimeout` of 10 s, which are both off by default. The ' +
      'broker is a stub.',
    causes: [
      WALL_CLOCK_SILENCE,
      {
        checks: ['clean-shutdown'],
        kind: 'unconfirmed',
        explanation:
          '`deactivate()` does not clear the timer of `connectionTimeout`, which delays the exit of the process.',
      },
    ],
  },
  {
    name: 'nats',
    library: '@nats-io/transport-node',
    file: 'current/nats.js',
    packages: { '@nats-io/transport-node': '3.5.0' },
    setup: 'A ping every 5 s instead of every 2 minutes, and unlimited retries. The server is a stub.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation: '`maxPingOut` is documented as a limit on unanswered pings. Other data does not count.',
      },
    ],
  },
  {
    name: 'amqp',
    library: 'amqp-connection-manager',
    file: 'current/amqp.js',
    packages: { 'amqp-connection-manager': '5.0.1', amqplib: '2.4.4' },
    setup: 'The heartbeat is that of amqplib, and connecting has a `timeout` of 10 s. The broker is a stub.',
    causes: [
      {
        checks: ['no-leak'],
        kind: 'bug',
        explanation:
          'After a heartbeat timeout, amqplib ends its socket, but does not destroy it. The socket stays open ' +
          'until the peer closes it or TCP gives up.',
        script: 'bugs/amqplib-socket-left-open.js',
      },
      {
        checks: ['clean-shutdown'],
        kind: 'unconfirmed',
        explanation:
          'An attempt that fails after `close()` still sets the timer of the next one, which delays the exit of ' +
          'the process by 5 s.',
      },
    ],
  },
  {
    name: 'rhea',
    library: 'rhea',
    file: 'current/rhea.js',
    packages: { rhea: '3.0.5' },
    setup: 'Both ends, with an `idle_time_out` of 10 s. Neither sends messages.',
    causes: [
      {
        checks: ['stays-closed', 'clean-shutdown'],
        kind: 'bug',
        explanation: '`close()` does not cancel a pending reconnect, and the new connection stays open.',
        script: 'bugs/rhea-reconnects-after-close.js',
      },
      {
        checks: ['handshake-steps', 'reconnect-steps'],
        kind: 'design',
        explanation:
          'If the server times out first and its close arrives, the client stays down. By default, ' +
          '`non_fatal_errors` does not list `amqp:resource-limit-exceeded`.',
      },
    ],
  },
  {
    name: 'ioredis',
    library: 'ioredis',
    qualifier: 'our heartbeat',
    file: 'current/ioredis.js',
    packages: { ioredis: '6.2.0' },
    setup:
      'The library has no heartbeat, so the application sends PING every 10 s, with a `socketTimeout` of 5 s. ' +
      'The server is a stub.',
    causes: [],
  },
  {
    name: 'node-redis',
    library: '@redis/client',
    qualifier: 'not the defaults',
    file: 'current/node-redis.js',
    packages: { '@redis/client': '6.4.0' },
    setup:
      'The client of node-redis, with a `pingInterval` of 10 s, a `socketTimeout` of 15 s, and a ' +
      '`reconnectStrategy` that also retries after that timeout. The server is a stub.',
    causes: [
      {
        checks: ['silent-sending', 'sleep'],
        kind: 'design',
        explanation:
          '`socketTimeout` is documented as a limit on the time without data in either direction. A client that ' +
          'keeps sending therefore does not notice a dead server.',
      },
      UNCLEARED_RETRY_TIMER,
    ],
  },
  ...CURRENT_COMMANDS,
];

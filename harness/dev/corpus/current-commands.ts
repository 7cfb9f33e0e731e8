/** The libraries in other languages that `npm run libraries` tests. They run live, as commands. */
import { MQTT_STUB_PACKAGES } from './command-pairs.ts';
import { type CurrentRelease, SLOW_LINK_SCENARIOS } from './current-release.ts';

const LATE_PINGRESP =
  'Only PINGRESP counts as an answer, and MQTT tells a client to close the connection if that is late.';

export const CURRENT_COMMANDS: readonly CurrentRelease[] = [
  {
    name: 'websockets',
    library: 'websockets',
    qualifier: 'Python',
    file: 'commands/websockets.js',
    packages: {},
    command: { name: 'websockets', version: '17.4' },
    setup: 'The asyncio server and client, with a `ping_interval` and a `ping_timeout` of 2 s.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation: 'Only the pong answers a ping. `ping_timeout=None` turns the limit off.',
      },
    ],
  },
  {
    name: 'paho-mqtt',
    library: 'paho-mqtt',
    qualifier: 'Python',
    file: 'commands/paho-mqtt.js',
    packages: MQTT_STUB_PACKAGES,
    command: { name: 'paho-mqtt', version: '2.2.0' },
    setup: 'The client, with a keepalive of 2 s. The broker is a stub.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'unconfirmed',
        explanation:
          'While data arrives, the client repeats an unanswered ping instead of giving up. It times that with two ' +
          'slightly different deadlines. If it wakes between them, it skips the ping and then drops the ' +
          'connection, so only some runs fail.',
      },
    ],
  },
  {
    name: 'gorilla-websocket',
    library: 'gorilla/websocket',
    qualifier: 'Go, chat recipe',
    file: 'commands/gorilla-websocket.js',
    packages: {},
    command: { name: 'github.com/gorilla/websocket', version: 'v1.5.3' },
    setup:
      'The library has no heartbeat, so both ends follow its chat example: a ping every 2 s, whose pong may be ' +
      '2 s late. The retries are our own.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation: 'In the recipe, only a pong extends the read deadline.',
      },
    ],
  },
  {
    name: 'paho-mqtt-golang',
    library: 'paho.mqtt.golang',
    qualifier: 'Go',
    file: 'commands/paho-mqtt-golang.js',
    packages: MQTT_STUB_PACKAGES,
    command: { name: 'github.com/eclipse/paho.mqtt.golang', version: 'v1.5.2' },
    setup: 'The client, with a keepalive and a ping timeout of 2 s. The broker is a stub.',
    causes: [{ checks: SLOW_LINK_SCENARIOS, kind: 'design', explanation: LATE_PINGRESP }],
  },
  {
    name: 'java-websocket',
    library: 'Java-WebSocket',
    qualifier: 'Java',
    file: 'commands/java-websocket.js',
    packages: {},
    command: { name: 'org.java-websocket:Java-WebSocket', version: '1.6.0' },
    setup: 'Both ends, with a `connectionLostTimeout` of 2 s. The retries are our own.',
    causes: [
      {
        checks: SLOW_LINK_SCENARIOS,
        kind: 'design',
        explanation:
          'Only a pong counts as a sign of life. A `connectionLostTimeout` of 0 turns the check off.',
      },
    ],
  },
  {
    name: 'rumqttc',
    library: 'rumqttc',
    qualifier: 'Rust',
    file: 'commands/rumqttc.js',
    packages: MQTT_STUB_PACKAGES,
    command: { name: 'rumqttc', version: '0.25.1' },
    setup: 'The client, with a keepalive of 2 s. The broker is a stub.',
    causes: [{ checks: SLOW_LINK_SCENARIOS, kind: 'design', explanation: LATE_PINGRESP }],
  },
];

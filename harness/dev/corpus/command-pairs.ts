/**
 * Real heartbeat bugs in Python, Go, Java and Rust, each as a release that has the bug and one that does not.
 * The bugs and their releases are model-labelled from the projects' own issues and diffs.
 */
import type { PackageVersions } from './packages.ts';

interface CommandPair {
  readonly bug: string;
  /** Where the project describes the bug. */
  readonly source: string;
  /** A connection system in `harness/dev/testdata/libraries/commands/`. */
  readonly file: string;
  /** What the stub of the server needs. */
  readonly packages: PackageVersions;
  readonly scenario: string;
  readonly library: string;
  readonly bad: string;
  readonly fixed: string;
}

const WEBSOCKET_STUB_PACKAGES: PackageVersions = { ws: '8.23.4' };
export const MQTT_STUB_PACKAGES: PackageVersions = { 'mqtt-packet': '9.0.2' };

export const COMMAND_PAIRS: readonly CommandPair[] = [
  {
    bug: 'websocket-client keeps the time of an unanswered ping, and drops every later connection',
    source: 'https://github.com/websocket-client/websocket-client/issues/891',
    file: 'websocket-client.js',
    packages: WEBSOCKET_STUB_PACKAGES,
    scenario: 'reconnect',
    library: 'websocket-client',
    bad: '1.4.2',
    fixed: '1.5.0',
  },
  {
    bug: 'paho-mqtt measures its keepalive with the wall clock',
    source: 'https://github.com/eclipse-paho/paho.mqtt.python/blob/master/ChangeLog.txt',
    file: 'paho-mqtt.js',
    packages: MQTT_STUB_PACKAGES,
    scenario: 'clock-back',
    library: 'paho-mqtt',
    bad: '1.1',
    fixed: '1.2',
  },
  {
    bug: 'paho.golang postpones its ping with each packet that it sends',
    source: 'https://github.com/eclipse-paho/paho.golang/issues/288',
    file: 'paho-golang.js',
    packages: MQTT_STUB_PACKAGES,
    scenario: 'silent-sending',
    library: 'github.com/eclipse/paho.golang',
    bad: 'v0.22.0',
    fixed: 'v0.23.0',
  },
  {
    bug: 'paho.mqtt.golang waits for CONNACK without a limit',
    source: 'https://github.com/eclipse-paho/paho.mqtt.golang/pull/603',
    file: 'paho-mqtt-golang.js',
    packages: MQTT_STUB_PACKAGES,
    scenario: 'no-answer',
    library: 'github.com/eclipse/paho.mqtt.golang',
    bad: 'v1.4.1',
    fixed: 'v1.4.2',
  },
  {
    bug: 'Java-WebSocket times its check for a lost connection by the wall clock',
    source: 'https://github.com/TooTallNate/Java-WebSocket/issues/869',
    file: 'java-websocket.js',
    packages: {},
    scenario: 'clock-back',
    library: 'org.java-websocket:Java-WebSocket',
    bad: '1.4.0',
    fixed: '1.4.1',
  },
  {
    bug: 'OkHttp sends pings, but ignores a missing pong',
    source: 'https://github.com/square/okhttp/issues/3227',
    file: 'okhttp.js',
    packages: WEBSOCKET_STUB_PACKAGES,
    scenario: 'silent',
    library: 'com.squareup.okhttp3:okhttp',
    bad: '3.9.1',
    fixed: '3.10.0',
  },
  {
    bug: 'rumq-client still awaits the answer to a ping on its next connection',
    source: 'https://github.com/bytebeamio/rumqtt/issues/34',
    file: 'rumq-client.js',
    packages: MQTT_STUB_PACKAGES,
    scenario: 'reconnect',
    library: 'rumq-client',
    bad: '0.1.0-alpha.5',
    fixed: '0.1.0-alpha.6',
  },
];

/** Real heartbeat bugs, each as a release that has the bug and a release that does not. */
import type { DiagnosisRule } from '../../base/result/failure.ts';
import type { PackageVersions } from './packages.ts';

export interface LibraryRelease {
  readonly packages: PackageVersions;
  /** Overrides the settings of the file, in the syntax of `--system`. */
  readonly settings?: string;
  /**
   * The library's default `interval` and `timeout`, which only virtual time can afford. Absent if the server
   * cannot be simulated.
   */
  readonly defaults?: string;
}

export interface ReleasePair {
  readonly bug: string;
  /** A connection system in `harness/dev/testdata/libraries/`. */
  readonly file: string;
  /** The scenario that tells the two releases apart. */
  readonly scenario: string;
  /** Set if the scenario only warns of the bug. */
  readonly onlyWarns?: true;
  /** Set if the scenario only warns of the bug when the library has its default intervals. */
  readonly onlyWarnsWithDefaults?: true;
  /** The cause that flatline gives for the bad release. Undefined if it gives none. */
  readonly diagnosis: DiagnosisRule | undefined;
  /** Set if the cause needs a replay as proof, so that a live run can name only this effect of it. */
  readonly liveDiagnosis?: DiagnosisRule;
  readonly bad: LibraryRelease;
  readonly fixed: LibraryRelease;
}

function mqtt(version: string, settings?: string): LibraryRelease {
  return {
    packages: { mqtt: version, aedes: '1.2.0' },
    defaults: 'interval=60s,timeout=30s',
    ...(settings && { settings }),
  };
}

/** Before version 5.6, MQTT.js waits a whole interval for the answer to a ping. */
function oldMqtt(version: string): LibraryRelease {
  return { ...mqtt(version, 'interval=2s,timeout=2s'), defaults: 'interval=60s,timeout=60s' };
}

function engineIo(serverVersion: string, clientVersion: string): LibraryRelease {
  return {
    packages: { 'engine.io': serverVersion, 'engine.io-client': clientVersion },
    defaults: 'interval=25s,timeout=20s',
  };
}

/** ioredis has no heartbeat, so it has no defaults either. These values are a judgement call. */
function ioredis(version: string): LibraryRelease {
  return { packages: { ioredis: version }, defaults: 'interval=30s,timeout=10s' };
}

/** Keepalive is off by default, so the interval is a judgement call. */
function grpc(version: string): LibraryRelease {
  return { packages: { '@grpc/grpc-js': version }, defaults: 'interval=30s,timeout=20s' };
}

function stomp(version: string): LibraryRelease {
  return { packages: { '@stomp/stompjs': version, ws: '8.23.4' }, defaults: 'interval=10s,timeout=10s' };
}

function mongodb(version: string): LibraryRelease {
  return { packages: { mongodb: version } };
}

export const RELEASE_PAIRS: readonly ReleasePair[] = [
  {
    bug: 'MQTT.js misses a dead broker while it publishes',
    file: 'mqtt.js',
    scenario: 'silent-sending',
    diagnosis: 'refreshed-by-sending',
    bad: oldMqtt('5.5.4'),
    fixed: oldMqtt('5.5.5'),
  },
  {
    bug: 'MQTT.js sends no pings while it receives',
    file: 'mqtt.js',
    scenario: 'only-receives',
    diagnosis: 'heartbeats-postponed',
    bad: oldMqtt('5.5.5'),
    fixed: mqtt('5.6.0'),
  },
  {
    bug: 'MQTT.js drops the connection that follows an outage',
    file: 'mqtt.js',
    scenario: 'reconnect',
    diagnosis: 'stale-timer',
    // This scenario slows the link in proportion to `timeout`, and the broker tolerates only half an
    // interval.
    bad: mqtt('5.3.4'),
    fixed: mqtt('5.3.5'),
  },
  {
    bug: 'MQTT.js drops a healthy connection without reschedulePings',
    file: 'mqtt.js',
    scenario: 'idle',
    diagnosis: 'input-ignored',
    bad: mqtt('5.8.0', 'reschedulePings=false'),
    fixed: mqtt('5.8.1', 'reschedulePings=false'),
  },
  {
    bug: 'MQTT.js measures silence with the wall clock',
    file: 'mqtt.js',
    scenario: 'clock-back',
    diagnosis: 'wall-clock',
    liveDiagnosis: 'unanswered-heartbeats',
    bad: oldMqtt('5.5.5'),
    fixed: mqtt('5.6.0'),
  },
  {
    bug: 'the Engine.IO server drops a client whose data is arriving',
    file: 'engine-io.js',
    scenario: 'slow-upload',
    diagnosis: 'input-ignored',
    // This bug is a regression, so the release without it is the older one.
    bad: engineIo('6.6.0', '6.5.4'),
    fixed: engineIo('6.5.5', '6.5.4'),
  },
  {
    bug: 'the Engine.IO client drops a server whose data is arriving',
    file: 'engine-io.js',
    scenario: 'slow-download',
    diagnosis: 'input-ignored',
    bad: engineIo('6.5.5', '6.5.1'),
    fixed: engineIo('6.5.5', '6.5.4'),
  },
  {
    bug: 'ioredis has no socket timeout',
    file: 'ioredis.js',
    scenario: 'silent',
    diagnosis: 'unanswered-heartbeats',
    bad: ioredis('5.3.2'),
    fixed: ioredis('5.4.1'),
  },
  {
    bug: 'ioredis drops a healthy connection that has a password',
    file: 'ioredis-password.js',
    scenario: 'idle',
    diagnosis: undefined,
    bad: ioredis('5.4.1'),
    fixed: ioredis('5.4.2'),
  },
  {
    bug: 'ioredis drops the connection that follows a reset',
    file: 'ioredis.js',
    scenario: 'reset-mid-ping',
    diagnosis: 'stale-timer',
    bad: ioredis('5.11.1'),
    fixed: ioredis('6.0.0'),
  },
  {
    bug: 'the grpc-js client keeps a call to a dead server open',
    file: 'grpc-client.js',
    scenario: 'silent',
    diagnosis: 'graceful-close',
    bad: grpc('1.6.5'),
    fixed: grpc('1.6.6'),
  },
  {
    bug: 'the grpc-js server misses a dead client',
    file: 'grpc.js',
    scenario: 'silent',
    diagnosis: 'graceful-close',
    bad: grpc('1.13.3'),
    fixed: grpc('1.14.7'),
  },
  {
    bug: 'STOMP.js cannot discard the socket of a dead broker',
    file: 'stomp.js',
    scenario: 'silent',
    diagnosis: 'graceful-close',
    // ws ends a socket 30 s after `close()`, which is within the limit for a heartbeat of 10 s.
    onlyWarnsWithDefaults: true,
    bad: stomp('5.4.4'),
    fixed: stomp('6.0.0'),
  },
  {
    bug: 'STOMP.js ends a connection with the timeout of an earlier attempt',
    file: 'stomp.js',
    scenario: 'reconnect',
    diagnosis: 'stale-timer',
    bad: stomp('6.0.0'),
    fixed: stomp('6.1.0'),
  },
  {
    bug: 'the MongoDB driver blames the server for its own stall',
    file: 'mongodb.js',
    scenario: 'client-stall',
    diagnosis: 'timer-before-input',
    onlyWarns: true,
    bad: mongodb('4.4.1'),
    fixed: mongodb('4.5.0'),
  },
];

/** The library releases that `npm run libraries` tests. Check a library's causes when you update its version. */
import type { ReleaseProject } from './run-releases.ts';

export interface CurrentRelease extends ReleaseProject {
  /** How the library is set up, where that affects the result. */
  readonly setup: string;
  /** Whether a failure is a bug or a design choice. A cause is printed only if one of its scenarios fails. */
  readonly causes: readonly { readonly scenarios: readonly string[]; readonly text: string }[];
}

const SLOW_LINK_SCENARIOS = ['slow-upload', 'slow-download'];

export const CURRENT_RELEASES: readonly CurrentRelease[] = [
  {
    name: 'socket-io',
    file: 'socket-io.js',
    packages: { 'socket.io': '4.8.4', 'socket.io-client': '4.8.4' },
    setup: 'WebSocket transport',
    causes: [{ scenarios: SLOW_LINK_SCENARIOS, text: 'Bug: a known regression (socket.io#5450).' }],
  },
  {
    name: 'grpc',
    file: 'grpc.js',
    packages: { '@grpc/grpc-js': '1.14.7' },
    setup: 'keepalive at both ends',
    causes: [
      { scenarios: SLOW_LINK_SCENARIOS, text: 'Design: only the answer to a ping counts (grpc-node#468).' },
    ],
  },
  {
    name: 'mqtt',
    file: 'mqtt.js',
    packages: { mqtt: '5.17.0', aedes: '1.2.0' },
    setup: 'QoS 0',
    causes: [{ scenarios: SLOW_LINK_SCENARIOS, text: 'Design: MQTT lets a client wait for PINGRESP alone.' }],
  },
  {
    name: 'stomp',
    file: 'stomp.js',
    packages: { '@stomp/stompjs': '7.5.0', ws: '8.23.4' },
    setup: '`discardWebsocketOnCommFailure`, and a stand-in broker',
    causes: [
      {
        scenarios: ['clock-back'],
        text: 'Bug, but rare: it measures silence with `Date.now()`, and the peer must die just as the clock steps.',
      },
    ],
  },
  {
    name: 'ioredis',
    file: 'ioredis.js',
    packages: { ioredis: '6.2.0' },
    setup: '`socketTimeout`, and a PING from the application',
    causes: [],
  },
];

/** Real bugs in reconnecting and closing, each as a release that has the bug and one that does not. */
import type { TrialRule } from '../../base/model/rules.ts';
import type { DiagnosisRule } from '../../base/result/failure.ts';
import type { PackageVersions } from './packages.ts';

export interface ReconnectPair {
  readonly bug: string;
  /** A connection system in `harness/dev/testdata/libraries/`, which runs in virtual time. */
  readonly file: string;
  readonly scenario: string;
  /** What only the bad release violates: a rule, or else a check or a warning of the scenario itself. */
  readonly violates: TrialRule['name'] | 'check' | 'warning';
  readonly diagnosis: DiagnosisRule;
  readonly bad: PackageVersions;
  readonly fixed: PackageVersions;
}

type Releases = Pick<ReconnectPair, 'file' | 'bad' | 'fixed'>;

const WS = { ws: '8.23.4' };

function pairReleases(file: string, name: string, others: PackageVersions = {}) {
  return (bad: string, fixed: string): Releases => ({
    file,
    bad: { [name]: bad, ...others },
    fixed: { [name]: fixed, ...others },
  });
}

const rhea = pairReleases('rhea.js', 'rhea');
const redis = pairReleases('node-redis.js', '@redis/client');
const centrifuge = pairReleases('centrifuge.js', 'centrifuge', WS);
const nes = pairReleases('nes.js', '@hapi/nes', { '@hapi/hapi': '20.3.0' });
const eventsource = pairReleases('eventsource.js', 'eventsource');
const yWebsocket = pairReleases('y-websocket.js', 'y-websocket', { yjs: '13.6.33', ...WS });
const slack = pairReleases('slack.js', '@slack/socket-mode', WS);
const rabbitmq = pairReleases('rabbitmq-client.js', 'rabbitmq-client');
const partysocket = pairReleases('partysocket.js', 'partysocket', WS);
const rpcWebsockets = pairReleases('rpc-websockets.js', 'rpc-websockets');
const vueuse = pairReleases('vueuse.js', '@vueuse/core', WS);
const homeAssistant = pairReleases('home-assistant.js', 'home-assistant-js-websocket', WS);
const primus = pairReleases('primus.js', 'primus', { ws: '2.3.1' });
const trpc = (version: string): PackageVersions => ({
  '@trpc/client': version,
  '@trpc/server': version,
  ...WS,
});

export const RECONNECT_PAIRS: readonly ReconnectPair[] = [
  {
    bug: 'rhea does not give a silent peer up',
    scenario: 'silent',
    violates: 'check',
    diagnosis: 'graceful-close',
    ...rhea('1.0.13', '1.0.14'),
  },
  {
    bug: 'rhea sends no heartbeats after a reconnect',
    scenario: 'reset-mid-ping',
    violates: 'check',
    diagnosis: 'no-heartbeats',
    ...rhea('1.0.10', '1.0.11'),
  },
  {
    bug: 'rhea crashes when a socket that it has given up is reset',
    scenario: 'reconnect',
    violates: 'no-crash',
    diagnosis: 'unhandled-socket-error',
    ...rhea('1.0.20', '1.0.21'),
  },
  {
    bug: 'the ping timer of node-redis outlives quit()',
    scenario: 'client-close',
    violates: 'clean-shutdown',
    diagnosis: 'timer-after-close',
    ...redis('1.5.8', '1.5.9'),
  },
  {
    bug: 'node-redis reconnects after disconnect()',
    scenario: 'close-steps',
    violates: 'stays-closed',
    diagnosis: 'retry-after-close',
    ...redis('1.4.0', '1.4.2'),
  },
  {
    bug: 'node-redis opens two sockets after a reset during AUTH',
    scenario: 'reconnect-steps',
    violates: 'one-connection',
    diagnosis: 'duplicate-retry',
    ...redis('1.5.11', '1.5.12'),
  },
  {
    bug: 'centrifuge waits forever for the answer to its handshake',
    scenario: 'no-answer',
    violates: 'check',
    diagnosis: 'attempt-hangs',
    ...centrifuge('3.1.2', '4.0.0'),
  },
  {
    bug: 'nes counts each refused attempt twice',
    scenario: 'server-restart',
    violates: 'check',
    diagnosis: 'no-further-attempt',
    ...nes('12.0.4', '12.0.5'),
  },
  {
    bug: 'eventsource doubles its connections with each reset',
    scenario: 'reset-mid-ping',
    violates: 'one-connection',
    diagnosis: 'duplicate-retry',
    ...eventsource('1.0.7', '1.1.0'),
  },
  {
    bug: 'y-websocket waits for the closing handshake of a dead server',
    scenario: 'silent',
    violates: 'warning',
    diagnosis: 'graceful-close',
    ...yWebsocket('2.0.4', '2.1.0'),
  },
  {
    bug: 'the Slack client waits for the closing handshake of a dead server',
    scenario: 'silent',
    violates: 'check',
    diagnosis: 'graceful-close',
    ...slack('2.0.6', '2.0.7'),
  },
  {
    bug: 'the Slack client opens two connections after a reset in its handshake',
    scenario: 'reconnect-steps',
    violates: 'one-connection',
    diagnosis: 'duplicate-retry',
    ...slack('2.0.2', '2.0.3'),
  },
  {
    bug: 'sending postpones the heartbeat timeout of rabbitmq-client',
    scenario: 'silent-sending',
    violates: 'check',
    diagnosis: 'refreshed-by-sending',
    ...rabbitmq('3.3.0', '4.4.0'),
  },
  {
    bug: 'a send() of rabbitmq-client never settles after a reset under backpressure',
    scenario: 'reset-backlog',
    violates: 'send-settles',
    diagnosis: 'send-outlives-connection',
    ...rabbitmq('4.5.1', '4.5.3'),
  },
  {
    bug: 'reconnect() of partysocket does nothing after the last attempt',
    scenario: 'call-after-outage',
    violates: 'recovery',
    diagnosis: 'call-without-attempt',
    ...partysocket('1.1.12', '1.1.13'),
  },
  {
    bug: 'connect() of rpc-websockets opens a second socket during the retry delay',
    scenario: 'call-steps',
    violates: 'one-connection',
    diagnosis: 'call-during-retry-delay',
    ...rpcWebsockets('7.5.0', '7.5.1'),
  },
  {
    bug: 'the pong timer of VueUse outlives its socket',
    scenario: 'reset-mid-ping',
    violates: 'check',
    diagnosis: 'stale-timer',
    ...vueuse('12.7.0', '12.8.0'),
  },
  {
    bug: 'the Home Assistant client reconnects after close()',
    scenario: 'close-steps',
    violates: 'stays-closed',
    diagnosis: 'retry-after-close',
    ...homeAssistant('5.12.0', '6.0.1'),
  },
  {
    bug: 'an interval of Primus keeps a closed client alive',
    scenario: 'client-close',
    violates: 'clean-shutdown',
    diagnosis: 'timer-after-close',
    ...primus('7.0.1', '7.0.2'),
  },
  {
    bug: 'the lazy tRPC client does not reconnect',
    scenario: 'reset-mid-ping',
    violates: 'check',
    diagnosis: 'no-further-attempt',
    file: 'trpc.js',
    bad: trpc('11.1.2'),
    fixed: trpc('11.1.3'),
  },
];

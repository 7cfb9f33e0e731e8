/** Runs further styles of correct and broken senders of heartbeats in the built-in scenarios. */
import { RESTART, testSenders } from '../../../../dev/testing/senders.ts';

const CORRECT = {
  plain: {
    system: 'own-server.js',
    verdicts: { pauses: 'held', 'client-close': 'ends-too-soon' },
  },
  skipping: {
    system: 'own-server.js:skipsWhenBusy=true',
    verdicts: {
      'only-sends': 'no-heartbeats-seen',
      'only-receives': 'no-heartbeats-seen',
      [RESTART]: 'held',
    },
  },
  doubling: { system: 'own-server.js:growth=2', verdicts: { [RESTART]: 'held' } },
  'too-slow-for-built-in-peer': {
    system: 'sending-client.js:growth=30',
    verdicts: { [RESTART]: 'short-silence' },
  },
  page: {
    system: 'page.js',
    verdicts: { hidden: 'lost-while-hidden', 'page-freeze': 'lost-while-hidden', offline: 'connection-cut' },
  },
  'backing-off': { system: 'posting-client.js:retryDelay=120000', verdicts: { [RESTART]: 'held' } },
};

const BROKEN = [
  {
    name: 'dropped-by-built-in-peer',
    system: 'sending-client.js:startsOnce=true',
    headline: /after the reconnect/,
    rule: 'no-heartbeats',
    line: 'setTimeout(beat, delay)',
  },
  {
    name: 'old-socket',
    system: 'own-server.js:keepsFirstSocket=true',
    headline: /after the reconnect/,
    rule: 'heartbeat-without-effect',
    line: 'setTimeout(beat, delay)',
  },
  {
    name: 'tired',
    system: 'sending-client.js:interval=60s,maxBeats=256',
    scenario: 'day',
    headline: /after its last one at 15359\./,
    rule: 'no-heartbeats',
    line: 'setTimeout(beat, delay)',
  },
  {
    name: 'stops-on-error',
    system: 'posting-client.js:stopsOnError=true',
    headline: /after a failed request, although the server was reachable from 8\.000 s$/,
    rule: 'no-heartbeats',
    line: 'setTimeout(loop, interval)',
  },
];

testSenders(CORRECT, BROKEN);

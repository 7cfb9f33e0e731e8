/** Runs a sender for each verdict and diagnosis of the rule. The nightly test has further styles. */
import { RESTART, testSenders } from '../../../../dev/testing/senders.ts';

const CORRECT = {
  plain: { system: 'own-server.js', verdicts: { [RESTART]: 'held' } },
  jumping: { system: 'own-server.js:growth=30', verdicts: { [RESTART]: 'held' } },
  keepalive: { system: 'keepalive.js', verdicts: { idle: 'no-heartbeats-seen' } },
};

const BROKEN = [
  {
    name: 'lost-on-reconnect',
    system: 'own-server.js:startsOnce=true',
    headline: /^the client sent no heartbeat for 5\.\d+ min after the reconnect at 8\./,
    rule: 'no-heartbeats',
    line: 'setTimeout(beat, delay)',
  },
  {
    name: 'one-ping',
    system: 'own-server.js:maxBeats=1',
    scenario: 'idle',
    headline: /after its first one at 1\.795 s, although it stayed connected$/,
    rule: 'no-heartbeats',
    line: 'setTimeout(beat, delay)',
  },
  {
    name: 'stays-busy',
    system: 'posting-client.js:staysBusy=true',
    headline: /after a failed request/,
    rule: 'heartbeat-without-effect',
    line: 'setInterval(tick, interval)',
  },
];

testSenders(CORRECT, BROKEN);

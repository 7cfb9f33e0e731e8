import { defineSystem, millisecondsSetting } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

const PROBE_TIMEOUT_MS = 1000;

export default defineSystem({
  title: 'Rapid',
  version: 'lalithsuresh/rapid@c7edd6c',
  source: 'PingPongFailureDetector.java; MembershipService.java l.77, 697; GrpcClient.java l.59',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a node', watcher: 'each of its observers', next: 'one of its observers reports it' },
  settings: {
    failureDetectorIntervalInMs: millisecondsSetting(
      '1s',
      'Probe interval. Ten failed probes raise an alert.',
      {
        tune: ['200ms', '500ms', '1s', '2s', '3s', '5s'],
      },
    ),
  },
  unmodelled: [
    unmodelledKey('grpcProbeTimeoutMs', 'It sets how long a probe waits for its response', {
      unless: [String(PROBE_TIMEOUT_MS)],
    }),
  ],
  model: ({ failureDetectorIntervalInMs: interval }) => ({
    interval,
    deadlineFrom: 'probe',
    waits: 'never',
    use: 'missed',
    with: {
      mode: 'slot',
      misses: 10,
      period: interval,
      grace: 0,
      reset: 'never',
      answerTimeout: PROBE_TIMEOUT_MS,
      // The tenth probe counts only when its own timeout has passed.
      randomDelay: `${PROBE_TIMEOUT_MS}ms:${PROBE_TIMEOUT_MS}ms`,
    },
  }),
  limits: 'none',
  note: 'The model covers one of a node’s ten observers. Rapid never resets its count of failed probes, so any link with packet loss eventually raises an alert.',
});

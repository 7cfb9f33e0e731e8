import { expect, test } from 'vitest';
import { runFromOptions } from '../../../app/api/run.ts';

const latency = (delay) => ({ background: [{ fault: 'latency', delay }] });
const loss = (rate) => ({ background: [{ fault: 'loss', rate }] });
const outage = (length) => ({
  faults: [
    { fault: 'partition', from: 'senders', to: 'observer', ways: 'both', for: length, every: '31618ms' },
  ],
});
const pause = (length) => ({ faults: [{ fault: 'pause', node: 'senders', for: length, every: '31618ms' }] });

async function judge(detector, changes, thresholds = { false_positives: '<= 0' }) {
  const { json } = await runFromOptions({
    scenario: {
      topology: { shape: 'star', senders: 3 },
      duration: '10m',
      truth: { partitioned: 'trust', paused: 'trust' },
      thresholds,
      ...changes,
    },
    detectors: [detector],
    simulate: true,
    trials: 1,
    jobs: 1,
  });
  return json.scenarios[0].checks.filter((check) => !check.rule).map(({ verdict }) => verdict);
}

test.each([
  ['consul', latency('400ms'), 'pass'],
  ['consul', latency('1s'), 'inconclusive'],
  ['consul', latency('3s'), 'fail'],
  ['consul', outage('400ms'), 'pass'],
  ['consul', outage('3s'), 'inconclusive'],
  ['consul', outage('8s'), 'fail'],
  ['consul', pause('900ms'), 'pass'],
  ['consul', pause('3s'), 'inconclusive'],
  ['consul', pause('8s'), 'fail'],
  ['consul', loss('30%'), 'inconclusive'],
  ['temporal', latency('1s'), 'inconclusive'],
  ['grpc', { duration: '5h' }, 'pass'],
  ['grpc', { duration: '5h', ...loss('1%') }, 'inconclusive'],
])('no false positives of %s with %j: %s', async (system, changes, verdict) => {
  expect(await judge(`system:${system}`, changes)).toEqual([verdict]);
});

test.each([
  ['>= 900ms', 'pass'],
  ['>= 3s', 'inconclusive'],
  ['>= 8s', 'fail'],
])('a tolerated pause of consul %s: %s', async (limit, verdict) => {
  expect(await judge('system:consul', {}, { tolerated_pause: limit })).toEqual([verdict]);
});

test('a paused peer must answer within the answerTimeout', async () => {
  const judgePause = (limit) =>
    judge(
      'fixed:20s,answerTimeout=1s',
      { heartbeat: { interval: '5s', roundTrip: true } },
      { tolerated_pause: limit },
    );
  expect(await judgePause('>= 10.9s')).toEqual(['pass']);
  expect(await judgePause('>= 12s')).toEqual(['fail']);
});

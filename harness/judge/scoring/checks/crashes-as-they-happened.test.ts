import { expect, test } from 'vitest';
import { defineDetector } from '../../../base/detector.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';

async function judge(scenario, detector) {
  const detectors = parseDetectorInputs([detector], '.');
  return (await scoreSimulatedScenario({ name: 'crashes', ...scenario }, { detectors })).checks[0].verdict;
}

test('a deadline counts from a crash that strikes late', async () => {
  const crash = {
    name: 'crash',
    for: '10s',
    faults: [{ fault: 'crash', node: 'senders', at: '1s' }],
    expect: [{ suspected: { nodes: 'senders', within: '3510ms' } }],
  };
  const scenario = { heartbeat: { interval: '1s' }, trials: 20, phases: [crash] };
  expect([await judge(scenario, 'fixed:2.5s'), await judge(scenario, 'fixed:2.7s')]).toEqual([
    'pass',
    'fail',
  ]);
});

test('a detector that misses every real crash fails, however fast it is for assumed ones', async () => {
  const create = () => {
    let count = 0;
    return { heartbeat: (at) => at + (++count > 100 ? 1e9 : 600) };
  };
  const faults = [{ fault: 'crash', node: 'senders', every: '20s', for: '2s' }];
  const scenario = { duration: '80s', trials: 15, faults, thresholds: { detection_time: 'p(50) < 4s' } };
  expect(await judge(scenario, defineDetector({ name: 'tired', create }))).toBe('fail');
  expect(await judge(scenario, 'fixed:600ms')).toBe('pass');
});

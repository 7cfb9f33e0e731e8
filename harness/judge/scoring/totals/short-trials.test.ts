import { expect, test } from 'vitest';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import { SIMULATED_CAPABILITIES } from '../../../run/cluster/capabilities.ts';
import { limitToTrialLength } from '../../../run/fit/unproven.ts';
import { loadScenario } from '../../../run/scenario/load.ts';
import { groupScenarios } from './summary.ts';

const LOSS = { fault: 'loss', rate: '1%' };
const BURSTS = { fault: 'burst-loss', good: '1h', bad: '1s' };
const lossy = (name, length, score = true) => ({ name, for: length, score, faults: [LOSS] });

function buildScenario(changes) {
  return {
    heartbeat: { interval: '30s' },
    detectors: ['fixed:timeout=100s'],
    trials: 8,
    thresholds: { false_positive_rate: '< 12/h' },
    ...changes,
  };
}

test.each([
  ['just under five timeouts of loss', { duration: '499s', faults: [LOSS] }, 'inconclusive'],
  ['rare bursts', { duration: '499s', faults: [BURSTS] }, 'inconclusive'],
  [
    'a loss that crashes cut short',
    { duration: '1h', faults: [LOSS, { fault: 'crash', node: 'senders', at: '4m' }] },
    'inconclusive',
  ],
  ['five timeouts of loss', { duration: '500s', faults: [LOSS] }, 'pass'],
  ['a loss in the background', { duration: '499s', background: [LOSS] }, 'pass'],
  [
    'a loss that began in an unscored phase',
    { phases: [lossy('learn', '100s', false), lossy('score', '4m')] },
    'pass',
  ],
  ['an episode of loss', { duration: '499s', faults: [{ ...LOSS, for: '2m' }] }, 'pass'],
  [
    'a loss that TCP turns into delays',
    { heartbeat: { interval: '30s', transport: 'stream' }, duration: '499s', faults: [LOSS] },
    'pass',
  ],
  [
    'pauses',
    { duration: '499s', faults: [{ fault: 'pause', node: 'n1', for: '1s', every: { mean: '1m' } }] },
    'pass',
  ],
])('%s: a rate within its limit is judged', async (_, changes, verdict) => {
  const result = await scoreSimulatedScenario(buildScenario(changes));
  expect(result.checks[0].verdict).toBe(verdict);
  expect(groupScenarios([result])[0].configurations[0].flaw).toBe(
    verdict === 'pass' ? undefined : 'trials too short',
  );
});

test('a failure stands', async () => {
  const changes = {
    duration: '499s',
    faults: [{ ...LOSS, rate: '60%' }],
    thresholds: { false_positive_rate: '< 1/h' },
  };
  expect((await scoreSimulatedScenario(buildScenario(changes))).checks[0].verdict).toBe('fail');
});

test.each([
  ['499s', 'not proven'],
  ['500s', 'within budget'],
])('after trials of %s, a fitted setting is %s', async (duration, kind) => {
  const planned = await loadScenario(buildScenario({ duration, faults: [LOSS] }), SIMULATED_CAPABILITIES);
  const { outcome } = await limitToTrialLength(
    { outcome: { kind: 'within budget' } },
    planned.candidates[0],
    [planned],
  );
  expect(outcome.kind).toBe(kind);
});

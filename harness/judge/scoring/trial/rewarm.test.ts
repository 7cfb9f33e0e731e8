import { expect, test } from 'vitest';
import { simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { SIMULATED_CAPABILITIES } from '../../../run/cluster/capabilities.ts';
import { SIMULATOR_ENGINE_INFO } from '../../../run/cluster/simulated/trial.ts';
import { loadScenario } from '../../../run/scenario/load.ts';
import { scoreScenario } from '../score.ts';
import { judgeRewarmedCount, warnOfRewarm } from './rewarm.ts';

const AT_MOST_TWO = { metric: 'false_positives', op: '<=', value: 2, unit: 'count' };

test.each([
  [500, 0, undefined],
  [501, 1, undefined],
  [900, 1, undefined],
  [901, 1, 'inconclusive'],
])('%i of 1000 ms in rewarm give %i warnings, and turn a pass into %s', (rewarming, warnings, verdict) => {
  const times = { uptime: 1000, rewarming };
  expect(warnOfRewarm([times], [AT_MOST_TWO])).toHaveLength(warnings);
  expect(warnOfRewarm([times], [])).toHaveLength(verdict ? 1 : 0);
  expect(judgeRewarmedCount(AT_MOST_TWO, { value: 2 }, times)?.verdict).toBe(verdict);
  expect(judgeRewarmedCount(AT_MOST_TWO, { value: 3 }, times)).toBeUndefined();
});

test.each([
  [undefined, ['inconclusive', 'pass', 'inconclusive', 'pass'], true],
  ['1ms', ['fail', 'pass', 'pass', 'pass'], false],
])('with the rewarm %s, senders that restart every 30 s give %j', async (rewarm, verdicts, warns) => {
  const faults = [
    { fault: 'loss', rate: '5%' },
    { fault: 'crash', node: 'senders', every: '30s', for: '10s' },
  ];
  const planned = await loadScenario(
    {
      heartbeat: { interval: '1s' },
      rewarm,
      detectors: ['fixed:timeout=1500ms|6s'],
      phases: [
        { name: 'calm', for: '20s' },
        { name: 'restarts', for: '10m', faults },
      ],
      thresholds: { false_positives: '<= 2', 'false_positives{phase:calm}': '<= 0' },
    },
    SIMULATED_CAPABILITIES,
  );
  const trial = await simulateTestTrial(planned.planOf(0));
  const { result } = await scoreScenario(planned, () => ({
    run: { engine: SIMULATOR_ENGINE_INFO },
    trials: () => [trial],
  }));
  expect(result.checks.map(({ verdict }) => verdict)).toEqual(verdicts);
  expect(result.warnings.some(({ id }) => id === 'long-rewarm')).toBe(warns);
});

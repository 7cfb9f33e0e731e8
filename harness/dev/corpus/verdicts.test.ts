import { expect, test } from 'vitest';
import { describeTrialValidity, getProjectVerdicts } from './verdicts.ts';

function buildScenario(name: string, overrides: object = {}) {
  const checks = [{ verdict: 'pass', level: 'fail' }];
  return {
    project: 'chat',
    name,
    state: 'complete',
    invalid: [],
    checks,
    trialCount: { planned: 1 },
    ...overrides,
  };
}

const result = {
  scenarios: [
    buildScenario('idle'),
    buildScenario('silent', { checks: [{ verdict: 'fail', level: 'fail' }] }),
    buildScenario('sleep', { checks: [{ verdict: 'fail', level: 'warn' }] }),
    buildScenario('jitter', { invalid: ['the host was busy'] }),
    buildScenario('frozen', { state: 'interrupted' }),
  ],
};

test('a scenario has a verdict only if it is complete and valid', () => {
  expect(getProjectVerdicts(result, 'chat')).toEqual({
    idle: 'pass',
    silent: 'fail',
    sleep: 'warn',
    jitter: 'invalid',
    frozen: 'interrupted',
  });
});

test('counts invalid trials and repeats', () => {
  expect(describeTrialValidity({ result, repeats: ['idle: repeating a trial'] })).toEqual([
    'idle: repeating a trial',
    'chat jitter: the host was busy',
    'chat frozen: interrupted',
    'trials: 5, invalid: 2, repeats: 1',
  ]);
});

import { expect, test } from 'vitest';
import { describeTrialValidity, getProjectVerdicts, getScenarioAndRuleVerdicts } from './verdicts.ts';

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

test('a rule gets its worst verdict over all scenarios, and only a crash fails its scenario', () => {
  const violate = (name: string, level = 'fail') => ({ verdict: 'fail', level, rule: { name } });
  const passed = { verdict: 'pass', level: 'fail' };
  const scenarios = [
    buildScenario('nat', { checks: [passed, violate('no-leak')] }),
    buildScenario('reconnect', { heldRules: [{ name: 'no-leak' }, { name: 'no-storm' }] }),
    buildScenario('many-clients', { checks: [passed, violate('retry-jitter', 'warn')] }),
    buildScenario('silent', { checks: [{ verdict: 'inconclusive', level: 'fail' }, violate('no-crash')] }),
    buildScenario('jitter', { checks: [], invalid: ['the host was busy'] }),
    buildScenario('idle', { project: 'other' }),
  ];
  expect(getScenarioAndRuleVerdicts({ scenarios }, 'chat')).toEqual({
    nat: 'pass',
    reconnect: 'pass',
    'many-clients': 'pass',
    silent: 'fail',
    jitter: 'invalid',
    'no-leak': 'fail',
    'no-storm': 'pass',
    'retry-jitter': 'warn',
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

import { expect, test } from 'vitest';
import { isAdvice } from './advice.ts';

const scenarios = [{ id: 'stall', isAdvice: true }, { id: 'silent' }];
const DROP = { level: 'warn', symptom: { kind: 'false-positive' }, checks: [{ scenario: 'stall' }] };

test.each([
  ['one drop', {}, true],
  ['an isolated leader', { symptom: { kind: 'defect', defect: 'isolated-leader' } }, true],
  ['a failure', { level: 'fail' }, false],
  ['a client that stays down', { symptom: { kind: 'no-recovery' } }, false],
  ['a hanging attempt', { symptom: { kind: 'defect', defect: 'unlimited-attempt' } }, false],
  ['a cause that another scenario shows', { checks: [{ scenario: 'stall' }, { scenario: 'silent' }] }, false],
])('%s', (_, changes, expected) => {
  expect(isAdvice({ scenarios }, { ...DROP, ...changes })).toBe(expected);
});

import { expect, test } from 'vitest';
import {
  attemptAt,
  buildConnectionTrial,
  connectAt,
  disconnectAt,
  forgetAt,
  impairAt,
  resetAt,
} from '../../../dev/testing/connection-trials.ts';
import { buildLiteralScenario } from '../../../dev/testing/literal-trials.ts';
import { judgeLastingRecovery } from './lasting-recovery.ts';

const END = 2_000_000;
const EXPECTATION = { opinion: 'trust', by: 'all', phase: 'recovery', from: END, until: END };

/** Each absence is a pair of seconds. Returns the symptom, or `held`. */
function judge(absences, faults, otherEvents = []) {
  const events = absences.flatMap(([from, until], i) => [
    ...disconnectAt(1000 * from, i + 1),
    ...connectAt(1000 * until, i + 2),
  ]);
  const plan = {
    scenario: buildLiteralScenario({ warmup: 0, recoveryLimit: 300_000 }),
    phases: [{ name: 'recovery', from: END - 300_000, until: END }],
  };
  const trial = buildConnectionTrial({
    end: END,
    plan,
    faults,
    events: [...connectAt(0, 1), ...events, ...otherEvents],
  });
  const { kind, symptom } = judgeLastingRecovery(EXPECTATION, trial);
  return symptom ? `${symptom.kind} at ${Math.round(symptom.at / 1000)}` : kind;
}

const RESET = [resetAt(10_000)];
const OUTAGE = [impairAt({ cut: 'refuse' }, 10_000, 700_000)];
const LOSSES = [10, 20, 30, 40].map((at) => [at, at + 1]);

test.each([
  ['a reconnect at the limit', [[10, 310]], RESET, 'held'],
  ['a reconnect of 16 minutes', [[10, 970]], RESET, 'no-recovery at 310'],
  [
    'faults that found no socket',
    [[10, 500]],
    [...RESET, resetAt(200_000), forgetAt(300_000)],
    'no-recovery at 310',
  ],
  ['the limit after an outage', [[10, 1000]], OUTAGE, 'held'],
  ['more than that', [[10, 1002]], OUTAGE, 'no-recovery at 1000'],
  ['two further losses', LOSSES.slice(0, 3), RESET, 'held'],
  ['three further losses', LOSSES, RESET, 'false-positive at 20'],
  ['a fault for each loss', LOSSES, LOSSES.map(([at]) => resetAt(1000 * at)), 'held'],
])('recovery with %s', (_, absences, faults, expected) => {
  expect(judge(absences, faults)).toBe(expected);
});

test('an attempt that a fault has left hanging gets five promises more', () => {
  expect(judge([[10, 1010]], OUTAGE, [attemptAt(699_000, 9)])).toBe('held');
  expect(judge([[10, 1012]], OUTAGE, [attemptAt(699_000, 9)])).toBe('no-recovery at 1010');
});

import { expect, test } from 'vitest';
import { createProject, simulate } from '../../dev/testing/heartbeat-runs.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { failOnListedWarnings } from '../../judge/scoring/checks/failing-warnings.ts';
import { acceptKnownFailures } from '../../run/known-failures.ts';

const FILES = {
  'hasty.yaml': {
    stretch: false,
    warmup: '1s',
    duration: '3s',
    faults: [{ fault: 'reset', for: '1ms' }],
    thresholds: { messages_sent: { limit: '< 0.01/s', level: 'warn' } },
  },
};

test.each([
  ['--fail-on-warnings hasty/messages_sent', 1, 'fail', undefined],
  ['--known-failures hasty/messages_sent', 0, 'warn', true],
  ['--fail-on-warnings all --known-failures hasty', 0, 'warn', true],
])('a warning with %s exits %i', async (flags, ...expected) => {
  const { exitCode, readScenarios } = await simulate(createProject(FILES), [
    './hasty.yaml',
    ...flags.split(' '),
  ]);
  const [{ level, known }] = readScenarios()[0].checks;
  expect([exitCode, level, known]).toEqual(expected);
});

test('a warning without a check can fail, and can be accepted', () => {
  const warnings = [{ id: 'kernel-timeout', message: 'late', advice: 'add a timeout' }];
  const scenario = { ...SAMPLE_RUN_RESULT.scenarios[0], invalid: [], checks: [], warnings };
  expect(failOnListedWarnings(scenario, ['unfired-timer'])).toEqual(scenario);
  expect(failOnListedWarnings(scenario, ['kernel-timeout'])).toMatchObject({
    checks: [{ name: 'kernel-timeout', level: 'fail', verdict: 'fail' }],
    warnings: [],
  });
  expect(acceptKnownFailures([scenario], [`${scenario.id}/kernel-timeout`])[0].warnings).toEqual([]);
});

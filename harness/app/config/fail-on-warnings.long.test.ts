import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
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

test('a project fails on a warning, and so does the command that repeats it', async () => {
  const project = {
    name: 'strict',
    system: './heartbeat.mjs:interval=10s,timeout=10s',
    scenarios: ['many-clients'],
    failOnWarnings: ['retry-jitter'],
  };
  const cwd = createProject({
    'flatline.config.mjs': `export default ${JSON.stringify({ projects: [project] })};`,
  });
  const args = ['run', '--config', 'flatline.config.mjs', '--simulate', '--reporter', 'terminal'];
  const { exitCode, stdout } = await flatline(args, { cwd });
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/reproduce .* --fail-on-warnings retry-jitter/);
  expect(stdout).toMatch(/longest time to reconnect +\d/);
});

test.each([
  ['--fail-on-warnings retry-jitter', 0, 'warn', undefined],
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

test.each(['retry-jiter', 'hasty/nothing', 'hasty/no-leak/client'])('%s is rejected', async (entry) => {
  const { exitCode } = await simulate(createProject(FILES), ['./hasty.yaml', '--fail-on-warnings', entry]);
  expect(exitCode).toBe(64);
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

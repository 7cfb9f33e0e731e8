import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createProject, simulate } from '../../dev/testing/heartbeat-runs.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';
import { generateSmallLossyTrace, writeTestTrace } from '../../dev/testing/traces.ts';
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

test('a threshold that warns can fail a replayed trace', async () => {
  const thresholds = { false_positives: { limit: '<= 0', level: 'warn' } };
  const projects = [
    { name: 'replay', traces: ['lossy.fltrace'], detectors: ['fixed:timeout=150ms'], thresholds },
  ];
  const cwd = createProject({ 'flatline.config.mjs': `export default ${JSON.stringify({ projects })};` });
  writeTestTrace(join(cwd, 'lossy.fltrace'), generateSmallLossyTrace(3000));
  const args = ['run', '--config', 'flatline.config.mjs', '--jobs', '1', '--reporter', 'json'];
  const lenient = await flatline(args, { cwd });
  const strict = await flatline([...args, '--fail-on-warnings', 'all'], { cwd });
  expect([lenient.exitCode, strict.exitCode], strict.stderr).toEqual([0, 1]);
});

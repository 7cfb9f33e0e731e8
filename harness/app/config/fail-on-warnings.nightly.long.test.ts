import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../dev/testing/cli.ts';
import { createProject, HEARTBEAT, simulate } from '../../dev/testing/heartbeat-runs.ts';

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

test.each(['retry-jiter', 'idle/nothing', 'idle/no-leak/client'])('%s is rejected', async (entry) => {
  const { exitCode } = await simulate(createProject({}), ['idle', '--fail-on-warnings', entry]);
  expect(exitCode).toBe(64);
});

test('a rule that warns can fail a search', async () => {
  const cwd = createProject({ 'many.mjs': `${HEARTBEAT}\nexport const clients = 5;` });
  const args = ['chaos', '--seed', '1', '--trials', '8', '--fail-on-warnings', 'retry-jitter'];
  const { exitCode, stderr } = await simulate(cwd, args, './many.mjs:interval=30s,timeout=30s');
  expect(exitCode, stderr).toBe(1);
  expect(readLatestResult(cwd).failures, stderr).toMatchObject([
    { level: 'fail', diagnosis: { rule: 'no-jitter' } },
  ]);
});

import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createProject, simulate } from '../../dev/testing/heartbeat-runs.ts';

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

/** Runs the commands of flatline's GitHub action, as on a CI machine that has the package in its cache. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../base/util/host.ts';
import { runWorkflowStep } from '../../dev/testing/github.ts';
import { installPackedFlatline } from '../../dev/testing/package.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test('the action runs scenarios and files of a project that does not have flatline', async () => {
  const workspace = createTestFolder();
  const temp = createTestFolder();
  await installPackedFlatline(join(temp, 'flatline-action'));
  writeTestFiles(workspace, {
    'own.ts': `import { defineDetector } from 'flatline';
export default defineDetector({ create: (_, { interval }) => ({ heartbeat: (at) => at + 3 * interval }) });\n`,
  });
  const { runs } = parse(readFileSync(join(packageRoot(), 'action.yml'), 'utf8'));
  const step = runs.steps.find(({ name }) => name === 'Run flatline');
  const runAction = (flags: string, baseline: string) =>
    runWorkflowStep(step, {
      cwd: workspace,
      values: {
        'runner.temp': temp,
        'inputs.run': `crash --simulate --jobs 1 ${flags}`,
        'inputs.baseline': baseline,
      },
    });
  expect(await runAction('-d ./own.ts fixed --update-baseline', '')).toMatchObject({
    exitCode: 0,
    summary: expect.stringContaining('| own |'),
  });
  expect(await runAction('-d fixed --reporter json', 'flatline-baseline.json')).toMatchObject({
    exitCode: 1,
    summary: expect.stringContaining('latest lacks own'),
  });
});

test('the cache key has a short hash of any arguments', async () => {
  const { runs } = parse(readFileSync(join(packageRoot(), 'action.yml'), 'utf8'));
  const step = runs.steps.find(({ id }) => id === 'run');
  const hash = async (args: string) => {
    const cwd = createTestFolder();
    await runWorkflowStep(step, { cwd, env: { GITHUB_OUTPUT: 'output' }, values: { 'inputs.run': args } });
    return readFileSync(join(cwd, 'output'), 'utf8');
  };
  const long = `crash -d ${'fixed:timeout=1s,check=5ms '.repeat(40)}`;
  expect(await hash(long)).toMatch(/^hash=[\da-f]{40}\n$/);
  expect(await hash(`${long} phi`)).not.toBe(await hash(long));
  expect(runs.steps.find(({ uses }) => uses === 'actions/cache@v6').with.key).toContain(
    'steps.run.outputs.hash',
  );
});

/**
 * Runs the CI workflow that `flatline init` creates, and flatline's GitHub action. Each step runs in order,
 * in a clean clone as on a CI machine.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../base/util/host.ts';
import { runWorkflowJob, type WorkflowJob } from '../../dev/testing/github.ts';
import { getInitialisedRepository } from '../../dev/testing/package.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test('the workflow passes in a clean clone, right after init', async () => {
  const repository = await getInitialisedRepository();
  const workflow = readFileSync(join(repository, '.github/workflows/flatline.yml'), 'utf8');
  const { jobs } = parse(workflow) as { jobs: Record<string, WorkflowJob> };
  const artifacts = createTestFolder();
  const summary = join(createTestFolder(), 'summary.md');
  const env = { npm_config_cache: createTestFolder(), GITHUB_STEP_SUMMARY: summary };
  const machine = (shard: string) => ({
    repository,
    workspace: createTestFolder(),
    artifacts,
    env,
    values: { 'matrix.shard': shard },
  });
  for (const [job, shard] of [
    ['run', '1'],
    ['run', '2'],
    ['report', ''],
  ] as const)
    for (const { step, exitCode, output } of await runWorkflowJob(jobs[job]!, machine(shard)))
      expect(exitCode, `${step}\n${output}`).toBe(0);
  expect(readFileSync(summary, 'utf8')).toContain('my-detector');
});

test('the action runs scenarios and files of a project that does not have flatline', async () => {
  const workspace = createTestFolder();
  const artifacts = createTestFolder();
  const summary = join(createTestFolder(), 'summary.md');
  writeTestFiles(workspace, {
    'own.ts': `import { defineDetector } from 'flatline';
export default defineDetector({ create: (_, { interval }) => ({ heartbeat: (at) => at + 3 * interval }) });\n`,
  });
  const { runs } = parse(readFileSync(join(packageRoot(), 'action.yml'), 'utf8')) as { runs: WorkflowJob };
  // Skip the action's `npm ci`, because this clone already has its dependencies.
  const steps = runs.steps.filter(({ run }) => run !== 'npm ci');
  expect(steps).toHaveLength(runs.steps.length - 1);
  const ran = await runWorkflowJob(
    { steps },
    {
      repository: workspace,
      workspace,
      artifacts,
      env: { GITHUB_STEP_SUMMARY: summary },
      values: {
        'github.action_path': packageRoot(),
        'inputs.run': 'crash -d ./own.ts --simulate',
        'inputs.working-directory': '.',
        'inputs.artifact': 'flatline',
      },
    },
  );
  expect(ran.map(({ exitCode }) => exitCode)).toEqual(ran.map(() => 0));
  expect(readFileSync(summary, 'utf8')).toContain('| own |');
  const { stdout } = await execa('find', [artifacts, '-name', 'result.json']);
  expect(stdout.split('\n')).toHaveLength(1);
});

import { expect, test } from 'vitest';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test('advice on a built-in scenario names the command that copies it, and the copy gives the same rows', async () => {
  const cwd = createTestFolder();
  const simulate = async (scenario: string) => {
    const flags = [
      '-d',
      'phi',
      '--interval',
      '5s',
      '--threshold',
      'false_positives <= 0',
      '--simulate',
      '--reporter',
      'terminal,json',
      '-o',
      'out',
    ];
    const { stdout } = await flatline(['run', scenario, '--verbose', ...flags, ...SINGLE_JOB_FLAGS], { cwd });
    return { stdout, rows: readLatestResult(cwd).scenarios[0]!.rows };
  };
  const original = await simulate('crash');
  expect(original.stdout).toMatch(/`rewarm`.*explain scenario:crash > crash\.yaml$/ms);

  writeTestFiles(cwd, { 'crash.yaml': (await flatline(['explain', 'scenario:crash'])).stdout });
  const copy = await simulate('./crash.yaml');
  expect(copy.rows).toEqual(original.rows);
  expect(copy.stdout).not.toContain('explain scenario:');
});

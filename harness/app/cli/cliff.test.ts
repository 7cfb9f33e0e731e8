import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { argumentsOf, guideOutputs } from '../../dev/testing/guides.ts';
import { temporaryFolder } from '../../dev/testing/projects.ts';

test('the help shows the default durations with their units', async () => {
  const { stdout } = await flatline(['cliff', '--help']);
  expect(stdout).toMatch(/--step <time> .*\(default: 100ms\)/);
  expect(stdout).toMatch(/--up-to <time> .*\(default: 10s\)/);
});

test('the example in the run guide prints what the guide shows', async () => {
  const [, command, output] = guideOutputs(/^cliff /).find(([guide]) => guide === 'docs/run.md')!;
  const { stdout } = await flatline(argumentsOf(command), { cwd: temporaryFolder() });
  expect(stdout.trimEnd()).toBe(output);
});

/** Runs the recipe "Compare settings" of the guide to connections. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import {
  createGuideProject,
  editGuideExample,
  extractGuideCommands,
  splitShellArguments,
} from '../../dev/testing/guides.ts';

const GUIDE = 'docs/connections.md';

function findCommand(text: string): string[] {
  return splitShellArguments(extractGuideCommands(GUIDE).find((command) => command.includes(text))!);
}

test('the sweep names the fastest configuration within the budget, and charts its traffic', async () => {
  const cwd = createGuideProject(GUIDE);
  expect((await flatline(findCommand('./network.yaml'), { cwd })).exitCode).toBe(0);
  const read = (file: string) => readFileSync(join(cwd, '.flatline/latest', file), 'utf8');
  const [best] = JSON.parse(read('result.json')).findings;
  expect(best).toMatchObject({
    kind: expect.stringMatching(/^fastest /),
    candidates: ['heartbeat interval=5s timeout=15s'],
    crashes: 20,
  });
  // Detection takes the timeout, and on average half an interval.
  expect(best.typical).toBeCloseTo(17_500, -3);
  expect(read('report.html')).toContain('Detection time against traffic');
});

test('the baseline accepts a harmless change, and fails when detection takes twice as long', async () => {
  const cwd = createGuideProject(GUIDE);
  const save = [...findCommand('--update-baseline'), '--reporter', 'json'];
  expect((await flatline(save, { cwd })).exitCode).toBe(0);
  const compareAfterEdit = async (from: string, to: string) => {
    editGuideExample(cwd, 'heartbeat.js', from, to);
    const run = save.filter((argument) => argument !== '--update-baseline');
    expect((await flatline(run, { cwd })).exitCode).toBe(0);
    return flatline(findCommand('compare latest'), { cwd });
  };

  expect((await compareAfterEdit('100 + 200', '150 + 200')).exitCode).toBe(0);
  const slower = await compareAfterEdit('}, interval + timeout)', '}, 1.5 * interval + 2 * timeout)');
  expect(slower.exitCode).toBe(1);
  expect(slower.stdout).toMatch(/partition detection, p50.*worse/i);
});

/** Tests scenarios that turn out not to apply only after their trial has started. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const problem = await checkSandboxSupport();

/** A system whose trials refuse the scenario `late`. The name of a trial's directory has the scenario's. */
const SYSTEM = `
import small from '${new URL('../../../dev/testing/real-system/system.ts', import.meta.url)}';
import { FlatlineError } from '${new URL('../../../base/util/errors.ts', import.meta.url)}';
async function form([first]) {
  if (/[/]late\\b/.test(first.folder)) throw new FlatlineError('unsupported', 'it cannot send');
}
export default { ...small, run: { ...small.run, form } };
`;
const QUIET = { warmup: '500ms', duration: '1s' };

function createFolder(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'system.mjs': SYSTEM, 'late.yaml': QUIET, 'quiet.yaml': QUIET });
  return folder;
}

test.skipIf(problem)('the scenario is skipped, also when the run is merged or scored again', async () => {
  const cwd = createFolder();
  const result = await run({
    system: join(cwd, 'system.mjs'),
    scenario: [join(cwd, 'late.yaml'), join(cwd, 'quiet.yaml'), 'clock-jump'],
    out: cwd,
  });
  expect(result.passed).toBe(true);
  expect(result.headline).toMatch(/^Skipped 2 of 3 scenarios\. /);
  expect(result.json.scenarios.map(({ id }) => id)).toEqual(['quiet']);
  expect(result.skipped.map(({ id }) => id)).toEqual(['clock-jump', 'late']);
  expect(() => result.scenario('late')).toThrow('late was skipped: it cannot send');

  const merged = await flatline(['merge', result.folder!, '--json'], { cwd });
  rmSync(join(result.folder!, 'result.json'));
  const recovered = await flatline(['report', result.folder!, '--json'], { cwd });
  for (const { stdout } of [merged, recovered])
    expect(JSON.parse(stdout)).toMatchObject({
      state: 'complete',
      scenarios: [{ id: 'quiet' }],
      skipped: result.skipped,
    });
});

test.skipIf(problem)('a run fails if its last scenario is skipped too', async () => {
  const args = ['run', './late.yaml', 'clock-jump', '--system', './system.mjs'];
  const { exitCode, stderr } = await flatline(args, { cwd: createFolder() });
  expect(stderr).toContain('late: it cannot send');
  expect(stderr).toContain('– late, system: skipped: it cannot send');
  expect(stderr).not.toContain('interrupted');
  expect(exitCode).toBe(64);
});

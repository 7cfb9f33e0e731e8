/** Follows the README and Getting started, with the package installed from a fresh clone. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import {
  defineNewUserTests,
  followSteps,
  isCommandStep,
  README_STEPS,
  runCommand,
  runSetupCommand,
} from './testing/new-user.ts';
import { drawNightlySample } from './testing/nightly-sample.ts';

const root = packageRoot();
const work = mkdtempSync(join(tmpdir(), 'flatline-clone-'));
const clone = join(work, 'flatline');
afterAll(() => rmSync(work, { recursive: true, force: true }));

/** Builds a git repository from the working tree, so that uncommitted changes are tested too. */
async function createClone() {
  const { stdout } = await execa('git', ['ls-files', '-z', '-co', '--exclude-standard'], { cwd: root });
  const paths = stdout.split('\0').filter((path) => path !== '' && existsSync(join(root, path)));
  for (const path of paths) cpSync(join(root, path), join(clone, path));
  await runSetupCommand('git init -b main && git add --all && git commit --quiet --message tree', clone);
  return `git+file://${clone}`;
}

describe.skipIf(!existsSync(join(root, '.git')))('a new user', () => {
  defineNewUserTests(createClone, drawNightlySample('walkthrough', ['README', 'Getting started']));

  test('runs the demo in a clone, which repeats its settings live, and then the first example', async () => {
    // Skip the README's `npm test` step, because `.ci/run` runs it.
    const [demo, ...steps] = README_STEPS.inClone.filter((step) => !isCommandStep(step, 'npm test'));
    // What npm prints ends with the command of the script.
    const [, printed] = (await runCommand(demo, clone)).split(/^> .* run --suite production$/m);
    expect(printed).toContain('Best with a heartbeat every 1 s: akka and phi, which tie (simulated).');
    expect(printed.trim().split('\n').length).toBeLessThanOrEqual(30);
    // The README draws its figure from the latest run, which must therefore be the demo.
    const example = steps.find((step) => isCommandStep(step, 'npx flatline run'));
    await followSteps(
      steps.filter((step) => step !== example),
      clone,
    );
    const { scenarios, findings } = JSON.parse(
      readFileSync(join(clone, '.flatline/latest/result.json'), 'utf8'),
    );
    const listLabels = ({ rows }) => rows.map(({ label }) => label);
    const ranked = listLabels(scenarios.find(({ id }) => id === 'two-regions.1s'));
    expect(ranked.slice(5)).toEqual(['phi defaults', 'akka defaults', 'cassandra defaults']);
    expect(scenarios.filter(({ cluster }) => cluster === 'live').map(listLabels)).toEqual([
      [...ranked, 'fixed timeout=1500ms', 'fixed timeout=2500ms'],
    ]);
    expect(findings.find(({ kind }) => kind === 'repeated live')).toMatchObject({
      planned: 1,
      isHarsher: true,
    });
    expect(existsSync(join(clone, '.flatline/latest/report.html'))).toBe(true);
    await followSteps([example], clone);
  });
});

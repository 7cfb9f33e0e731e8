/** Runs the README's commands in a fresh clone. They keep all cores busy, and then need punctual timers. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CAN_CLONE, cloneWorkingTree } from './testing/clone.ts';
import { followSteps, isCommandStep, README_STEPS, runCommand } from './testing/new-user.ts';
import { createTestFolder } from './testing/projects.ts';

const OPTIONS = { skip: !CAN_CLONE, timeout: 900_000 };

test('the demo repeats its settings live, and the first example runs', OPTIONS, async () => {
  const clone = join(createTestFolder(), 'flatline');
  await cloneWorkingTree(clone);
  // Skip the README's `npm test` step, because `.ci/run` runs it.
  const [demo, ...steps] = README_STEPS.inClone.filter((step) => !isCommandStep(step, 'npm test'));
  // What npm prints ends with the command of the script.
  const [, printed] = (await runCommand(demo, clone)).split(/^> .* run --suite production$/m);
  expect(printed).toContain(
    'Best within 1 false positive per link-day: akka and phi, which tie, with a heartbeat every 1 s.',
  );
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

/** Runs the README's commands in a fresh clone. They keep all cores busy, and then need punctual timers. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CAN_CLONE, cloneWorkingTree } from './testing/clone.ts';
import { isCommandStep, README_STEPS, runCommand, runSetupCommand } from './testing/new-user.ts';
import { createTestFolder } from './testing/projects.ts';

const OPTIONS = { skip: !CAN_CLONE, timeout: 900_000 };

test('the demo repeats its settings live, and the first example runs', OPTIONS, async () => {
  const clone = join(createTestFolder(), 'flatline');
  await cloneWorkingTree(clone);
  // Skip the README's `npm test` step, because `.ci/run` runs it.
  const [demo] = README_STEPS.inClone.filter((step) => !isCommandStep(step, 'npm test'));
  // What npm prints ends with the command of the script.
  const [, printed] = (await runCommand(demo, clone)).split(/^> .* run --suite production$/m);
  expect(printed).toContain(
    'Best within 1 false positive per link-day: akka and phi, which tie, with a heartbeat every 1 s.',
  );
  expect(printed.trim().split('\n').length).toBeLessThanOrEqual(30);
  const figure = /`(report --figure tradeoff [^`]+)`/.exec(
    readFileSync(join(clone, 'CONTRIBUTING.md'), 'utf8'),
  )[1];
  await runSetupCommand(`npx flatline ${figure}`, clone);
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
  const page = readFileSync(join(clone, '.flatline/latest/report.html'), 'utf8');
  const verdicts = [...page.matchAll(/<title>([^<]*)(?:\n|&#xA;)Ruled out ([^<]*)<\/title>/g)];
  expect(verdicts.length).toBeGreaterThan(10);
  for (const [, figures, verdict] of verdicts) {
    // The only figure on the worst links is the bound that decided, and it is not under the budget of 1.
    expect(figures).not.toMatch(/ on n\d/);
    expect(verdict).toMatch(/^by (these|the separate tuning) trials: /);
    expect(Number(/(?:over|at least) ([\d.]+) per/.exec(verdict)?.[1] ?? 1)).toBeGreaterThanOrEqual(1);
  }
});

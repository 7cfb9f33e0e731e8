/** Follows the advice for each planted bug, and demands that its scenario then passes without a warning. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from '../cli.ts';
import type { PlantedBug } from '../planted-bugs.ts';
import { createTestFolder } from '../projects.ts';
import { plantBug, writeProject } from './diagnoses.ts';

function repairBug(healthy: string, bug: PlantedBug): string {
  const { edits } = bug.repair!;
  if (edits === 'undo') return healthy;
  let source = plantBug(healthy, bug);
  for (const [broken, repaired] of edits) {
    expect(source).toContain(broken);
    source = source.replaceAll(broken, () => repaired);
  }
  return source;
}

/** @param subject the file in `subjects/` that the bugs edit */
export function defineAdviceTests(subject: string, bugs: readonly PlantedBug[]): void {
  const healthy = readFileSync(new URL(`../subjects/${subject}`, import.meta.url), 'utf8');

  test.each(bugs.filter(({ repair }) => repair))('the advice repairs $name', async (bug) => {
    const { scenario, rule, line } = bug;
    const { advice, alsoPasses = [] } = bug.repair!;
    const cwd = createTestFolder();
    const broken = writeProject(cwd, { name: 'broken', scenario }, plantBug(healthy, bug));
    const repaired = writeProject(cwd, { name: 'repaired', scenario }, repairBug(healthy, bug));
    repaired.scenarios.push(...alsoPasses);
    writeFileSync(
      join(cwd, 'flatline.config.mjs'),
      `export default ${JSON.stringify({ projects: [broken, repaired] })};`,
    );
    const flags = [
      '--config',
      'flatline.config.mjs',
      '--out',
      'out',
      ...JSON_REPORTER_ONLY_FLAGS,
      ...SINGLE_JOB_FLAGS,
    ];
    const { exitCode, stderr } = await flatline(['run', '--simulate', ...flags], { cwd });
    expect(exitCode, stderr).toBeLessThanOrEqual(1);

    const { failures = [], scenarios } = readLatestResult(cwd);
    const found = new Set(failures.map(({ row, diagnosis }) => `${row} ${diagnosis?.rule}`));
    expect([...found], failures.map(({ headline }) => headline).join('; ')).toEqual([`broken ${rule}`]);
    const { diagnosis, location } = failures[0]!;
    expect(diagnosis!.fix).toContain(advice);
    const shownLine = location?.excerpt.find((shown) => shown.line === location.line)?.text;
    expect(shownLine).toEqual(line && expect.stringContaining(line));

    const completed = scenarios.filter(
      ({ project, state }) => project === 'repaired' && state === 'complete',
    );
    expect(completed).toHaveLength(repaired.scenarios.length);
    expect(completed.flatMap(({ checks }) => checks).filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  });
}

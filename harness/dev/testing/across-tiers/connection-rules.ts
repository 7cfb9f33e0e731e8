/**
 * Plants a defect for each rule, and demands that rule, its cause and its line, live too where that can be.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hashJson } from '../../../base/util/hash.ts';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../cli.ts';
import { HEALTHY_SOURCE, PLANTED_DEFECTS, type PlantedDefect } from '../planted-defects.ts';
import { type SlowTier, selectTierCases } from './variations.ts';

function applyEdits(original: string, edits: PlantedDefect['edits']): string {
  let source = original;
  for (const [before, after] of edits) {
    expect(source).toContain(before);
    source = source.replace(before, () => after);
  }
  return source;
}

/** Defects that have the same healthy subject and the same scenario share its project. */
function nameHealthyProject({ scenario, edits, sharedEdits = [] }: PlantedDefect): string {
  return `healthy-${hashJson([scenario, sharedEdits, hasSeveralClients(edits)]).slice(0, 16)}`;
}

function hasSeveralClients(edits: PlantedDefect['edits']): boolean {
  return edits.some(([, after]) => after.includes('export const clients'));
}

/** Returns the project of the defect, and that of the healthy subject in the same scenario. */
function writeProjects(cwd: string, defect: PlantedDefect) {
  const { name, scenario, edits, sharedEdits = [] } = defect;
  const healthySource = applyEdits(HEALTHY_SOURCE, sharedEdits);
  const source = applyEdits(healthySource, edits);
  writeFileSync(join(cwd, `${name}.mjs`), source);
  const clients = hasSeveralClients(edits) ? 'export const clients = 2;' : '';
  // Equal subjects share a file, because each file is read in a process of its own.
  const healthyFile = `healthy-${hashJson(healthySource + clients)}.mjs`;
  writeFileSync(join(cwd, healthyFile), healthySource + clients);
  const isBuiltIn = typeof scenario === 'string';
  if (!isBuiltIn) writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify(scenario));
  const scenarios = [isBuiltIn ? scenario : `./${name}.yaml`];
  return [
    { name, system: `./${name}.mjs`, scenarios },
    { name: nameHealthyProject(defect), system: `./${healthyFile}`, scenarios },
  ];
}

export function listSimulatedDefects(tier: SlowTier): PlantedDefect[] {
  return selectTierCases(tier, PLANTED_DEFECTS, ({ rule, diagnosis }) => `${rule} ${diagnosis}`);
}

export function definePlantedDefectTests(
  mode: 'simulated' | 'live',
  defects: readonly PlantedDefect[],
): void {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-rules-'));
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));
  let result: ReturnType<typeof readLatestResult>;
  beforeAll(async () => {
    const written = defects.flatMap((defect) => writeProjects(cwd, defect));
    const projects = [...new Map(written.map((project) => [project.name, project])).values()];
    writeFileSync(join(cwd, 'flatline.config.mjs'), `export default ${JSON.stringify({ projects })};`);
    const flags = ['--config', 'flatline.config.mjs', '--out', 'out', '--reporter', 'json'];
    const { exitCode, stderr } = await flatline(
      ['run', ...flags, ...(mode === 'live' ? [] : ['--simulate', ...SINGLE_JOB_FLAGS])],
      { cwd },
    );
    expect(exitCode, stderr).toBe(1);
    result = readLatestResult(cwd);
  }, 900_000);

  test.each(defects)('$name violates $rule', (defect) => {
    const { name, rule, diagnosis, line } = defect;
    const findScenario = (wanted: string) => result.scenarios.find(({ project }) => project === wanted)!;
    const violated = findScenario(name).checks.find((check) => check.rule?.name === rule);
    expect(violated?.verdict).toBe('fail');
    const failure = result.failures!.find(
      ({ row, checks }) => row === name && checks.some(({ condition }) => condition === violated!.condition),
    )!;
    expect(failure.diagnosis?.rule).toBe(diagnosis);
    const shownLine = failure.location?.excerpt.find((shown) => shown.line === failure.location!.line)?.text;
    expect(shownLine).toEqual(line && expect.stringContaining(line));

    const healthy = findScenario(nameHealthyProject(defect));
    expect(healthy.checks.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(healthy.heldRules!.map((held) => held.name)).toContain(rule);
  });
}

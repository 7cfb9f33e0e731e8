/** Runs the project that `flatline init --connection` creates, as it is and without its heartbeat. */

import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { packageRoot } from '../../../base/util/host.ts';
import { countPlannedScenarios, flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../cli.ts';
import type { PlantedBug } from '../planted-bugs.ts';
import { createTestFolder, writeTestFiles } from '../projects.ts';
import { plantBug } from './diagnoses.ts';

const RUN = ['run', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];

/** Runs `init --connection` in a CommonJS project, such as `npm init` creates. */
async function createProject(edits: PlantedBug['edits']): Promise<string> {
  const cwd = createTestFolder();
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(packageRoot(), join(cwd, 'node_modules', 'flatline'));
  writeTestFiles(cwd, { 'package.json': '{ "type": "commonjs" }\n' });
  await flatline(['init', '--connection', '--no-install'], { cwd });
  const name = 'heartbeat.mjs';
  writeTestFiles(cwd, { [name]: plantBug(readFileSync(join(cwd, name), 'utf8'), { name, edits }) });
  return cwd;
}

function listFailedScenarios({ scenarios }: Result): string[] {
  return scenarios
    .filter(({ checks }) => checks.some(({ level, verdict }) => level === 'fail' && verdict === 'fail'))
    .map(({ name }) => name);
}

/** Expects the example to pass, and to fail without its heartbeat. Returns the result of the intact example. */
export async function checkExampleProjects(
  flags: readonly string[],
  edits: PlantedBug['edits'] = [],
): Promise<Result> {
  const cwd = await createProject(edits);
  const healthyRun = await flatline([...RUN, ...flags], { cwd });
  expect(healthyRun.exitCode, healthyRun.stderr).toBe(0);
  const healthy = readLatestResult(cwd);
  expect(healthy.scenarios).toHaveLength(await countPlannedScenarios([...RUN, ...flags], cwd));
  expect(
    healthy.scenarios.flatMap(({ checks }) => checks).filter(({ verdict }) => verdict !== 'pass'),
  ).toEqual([]);

  const brokenFolder = await createProject(edits);
  const source = readFileSync(join(brokenFolder, 'heartbeat.mjs'), 'utf8');
  writeTestFiles(brokenFolder, { 'heartbeat.mjs': source.replace(/(?<=Delete the next line.*\n).*\n/, '') });
  const brokenRun = await flatline([...RUN, ...flags, '--grep', '(idle|silent)$'], { cwd: brokenFolder });
  expect(brokenRun.exitCode, brokenRun.stderr).toBe(1);
  const broken = readLatestResult(brokenFolder);
  expect(broken.scenarios.map(({ name }) => name)).toEqual(['idle', 'silent']);
  expect(listFailedScenarios(broken)).toEqual(['silent']);
  return healthy;
}

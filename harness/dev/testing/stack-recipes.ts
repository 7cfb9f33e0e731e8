/** Runs the recipes of the guide for applications, with the libraries that they name. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { installPackages, type PackageVersions } from '../corpus/packages.ts';
import { readLatestResult } from './cli.ts';
import { extractGuideExampleFiles } from './guides.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';
import { simulate } from './short-file-runs.ts';

export const STACK_RECIPES = extractGuideExampleFiles('docs/applications.md');
export const SOCKET_IO_PACKAGES: PackageVersions = { 'socket.io': '4.8.4', 'socket.io-client': '4.8.4' };

/** The recipe must be the file `system.mjs`. */
export async function createRecipeProject(
  packages: PackageVersions,
  files: Record<string, string>,
): Promise<string> {
  const cwd = createTestFolder();
  symlinkSync(join(await installPackages(packages), 'node_modules'), join(cwd, 'node_modules'));
  writeTestFiles(cwd, files);
  return cwd;
}

export async function expectRecipeToPass(cwd: string, scenarios: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await simulate(cwd, ...scenarios);
  expect(exitCode, stderr).toBe(0);
  const { failures = [], skipped = [] } = readLatestResult(cwd);
  expect({ failures, skipped }, stderr).toEqual({ failures: [], skipped: [] });
}

/** Removes an end from a recipe. The error must print that very line. */
export async function expectMissingLine(cwd: string, recipe: string, end: string): Promise<void> {
  const line = recipe.split('\n').find((text) => text.startsWith(`export const ${end} =`))!;
  writeTestFiles(cwd, { 'system.mjs': recipe.replace(line, '') });
  const { exitCode, stderr } = await simulate(cwd, 'idle');
  expect(stderr).toContain(line);
  expect(exitCode).toBe(64);
}

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { findPackageManager } from '../../base/util/package-manager.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { adaptWorkflow, getManagerCommands } from './manager-commands.ts';

describe('the workflow', () => {
  const template = readFileSync(new URL('./templates/workflow.yml', import.meta.url), 'utf8');

  test('stays as it is for npm', () => {
    expect(adaptWorkflow(template, getManagerCommands({ kind: 'npm', version: '11.0.0' }))).toBe(template);
  });

  test.each([
    [{ kind: 'pnpm', version: '9.15.0' }, 'npx --yes pnpm@9.15.0 install --frozen-lockfile'],
    [{ kind: 'yarn-classic' }, 'npx --yes yarn@1 install --frozen-lockfile'],
    [{ kind: 'yarn-berry' }, 'npx --yes @yarnpkg/cli-dist@4 install --immutable'],
  ] as const)('installs with %j', (manager, install) => {
    const workflow = adaptWorkflow(template, getManagerCommands(manager));
    expect(workflow).toContain(`- run: ${install}\n`);
    expect(workflow).not.toContain('npm ci');
  });

  test('starts pnpm although devEngines makes npx refuse to run', () => {
    const folder = createTestFolder();
    const devEngines = { packageManager: { name: 'pnpm' } };
    writeTestFiles(folder, { 'package.json': { packageManager: 'pnpm@12.31.0', devEngines } });
    const workflow = adaptWorkflow(template, getManagerCommands(findPackageManager(folder)));
    expect(workflow).toContain('npx --force --yes pnpm@12.31.0 install --frozen-lockfile');
    expect(workflow).toContain('npx --force --yes pnpm@12.31.0 exec flatline run');
    expect(workflow).not.toContain('npx --no');
  });

  test('starts flatline through Yarn 4, whose packages npx cannot see', () => {
    const workflow = adaptWorkflow(template, getManagerCommands({ kind: 'yarn-berry', version: '4.18.1' }));
    expect(workflow).toContain('npx --yes @yarnpkg/cli-dist@4.18.1 run flatline run');
    expect(workflow).not.toContain('npx --no');
  });
});

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { findPackageManager, findPackageRunner, formatAddCommand } from './package-manager.ts';

const pin = (packageManager: string) => ({ 'package.json': JSON.stringify({ packageManager }) });

function createRepository(files: Record<string, string>): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { '.git': '', 'package.json': '{}', ...files });
  return folder;
}

test.each([
  [{}, { kind: 'npm' }],
  [{ 'package-lock.json': '', 'yarn.lock': '' }, { kind: 'npm' }],
  [{ 'pnpm-lock.yaml': '', 'package.json': '{' }, { kind: 'pnpm' }],
  [{ 'yarn.lock': '' }, { kind: 'yarn-classic' }],
  [{ 'yarn.lock': '# yarn lockfile v1\n', '.yarnrc.yml': '' }, { kind: 'yarn-classic' }],
  [{ 'yarn.lock': '# comment\r\n\r\n__metadata:\r\n' }, { kind: 'yarn-berry' }],
  [{ 'yarn.lock': '', '.yarnrc.yml': '' }, { kind: 'yarn-berry' }],
  [{ '.yarnrc.yml': '' }, { kind: 'yarn-berry' }],
  [pin('yarn@1.22.22'), { kind: 'yarn-classic', version: '1.22.22' }],
  [pin('pnpm@9.15.0+sha512.0a1b'), { kind: 'pnpm', version: '9.15.0' }],
  [{ 'package.json': '\uFEFF{"packageManager":"pnpm@9.15.0"}' }, { kind: 'pnpm', version: '9.15.0' }],
  [
    { ...pin('yarn@4.18.1'), 'package-lock.json': '' },
    { kind: 'yarn-berry', version: '4.18.1' },
  ],
  [{ ...pin('yarn@4.18.1 && other'), 'pnpm-lock.yaml': '' }, { kind: 'pnpm' }],
])('a project with %j uses %j', (files, manager) => {
  expect(findPackageManager(createRepository(files))).toEqual(manager);
});

test('a workspace uses the manager of its root, but a repository ignores what lies above it', () => {
  const root = createRepository({ 'pnpm-lock.yaml': '', 'member/package.json': '{}', 'other/.git': '' });
  expect(findPackageManager(join(root, 'member')).kind).toBe('pnpm');
  expect(findPackageManager(join(root, 'other')).kind).toBe('npm');
});

test.each([
  ['npm@11.0.0', 'npx', 'npx', 'npm install --save-dev ws'],
  ['pnpm@10.0.0', 'pnpm exec', 'pnpm exec', 'pnpm add --save-dev ws'],
  ['yarn@1.22.22', 'yarn', 'npx', 'yarn add --dev ws'],
  ['yarn@4.18.1', 'yarn', 'yarn', 'yarn add --dev ws'],
])('%s runs commands with %s, and in a subdirectory with %s', (manager, runner, runnerBelow, add) => {
  const root = createRepository(pin(manager));
  expect(findPackageRunner(root)).toBe(runner);
  expect(findPackageRunner(join(root, 'src'))).toBe(runnerBelow);
  expect(formatAddCommand('ws', 'devDependencies', root)).toBe(add);
});

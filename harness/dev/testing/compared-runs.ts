/** A project in which tests run variants of one scenario, and compare the runs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { CompareResult } from '../../judge/compare/result.ts';
import { flatline, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder } from './projects.ts';

export const CRASH = '{ fault: crash, node: senders, every: 10s, for: 4s }';

export function createProject() {
  const cwd = createTestFolder();
  const write = (file: string, text: string): void => writeFileSync(join(cwd, file), text);
  const scenario = (fields = '', fault = CRASH): void =>
    write('mine.yaml', `duration: 30s\nfaults: [${fault}]\n${fields}\n`);
  scenario();
  return {
    cwd,
    write,
    scenario,
    read: (file: string): string => readFileSync(join(cwd, file), 'utf8'),
    async run(name: string, ...flags: string[]): Promise<void> {
      const common = ['--simulate', '--trials', '12', '-d', 'fixed:timeout=2s', '--reporter', 'json'];
      const { exitCode, stderr } = await flatline(
        ['run', './mine.yaml', ...common, ...SINGLE_JOB_FLAGS, '--name', name, ...flags],
        { cwd },
      );
      expect(exitCode, stderr).toBe(0);
    },
    async compare(...args: string[]) {
      const { exitCode, stdout, stderr } = await flatline(['compare', ...args], { cwd });
      const json = (): CompareResult =>
        JSON.parse(readFileSync(join(cwd, '.flatline/compare/compare.json'), 'utf8'));
      return { exitCode, stdout, stderr, json };
    },
  };
}

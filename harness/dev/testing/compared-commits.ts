/** A Git repository with two commits for `compare` to run. */
import { readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { spawnFlatline } from './cli.ts';
import { createTestFolder, writeTestFiles } from './projects.ts';

const api = fileURLToPath(new URL('../../index.ts', import.meta.url));

/** Returns the source of a fixed-timeout detector that imports an installed package. */
export const buildDetectorSource = (timeout: number): string => `
import { defineDetector, z } from ${JSON.stringify(api)};
import { title } from 'installed';
export default defineDetector({
  name: 'mine', title, cite: 'a test', rule: 'a fixed timeout',
  params: {},
  grid: () => ({}),
  create: () => ({ heartbeat: (at) => at + ${timeout} }),
});
`;

export const SCENARIO = `description: a test
topology: { shape: star, senders: 3 }
heartbeat: { interval: 100ms }
warmup: 2s
detectors: [{ use: ./mine.ts }, { use: fixed, with: { timeout: 300ms } }]
phases:
  - { name: crashes, for: 8s, faults: [{ fault: crash, node: senders, every: 4s, for: 2s }] }
`;

/**
 * Creates a git repository with a project in a subdirectory. The project's detector has a timeout of 300 ms
 * in the first commit, and 400 ms in the second.
 */
export async function createRepository() {
  const root = realpathSync(createTestFolder());
  const cwd = join(root, 'project');
  const temporary = createTestFolder();
  const git = async (...args: string[]): Promise<string> => {
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
    return (await execa('git', [...identity, ...args], { cwd: root })).stdout;
  };
  const commit = async (files: Record<string, string>): Promise<void> => {
    writeTestFiles(cwd, files);
    await git('add', '.');
    await git('commit', '-qm', 'a test');
  };
  await git('init', '-q');
  writeTestFiles(root, {
    '.gitignore': '.flatline\nnode_modules\n',
    'node_modules/installed/package.json': { name: 'installed', type: 'module', exports: './index.js' },
    'node_modules/installed/index.js': "export const title = 'mine';\n",
  });
  await commit({ 'mine.yaml': SCENARIO, 'mine.ts': buildDetectorSource(300) });
  await commit({ 'mine.ts': buildDetectorSource(400) });
  return {
    cwd,
    temporary,
    commit,
    compare: (...args: string[]) => spawnFlatline(['compare', ...args], { cwd, env: { TMPDIR: temporary } }),
    /** Lists the temporary files and the extra git worktrees that `compare` has left behind. */
    leftovers: async () => {
      const worktrees = (await git('worktree', 'list')).split('\n').slice(1);
      return [...readdirSync(temporary), ...worktrees];
    },
  };
}

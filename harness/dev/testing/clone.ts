/** A fresh clone of the project, for tests that start where a new user does. */
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../base/util/host.ts';
import { runSetupCommand } from './new-user.ts';

const root = packageRoot();

export const CAN_CLONE: boolean = existsSync(join(root, '.git'));

/** Builds a git repository from the working tree, so that uncommitted changes are tested too. */
export async function cloneWorkingTree(clone: string): Promise<void> {
  const { stdout } = await execa('git', ['ls-files', '-z', '-co', '--exclude-standard'], { cwd: root });
  const paths = stdout.split('\0').filter((path) => path !== '' && existsSync(join(root, path)));
  for (const path of paths) cpSync(join(root, path), join(clone, path));
  await runSetupCommand('git init -b main && git add --all && git commit --quiet --message tree', clone);
}

import { execa } from 'execa';

/** Commits all files of a directory, which becomes a repository if it is none. */
export async function commitAllFiles(cwd: string): Promise<void> {
  const identity = ['-c', 'user.name=flatline', '-c', 'user.email=flatline@example.org'];
  await execa('git', ['init', '--initial-branch=main'], { cwd });
  await execa('git', ['add', '--all'], { cwd });
  await execa('git', [...identity, 'commit', '--allow-empty', '--message=test'], { cwd });
}

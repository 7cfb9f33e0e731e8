/** Runs the programs that install other programs. */
import { execa } from 'execa';
import { makeFolder } from '../../base/util/files.ts';
import { INSTALL_TIMEOUT_MS } from '../../base/util/install-folder.ts';

/** Receives a line before something is installed, and the work that it announces. A text that this ends with is shown. */
export type InstallLog = (line: string, work: Promise<unknown>) => void;

/** Runs a program that installs another one. Rejects with the last line that it wrote. */
export async function runInstaller(
  [program, ...args]: readonly [string, ...string[]],
  { folder, env, stop }: { folder: string; env?: Record<string, string>; stop?: AbortSignal | undefined },
): Promise<void> {
  const done = await execa(program, args, {
    cwd: folder,
    ...(env && { env }),
    timeout: INSTALL_TIMEOUT_MS,
    ...(stop && { cancelSignal: stop }),
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  if (done.failed) throw new Error(done.all.trim().split('\n').at(-1) || done.shortMessage || 'it failed');
}

/** Builds a program into a folder; Go verifies its checksums. */
export async function goInstall(
  go: string,
  target: string,
  { folder, flags = [], stop }: { folder: string; flags?: readonly string[]; stop?: AbortSignal | undefined },
): Promise<void> {
  makeFolder(folder);
  const env = { GOBIN: folder, GO111MODULE: 'on', CGO_ENABLED: '0' };
  await runInstaller([go, 'install', ...flags, target], { folder, env, stop });
}

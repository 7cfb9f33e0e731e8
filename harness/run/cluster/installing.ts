/** Runs package managers and compilers to install the programs that a run needs. */
import { execa } from 'execa';
import { ensureFolder } from '../../base/util/files.ts';
import { INSTALL_TIMEOUT_MS } from '../../base/util/install-folder.ts';

/**
 * Announces an installation to the user. `work` is the installation in progress. If `work` resolves with a
 * string, that string is shown too.
 */
export type InstallLogger = (line: string, work: Promise<unknown>) => void;

/**
 * Runs an installer command, such as `pip install`. On failure, rejects with the last line of the command's
 * output.
 */
export async function runInstaller(
  [program, ...args]: readonly [string, ...string[]],
  { folder, env, stop }: { folder: string; env?: Record<string, string>; stop?: AbortSignal | undefined },
): Promise<void> {
  const result = await execa(program, args, {
    cwd: folder,
    ...(env && { env }),
    timeout: INSTALL_TIMEOUT_MS,
    ...(stop && { cancelSignal: stop }),
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  if (result.failed)
    throw new Error(result.all.trim().split('\n').at(-1) || result.shortMessage || 'it failed');
}

/** Builds a Go program into a directory with `go install`, which verifies the module checksums. */
export async function runGoInstall(
  go: string,
  target: string,
  { folder, flags = [], stop }: { folder: string; flags?: readonly string[]; stop?: AbortSignal | undefined },
): Promise<void> {
  ensureFolder(folder);
  const env = { GOBIN: folder, GO111MODULE: 'on', CGO_ENABLED: '0' };
  await runInstaller([go, 'install', ...flags, target], { folder, env, stop });
}

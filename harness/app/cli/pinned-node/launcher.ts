/**
 * Reruns the command on a newer, fixed ("pinned") Node.js version when the user's Node.js is too old. The
 * original process stays alive as the launcher, and forwards signals and the exit code.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { dirname } from 'node:path';
import { getOperatingSystem } from '../../../base/platform/operating-system.ts';
import { EXIT_CODES, getErrorMessage } from '../../../base/util/errors.ts';
import { UPGRADE_NODE_HINT } from '../../../base/util/node-version.ts';
import { onceOrphaned } from '../orphaned.ts';
import { type NodeRelease, PINNED_NODE_RELEASES, provisionPinnedNode } from './install.ts';
import { LAUNCHER_PID_ENV_VAR } from './launched.ts';
import { claimNodeNotice } from './notice.ts';

const OPT_OUT_ENV_VAR = 'FLATLINE_NO_PINNED_NODE';
const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

function log(line: string): void {
  process.stderr.write(`${line}\n`);
}

/**
 * Installs the pinned Node.js if necessary, and runs the command on it.
 * @param tooOld The message to print if the pinned Node.js cannot be used.
 * @returns The exit code of the command.
 */
export async function launchOnPinnedNode(tooOld: string): Promise<number> {
  const isOff = !['', '0', 'false'].includes(process.env[OPT_OUT_ENV_VAR] ?? '');
  const release = isOff ? undefined : PINNED_NODE_RELEASES[`${getOperatingSystem()}-${process.arch}`];
  if (!release) {
    log(`${tooOld}\n${UPGRADE_NODE_HINT}`);
    return EXIT_CODES.environment;
  }
  const stop = new AbortController();
  try {
    const executable = await withSignalHandler(
      () => stop.abort(),
      () => provisionPinnedNode(release, log, stop.signal),
    );
    stop.signal.throwIfAborted();
    return await launch(executable, release);
  } catch (error) {
    if (stop.signal.aborted) return EXIT_CODES.interrupted;
    const isUnwritable = /^E(?:ACCES|ROFS|NOTDIR|NOSPC)$/.test((error as NodeJS.ErrnoException).code ?? '');
    const cacheHint = isUnwritable ? '. Set XDG_CACHE_HOME to a writable directory' : '';
    log(
      `${tooOld}\nInstalling Node.js ${release.version} failed: ${getErrorMessage(error)}${cacheHint}\n${UPGRADE_NODE_HINT}`,
    );
    return EXIT_CODES.environment;
  }
}

async function launch(executable: string, { version }: NodeRelease): Promise<number> {
  if (await claimNodeNotice(dirname(executable), process.cwd()))
    log(
      `Node.js ${process.version} is too old, so flatline and your code run on Node.js v${version} (set ${OPT_OUT_ENV_VAR}=1 to exit instead)`,
    );
  const child = spawn(executable, [...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, [LAUNCHER_PID_ENV_VAR]: String(process.pid) },
  });
  const [code, signal] = (await withSignalHandler(
    (received) => child.kill(received),
    () => once(child, 'exit'),
  )) as [number, null] | [null, NodeJS.Signals];
  // Shells report a process that was killed by a signal as 128 plus the signal number.
  return signal === null ? code : 128 + constants.signals[signal];
}

async function withSignalHandler<T>(
  handle: (signal: NodeJS.Signals) => void,
  work: () => Promise<T>,
): Promise<T> {
  let hasReceivedSignal = false;
  const receive = (signal: NodeJS.Signals): void => {
    hasReceivedSignal = true;
    handle(signal);
  };
  // npm forwards SIGTERM only to its shell, so treat the exit of that shell as a SIGTERM. The shell also
  // exits when the whole process group gets a signal, which must not count twice. `setImmediate` lets such a
  // signal arrive first.
  const onOrphaned = (): void => void setImmediate(() => hasReceivedSignal || receive('SIGTERM'));
  const orphanCheck = process.env['npm_lifecycle_event'] ? onceOrphaned(onOrphaned) : undefined;
  for (const signal of FORWARDED_SIGNALS) process.on(signal, receive);
  try {
    return await work();
  } finally {
    clearInterval(orphanCheck);
    for (const signal of FORWARDED_SIGNALS) process.off(signal, receive);
  }
}

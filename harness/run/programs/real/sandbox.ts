/**
 * Creates sandboxes: sets of Linux namespaces with their own processes, mounts and isolated network. A
 * sandbox needs no root. Everything in it dies with the process that started it, even if that process gets
 * SIGKILL.
 */
import { readFileSync, readlinkSync, type WriteStream } from 'node:fs';
import { execa } from 'execa';
import { getBundleVariables } from '../../../base/util/loading/loading-scope.ts';

/**
 * A marker file that exists only inside a sandbox, and contains the ID of the sandbox's network namespace.
 */
const MARKER_FILE = '/run/flatline-sandbox';
const NETWORK_NAMESPACE_LINK = '/proc/self/ns/net';

const SETUP_SCRIPT = [
  'mount -t proc proc /proc',
  'mount -t tmpfs tmpfs /run',
  'mkdir /run/netns',
  `readlink ${NETWORK_NAMESPACE_LINK} > ${MARKER_FILE}`,
  // Without `exec`, the shell stays PID 1. Node.js as PID 1 would not reap orphans, which would remain as
  // zombies.
  '"$@"; exit $?',
].join(' && ');

/** Returns the command line that runs `command` in a new sandbox. */
export function buildSandboxCommand(command: readonly string[]): [program: string, ...args: string[]] {
  const namespaces = ['--user', '--map-root-user', '--net', '--mount', '--pid'];
  return [
    // With `unshare --kill-child` alone, the sandbox would outlive its parent process.
    ...(['setpriv', '--pdeathsig', 'KILL'] as const),
    'unshare',
    ...namespaces,
    '--fork',
    '--kill-child',
    'sh',
    '-c',
    SETUP_SCRIPT,
    'sandbox',
    ...command,
  ];
}

/**
 * Starts a flatline module in a new sandbox, with an IPC channel. Stop it with SIGKILL, because no other
 * signal reaches PID 1. Call this on the main thread, because the sandbox dies with the thread that started
 * it.
 * @param module The module's path: a TypeScript file in the repository, or a JavaScript file in the package.
 * @param log The destination of stdout and stderr.
 */
export function startInSandbox(module: string, log: WriteStream | 'inherit' | 'pipe' = 'inherit') {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const [program, ...args] = buildSandboxCommand([process.execPath, ...options, module]);
  return execa(program, args, {
    ipc: true,
    env: getBundleVariables(),
    stdin: 'ignore',
    stdout: log,
    stderr: log,
    reject: false,
    killSignal: 'SIGKILL',
    // Detaching keeps Ctrl-C in a terminal from killing the sandbox before the run has ended.
    detached: true,
  });
}

/**
 * Throws outside a sandbox. Code that changes addresses, rules or mounts must call this first, so that it
 * never changes the host.
 */
export function requireSandbox(): void {
  if (!isInSandbox())
    throw new Error('refusing to run outside a sandbox: this code changes the network and /etc/hosts');
}

function isInSandbox(): boolean {
  try {
    return readFileSync(MARKER_FILE, 'utf8').trim() === readlinkSync(NETWORK_NAMESPACE_LINK);
  } catch {
    return false;
  }
}

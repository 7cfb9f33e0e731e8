/**
 * A sandbox is a part of this machine with processes, mounts and a network of its own, and no way out. It needs no root. All in it
 * ends with the process that started it, even by SIGKILL.
 */
import { readFileSync, readlinkSync, type WriteStream } from 'node:fs';
import { execa } from 'execa';

/** Exists only inside, and names the sandbox's network. */
const MARK = '/run/flatline-sandbox';
const OWN_NETWORK = '/proc/self/ns/net';

const SET_UP = [
  'mount -t proc proc /proc',
  'mount -t tmpfs tmpfs /run',
  'mkdir /run/netns',
  `readlink ${OWN_NETWORK} > ${MARK}`,
  // no `exec`: the shell stays the first process, because Node.js would leave orphans that have ended as zombies
  '"$@"; exit $?',
].join(' && ');

/** Runs a command as the first process of a new sandbox. */
export function sandboxCommand(command: readonly string[]): [program: string, ...args: string[]] {
  const namespaces = ['--user', '--map-root-user', '--net', '--mount', '--pid'];
  return [
    // `unshare --kill-child` alone survives the end of whoever started it
    ...(['setpriv', '--pdeathsig', 'KILL'] as const),
    'unshare',
    ...namespaces,
    '--fork',
    '--kill-child',
    'sh',
    '-c',
    SET_UP,
    'sandbox',
    ...command,
  ];
}

/**
 * Starts a module of flatline as the first process of a new sandbox, with IPC. End it by SIGKILL: no other signal reaches the first
 * process. Call it on the main thread, because the sandbox ends with the thread that started it.
 * @param module path of a file: TypeScript in the repository, JavaScript in the package
 * @param log where its output goes
 */
export function startInSandbox(module: string, log: WriteStream | 'inherit' = 'inherit') {
  const options = process.execArgv.filter((option) => !option.startsWith('--inspect'));
  const [program, ...args] = sandboxCommand([process.execPath, ...options, module]);
  return execa(program, args, {
    ipc: true,
    stdin: 'ignore',
    stdout: log,
    stderr: log,
    reject: false,
    killSignal: 'SIGKILL',
    // Ctrl-C in a terminal must not end it before the run does
    detached: true,
  });
}

/** Everything that changes addresses, rules or mounts calls this first: outside, it would change this machine. */
export function requireSandbox(): void {
  if (!isInSandbox())
    throw new Error('refusing to run outside a sandbox: this code changes the network and /etc/hosts');
}

function isInSandbox(): boolean {
  try {
    return readFileSync(MARK, 'utf8').trim() === readlinkSync(OWN_NETWORK);
  } catch {
    return false;
  }
}

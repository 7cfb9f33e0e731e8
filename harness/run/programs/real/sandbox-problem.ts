/** Diagnoses why a host cannot create a sandbox, and suggests a fix. */
import { existsSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { FlatlineError } from '../../../base/util/errors.ts';
import { which } from '../../cluster/executables.ts';
import { waitForPossibleInterrupt } from '../../cluster/terminal-signals.ts';
import { IMAGE_FIX, IMAGE_REASON, isInFlatlineImage } from './image.ts';
import { buildSandboxCommand } from './sandbox.ts';

/** The programs that a sandbox needs, each with the Debian package that provides it. */
const PACKAGE_BY_PROGRAM: Readonly<Record<string, string>> = {
  ip: 'iproute2',
  mount: 'mount',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  unshare: 'util-linux',
};

const CONTAINER_REASON = 'this container does not allow namespaces';
const PRIVILEGED_FIX = 'start the container with `docker run --privileged`';
const OTHER_HOST_FIX = 'use a Linux host that you control, a virtual machine, or `docker run --privileged`';

/** The facts about a host that can explain why it forbids sandboxes. */
export interface HostRestrictions {
  readonly isRoot: boolean;
  readonly inContainer: boolean;
  /**
   * Reads a sysctl, such as `user/max_user_namespaces`. Returns undefined if this kernel does not have it.
   */
  setting(name: string): string | undefined;
}

/**
 * Tries to create a sandbox, which takes a moment. Returns an error that explains a failure, or undefined on
 * success.
 */
export async function checkSandboxSupport(): Promise<FlatlineError | undefined> {
  if (process.platform !== 'linux')
    return sandboxError('Linux namespaces are required', process.platform, OTHER_HOST_FIX);
  const programPaths = await Promise.all(
    Object.keys(PACKAGE_BY_PROGRAM).map(async (name) => [name, await which(name)] as const),
  );
  const missing = programPaths.filter(([, path]) => path === undefined).map(([name]) => name);
  if (missing.length > 0) {
    if (isInFlatlineImage()) return sandboxError(IMAGE_REASON, 'this container', IMAGE_FIX);
    const packages = [...new Set(missing.map((name) => PACKAGE_BY_PROGRAM[name]!))];
    const verb = missing.length > 1 ? 'are' : 'is';
    return sandboxError(
      `${missing.join(' and ')} ${verb} missing`,
      'PATH',
      `sudo apt-get install ${packages.join(' ')}`,
    );
  }
  // Test a nested user namespace too, because every node runs in its own.
  const command = ['unshare', '--user', '--map-user=1000', '--map-group=1000', 'true'];
  const [program, ...args] = buildSandboxCommand(command);
  const { exitCode, stderr, shortMessage } = await execa(program, args, {
    reject: false,
    stdin: 'ignore',
    env: { LC_ALL: 'C' },
  });
  return exitCode === 0 ? undefined : diagnoseSandboxFailure(stderr || shortMessage || '', thisMachine);
}

export async function requireSandboxSupport(stop: AbortSignal): Promise<void> {
  const problem = await checkSandboxSupport();
  if (problem) throw (await waitForPossibleInterrupt(stop)) ? stop.reason : problem;
}

const thisMachine: HostRestrictions = {
  isRoot: process.getuid?.() === 0,
  inContainer: existsSync('/.dockerenv') || existsSync('/run/.containerenv'),
  setting(name) {
    try {
      return readFileSync(`/proc/sys/${name}`, 'utf8').trim();
    } catch {
      return undefined;
    }
  },
};

/**
 * Returns an error with the likely cause of a failure to create a sandbox, and a fix.
 * @param output The error output of the sandbox command.
 */
export function diagnoseSandboxFailure(
  output: string,
  { isRoot, inContainer, setting }: HostRestrictions,
): FlatlineError {
  const disabledKind = ['user', 'net', 'mnt', 'pid'].find(
    (kind) => setting(`user/max_${kind}_namespaces`) === '0',
  );
  if (disabledKind !== undefined)
    return sysctlError('namespaces are disabled on this host', `user.max_${disabledKind}_namespaces`, 10_000);
  if (/unrecognized option|invalid option/.test(output))
    return sandboxError(
      'the util-linux tools are too old, or are the BusyBox versions',
      firstLine(output),
      'install a current util-linux (Alpine Linux: apk add util-linux util-linux-misc)',
    );
  if (inContainer) return sandboxError(CONTAINER_REASON, firstLine(output), PRIVILEGED_FIX);
  if (!isRoot && setting('kernel/apparmor_restrict_unprivileged_userns') === '1')
    return sysctlError(
      'AppArmor blocks unprivileged user namespaces',
      'kernel.apparmor_restrict_unprivileged_userns',
      0,
    );
  if (!isRoot && setting('kernel/unprivileged_userns_clone') === '0')
    return sysctlError(
      'unprivileged user namespaces are disabled on this host',
      'kernel.unprivileged_userns_clone',
      1,
    );
  // A denied mount indicates a container that lacks the usual marker files.
  if (/^mount: .*(denied|not permitted)/im.test(output))
    return sandboxError(CONTAINER_REASON, firstLine(output), PRIVILEGED_FIX);
  return sandboxError('this host does not allow namespaces', firstLine(output), OTHER_HOST_FIX);
}

/** Creates the error for a sysctl that forbids sandboxes, with the command that changes it. */
function sysctlError(reason: string, sysctl: string, value: number): FlatlineError {
  return sandboxError(reason, sysctl, `sudo sysctl -w ${sysctl}=${value}`);
}

function sandboxError(reason: string, where: string, fix: string): FlatlineError {
  return new FlatlineError(
    'sandbox-unavailable',
    `cannot create a sandbox for real systems or the kernel network: ${reason}`,
    {
      where,
      fix,
    },
  );
}

function firstLine(text: string): string {
  return text.trim().split('\n', 1)[0]!;
}

/** Why a machine cannot make a sandbox, and what to do about it. */
import { existsSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { FlatlineError } from '../../../base/util/errors.ts';
import { which } from '../programs.ts';
import { sandboxCommand } from './sandbox.ts';

/** What a sandbox needs, and the packages of Debian that have it. */
const PROGRAMS: Readonly<Record<string, string>> = {
  ip: 'iproute2',
  mount: 'mount',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  unshare: 'util-linux',
};

const CONTAINER = 'this container does not allow namespaces';
const PRIVILEGED = 'start the container with `docker run --privileged`';
const ELSEWHERE = 'use a Linux host that you control, a virtual machine, or `docker run --privileged`';

/** What may forbid a sandbox. */
export interface Restrictions {
  readonly isRoot: boolean;
  readonly inContainer: boolean;
  /** A setting of the kernel, such as `user/max_user_namespaces`; undefined if this kernel does not have it. */
  setting(name: string): string | undefined;
}

/** Tries whether this machine can make a sandbox, which takes a moment. Undefined if it can. */
export async function sandboxProblem(): Promise<FlatlineError | undefined> {
  if (process.platform !== 'linux')
    return problem('Linux namespaces are required', process.platform, ELSEWHERE);
  const found = await Promise.all(
    Object.keys(PROGRAMS).map(async (name) => [name, await which(name)] as const),
  );
  const missing = found.filter(([, path]) => path === undefined).map(([name]) => name);
  if (missing.length > 0) {
    const packages = [...new Set(missing.map((name) => PROGRAMS[name]!))];
    const verb = missing.length > 1 ? 'are' : 'is';
    return problem(
      `${missing.join(' and ')} ${verb} missing`,
      'PATH',
      `sudo apt-get install ${packages.join(' ')}`,
    );
  }
  // as members start
  const command = ['unshare', '--user', '--map-user=1000', '--map-group=1000', 'true'];
  const [program, ...args] = sandboxCommand(command);
  const { exitCode, stderr, shortMessage } = await execa(program, args, {
    reject: false,
    stdin: 'ignore',
    env: { LC_ALL: 'C' },
  });
  return exitCode === 0 ? undefined : explain(stderr || shortMessage || '', thisMachine);
}

const thisMachine: Restrictions = {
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

/** @param output what the programs that make a sandbox said */
export function explain(output: string, { isRoot, inContainer, setting }: Restrictions): FlatlineError {
  const full = ['user', 'net', 'mnt', 'pid'].find((kind) => setting(`user/max_${kind}_namespaces`) === '0');
  if (full !== undefined)
    return forbidding('namespaces are disabled on this host', `user.max_${full}_namespaces`, 10_000);
  if (/unrecognized option|invalid option/.test(output))
    return problem(
      'the util-linux tools are too old, or are the BusyBox versions',
      firstLine(output),
      'install a current util-linux (Alpine Linux: apk add util-linux util-linux-misc)',
    );
  if (inContainer) return problem(CONTAINER, firstLine(output), PRIVILEGED);
  if (!isRoot && setting('kernel/apparmor_restrict_unprivileged_userns') === '1')
    return forbidding(
      'AppArmor blocks unprivileged user namespaces',
      'kernel.apparmor_restrict_unprivileged_userns',
      0,
    );
  if (!isRoot && setting('kernel/unprivileged_userns_clone') === '0')
    return forbidding(
      'unprivileged user namespaces are disabled on this host',
      'kernel.unprivileged_userns_clone',
      1,
    );
  // a container without the usual signs of one
  if (/^mount: .*(denied|not permitted)/im.test(output))
    return problem(CONTAINER, firstLine(output), PRIVILEGED);
  return problem('this host does not allow namespaces', firstLine(output), ELSEWHERE);
}

/** A setting of the kernel is the reason. */
function forbidding(why: string, setting: string, value: number): FlatlineError {
  return problem(why, setting, `sudo sysctl -w ${setting}=${value}`);
}

function problem(why: string, where: string, fix: string): FlatlineError {
  return new FlatlineError('sandbox-unavailable', `cannot create a sandbox for real systems: ${why}`, {
    where,
    fix,
  });
}

function firstLine(text: string): string {
  return text.trim().split('\n', 1)[0]!;
}

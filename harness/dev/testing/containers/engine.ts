/**
 * Runs a disposable Docker engine in its own namespaces. They have no route out, so nothing can pull an image,
 * and the kernel ends all their processes with the engine.
 */
import { existsSync, globSync, mkdtempSync, readFileSync, rmdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { packageRoot } from '../../../base/util/host.ts';
import { which } from '../../../run/cluster/executables.ts';
import { writeTestFiles } from '../projects.ts';

const NAMESPACE_FLAGS = ['--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
/** The mounts hide the sockets of the host's engine, and keep containerd from writing to /opt. */
const NAMESPACE_SETUP = 'ip link set lo up; mount -t tmpfs none /run; mount -t tmpfs none /opt';
const MAX_WAIT_MS = 120_000;
const POLL_INTERVAL_MS = 200;

export interface CommandResult {
  readonly exitCode: number | undefined;
  readonly output: string;
}

export interface DockerEngine {
  /** A directory that is removed with the engine. */
  readonly folder: string;
  /** Runs a program in the engine's network, from the root of this repository. It ends with the engine. */
  run(command: readonly string[], env?: Readonly<Record<string, string>>): Promise<CommandResult>;
  stop(): Promise<void>;
}

/**
 * Returns why this machine cannot run an engine, if it cannot.
 * @param clients the programs that the test needs besides Docker
 */
export async function findEngineProblem(clients: readonly string[]): Promise<string | undefined> {
  if (process.platform !== 'linux' || process.getuid!() !== 0) return 'an engine needs root on Linux';
  for (const program of ['dockerd', 'docker', 'unshare', 'nsenter', 'ip', 'dpkg', ...clients])
    if (!(await which(program))) return `${program} is not on the PATH`;
  const { failed, stderr } = await execa('unshare', [...NAMESPACE_FLAGS, 'sh', '-ec', NAMESPACE_SETUP], {
    reject: false,
  });
  return failed ? `namespaces are unavailable: ${stderr}` : undefined;
}

export async function startDockerEngine(): Promise<DockerEngine> {
  const folder = mkdtempSync(join(tmpdir(), 'flatline-engine-'));
  const socket = join(folder, 'docker.sock');
  writeTestFiles(folder, { 'daemon.json': await buildDaemonConfig(folder, socket) });
  const stopping = new AbortController();
  // A clean environment keeps the user's variables and files from selecting another engine. BuildKit is off,
  // because it would ask a registry about base images.
  const env = {
    PATH: process.env['PATH']!,
    HOME: folder,
    DOCKER_HOST: `unix://${socket}`,
    DOCKER_BUILDKIT: '0',
  };
  const start = execa({
    env,
    extendEnv: false,
    reject: false,
    all: true,
    stdin: 'ignore',
    killSignal: 'SIGKILL',
    cancelSignal: stopping.signal,
  });
  // The shell stays as process 1, which must collect the orphans of containerd.
  const script = `${NAMESPACE_SETUP}; dockerd --config-file daemon.json & wait $!`;
  const daemon = start('unshare', [...NAMESPACE_FLAGS, 'sh', '-ec', script], { cwd: folder });
  const engine: DockerEngine = {
    folder,
    async run(command, variables = {}) {
      const options = { cwd: packageRoot(), env: { ...env, ...variables } };
      const { exitCode, all } = await start(
        'nsenter',
        ['--net', `--target=${daemon.pid}`, ...command],
        options,
      );
      return { exitCode, output: all };
    },
    async stop() {
      stopping.abort();
      await daemon;
      await removeControlGroups(basename(folder));
      await rm(folder, { recursive: true, force: true });
    },
  };
  const timeout = AbortSignal.timeout(MAX_WAIT_MS);
  while (!existsSync(socket) || (await engine.run(['docker', 'version'])).exitCode !== 0) {
    const ended = await Promise.race([daemon, sleep(POLL_INTERVAL_MS)]);
    if (!ended && !timeout.aborted) continue;
    await engine.stop();
    throw new Error(`dockerd did not start:\n${(await daemon).all}`);
  }
  return engine;
}

export function requireSuccess({ exitCode, output }: CommandResult): string {
  if (exitCode !== 0) throw new Error(`exit code ${exitCode}:\n${output}`);
  return output;
}

async function buildDaemonConfig(folder: string, socket: string): Promise<object> {
  const { stdout: version } = await execa('dockerd', ['--version']);
  return {
    hosts: [`unix://${socket}`],
    'data-root': join(folder, 'data'),
    // A relative parent keeps containers within the limits of this process.
    'cgroup-parent': basename(folder),
    'exec-opts': ['native.cgroupdriver=cgroupfs'],
    iptables: false,
    dns: ['127.0.0.1'],
    // Docker 20 would write this file to /etc/docker.
    ...(version.includes('version 20.') && { 'deprecated-key-path': join(folder, 'key.json') }),
  };
}

/** Removes the groups below `parent` from the inside out, each once the kernel has ended its processes. */
async function removeControlGroups(parent: string): Promise<void> {
  const signal = AbortSignal.timeout(MAX_WAIT_MS);
  const lists = globSync(`/sys/fs/cgroup/**/${parent}/**/cgroup.procs`);
  for (const list of lists.sort((a, b) => b.length - a.length)) {
    // Controllers that are mounted together appear under several names.
    if (!existsSync(list)) continue;
    while (readFileSync(list, 'utf8') !== '') await sleep(POLL_INTERVAL_MS, undefined, { signal });
    rmdirSync(join(list, '..'));
  }
}

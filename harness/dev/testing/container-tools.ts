/** Builds and runs flatline's image with Docker or Buildah. Neither pulls an image. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa, type Result } from 'execa';
import { packageRoot } from '../../base/util/host.ts';

export const BASE_IMAGE = 'docker.io/library/node:24-bookworm-slim';

const IMAGE = `localhost/flatline-test:${process.pid}`;
const BUILD_FLAGS = ['--file', 'docker/Dockerfile', '--tag', IMAGE, '.'];

type CommandResult = Pick<Result<{ all: true }>, 'exitCode' | 'all'>;

export interface ContainerTool {
  hasBaseImage(): Promise<boolean>;
  buildImage(): Promise<CommandResult>;
  /** @param flags The flags of the container, such as `--user` and `--volume`. */
  runFlatline(flags: readonly string[], args: readonly string[]): Promise<CommandResult>;
  removeImage(): Promise<CommandResult>;
}

const call = execa({ cwd: packageRoot(), reject: false, all: true, stdin: 'ignore' });

const docker: ContainerTool = {
  // The command also fails if no engine is running.
  hasBaseImage: async () => !(await call('docker', ['image', 'inspect', BASE_IMAGE])).failed,
  buildImage: () => call('docker', ['build', ...BUILD_FLAGS]),
  runFlatline: (flags, args) => call('docker', ['run', '--rm', ...flags, IMAGE, ...args]),
  removeImage: () => call('docker', ['rmi', IMAGE]),
};

/**
 * Copies npm's cache, so that a build works offline. An overlay would not do: the Dockerfile empties the
 * cache, which fails if another test adds a package to it meanwhile.
 */
async function copyNpmCache(destination: string): Promise<void> {
  const { stdout: source } = await call('npm', ['config', 'get', 'cache']);
  // The index comes first, so that each of its entries has its content.
  for (const part of ['_cacache/index-v5', '_cacache/content-v2'])
    await cp(join(source, part), join(destination, part), { recursive: true });
}

const buildah: ContainerTool = {
  hasBaseImage: async () => !(await call('buildah', ['inspect', '--type', 'image', BASE_IMAGE])).failed,
  async buildImage() {
    const cache = await mkdtemp(join(tmpdir(), 'flatline-npm-cache-'));
    try {
      await copyNpmCache(cache);
      const flags = ['--layers', '--pull-never', '--isolation', 'chroot', '--volume', `${cache}:/root/.npm`];
      return await call('buildah', ['build', ...flags, ...BUILD_FLAGS]);
    } finally {
      await rm(cache, { recursive: true, force: true });
    }
  },
  async runFlatline(flags, args) {
    const { stdout: container } = await call('buildah', ['from', '--pull-never', IMAGE]);
    try {
      const command = ['flatline', ...args];
      return await call('buildah', ['run', '--isolation', 'chroot', ...flags, container, '--', ...command]);
    } finally {
      await call('buildah', ['rm', container]);
    }
  },
  removeImage: () => call('buildah', ['rmi', IMAGE]),
};

/** Returns the first tool that works on this machine and has the base image. */
export async function findContainerTool(): Promise<ContainerTool | undefined> {
  if (process.platform !== 'linux') return undefined;
  for (const tool of [docker, buildah]) if (await tool.hasBaseImage()) return tool;
  return undefined;
}

/** Installs programs without root, from conda-forge, Go modules, PyPI or Maven. */
import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ProgramInstallSource } from '../../../catalogue/systems/run/shared/define.ts';
import { which } from '../../cluster/executables.ts';
import { runGoInstall, runInstaller } from '../../cluster/installing.ts';

/** A way to install one program. */
export interface ProgramInstaller {
  /** The command to show the user, as in `micromamba create …`. */
  readonly how: string;
  /** The download size or build time to show the user, as in "12 MB". */
  readonly effort: string;
  /** Installs the program into `folder`, and resolves with the subdirectory that contains the executables. */
  make(folder: string, stop?: AbortSignal): Promise<string>;
}

/** Names the package manager that is needed but not installed, such as "Maven". */
interface MissingInstaller {
  readonly missing: string;
}

export async function selectInstaller(
  source: ProgramInstallSource,
): Promise<ProgramInstaller | MissingInstaller> {
  if (source.conda !== undefined) return fromConda(source, source.conda);
  if (source.go !== undefined) return fromGo(source, source.go);
  if (source.pypi !== undefined) return fromPypi(source, source.pypi);
  return fromMaven(source, source.maven ?? []);
}

async function fromPypi(
  { megabytes }: ProgramInstallSource,
  names: readonly string[],
): Promise<ProgramInstaller | MissingInstaller> {
  const python = await which('python3');
  if (python === undefined) return { missing: 'Python' };
  return {
    how: `${python} -m venv, and pip install ${names.join(' ')}`,
    effort: `${megabytes} MB`,
    async make(folder, stop) {
      const venv = join(folder, 'python');
      await runInstaller([python, '-m', 'venv', venv], { folder, stop });
      const options = ['--disable-pip-version-check', '--no-cache-dir', '--quiet'];
      await runInstaller([join(venv, 'bin', 'pip'), 'install', ...options, ...names], { folder, stop });
      return join('python', 'bin');
    },
  };
}

async function fromConda(
  { version, megabytes }: ProgramInstallSource,
  name: string,
): Promise<ProgramInstaller | MissingInstaller> {
  const tool = (await which('micromamba')) ?? (await which('mamba')) ?? (await which('conda'));
  if (tool === undefined) return { missing: 'micromamba' };
  const packageArgs = ['--override-channels', '-c', 'conda-forge', `${name}=${version}`];
  return {
    how: `${tool} create ${packageArgs.join(' ')}`,
    effort: `${megabytes} MB`,
    async make(folder, stop) {
      // The package cache is removed afterwards, because only other environments could use it.
      const packages = join(folder, 'packages');
      const command = [tool, 'create', '--yes', '-p', join(folder, 'conda'), ...packageArgs] as const;
      await runInstaller(command, { folder, env: { CONDA_PKGS_DIRS: packages }, stop });
      await rm(packages, { recursive: true, force: true });
      return join('conda', 'bin');
    },
  };
}

async function fromGo(
  { version, megabytes }: ProgramInstallSource,
  name: string,
): Promise<ProgramInstaller | MissingInstaller> {
  const go = await which('go');
  if (go === undefined) return { missing: 'Go' };
  const target = `${name}@v${version}`;
  return {
    how: `${go} install ${target}`,
    effort: `${megabytes} MB, one to four minutes`,
    async make(folder, stop) {
      await runGoInstall(go, target, { folder: join(folder, 'bin'), stop });
      return 'bin';
    },
  };
}

/**
 * Creates an installer that downloads the Maven packages and writes a script that runs `java` with them on
 * the class path.
 */
async function fromMaven(
  { program, megabytes }: ProgramInstallSource,
  names: readonly string[],
): Promise<ProgramInstaller | MissingInstaller> {
  const maven = await which('mvn');
  if (maven === undefined) return { missing: 'Maven' };
  return {
    how: `${maven} dependency:copy-dependencies (${names.join(', ')})`,
    effort: `${megabytes} MB`,
    async make(folder, stop) {
      await writeFile(join(folder, 'pom.xml'), renderPom(names));
      const options = ['--batch-mode', '--quiet', '-Dstyle.color=never', `-DoutputDirectory=lib`];
      await runInstaller([maven, 'dependency:copy-dependencies', ...options], { folder, stop });
      await mkdir(join(folder, 'bin'));
      const path = join(folder, 'bin', program);
      await writeFile(path, '#!/bin/sh\nexec java -cp "$(dirname "$0")/../lib/*" "$@"\n');
      await chmod(path, 0o755);
      return 'bin';
    },
  };
}

function renderPom(names: readonly string[]): string {
  const packages = names.map((name) => {
    const [group, artifact, version] = name.split(':');
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>`;
  });
  return `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>flatline</groupId><artifactId>system</artifactId><version>1</version>
  <dependencies>${packages.join('')}</dependencies>
</project>
`;
}

/**
 * Adds flatline to a project's dependencies, for `flatline init`. The dependency must be installable from the
 * repository alone, because `npm ci` in CI cannot reach a copy elsewhere on the user's machine.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { execa } from 'execa';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { copyFile, createNewFiles, ensureFolder, writeFilesAtomically } from '../../base/util/files.ts';
import { flatlineVersion, packageRoot } from '../../base/util/host.ts';
import { findPackageManager } from '../../base/util/package-manager.ts';
import { appendLineToFile } from '../../base/util/text-files.ts';
import { getManagerCommands, type ManagerCommands } from './manager-commands.ts';

type Manifest = Partial<Record<'dependencies' | 'devDependencies', Record<string, string>>>;

/** Installs flatline as a dev dependency of a project, with the project's package manager. */
export class ProjectInstaller {
  /** The directory of the nearest package.json, or the project directory if there is no package.json yet. */
  readonly #folder: string;
  readonly #isNpm: boolean;
  readonly commands: ManagerCommands;

  constructor(project: string, repository: string) {
    this.#folder = findUpward(project, repository, 'package.json') ?? project;
    const manager = findPackageManager(this.#folder, repository);
    this.#isNpm = manager.kind === 'npm';
    this.commands = getManagerCommands(manager);
  }

  /**
   * Makes flatline installable from the repository alone. If the project does not depend on flatline, or gets
   * it from a path that exists only on this machine, copies the package into the repository and installs that
   * copy.
   * @returns The paths of the files written.
   */
  async install(stop: AbortSignal): Promise<string[]> {
    const writtenPaths: string[] = [];
    const manifest = join(this.#folder, 'package.json');
    if (!existsSync(manifest)) {
      const name = basename(this.#folder)
        .toLowerCase()
        .replaceAll(/[^a-z0-9-]+/g, '-')
        .replaceAll(/^-+|-+$/g, '');
      // The Docker image mounts every project at /flatline, and a package cannot have the name of its
      // dependency.
      const isUsable = name !== '' && name !== 'flatline';
      const text = { ...(isUsable && { name }), private: true, type: 'module' };
      createNewFiles(this.#folder, { 'package.json': `${JSON.stringify(text, null, 2)}\n` });
      writtenPaths.push(manifest);
    }
    const source = this.#readSpecifier();
    const hasLockFile = existsSync(join(this.#folder, this.commands.lock));
    if (source !== undefined && !this.#isMachineLocal(source)) {
      if (this.#isNpm && !hasLockFile) await this.#run(['npm', 'install', '--package-lock-only'], stop);
      return writtenPaths;
    }
    const archive = await this.#vendorTarball(source, stop);
    writtenPaths.push(archive);
    await this.#run(this.commands.add(`./${relative(this.#folder, archive).replaceAll('\\', '/')}`), stop);
    if (!hasLockFile) writtenPaths.push(join(this.#folder, this.commands.lock));
    return writtenPaths;
  }

  /** Returns the version range or path that package.json gives for flatline, if any. */
  #readSpecifier(): string | undefined {
    const path = join(this.#folder, 'package.json');
    try {
      const { dependencies, devDependencies } = JSON.parse(readFileSync(path, 'utf8')) as Manifest;
      return { ...devDependencies, ...dependencies }['flatline'];
    } catch (error) {
      throw new FlatlineError('invalid-file', `cannot read package.json: ${getErrorMessage(error)}`, {
        where: path,
      });
    }
  }

  /**
   * Returns whether the dependency specifier `source` works only on this machine, or not at all: a local Git
   * repository, a path outside the project, or a missing path.
   */
  #isMachineLocal(source: string): boolean {
    if (/^git\+file:/.test(source)) return true;
    const path =
      /^(?:file:|link:|portal:)(.*)$/.exec(source)?.[1] ?? (/^[./~]/.test(source) ? source : undefined);
    if (path === undefined) return false;
    const target = resolve(this.#folder, path);
    return !existsSync(target) || relative(realpathSync(this.#folder), realpathSync(target)).startsWith('..');
  }

  /** Puts a tarball of flatline into the repository, and returns its path. */
  async #vendorTarball(source: string | undefined, stop: AbortSignal): Promise<string> {
    const folder = join(this.#folder, (await this.#isGitIgnored('vendor/')) ? 'third-party' : 'vendor');
    const localTarball = source?.endsWith('.tgz')
      ? resolve(this.#folder, source.replace(/^file:/, ''))
      : undefined;
    const archive = join(folder, localTarball ? basename(localTarball) : `flatline-${flatlineVersion()}.tgz`);
    if (localTarball && existsSync(localTarball)) copyFile(localTarball, archive);
    else {
      ensureFolder(folder);
      const root = packageRoot();
      // An installed package is already built. In a clone of flatline's repository, `npm pack` must run the
      // build scripts.
      const skipBuildFlags = root.split(sep).includes('node_modules') ? ['--ignore-scripts'] : [];
      await this.#run(['npm', 'pack', root, '--pack-destination', folder, ...skipBuildFlags], stop);
    }
    if (await this.#isGitIgnored(archive)) this.#unignore(archive);
    return archive;
  }

  /** Adds an exception for the tarball to .gitignore, because many projects ignore all archives. */
  #unignore(archive: string): void {
    const path = join(this.#folder, '.gitignore');
    const line = `!/${relative(this.#folder, archive).replaceAll('\\', '/')}\n`;
    if (!existsSync(path)) writeFilesAtomically(this.#folder, { '.gitignore': line });
    else appendLineToFile(path, line);
  }

  async #isGitIgnored(path: string): Promise<boolean> {
    const { exitCode } = await execa('git', ['check-ignore', '-q', path], {
      cwd: this.#folder,
      reject: false,
    });
    return exitCode === 0;
  }

  async #run([program, ...args]: readonly string[], stop: AbortSignal): Promise<void> {
    const result = await execa(program!, args, {
      cwd: this.#folder,
      reject: false,
      cancelSignal: stop,
      stdin: 'ignore',
    });
    if (stop.aborted)
      throw new FlatlineError('interrupted', 'interrupted while flatline was being installed');
    if (!result.failed) return;
    const reason = result.stderr.trim().split('\n').slice(0, 5).join('\n') || result.shortMessage;
    throw new FlatlineError(
      'command-failed',
      `the project files were created, but installing flatline failed:\n${reason}`,
      {
        where: this.#folder,
        fix: `CI needs flatline as a dependency, so install it yourself: ${[program, ...args].join(' ')}`,
      },
    );
  }
}

/** Returns the nearest directory, from `folder` up to `top`, that contains a file called `name`. */
function findUpward(folder: string, top: string, name: string): string | undefined {
  if (existsSync(folder) && readdirSync(folder).includes(name)) return folder;
  const parent = dirname(folder);
  return folder === top || parent === folder ? undefined : findUpward(parent, top, name);
}

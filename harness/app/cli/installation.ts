/** Lets another machine install flatline with a project: `npm ci` in CI knows only what is in the repository. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { execa } from 'execa';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import {
  copyFile,
  createFiles,
  makeFolder,
  readText,
  replaceText,
  writeFiles,
} from '../../base/util/files.ts';
import { packageRoot, version } from '../../base/util/host.ts';

interface Manager {
  readonly lock: string;
  /** Installs exactly what the lock file says. */
  readonly ci: string;
  readonly add: readonly string[];
}

const npm: Manager = { lock: 'package-lock.json', ci: 'npm ci', add: ['npm', 'install', '--save-dev'] };

/** The first one whose lock file is there installs the project. */
const MANAGERS: readonly Manager[] = [
  npm,
  {
    lock: 'pnpm-lock.yaml',
    ci: 'npx --yes pnpm@10 install --frozen-lockfile',
    add: ['npx', '--yes', 'pnpm@10', 'add', '--save-dev'],
  },
  {
    lock: 'yarn.lock',
    ci: 'npx --yes yarn@1 install --frozen-lockfile',
    add: ['npx', '--yes', 'yarn@1', 'add', '--dev'],
  },
];

type Manifest = Partial<Record<'dependencies' | 'devDependencies', Record<string, string>>>;

export class Installation {
  /** The folder of the package.json that counts here. */
  readonly #folder: string;
  readonly #manager: Manager;

  constructor(project: string, repository: string) {
    this.#folder = nearest(project, repository, 'package.json') ?? project;
    const locked = MANAGERS.find(({ lock }) => nearest(this.#folder, repository, lock) !== undefined);
    this.#manager = locked ?? npm;
  }

  /** What a machine types that has only the repository. */
  get command(): string {
    return this.#manager.ci;
  }

  /**
   * Puts flatline into the repository if the project has it from a place that only this machine knows, or not at all, and installs it from there.
   * @returns the paths of the files that it wrote
   */
  async complete(stop: AbortSignal): Promise<string[]> {
    const written: string[] = [];
    const manifest = join(this.#folder, 'package.json');
    if (!existsSync(manifest)) {
      const name = basename(this.#folder)
        .toLowerCase()
        .replaceAll(/[^a-z0-9-]+/g, '-')
        .replaceAll(/^-+|-+$/g, '');
      const text = { ...(name && { name }), private: true, type: 'module' };
      createFiles(this.#folder, { 'package.json': `${JSON.stringify(text, null, 2)}\n` });
      written.push(manifest);
    }
    const source = this.#source();
    const locked = existsSync(join(this.#folder, this.#manager.lock));
    if (source !== undefined && !this.#onlyHere(source)) {
      if (this.#manager === npm && !locked) await this.#run(['npm', 'install', '--package-lock-only'], stop);
      return written;
    }
    const archive = await this.#archive(source, stop);
    written.push(archive);
    await this.#run(
      [...this.#manager.add, `./${relative(this.#folder, archive).replaceAll('\\', '/')}`],
      stop,
    );
    if (!locked) written.push(join(this.#folder, this.#manager.lock));
    return written;
  }

  #source(): string | undefined {
    const path = join(this.#folder, 'package.json');
    try {
      const { dependencies, devDependencies } = JSON.parse(readFileSync(path, 'utf8')) as Manifest;
      return { ...devDependencies, ...dependencies }['flatline'];
    } catch (error) {
      throw new FlatlineError('invalid-file', `cannot read package.json: ${messageOf(error)}`, {
        where: path,
      });
    }
  }

  /** Whether `source` means a file, a folder or a repository of this machine, outside of the project. */
  #onlyHere(source: string): boolean {
    if (/^git\+file:/.test(source)) return true;
    const path =
      /^(?:file:|link:|portal:)(.*)$/.exec(source)?.[1] ?? (/^[./~]/.test(source) ? source : undefined);
    if (path === undefined) return false;
    const target = resolve(this.#folder, path);
    return !existsSync(target) || relative(realpathSync(this.#folder), realpathSync(target)).startsWith('..');
  }

  /** A copy of the package in the repository. */
  async #archive(source: string | undefined, stop: AbortSignal): Promise<string> {
    const folder = join(this.#folder, (await this.#ignores('vendor/')) ? 'third-party' : 'vendor');
    const given = source?.endsWith('.tgz') ? resolve(this.#folder, source.replace(/^file:/, '')) : undefined;
    const archive = join(folder, given ? basename(given) : `flatline-${version()}.tgz`);
    if (given && existsSync(given)) copyFile(given, archive);
    else {
      makeFolder(folder);
      const root = packageRoot();
      // an installed package is complete; a clone is built first
      const built = root.split(sep).includes('node_modules') ? ['--ignore-scripts'] : [];
      await this.#run(['npm', 'pack', root, '--pack-destination', folder, ...built], stop);
    }
    if (await this.#ignores(archive)) this.#keep(archive);
    return archive;
  }

  /** Many projects ignore all archives. */
  #keep(archive: string): void {
    const path = join(this.#folder, '.gitignore');
    const line = `!/${relative(this.#folder, archive).replaceAll('\\', '/')}\n`;
    if (!existsSync(path)) writeFiles(this.#folder, { '.gitignore': line });
    else addLine(path, line);
  }

  async #ignores(path: string): Promise<boolean> {
    const { exitCode } = await execa('git', ['check-ignore', '-q', path], {
      cwd: this.#folder,
      reject: false,
    });
    return exitCode === 0;
  }

  async #run([program, ...args]: readonly string[], stop: AbortSignal): Promise<void> {
    const done = await execa(program!, args, {
      cwd: this.#folder,
      reject: false,
      cancelSignal: stop,
      stdin: 'ignore',
    });
    if (stop.aborted)
      throw new FlatlineError('interrupted', 'interrupted while flatline was being installed');
    if (!done.failed) return;
    const said = done.stderr.trim().split('\n').slice(0, 5).join('\n') || done.shortMessage;
    throw new FlatlineError(
      'command-failed',
      `the project files were created, but installing flatline failed:\n${said}`,
      {
        where: this.#folder,
        fix: `CI needs flatline as a dependency, so install it yourself: ${[program, ...args].join(' ')}`,
      },
    );
  }
}

/** Appends a line to a text of the user, which may lack its last line end. */
export function addLine(path: string, line: string): void {
  const file = readText(path, 'file');
  const end = file.text === '' || file.text.endsWith('\n') ? '' : '\n';
  replaceText(path, { ...file, text: `${file.text}${end}${line}` });
}

/** The folder from `folder` up to `top` that has a file of this name. */
function nearest(folder: string, top: string, name: string): string | undefined {
  if (existsSync(folder) && readdirSync(folder).includes(name)) return folder;
  const parent = dirname(folder);
  return folder === top || parent === folder ? undefined : nearest(parent, top, name);
}

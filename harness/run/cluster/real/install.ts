/** Finds or installs the programs of a real system. This comes before the sandbox, which has no way out. */
import { access, constants, readdir, readFile, realpath, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { execa } from 'execa';
import { FlatlineError, messageOf } from '../../../base/util/errors.ts';
import { cacheFolder } from '../../../base/util/host.ts';
import { inNewFolder, isComplete, STAMP } from '../../../base/util/install-folder.ts';
import type { System } from '../../../catalogue/systems/model/define.ts';
import type { ProgramSource } from '../../../catalogue/systems/run/shared/define.ts';
import { type NeededProgram, programsOf } from '../../../catalogue/systems/run/shared/processes.ts';
import type { InstallLog } from '../installing.ts';
import { which } from '../programs.ts';
import { type Installer, installerOf } from './installers.ts';
import { isBefore, isVersion } from './versions.ts';

export interface FoundProgram {
  readonly program: string;
  /** As it says itself; undefined if it does not. */
  readonly version: string | undefined;
  /** Where it was found. */
  readonly origin: string;
  /** Where members find it. */
  readonly folder: string;
  /** Where other programs of the same package are, if that is another folder. */
  readonly others?: string;
}

/** What an installation leaves in its folder. */
interface Stamp {
  readonly version: string;
  readonly how: string;
  /** The part of the folder that has the program. */
  readonly programs: string;
}

/** What a system needs of this machine. */
export interface WantedProgram {
  readonly title: string;
  readonly needed: NeededProgram;
}

/** @param version of its main program, such as `7.2` (default: any that is there) */
export function wantedBy(system: System, version?: string): readonly WantedProgram[] {
  const { title } = system;
  return programsOf(system).map((needed, i) => {
    if (i > 0 || version === undefined) return { title, needed };
    const isPinned = needed.conda !== undefined || needed.go !== undefined;
    if (!isPinned)
      throw new FlatlineError('unsupported', `flatline cannot install a specific version of ${title}`, {
        where: `@${version}`,
        fix: `put that version on the PATH, and omit @${version}`,
      });
    rejectOlder(title, needed, version, `@${version}`);
    return { title, needed: { ...needed, version, isPinned: true } };
  });
}

/** Finds the programs of a system, or installs them. The main one comes first. */
export async function provisionPrograms(
  all: readonly WantedProgram[],
  log: InstallLog,
  stop?: AbortSignal,
): Promise<FoundProgram[]> {
  const found: FoundProgram[] = [];
  for (const one of all) {
    const known = await findProgram(one);
    if (!known) await install(one, await requireInstaller(one), log, stop);
    found.push(known ?? (await findProgram(one))!);
  }
  return found;
}

/** The user's own program comes first, unless somebody named another version. */
export async function findProgram({ title, needed }: WantedProgram): Promise<FoundProgram | undefined> {
  if (needed.maven) {
    await requireJava(title);
    return fromCache(needed);
  }
  const own = await fromPath(needed);
  if (own && needed.isPinned && !isVersion(own.version, needed.version!)) return fromCache(needed);
  if (own) rejectOlder(title, needed, own.version, own.origin);
  return own ?? fromCache(needed);
}

/** What `provisionPrograms` would do if it found nothing. Rejects if it could do nothing. */
export async function requireInstaller({ title, needed }: WantedProgram): Promise<Installer> {
  const { program, version, debian } = needed;
  if (!isSource(needed)) {
    const byHand = 'install the program, or give its absolute path in run.start()';
    throw missing(title, program, debian === undefined ? byHand : packageOf(debian));
  }
  const installer = await installerOf(needed);
  if ('make' in installer) return installer;
  const byFlatline = `install ${installer.missing}, which flatline then uses to install ${program} ${version}`;
  throw missing(title, program, debian === undefined ? byFlatline : `${packageOf(debian)}, or ${byFlatline}`);
}

function isSource(needed: NeededProgram): needed is ProgramSource {
  return [needed.conda, needed.go, needed.pypi, needed.maven].some((source) => source !== undefined);
}

async function install(
  { title, needed: { program, version } }: WantedProgram,
  { how, effort, make }: Installer,
  log: InstallLog,
  stop?: AbortSignal,
): Promise<void> {
  await inNewFolder(cacheFolder('programs'), `${program}-${version}`, async (folder) => {
    const making = make(folder, stop);
    log(`installing ${program} ${version} for ${title} (once, ${effort})\n  ${how}`, making);
    const programs = await making.catch((error: unknown) => {
      stop?.throwIfAborted();
      throw new FlatlineError(
        'program-unavailable',
        `cannot install ${program} ${version}: ${messageOf(error)}`,
        {
          where: how,
          cause: error,
        },
      );
    });
    const stamp: Stamp = { version: version!, how, programs };
    await writeFile(join(folder, STAMP), JSON.stringify(stamp));
  });
}

async function fromPath(needed: NeededProgram): Promise<FoundProgram | undefined> {
  const { program } = needed;
  const path = isAbsolute(program) ? program : ((await which(program)) ?? (await fromOtherFolders(needed)));
  const runs =
    path !== undefined &&
    (await access(path, constants.X_OK).then(
      () => true,
      () => false,
    ));
  if (!runs) return undefined;
  const version = needed.version === undefined ? undefined : await versionOf(path, needed);
  const [folder, others] = [path, await realpath(path)].map((one) => dirname(one)) as [string, string];
  return { program, version, origin: path, folder, ...(others !== folder && { others }) };
}

/** Ordinary users of Debian have no `sbin` on their PATH, where it installs servers. */
const SERVERS = ['/usr/sbin', '/usr/local/sbin'];
const VERSION = '<version>';

async function fromOtherFolders({ program, beside = '' }: NeededProgram): Promise<string | undefined> {
  const [before = '', after = ''] = beside.split(VERSION);
  const versions = after === '' ? [] : await readdir(before).catch(() => []);
  const newestFirst = versions.toSorted((a, b) => (isBefore(a, b) ? 1 : -1));
  const folders = [...newestFirst.map((version) => join(before, version, after)), ...SERVERS];
  return which(program, folders);
}

async function versionOf(path: string, { program, asked }: NeededProgram): Promise<string | undefined> {
  const [name, ...args] = asked ?? [program, '--version'];
  const options = { timeout: 30_000, stdin: 'ignore', all: true, reject: false } as const;
  const { all } = await execa(join(dirname(path), name!), args, options);
  return /\d+(?:\.\d+)+/.exec(all)?.[0];
}

async function fromCache(needed: NeededProgram): Promise<FoundProgram | undefined> {
  const { program, version } = needed;
  const cache = cacheFolder('programs');
  const names = await readdir(cache).catch(() => []);
  const folder = names
    .filter((name) => name.startsWith(`${program}-${version}-`))
    .map((name) => join(cache, name))
    .find(isComplete);
  if (folder === undefined) return undefined;
  const { programs } = JSON.parse(await readFile(join(folder, STAMP), 'utf8')) as Stamp;
  const origin = join(folder, programs, program);
  // `7.2` is 7.2.11
  const exact = needed.isPinned ? await versionOf(origin, needed) : undefined;
  return { program, version: exact ?? version, origin, folder: join(folder, programs) };
}

/** Their logs would be misread, so results would be wrong. */
function rejectOlder(
  title: string,
  { program, oldest }: NeededProgram,
  version: string | undefined,
  where: string,
): void {
  if (oldest === undefined || version === undefined || !isBefore(version, oldest)) return;
  throw new FlatlineError(
    'unsupported',
    `flatline needs ${program} ${oldest} or later to run ${title}, but found ${version}`,
    {
      where,
      fix: `upgrade ${program}, or remove it from the PATH so that flatline installs a supported version`,
    },
  );
}

async function requireJava(title: string): Promise<void> {
  if (!(await which('java'))) throw missing(title, 'java', packageOf('default-jre-headless'));
}

function packageOf(debian: string): string {
  return `sudo apt-get install ${debian}`;
}

function missing(title: string, program: string, fix: string): FlatlineError {
  return new FlatlineError('program-unavailable', `cannot start ${title}: ${program} is missing`, {
    where: 'PATH',
    fix,
  });
}

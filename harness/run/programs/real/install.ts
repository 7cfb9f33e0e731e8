/**
 * Finds or installs the programs of a real system. This happens before the sandbox starts, because the
 * sandbox has no internet access.
 */
import { access, constants, readdir, readFile, realpath, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { execa } from 'execa';
import { userCacheFolder } from '../../../base/platform/user-folders.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import {
  INSTALL_MARKER_FILE,
  installInNewFolder,
  isInstallComplete,
} from '../../../base/util/install-folder.ts';
import type { SettingValues, System } from '../../../catalogue/systems/model/define.ts';
import type { ProgramInstallSource } from '../../../catalogue/systems/run/shared/define.ts';
import {
  listProgramDependencies,
  type ProgramDependency,
} from '../../../catalogue/systems/run/shared/processes.ts';
import { which } from '../../cluster/executables.ts';
import type { InstallLogger } from '../../cluster/installing.ts';
import { IMAGE_FIX, isInFlatlineImage } from './image.ts';
import { type ProgramInstaller, selectInstaller } from './installers.ts';
import { isOlderVersion, matchesVersionPrefix } from './versions.ts';

export interface InstalledProgram {
  readonly program: string;
  /** The program's version, or undefined if it is unknown. */
  readonly version: string | undefined;
  /** The path at which the program was found. */
  readonly origin: string;
  /** The directory to add to the nodes' PATH. */
  readonly folder: string;
  /**
   * The directory that holds the package's other programs. Present only if the program is a symlink into
   * another directory.
   */
  readonly others?: string;
  /** Set if flatline installed the program, or found it by `beside`. `folder` then precedes the user's PATH. */
  readonly isPreferred?: true;
}

/** The content of the marker file that shows that an installation is complete. */
interface InstallMarker {
  readonly version: string;
  readonly how: string;
  /** The subdirectory of the installation that contains the executables. */
  readonly programs: string;
}

/** A program that a system needs, together with the system's title for messages. */
export interface RequiredProgram {
  readonly title: string;
  readonly needed: ProgramDependency;
}

/**
 * Lists the programs that a system needs.
 * @param version The version of the main program, such as `7.2`. By default, any installed version is
 * accepted.
 */
export function listRequiredPrograms(
  system: System,
  version?: string,
  settings?: SettingValues,
): readonly RequiredProgram[] {
  const { title } = system;
  return listProgramDependencies(system, settings).map((needed, i) => {
    if (i > 0 || version === undefined) return { title, needed };
    const isPinned = needed.conda !== undefined || needed.go !== undefined;
    if (!isPinned)
      throw new FlatlineError('unsupported', `flatline cannot install a specific version of ${title}`, {
        where: `@${version}`,
        fix: `put that version on the PATH, and omit @${version}`,
      });
    rejectOutdatedVersion(title, needed, version, `@${version}`);
    return { title, needed: { ...needed, version, isPinned: true } };
  });
}

/** Finds or installs each program, and returns them in the given order, with the main program first. */
export async function findOrInstallPrograms(
  wantedPrograms: readonly RequiredProgram[],
  log: InstallLogger,
  stop?: AbortSignal,
): Promise<InstalledProgram[]> {
  const found: InstalledProgram[] = [];
  for (const wanted of wantedPrograms) {
    const existing = await findInstalledProgram(wanted);
    if (!existing) await install(wanted, await requireInstaller(wanted), log, stop);
    found.push(existing ?? (await findInstalledProgram(wanted))!);
  }
  return found;
}

/**
 * Looks for a program on this machine, then in flatline's cache. The user's own installation wins unless a
 * different version was requested.
 */
export async function findInstalledProgram({
  title,
  needed,
}: RequiredProgram): Promise<InstalledProgram | undefined> {
  if (needed.maven) {
    await requireJava(title);
    return fromCache(needed);
  }
  const installed = await fromPath(needed);
  if (installed && needed.isPinned && !matchesVersionPrefix(installed.version, needed.version!))
    return fromCache(needed);
  if (installed) rejectOutdatedVersion(title, needed, installed.version, installed.origin);
  return installed ?? fromCache(needed);
}

/**
 * Returns the installer for a missing program. Rejects with instructions for the user if flatline cannot
 * install the program.
 */
export async function requireInstaller({ title, needed }: RequiredProgram): Promise<ProgramInstaller> {
  const { program, version, debian } = needed;
  if (!isInstallable(needed)) {
    const manualFix = 'install the program, or give its absolute path in run.start()';
    throw missingProgramError(title, program, debian === undefined ? manualFix : formatAptCommand(debian));
  }
  const installer = await selectInstaller(needed);
  if ('make' in installer) return installer;
  const installerFix = `install ${installer.missing}, which flatline then uses to install ${program} ${version}`;
  throw missingProgramError(
    title,
    program,
    debian === undefined ? installerFix : `${formatAptCommand(debian)}, or ${installerFix}`,
  );
}

function isInstallable(needed: ProgramDependency): needed is ProgramInstallSource {
  return [needed.conda, needed.go, needed.pypi, needed.maven].some((source) => source !== undefined);
}

async function install(
  { title, needed: { program, version } }: RequiredProgram,
  { how, effort, make }: ProgramInstaller,
  log: InstallLogger,
  stop?: AbortSignal,
): Promise<void> {
  await installInNewFolder(userCacheFolder('programs'), `${program}-${version}`, async (folder) => {
    const making = make(folder, stop);
    log(`installing ${program} ${version} for ${title} (once, ${effort})\n  ${how}`, making);
    const programs = await making.catch((error: unknown) => {
      stop?.throwIfAborted();
      throw new FlatlineError(
        'program-unavailable',
        `cannot install ${program} ${version}: ${getErrorMessage(error)}`,
        {
          where: how,
          cause: error,
        },
      );
    });
    const marker: InstallMarker = { version: version!, how, programs };
    await writeFile(join(folder, INSTALL_MARKER_FILE), JSON.stringify(marker));
  });
}

async function fromPath(needed: ProgramDependency): Promise<InstalledProgram | undefined> {
  const { program } = needed;
  const given = isAbsolute(program) ? program : await which(program);
  const path = given ?? (await fromOtherFolders(needed));
  const isExecutable =
    path !== undefined &&
    (await access(path, constants.X_OK).then(
      () => true,
      () => false,
    ));
  if (!isExecutable) return undefined;
  const version = needed.version === undefined ? undefined : await readVersion(path, needed);
  const folder = dirname(path);
  const others = dirname(await realpath(path));
  const isPreferred = given === undefined && !SBIN_FOLDERS.includes(folder);
  return {
    program,
    version,
    origin: path,
    folder,
    ...(others !== folder && { others }),
    ...(isPreferred && { isPreferred }),
  };
}

/** Debian installs servers in `sbin` directories, which are not on the PATH of ordinary users. */
const SBIN_FOLDERS = ['/usr/sbin', '/usr/local/sbin'];
const VERSION_PLACEHOLDER = '<version>';

async function fromOtherFolders({ program, beside = '' }: ProgramDependency): Promise<string | undefined> {
  const [before = '', after = ''] = beside.split(VERSION_PLACEHOLDER);
  const versions = after === '' ? [] : await readdir(before).catch(() => []);
  const newestFirst = versions.toSorted((a, b) => (isOlderVersion(a, b) ? 1 : -1));
  const folders = [...newestFirst.map((version) => join(before, version, after)), ...SBIN_FOLDERS];
  return which(program, folders);
}

async function readVersion(path: string, { program, asked }: ProgramDependency): Promise<string | undefined> {
  const [name, ...args] = asked ?? [program, '--version'];
  const options = { timeout: 30_000, stdin: 'ignore', all: true, reject: false } as const;
  const { all: output } = await execa(join(dirname(path), name!), args, options);
  return /\d+(?:\.\d+)+/.exec(output)?.[0];
}

async function fromCache(needed: ProgramDependency): Promise<InstalledProgram | undefined> {
  const { program, version } = needed;
  const cache = userCacheFolder('programs');
  const names = await readdir(cache).catch(() => []);
  const folder = names
    .filter((name) => name.startsWith(`${program}-${version}-`))
    .map((name) => join(cache, name))
    .find(isInstallComplete);
  if (folder === undefined) return undefined;
  const { programs } = JSON.parse(await readFile(join(folder, INSTALL_MARKER_FILE), 'utf8')) as InstallMarker;
  const origin = join(folder, programs, program);
  // A requested version such as `7.2` may have installed 7.2.11, so ask the program for its exact version.
  const exact = needed.isPinned ? await readVersion(origin, needed) : undefined;
  return { program, version: exact ?? version, origin, folder: join(folder, programs), isPreferred: true };
}

/**
 * Throws if a version is older than the oldest supported version. flatline would misread its logs and report
 * wrong results.
 */
function rejectOutdatedVersion(
  title: string,
  { program, oldest }: ProgramDependency,
  version: string | undefined,
  where: string,
): void {
  if (oldest === undefined || version === undefined || !isOlderVersion(version, oldest)) return;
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
  if (!(await which('java')))
    throw missingProgramError(title, 'java', formatAptCommand('default-jre-headless'));
}

function formatAptCommand(debian: string): string {
  return `sudo apt-get install ${debian}`;
}

function missingProgramError(title: string, program: string, advice: string): FlatlineError {
  const fix = isInFlatlineImage() ? IMAGE_FIX : advice;
  return new FlatlineError('program-unavailable', `cannot start ${title}: ${program} is missing`, {
    where: 'PATH',
    fix,
  });
}

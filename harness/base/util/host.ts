/** This machine, and this installation of flatline. */
import { readFileSync } from 'node:fs';
import { cpus, devNull, homedir, totalmem } from 'node:os';
import { dirname, extname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Machine {
  readonly platform: string;
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGb: number;
  readonly node: string;
}

export function machine(): Machine {
  const processors = cpus();
  return {
    platform: `${process.platform} ${process.arch}`,
    cpu: processors[0]?.model.trim() ?? 'unknown CPU',
    cores: processors.length,
    memoryGb: Math.round(totalmem() / 2 ** 30),
    node: process.versions.node,
  };
}

/** The folder of flatline's own package.json: the repository, or the installed package. */
export function packageRoot(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  for (;;) {
    try {
      const { name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { name?: string };
      if (name === 'flatline') return folder;
    } catch {
      // continue in the parent folder
    }
    const parent = dirname(folder);
    if (parent === folder) throw new Error('cannot find the package.json of flatline');
    folder = parent;
  }
}

/** Where to open a page of docs/: in the repository, or in the installed package, which brings its own. */
export function guidePath(page: string): string {
  const path = join(packageRoot(), 'docs', page);
  const near = relative('.', path);
  return near.startsWith('..') ? path : near;
}

/** How to call `flatline` in a project, and in its own repository. */
export function commandLine(): string {
  return 'npx flatline';
}

export function version(): string {
  const text = readFileSync(join(packageRoot(), 'package.json'), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}

/** The folders of all code that can affect results, to know when cached ones are out of date. */
export function codeFolders(): string[] {
  const harness = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
  return [harness, join(harness, '..', 'detectors')];
}

/** A user that systemd or a container makes up has none. It gets one that cannot be written, not one that it shares with strangers. */
export function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return devNull;
  }
}

/** A folder of this user that lasts between runs. */
export function cacheFolder(name: string): string {
  const home = homeFolder();
  const base =
    // an empty variable counts as unset; it would mean the working directory
    process.env['XDG_CACHE_HOME'] ||
    {
      darwin: join(home, 'Library', 'Caches'),
      win32: process.env['LOCALAPPDATA'] || join(home, 'AppData', 'Local'),
    }[process.platform as string] ||
    join(home, '.cache');
  return join(base, 'flatline', name);
}

/** The path of a program for a child process, in the folder of the module `beside`: TypeScript in the repository, JavaScript in the package. */
export function entry(
  name: 'node' | 'burner' | 'reaper-process' | 'changes-process' | 'lab' | 'client' | 'reader',
  beside: string,
): string {
  return fileURLToPath(new URL(`./${name}${extname(beside)}`, beside));
}

/** Whether a process of this machine exists. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Whether an address or a Host header names this machine for itself. A tunnel may have another port. */
export function isLocal(host = ''): boolean {
  return /^(127\.0\.0\.1|localhost|::1|\[::1\])(:\d+)?$/i.test(host);
}

/** Stands after every command that flatline advises with `--host 0.0.0.0`. */
export const OPEN_PORT =
  'With --host 0.0.0.0, anyone who can reach the port can send heartbeats, so use it only on a trusted network. To restrict senders, pass --peers with an address range (10.0.0.0/8) or a file of names.';

/** Such as `Europe/Berlin`. */
export function machineZone(): string {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  // TZ names no zone
  return timeZone === undefined || timeZone === 'Etc/Unknown' ? 'UTC' : timeZone;
}

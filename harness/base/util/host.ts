/** Information about this machine and this installation of flatline. */
import { readFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { dirname, extname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getOperatingSystem } from '../platform/operating-system.ts';
import { findPackageRunner } from './package-manager.ts';

export interface MachineInfo {
  readonly platform: string;
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGb: number;
  readonly node: string;
}

export function getMachineInfo(): MachineInfo {
  const processors = cpus();
  return {
    platform: `${getOperatingSystem()} ${process.arch}`,
    cpu: processors[0]?.model.trim() ?? 'unknown CPU',
    cores: processors.length,
    memoryGb: Math.round(totalmem() / 2 ** 30),
    node: process.versions.node,
  };
}

/** Returns the directory of flatline's own package.json: the repository root, or the installed package. */
export function packageRoot(): string {
  let folder = dirname(fileURLToPath(import.meta.url));
  for (;;) {
    try {
      const { name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { name?: string };
      if (name === 'flatline') return folder;
    } catch {
      // This directory has no readable package.json, so continue with its parent.
    }
    const parent = dirname(folder);
    if (parent === folder) throw new Error('cannot find the package.json of flatline');
    folder = parent;
  }
}

/**
 * Returns the path of a page in docs/, which the installed package includes too. The path is relative if the
 * page is below the working directory.
 */
export function docsPagePath(page: string): string {
  const path = join(packageRoot(), 'docs', page);
  const relativePath = relative('.', path);
  return relativePath.startsWith('..') ? path : relativePath;
}

/** Returns the command that starts flatline, both in a user's project and in flatline's own repository. */
export function flatlineCommandPrefix(): string {
  return `${findPackageRunner()} flatline`;
}

function readOwnManifest(): { version: string; dependencies: Record<string, string> } {
  return JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8'));
}

export function flatlineVersion(): string {
  return readOwnManifest().version;
}

/** Returns the names of the packages that are installed with flatline, instead of being bundled into it. */
export function flatlineDependencies(): string[] {
  return Object.keys(readOwnManifest().dependencies);
}

/**
 * Returns the directories that contain all flatline code that can affect results. A hash of this code shows
 * when cached results are stale.
 */
export function flatlineSourceFolders(): string[] {
  const harness = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
  return [harness, join(harness, '..', 'detectors')];
}

/**
 * Returns the path of a script to run as a child process or a thread, in the same directory as the module URL
 * `beside`. The script is TypeScript in the repository and JavaScript in the published package.
 */
export function childProcessScriptPath(
  name:
    | 'node'
    | 'burner'
    | 'delay-line-thread'
    | 'relay/thread'
    | 'reaper-process'
    | 'changes-process'
    | 'lab'
    | 'client'
    | 'reader'
    | 'compiler-process'
    | 'dom-bundler'
    | 'role-host'
    | 'child'
    | 'thread',
  beside: string,
): string {
  return fileURLToPath(new URL(`./${name}${extname(beside)}`, beside));
}

/**
 * Returns whether an address or a Host header names the loopback interface. Any port is accepted, because a
 * port-forwarding tunnel may use a different port than the server.
 */
export function isLoopbackHost(host = ''): boolean {
  return /^(127\.0\.0\.1|localhost|::1|\[::1\])(:\d+)?$/i.test(host);
}

/** The warning that follows every suggested command that contains `--host 0.0.0.0`. */
export const OPEN_PORT_WARNING =
  'With --host 0.0.0.0, anyone who can reach the port can send heartbeats, so use it only on a trusted network. To restrict senders, pass --peers with an address range (10.0.0.0/8) or a file of names.';

/** Returns the IANA time zone of this machine, such as `Europe/Berlin`. */
export function localTimeZone(): string {
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  // Fall back to UTC if the TZ variable is not a valid time zone.
  return timeZone === undefined || timeZone === 'Etc/Unknown' ? 'UTC' : timeZone;
}

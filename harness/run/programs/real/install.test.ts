import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { EXIT_CODES } from '../../../base/util/errors.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import {
  findInstalledProgram,
  findOrInstallPrograms,
  listRequiredPrograms,
  requireInstaller,
} from './install.ts';

const etcd = listRequiredPrograms(systems['etcd']!);
/** The directory that serves as the PATH. It contains only the programs that a test puts there. */
let path: string;
let cache: string;

beforeEach(() => {
  path = createTestFolder();
  cache = createTestFolder();
  vi.stubEnv('PATH', `${path}:/usr/bin/nowhere`);
  vi.stubEnv('XDG_CACHE_HOME', cache);
});
afterEach(() => {
  vi.unstubAllEnvs();
});

function program(name: string, ...lines: string[]): void {
  writeFileSync(join(path, name), ['#!/bin/sh', 'PATH=/usr/bin:/bin', ...lines, ''].join('\n'), {
    mode: 0o755,
  });
}

/** The script of a fake micromamba, which is called as `micromamba create --yes -p <folder> …`. */
const INSTALLS = ['mkdir -p "$4/bin"', 'echo > "$4/bin/etcd"'];

test('the program of the user comes first, and says its version', async () => {
  program('etcd', 'echo "etcd Version: 3.5.9"', 'echo "Go Version: go1.19.9"');
  const found = { program: 'etcd', version: '3.5.9', origin: join(path, 'etcd'), folder: path };
  expect(await findOrInstallPrograms(etcd, () => expect.unreachable())).toEqual([found]);
});

test('an installed program is found again, without what installed it', async () => {
  program('micromamba', ...INSTALLS);
  const lines: string[] = [];
  const [installed] = await findOrInstallPrograms(etcd, (line) => lines.push(line));
  expect(installed!.version).toBe(etcd[0]!.needed.version);
  expect(readdirSync(installed!.folder)).toEqual(['etcd']);
  expect(lines).toEqual([expect.stringMatching(/etcd 3.*24 MB.*\n.*conda-forge etcd=3/)]);
  program('micromamba', 'exit 1');
  expect(await findInstalledProgram(etcd[0]!)).toEqual(installed);
});

test('what fails or is interrupted leaves nothing', async () => {
  program('micromamba', ...INSTALLS, 'echo "no space left" >&2', 'exit 1');
  await expect(findOrInstallPrograms(etcd, () => undefined)).rejects.toMatchObject({
    message: expect.stringContaining('no space left'),
    exit: EXIT_CODES.environment,
  });
  program('micromamba', ...INSTALLS, 'exec sleep 20');
  const interrupt = new AbortController();
  const interrupted = findOrInstallPrograms(etcd, () => interrupt.abort(), interrupt.signal);
  await expect(interrupted).rejects.toThrow('aborted');
  expect(readdirSync(join(cache, 'flatline', 'programs'))).toEqual([]);
});

test.each([
  ['etcd', /apt-get install etcd-server.* micromamba/],
  ['memberlist', /install Go/],
  ['patroni', /^install Python/],
  ['pekko', /default-jre/],
])('%s names the package that is missing', async (name, fix) => {
  const [wanted] = listRequiredPrograms(systems[name]!);
  const found = findInstalledProgram(wanted!).then(() => requireInstaller(wanted!));
  await expect(found).rejects.toMatchObject({
    exit: EXIT_CODES.environment,
    fix: expect.stringMatching(fix),
  });
});

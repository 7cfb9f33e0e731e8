/**
 * Provides Prometheus and promtool for long tests: either the installed programs, or Debian's package
 * unpacked into flatline's cache.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { userCacheFolder } from '../../base/platform/user-folders.ts';
import { waitForPrintedPort } from './printed-ports.ts';

/**
 * Returns the paths of both programs, or undefined if they are neither installed nor downloadable. The first
 * call may download 19 MB.
 */
export async function findPrometheusBinaries(): Promise<
  { prometheus: string; promtool: string } | undefined
> {
  const lookup = await execa('sh', ['-c', 'command -v prometheus promtool'], { reject: false });
  if (lookup.exitCode === 0) return { prometheus: 'prometheus', promtool: 'promtool' };
  const folder = userCacheFolder('prometheus');
  if (!existsSync(folder) && !(await unpack(folder))) return undefined;
  const bin = join(folder, 'usr', 'bin');
  return { prometheus: join(bin, 'prometheus'), promtool: join(bin, 'promtool') };
}

/**
 * Starts Prometheus for the current test, and returns its port once it is ready.
 * @param cwd a directory that contains `prometheus.yml`
 */
export async function startTestPrometheus(
  program: string,
  cwd: string,
  flags: readonly string[] = [],
): Promise<number> {
  const defaultFlags = [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=data',
    '--web.listen-address=127.0.0.1:0',
  ];
  const server = execa(program, [...defaultFlags, ...flags], { cwd, reject: false });
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await server;
  });
  return waitForPrintedPort(
    server.stderr,
    /^(?=[\s\S]*Server is ready)[\s\S]*?"Listening on".* address=127\.0\.0\.1:(\d+)\s/,
  );
}

/** Downloads and unpacks Debian's package without root privileges. Returns whether that succeeded. */
async function unpack(folder: string): Promise<boolean> {
  mkdirSync(dirname(folder), { recursive: true });
  const part = mkdtempSync(`${folder}-`);
  try {
    await execa('apt-get', ['download', 'prometheus'], { cwd: part });
    const [file] = readdirSync(part);
    await execa('dpkg-deb', ['-x', file!, '.'], { cwd: part });
    await execa(join(part, 'usr', 'bin', 'promtool'), ['--version']);
    renameSync(part, folder);
    return true;
  } catch {
    return false;
  } finally {
    rmSync(part, { recursive: true, force: true });
  }
}

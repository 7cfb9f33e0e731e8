/** Finds, downloads or builds Toxiproxy. */
import { createHash } from 'node:crypto';
import { chmod, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { openDownload } from '../../../../base/http/download.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getOperatingSystem } from '../../../../base/platform/operating-system.ts';
import { userCacheFolder } from '../../../../base/platform/user-folders.ts';
import { createSecretRedactor } from '../../../../base/secrets/hide.ts';
import { FlatlineError, getErrorMessage } from '../../../../base/util/errors.ts';
import { INSTALL_MARKER_FILE, installInNewFolder } from '../../../../base/util/install-folder.ts';
import { EXECUTABLE_EXTENSION, which } from '../../executables.ts';
import { runGoInstall as build, type InstallLogger } from '../../installing.ts';
import { ToxiproxyApiClient } from './client.ts';
import { sharesLoopback } from './loopback.ts';

/**
 * The URL of a running Toxiproxy server, or the path of a binary to start. `origin` describes where it was
 * found.
 */
export type ToxiproxyLocation = { readonly origin: string } & (
  | { readonly url: string }
  | { readonly binary: string }
);

/**
 * Finds or installs Toxiproxy. If TOXIPROXY_URL or TOXIPROXY_BIN is set, it must work: there is no fallback.
 * @param log Announces an installation to the user.
 * @param stop Cancels the installation. The promise then rejects with the abort reason, and no partial files
 * remain.
 */
export async function provisionToxiproxy(log: InstallLogger, stop?: AbortSignal): Promise<ToxiproxyLocation> {
  const { TOXIPROXY_URL: url, TOXIPROXY_BIN: binary } = process.env;
  if (url) return fromUrl(url);
  if (binary) return fromBinaryPath(binary);
  const failures: string[] = [];
  for (const [name, locate] of [
    ['PATH', fromPath],
    ['cache', findCachedToxiproxy],
    // Downloading comes first because it takes seconds, whereas building with Go takes minutes.
    ['download', downloadToxiproxyRelease],
    ['go install', buildToxiproxyWithGo],
  ] as const) {
    try {
      const { path, how } = await locate(log, stop);
      return { binary: path, origin: how };
    } catch (error) {
      stop?.throwIfAborted();
      failures.push(`${name}: ${getErrorMessage(error)}`);
    }
  }
  throw notFoundError(failures);
}

async function fromUrl(url: string): Promise<ToxiproxyLocation> {
  const fix = `start toxiproxy-server ${TOXIPROXY_VERSION} there, or unset TOXIPROXY_URL to let flatline find one`;
  const redactedUrl = createSecretRedactor([url])(url);
  if (!URL.canParse(url) || new URL(url).protocol !== 'http:') {
    throw new FlatlineError('toxiproxy-unavailable', `"${redactedUrl}" is not an http URL`, {
      where: 'TOXIPROXY_URL',
      fix,
    });
  }
  const control = new ToxiproxyApiClient(url);
  try {
    const version = await control.version();
    if (version !== TOXIPROXY_VERSION) {
      throw new FlatlineError(
        'toxiproxy-unavailable',
        `the server at ${redactedUrl} is ${describeVersion(version)}`,
        {
          where: 'TOXIPROXY_URL',
          fix,
        },
      );
    }
    if (!(await sharesLoopback(control))) throw distantServerError(redactedUrl);
    return { url, origin: `TOXIPROXY_URL: ${redactedUrl}` };
  } catch (error) {
    if (error instanceof Error && error.name === 'FlatlineError') throw error;
    throw new FlatlineError(
      'toxiproxy-unavailable',
      `no response from ${redactedUrl}: ${getErrorMessage(error)}`,
      {
        where: 'TOXIPROXY_URL',
        fix,
        cause: error,
      },
    );
  } finally {
    control.close();
  }
}

function distantServerError(url: string): Error {
  return new FlatlineError(
    'toxiproxy-unavailable',
    `the Toxiproxy at ${url} cannot reach flatline's loopback interface, as happens in another container or on another host`,
    {
      where: 'TOXIPROXY_URL',
      fix: 'unset TOXIPROXY_URL to let flatline start its own, or run toxiproxy-server -host 127.0.0.1 beside flatline',
    },
  );
}

async function fromPath(): Promise<{ path: string; how: string }> {
  const path = await which('toxiproxy-server');
  if (!path) throw new Error('no toxiproxy-server found');
  const version = await readToxiproxyVersion(path).catch((error: unknown) => {
    throw new Error(`cannot run ${path}: ${getErrorMessage(error).split('\n')[0]}`);
  });
  if (version !== TOXIPROXY_VERSION) throw new Error(`${path} is ${describeVersion(version)}`);
  return { path, how: `PATH: ${path}` };
}

async function fromBinaryPath(binary: string): Promise<ToxiproxyLocation> {
  const fix = `set TOXIPROXY_BIN to the path of toxiproxy-server ${TOXIPROXY_VERSION}, or unset it to let flatline find one`;
  const version = await readToxiproxyVersion(binary).catch((error: unknown) => {
    throw new FlatlineError('toxiproxy-unavailable', `cannot run ${binary}: ${getErrorMessage(error)}`, {
      where: 'TOXIPROXY_BIN',
      fix,
      cause: error,
    });
  });
  if (version !== TOXIPROXY_VERSION) {
    throw new FlatlineError('toxiproxy-unavailable', `${binary} is ${describeVersion(version)}`, {
      where: 'TOXIPROXY_BIN',
      fix,
    });
  }
  return { binary, origin: `TOXIPROXY_BIN: ${binary}` };
}

function describeVersion(version: string | undefined): string {
  return version === undefined ? 'not Toxiproxy' : `Toxiproxy ${version}, not ${TOXIPROXY_VERSION}`;
}

function notFoundError(failures: readonly string[]): Error {
  const release = `https://github.com/Shopify/toxiproxy/releases/tag/v${TOXIPROXY_VERSION}`;
  return new FlatlineError('toxiproxy-unavailable', `cannot find or install Toxiproxy ${TOXIPROXY_VERSION}`, {
    where: `tried\n${failures.map((line) => `  ${line}`).join('\n')}`,
    fix: [
      'do one of these:',
      '  TOXIPROXY_URL=http://127.0.0.1:8474   use a server on this host (toxiproxy-server -host 127.0.0.1)',
      `  TOXIPROXY_BIN=/path/to/toxiproxy-server   from ${release}`,
      '  put toxiproxy-server on the PATH (brew tap shopify/shopify && brew install toxiproxy)',
      '  allow access to github.com, or set HTTPS_PROXY, so that flatline can download Toxiproxy',
      '  install Go 1.23 or newer, so that flatline can build Toxiproxy',
    ].join('\n'),
  });
}

/**
 * Returns the version that a Toxiproxy binary prints, or undefined if it prints none. Unversioned builds
 * print `git`. Rejects if the binary cannot run.
 */
export async function readToxiproxyVersion(binary: string): Promise<string | undefined> {
  const { stdout } = await execa(binary, ['-version'], { timeout: 5000, stdin: 'ignore' });
  return /version\s+(\S+)/.exec(stdout)?.[1];
}

/**
 * The Toxiproxy version that all results are measured with. Version 2.13.0 loses data while a receiver is
 * paused.
 */
export const TOXIPROXY_VERSION = '2.12.0';

interface InstalledBinary {
  readonly path: string;
  readonly how: string;
}

const MODULE = 'github.com/Shopify/toxiproxy/v2';
const RELEASE_URL = `https://github.com/Shopify/toxiproxy/releases/download/v${TOXIPROXY_VERSION}`;
const DOWNLOAD_TIMEOUT_MS = 120_000;
/** The timeout for the download's response headers. Some networks drop packets silently. */
const RESPONSE_TIMEOUT_MS = 10_000;

/**
 * SHA-256 of the release binaries, as Shopify's own Homebrew formula pins them. The formula lacks Windows.
 * That checksum is from https://github.com/morluto/flameox, and a build of the release's tag reproduces it:
 * Go 1.23.0, with the flags of .goreleaser.yml and the directories of GitHub's runner.
 */
const RELEASE_CHECKSUMS: Readonly<Record<string, string>> = {
  'linux-amd64': '556d891134a3c582dc1e1a3f7335fd55142e5965769855a00b944e13e48302fc',
  'linux-arm64': '53e770c1c3035b5a9f1bc629fce537db1f95f62b26f4ebe6e756afd701cf077c',
  'darwin-amd64': '9625bba4bd96117eedae49f982aba4c2f462b268dd406c9ff18186f9b1ef8afe',
  'darwin-arm64': 'aa299966b52f16a8594f1cd0d1e9049dc2e8fe2c04a90c19860e2719b2b95d15',
  'windows-amd64': 'e32f4cb58e62e844d4b5d47613525a5bdeea15c39fa22c9f413c756275ac0ba8',
};

/**
 * The content of the marker file in the cache, which records the installed binary's name, hash and origin.
 */
interface InstallMarker {
  readonly file: string;
  readonly sha256: string;
  readonly how: string;
}

/**
 * Returns the binary that an earlier run installed. Rejects if the binary is missing or has been modified.
 */
export async function findCachedToxiproxy(): Promise<InstalledBinary> {
  const text = await readFile(join(toxiproxyCacheFolder(), INSTALL_MARKER_FILE), 'utf8').catch(() => {
    throw new Error(`nothing in ${toxiproxyCacheFolder()}`);
  });
  const { file, sha256, how } = JSON.parse(text) as InstallMarker;
  const path = join(toxiproxyCacheFolder(), file);
  const actual = computeSha256(await readFile(path));
  if (actual !== sha256) throw new Error(`${path} has changed since it was installed; installing it again`);
  return { path, how: `cache: ${path} (${how})` };
}

/** Builds the pinned Toxiproxy version with `go install`, which verifies the module checksums. */
export async function buildToxiproxyWithGo(log: InstallLogger, stop?: AbortSignal): Promise<InstalledBinary> {
  const go = await which('go');
  if (!go) throw new Error('Go is not on the PATH');
  return install(`go install ${MODULE}@v${TOXIPROXY_VERSION}`, 'one to four minutes', log, async (folder) => {
    const flags = ['-ldflags', `-s -w -X ${MODULE}.Version=${TOXIPROXY_VERSION}`];
    await build(go, `${MODULE}/cmd/server@v${TOXIPROXY_VERSION}`, { folder, flags, stop });
    return join(folder, `server${EXECUTABLE_EXTENSION}`);
  });
}

interface ReleaseAsset {
  readonly file: string;
  readonly sha256: string;
}

/** Returns the release binary for a platform, as Node.js names it. Throws if none is pinned. */
export function getPinnedReleaseAsset(platform: NodeJS.Platform, arch: NodeJS.Architecture): ReleaseAsset {
  const isWindows = platform === 'win32';
  const goPlatform = `${isWindows ? 'windows' : platform}-${arch === 'x64' ? 'amd64' : arch}`;
  const sha256 = RELEASE_CHECKSUMS[goPlatform];
  if (!sha256) throw new Error(`no pinned release for ${platform} on ${arch}, so this platform needs Go`);
  return { file: `toxiproxy-server-${goPlatform}${isWindows ? '.exe' : ''}`, sha256 };
}

/** Downloads the release and verifies its pinned checksum. */
export async function downloadToxiproxyRelease(
  log: InstallLogger,
  stop?: AbortSignal,
  from: string = RELEASE_URL,
  responseTimeout: Ms = RESPONSE_TIMEOUT_MS,
): Promise<InstalledBinary> {
  const asset = getPinnedReleaseAsset(getOperatingSystem(), process.arch);
  const url = `${from}/${asset.file}`;
  const hasGo = (await which('go')) !== undefined;
  const announce: InstallLogger = (line, work) =>
    log(line, hasGo ? work.catch(() => 'download failed; building with Go instead') : work);
  return install(`download ${url}`, '12 MB', announce, async (folder) => {
    const noResponse = new AbortController();
    const timer = setTimeout(
      () => noResponse.abort(new Error(`no response within ${responseTimeout / 1000} s`)),
      responseTimeout,
    );
    const limits = [noResponse.signal, AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS)];
    const signal = AbortSignal.any(stop ? [stop, ...limits] : limits);
    const response = await openDownload(url, signal).finally(() => clearTimeout(timer));
    const bytes = await response.bytes().catch((error: unknown) => {
      throw new Error(`${url}: the download broke off: ${getErrorMessage(signal.reason ?? error)}`);
    });
    if (computeSha256(bytes) !== asset.sha256)
      throw new Error(`${url} does not match the pinned SHA-256, so the download was discarded`);
    // Windows runs a file only if it has the extension of a program.
    const path = join(folder, `download${EXECUTABLE_EXTENSION}`);
    await writeFile(path, bytes);
    return path;
  });
}

/**
 * Creates the binary in a temporary directory, checks its version, and moves it into the cache. Concurrent
 * runs can do this safely.
 * @param effort The download size or build time to show the user, as in "12 MB".
 */
async function install(
  how: string,
  effort: string,
  log: InstallLogger,
  make: (folder: string) => Promise<string>,
): Promise<InstalledBinary> {
  const cache = toxiproxyCacheFolder();
  return installInNewFolder(cache, 'making', async (folder) => {
    const making = make(folder);
    log(
      `installing Toxiproxy ${TOXIPROXY_VERSION} to inject network faults (first use only, ${effort})\n  ${how}`,
      making,
    );
    const binaryPath = await making;
    await chmod(binaryPath, 0o755);
    const version = await readToxiproxyVersion(binaryPath);
    if (version !== TOXIPROXY_VERSION)
      throw new Error(`the installed program has version ${version ?? 'unknown'}`);
    // The file name contains the hash, so that concurrent installations cannot pair a binary with the wrong
    // marker file.
    const sha256 = computeSha256(await readFile(binaryPath));
    const file = `toxiproxy-server-${sha256.slice(0, 12)}${EXECUTABLE_EXTENSION}`;
    const path = join(cache, file);
    const markerPath = join(folder, 'stamp');
    await writeFile(markerPath, JSON.stringify({ file, sha256, how } satisfies InstallMarker));
    await rename(binaryPath, path);
    await rename(markerPath, join(cache, INSTALL_MARKER_FILE));
    return { path, how };
  });
}

export function toxiproxyCacheFolder(): string {
  return userCacheFolder(`toxiproxy-${TOXIPROXY_VERSION}`);
}

function computeSha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}

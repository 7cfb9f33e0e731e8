/**
 * The entry point of the process that reads the exports of a connection system. The user's module may print,
 * start timers or exit while it loads, so flatline does not import it into its own process.
 */
import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { usesPeerExports } from '../../../base/connection-setup.ts';
import { getKillOwnGroupSource, signalProcessGroup } from '../../../base/platform/signals.ts';
import { watchConnectingImports } from './addresses/connecting-imports.ts';
import { isolateIfEndIsMissing, mayExport } from './addresses/reading.ts';
import { type ConnectionFileDescription, describeConnectionFile, hasConnectionRole } from './describe.ts';
import { assertEnvironmentDeclared, declaresBrowserEnvironment } from './environment.ts';
import { compilePeerPart, importConnectionPart, listMissingVariables } from './import-part.ts';
import { rejectMisspeltExports } from './misspelt-exports.ts';
import { assertFileFinished } from './unfinished.ts';

export type ConnectionReaderAnswer =
  | {
      readonly kind: 'described';
      readonly missingVariables: readonly string[];
      readonly description: ConnectionFileDescription | undefined;
    }
  | {
      readonly kind: 'load-failed';
      readonly message: string;
      readonly stack: string;
      readonly fix: string | undefined;
    };

/**
 * Kills this process group once the harness has died. It runs in a thread, because the user's module can block
 * the main thread, as with `execSync()` of a server.
 */
const WATCHDOG_SOURCE = `
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  while (process.ppid === ${process.ppid}) Atomics.wait(sleeper, 0, 0, 100);
  ${getKillOwnGroupSource()}
`;

const LISTEN_LATER_FIX =
  "import a module that listens in server() instead, as in: export const server = () => import('./main.ts')";

function answer(message: ConnectionReaderAnswer): void {
  process.send?.(message);
}

function reportFailure(thrown: unknown): void {
  const { message, stack = '' } = thrown instanceof Error ? thrown : new Error(String(thrown));
  const { code, fix = code === 'EADDRINUSE' ? LISTEN_LATER_FIX : undefined } = Object(thrown) as {
    code?: unknown;
    fix?: string;
  };
  answer({ kind: 'load-failed', message, stack, fix });
}

async function importAllExports(file: string): Promise<Readonly<Record<string, unknown>>> {
  if (!declaresBrowserEnvironment(file)) return importConnectionPart(file, 'whole');
  const server = mayExport(file, 'server') ? await importServer(file) : undefined;
  const { openPage } = await import('./page/open-page.ts');
  await openPage({ file, server: undefined });
  return { ...(await importConnectionPart(file, 'page')), server };
}

async function importServer(file: string): Promise<unknown> {
  try {
    return (await importConnectionPart(file, 'server'))['server'];
  } catch (error) {
    if (!(error instanceof ReferenceError)) throw error;
    throw Object.assign(error, {
      fix: '`server` and `settings` run in Node.js, so they must not use a module that needs a page',
    });
  }
}

async function describeFile(file: string): Promise<void> {
  assertFileFinished(file);
  await isolateIfEndIsMissing(file);
  const assertImportsIdle = watchConnectingImports();
  const exports = await importAllExports(file);
  assertEnvironmentDeclared(file, exports);
  const source = readFileSync(file, 'utf8');
  if (!('default' in exports)) rejectMisspeltExports(exports);
  const description = hasConnectionRole(exports) ? describeConnectionFile(exports, source) : undefined;
  const protocol = description?.connection.setup?.protocol;
  if (protocol && usesPeerExports(protocol)) compilePeerPart(file);
  if (description) await assertImportsIdle(exports);
  answer({ kind: 'described', missingVariables: listMissingVariables(), description });
}

new Worker(WATCHDOG_SOURCE, { eval: true, execArgv: [] });
process.on('disconnect', () => signalProcessGroup(process.pid, 'SIGKILL'));
process.on('uncaughtException', reportFailure);
process.once('message', (file: string) => void describeFile(file).catch(reportFailure));
// The harness may have died before the listener was added.
if (!process.connected) signalProcessGroup(process.pid, 'SIGKILL');

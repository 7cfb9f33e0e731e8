/**
 * The entry point of the process that reads the exports of a connection system. The user's module may print,
 * start timers or exit while it loads, so flatline does not import it into its own process.
 */
import { readFileSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import { Worker } from 'node:worker_threads';
import { getKillOwnGroupSource, signalProcessGroup } from '../../../base/platform/signals.ts';
import { listPeerExports } from '../../../base/programs/connection-setup.ts';
import { ALLOW_HOST_ADVICE, STUB_ADVICE } from '../../../base/programs/side-effects.ts';
import { watchProgramSecrets } from '../../../base/secrets/program-secrets.ts';
import type { LoadingPurpose } from '../../../base/util/loading/loading-scope.ts';
import { resolveOwnImportsDirectly } from '../../../base/util/own-imports.ts';
import { watchConnectingImports } from './addresses/connecting-imports.ts';
import { watchOutsideAddresses } from './addresses/outside.ts';
import { isolateIfEndIsMissing, mayExport } from './addresses/reading.ts';
import { containSideEffects } from './addresses/refusals.ts';
import { compileBrowserParts } from './browser-parts.ts';
import { type ConnectionFileDescription, describeConnectionFile, hasConnectionRole } from './describe.ts';
import { assertEnvironmentDeclared, declaresBrowserEnvironment } from './environment.ts';
import { compilePeerPart, importConnectionPart, listMissingVariables } from './import-part.ts';
import { rejectMisspeltExports } from './misspelt-exports.ts';
import { assertFileFinished } from './unfinished.ts';

export interface ConnectionReaderOrder {
  readonly file: string;
  readonly purpose: LoadingPurpose;
}

export type ConnectionReaderAnswer = ReadingOutcome & {
  readonly secrets: readonly string[];
  readonly reachedAddresses: readonly string[];
  /** The message of the first refusal. */
  readonly refusal: string | undefined;
};

type ReadingOutcome =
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

/** Ends an import that retries a refused connection forever. A judgement call. */
const MAX_TIME_AFTER_REFUSAL_MS = 5000;

const takeNewSecrets = watchProgramSecrets();
const reachedAddresses = new Set<string>();
/** A page replaces the global. */
const abortAfter = AbortSignal.timeout.bind(AbortSignal);
let refusal: Error | undefined;
let isImported = false;

function answer(outcome: ReadingOutcome): void {
  const message: ConnectionReaderAnswer = {
    ...outcome,
    secrets: takeNewSecrets(),
    reachedAddresses: [...reachedAddresses],
    refusal: refusal?.message,
  };
  process.send?.(message);
}

/** If the import survives a refusal, its exports are read, and the first trial meets the same refusal. */
function noteRefusal(error: Error, fix = STUB_ADVICE): void {
  if (refusal) return;
  refusal = Object.assign(error, { fix });
  process.on('exit', () => reportFailure(error));
  abortAfter(MAX_TIME_AFTER_REFUSAL_MS).addEventListener('abort', () => reportFailure(error));
}

function applySideEffectPolicy(purpose: LoadingPurpose): void {
  if (purpose === 'live')
    watchOutsideAddresses({
      kind: 'live',
      onReached: (address) => reachedAddresses.add(address),
      onRefused: (address) =>
        noteRefusal(new Error(`it uses the address ${address} while it is imported`), ALLOW_HOST_ADVICE),
      getTested: () => undefined,
    });
  else containSideEffects(noteRefusal);
}

function reportFailure(failure: unknown): void {
  const thrown = isImported ? failure : (refusal ?? failure);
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
  const restoreResolution = resolveOwnImportsDirectly();
  const { openPage } = await import('./page/open-page.ts').finally(restoreResolution);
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

async function describeFile({ file, purpose }: ConnectionReaderOrder): Promise<void> {
  assertFileFinished(file);
  if (declaresBrowserEnvironment(file)) await compileBrowserParts(file);
  applySideEffectPolicy(purpose);
  await isolateIfEndIsMissing(file);
  // Node.js would save the compiled code only at an exit, and this process is killed.
  flushCompileCache();
  const assertImportsIdle = watchConnectingImports();
  const exports = await importAllExports(file);
  isImported = true;
  assertEnvironmentDeclared(file, exports);
  const source = readFileSync(file, 'utf8');
  if (!('default' in exports)) rejectMisspeltExports(exports);
  const description = hasConnectionRole(exports) ? describeConnectionFile(exports, source) : undefined;
  const protocol = description?.connection.setup?.protocol;
  const peerExports = protocol ? listPeerExports(protocol) : [];
  if (peerExports.length > 0) compilePeerPart(file, peerExports);
  if (description) await assertImportsIdle(exports);
  answer({ kind: 'described', missingVariables: listMissingVariables(), description });
}

new Worker(WATCHDOG_SOURCE, { eval: true, execArgv: [] });
process.on('disconnect', () => signalProcessGroup(process.pid, 'SIGKILL'));
process.on('uncaughtException', (error) => {
  // A refused connection that the import does not wait for leaves the exports readable.
  if (!refusal) reportFailure(error);
});
process.once('message', (order: ConnectionReaderOrder) => void describeFile(order).catch(reportFailure));
// The harness may have died before the listener was added.
if (!process.connected) signalProcessGroup(process.pid, 'SIGKILL');

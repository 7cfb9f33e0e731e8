/**
 * The entry point of the process that reads the exports of a connection system. The user's module may print,
 * start timers or exit while it loads, so flatline does not import it into its own process.
 */
import { importUserModule } from '../../../base/util/modules.ts';
import {
  type ConnectionFileDescription,
  describeConnectionFile,
  getConnectionExports,
  hasConnectionRole,
} from './describe.ts';

export type ConnectionReaderAnswer =
  | { readonly kind: 'described'; readonly description: ConnectionFileDescription | undefined }
  | { readonly kind: 'load-failed'; readonly message: string; readonly stack: string };

function answer(message: ConnectionReaderAnswer): void {
  process.send?.(message);
}

function reportFailure(thrown: unknown): void {
  const { message, stack = '' } = thrown instanceof Error ? thrown : new Error(String(thrown));
  answer({ kind: 'load-failed', message, stack });
}

async function describeFile(file: string): Promise<void> {
  const exports = getConnectionExports(await importUserModule(file));
  const description = hasConnectionRole(exports) ? describeConnectionFile(exports) : undefined;
  answer({ kind: 'described', description });
}

process.on('disconnect', () => process.kill(-process.pid, 'SIGKILL'));
process.on('uncaughtException', reportFailure);
process.once('message', (file: string) => void describeFile(file).catch(reportFailure));
// The harness may have died before the listener was added.
if (!process.connected) process.kill(-process.pid, 'SIGKILL');

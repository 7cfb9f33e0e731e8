/** Locates an error in the user's own source file. */
import { getNodeBuiltinModule } from './builtin.ts';
import { getErrorMessage } from './errors.ts';

/** The root directory of flatline's own code. */
const FLATLINE_ROOT = getNodeBuiltinModule?.('node:url').fileURLToPath(new URL('../../../', import.meta.url));

/**
 * Returns an error's message, followed by its source location if it was thrown in the user's code, as in
 * `oops (max-gap.ts:9:13)`.
 */
export function messageWithSourceLocation(thrown: unknown): string {
  const path = getNodeBuiltinModule?.('node:path');
  const url = getNodeBuiltinModule?.('node:url');
  if (!path || !url || !FLATLINE_ROOT) return getErrorMessage(thrown);
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  const [, script = '', position = ''] = /^ {4}at (?:.*? \(|async )?(.+?)(:\d+:\d+)\)?$/m.exec(stack) ?? [];
  const place = `${script.startsWith('file:///') ? url.fileURLToPath(script) : script}${position}`;
  const isUserCode =
    path.isAbsolute(place) && !place.startsWith(FLATLINE_ROOT) && !place.includes('node_modules');
  return isUserCode ? `${getErrorMessage(thrown)} (${path.relative('.', place)})` : getErrorMessage(thrown);
}

/** Locates an error in the user's own source file. */
import { builtin } from './builtin.ts';
import { messageOf } from './errors.ts';

/** The root directory of flatline's own code. */
const FLATLINE_ROOT = builtin?.('node:url').fileURLToPath(new URL('../../../', import.meta.url));

/**
 * Returns an error's message, followed by its source location if it was thrown in the user's code, as in
 * `oops (max-gap.ts:9:13)`.
 */
export function messageWithPlace(thrown: unknown): string {
  const path = builtin?.('node:path');
  if (!path || !FLATLINE_ROOT) return messageOf(thrown);
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  const [, url = ''] = /^ {4}at (?:.*\()?(?:file:\/\/)?(\S*?:\d+:\d+)\)?$/m.exec(stack) ?? [];
  // File URLs percent-encode spaces and accented letters.
  const place = /%[0-9A-F]{2}/.test(url) ? decodeURIComponent(url) : url;
  const isUserCode =
    path.isAbsolute(place) && !place.startsWith(FLATLINE_ROOT) && !place.includes('node_modules');
  return isUserCode ? `${messageOf(thrown)} (${path.relative('.', place)})` : messageOf(thrown);
}

/** Locates an error in the user's own source file. */
import { getNodeBuiltinModule } from './builtin.ts';
import { getErrorMessage } from './errors.ts';
import { formatFrame, parseStackFrames } from './stack-frames.ts';

/** The root directory of flatline's own code. */
const FLATLINE_ROOT = getNodeBuiltinModule?.('node:url').fileURLToPath(new URL('../../../', import.meta.url));

/**
 * Returns an error's message, followed by its source location if it was thrown in the user's code, as in
 * `oops (max-gap.ts:9:13)`.
 */
export function messageWithSourceLocation(thrown: unknown): string {
  const path = getNodeBuiltinModule?.('node:path');
  if (!path || !FLATLINE_ROOT) return getErrorMessage(thrown);
  const stack = thrown instanceof Error ? (thrown.stack ?? '') : '';
  const [innermost] = parseStackFrames(stack);
  const place = innermost ? formatFrame(innermost) : '';
  const isUserCode =
    path.isAbsolute(place) && !place.startsWith(FLATLINE_ROOT) && !place.includes('node_modules');
  return isUserCode ? `${getErrorMessage(thrown)} (${path.relative('.', place)})` : getErrorMessage(thrown);
}

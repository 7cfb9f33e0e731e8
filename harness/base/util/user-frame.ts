/** Finds the user's own code in the stack of an error. */
import { isAbsolute, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatFrame, parseStackFrames } from './stack-frames.ts';

/** The layers of flatline that call a user's code. An installed package lies in `node_modules` anyway. */
const HOST_FOLDERS = [
  'base',
  'candidates',
  'catalogue',
  'chunks',
  'judge',
  'operations',
  'run',
  '../packages',
].map((name) => fileURLToPath(new URL(`../../${name}/`, import.meta.url)));

export function isInFlatline(path: string): boolean {
  return HOST_FOLDERS.some((folder) => path.startsWith(folder));
}

/**
 * Returns the innermost `path:line:column` that belongs neither to Node.js, a package nor flatline.
 * @param entryFile counts as the user's, wherever it is
 */
export function findUserFrame(stack: string, entryFile: string): string | undefined {
  const isOwn = (path: string): boolean =>
    isAbsolute(path) && !path.includes(`${sep}node_modules${sep}`) && !isInFlatline(path);
  const frame = parseStackFrames(stack).find(({ file }) => file === entryFile || isOwn(file));
  return frame && formatFrame(frame);
}

/** Formats the user's line that led to a call, as in ` at mine.ts:3:7`. Empty if the stack has none. */
export function formatCallLocation(stack: string): string {
  const frame = findUserFrame(stack, '');
  return frame === undefined ? '' : ` at ${relative('.', frame)}`;
}

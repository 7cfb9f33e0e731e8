/** Finds the file that a source map names. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import querystring from 'node:querystring';

/** A source is a URL, but only some tools escape it: `[id]/page.ts` may be written `%5Bid%5D/page.ts`. */
export function resolveMapSource(folder: string, source: string): string {
  const literal = resolve(folder, source);
  return existsSync(literal) ? literal : resolve(folder, querystring.unescape(source));
}

/** SQLite opens its files in native code, past `node:fs`. */
import { fileURLToPath } from 'node:url';
import { type PathUse, toVisible } from './calls.ts';
import type { FileRedirection } from './redirection.ts';
import { trackWrite } from './tracking.ts';

const TRANSIENT_DATABASE = /^$|^(?:file:)?:memory:|^file:.*[?&]mode=memory/;
/** The endings of the files that SQLite keeps beside a database, even beside one that it only reads. */
const COMPANION_ENDINGS = ['-journal', '-wal', '-shm'];
const STRING_OR_COMMENT = /'(?::memory:)?'(?!')|('[^']*')|--.*|\/\*[\s\S]*?\*\//g;
/** Matches after `STRING_OR_COMMENT` has left only the strings that can name a file, as `?`. */
const OPENS_FILE = /(?:^|;)\s*(ATTACH\b(?!\s+(?:DATABASE\s+)?AS\b)|VACUUM\b[^;]*\bINTO\b)/i;

const openDatabase: PathUse = (overlay, location) => {
  if (TRANSIENT_DATABASE.test(location)) return location;
  const [, uriPath, query = ''] = /^file:([^?]*)(.*)/.exec(location) ?? [];
  const path = uriPath === undefined ? location : readUriPath(uriPath);
  const changed = overlay.change(path, 'follow');
  for (const ending of COMPANION_ENDINGS) overlay.change(overlay.toVisible(changed) + ending, 'keep');
  return query === '' ? changed : `file:${encodeURI(changed)}${query}`;
};

/** Unlike a URL, a URI of SQLite can be relative. */
function readUriPath(path: string): string {
  return path.startsWith('/') ? fileURLToPath(`file:${path}`) : decodeURIComponent(path);
}

function describeIfOpensFile([sql]: unknown[]): string | undefined {
  const code = String(sql).replace(STRING_OR_COMMENT, (_, name) => (name ? ' ? ' : ' '));
  return OPENS_FILE.test(code) ? 'ATTACH or VACUUM INTO of SQLite' : undefined;
}

/** @param sqlite the module `node:sqlite` or its binding */
export function redirectDatabases(redirection: FileRedirection, sqlite: object): void {
  redirection.redirect(sqlite, 'Database', { paths: [openDatabase], track: trackWrite(0) });
  const value = Reflect.get(sqlite, 'Database') as { prototype: object };
  if ('DatabaseSync' in sqlite) Object.defineProperty(sqlite, 'DatabaseSync', { value });
  for (const method of ['exec', 'prepare']) redirection.guard(value.prototype, method, describeIfOpensFile);
  redirection.redirect(value.prototype, 'location', { paths: [], restore: toVisible });
  redirection.redirect(sqlite, 'backup', {
    paths: [(_, source) => source, openDatabase],
    track: trackWrite(1),
  });
}

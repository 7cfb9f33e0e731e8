/**
 * Finds the paths that a file of this repository refers to. Imports alone are not enough: child processes,
 * worker threads, scenario files and guides are reached by their paths. A doubtful string counts as a path,
 * because an extra test costs less than a missed one.
 */
import { posix } from 'node:path';
import type { SourceFile } from '../testing/source-files.ts';

/** Comments and imports of types, which do nothing at run time. */
const ERASED_CODE = /^\s*\/\*[\s\S]*?\*\/|^\s*\/\/.*$|^(?:import|export) type \{[^}]*\} from '[^']+'/gm;
/** A string that could be a path, or the start of a glob or of a template such as `./thread${extension}`. */
const PATH_LITERAL = /['"`]([\w./@-]+)(?=['"`?*]|\$\{)/g;
/** The literal segments at the start of a call such as `join(packageRoot(), 'docs', 'ci.md')`. */
const JOINED_SEGMENTS = /\b((?:join|resolve)\([\w.()]+, )('[^']+'(?:, '[^']+')+)/g;

/** A use of the file's own directory that no literal name follows, so it can lead to any file there. */
const COMPUTED_NEIGHBOUR = /import\.meta\.dirname(?!, ')/;

/** Returns the files and directories that `source` may read, from the root. Most of them do not exist. */
export function listReferencedPaths(source: SourceFile): string[] {
  const code = source.text
    .replace(ERASED_CODE, '')
    .replace(JOINED_SEGMENTS, (_, call: string, segments: string) => call + segments.replaceAll("', '", '/'));
  const locatesNeighbours = code.includes('import.meta.');
  const isDevelopmentCode = /^harness\/dev\/|\.test\.ts$|^vitest\.config\.ts$/.test(source.path);
  const locatesRoot = code.includes('packageRoot()');

  const paths: string[] = [];
  if (isDevelopmentCode && COMPUTED_NEIGHBOUR.test(code)) paths.push(posix.dirname(source.path));
  for (const literal of new Set([...code.matchAll(PATH_LITERAL)].map(([, text]) => text!))) {
    const neighbour = normalise(posix.join(posix.dirname(source.path), literal));
    const isAncestor = neighbour === '.' || source.path.startsWith(`${neighbour}/`);
    if ((literal.startsWith('.') || locatesNeighbours) && !isAncestor) paths.push(neighbour);
    // Scripts are named without an extension, which differs between the sources and the build.
    if (locatesNeighbours) paths.push(`${neighbour.replace(/\.$/, '')}.ts`);
    // Published code names the docs only in its messages.
    if (!isDevelopmentCode) continue;
    if (locatesRoot || posix.extname(literal) !== '') paths.push(normalise(literal));
    if (literal === 'flatline') paths.push('harness/index.ts');
  }
  return paths;
}

function normalise(path: string): string {
  return posix.normalize(path).replace(/\/$/, '');
}

/**
 * Extracts multi-line string literals from source code. A literal can hold a whole settings file, as in
 * `ParseString(@"akka { … }")`.
 */
import { replaceWithSpaces, type TextRange } from './entry.ts';
import { detectSyntax } from './syntax/index.ts';

interface SplitSource {
  /** The source code with the literals replaced by spaces, so that offsets stay valid. */
  readonly rest: string;
  readonly texts: readonly (TextRange & { readonly text: string })[];
}

/**
 * Matches the concatenation of string literals on consecutive lines, as in `"a = 1\n" +`. The plus can end
 * the first line, start the second or be absent.
 */
const JOINT =
  /(?:\\n)?"[ \t]*\+[ \t]*\r?\n[ \t]*"|(?:\\n)?"[ \t]*\r?\n[ \t]*\+[ \t]*"|\\n"[ \t]*\r?\n[ \t]*"/g;

const QUOTED = /(?<=[(=]\s{0,99}|\breturn )[$@rf]{0,2}("""|'''|`)([\s\S]*?)\1|@"([^"]*)"/g;
const JOINED = /(?<=[(=]\s{0,99}|\breturn )"((?:[^"\\]|\\.)*)"/g;

/** Splits source code into its multi-line string literals and the remaining code. */
export function extractMultilineLiterals(file: string): SplitSource {
  const joined = file.replaceAll(JOINT, (joint) => joint.replaceAll(/[^\r\n]/g, ' '));
  const quoted = [...joined.matchAll(QUOTED), ...(joined === file ? [] : joined.matchAll(JOINED))];
  const texts = quoted.flatMap(({ 0: literal, index }) => {
    const [start = ''] = /^[$@rf]*(?:"""|'''|["`])/.exec(literal) ?? [];
    const end = literal.length - start.replace(/^[$@rf]*/, '').length;
    const text = literal.slice(start.length, end);
    return text.includes('\n') ? [{ text, from: index + start.length, to: index + end }] : [];
  });
  if (texts.length === 0 || !/^(?:lines|braces)$/.test(detectSyntax(file))) return { rest: file, texts: [] };
  let at = 0;
  const parts = texts
    .toSorted((a, b) => a.from - b.from)
    .flatMap(({ from, to, text }) => {
      if (from < at) return [];
      const before = joined.slice(at, from);
      at = to;
      return [before, text.replaceAll(/[^\r\n]+/g, replaceWithSpaces)];
    });
  return { rest: parts.join('') + joined.slice(at), texts };
}

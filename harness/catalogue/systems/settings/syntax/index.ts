/**
 * Detects a text's syntax and runs the matching parser. File names are unreliable, so only the content is
 * used.
 */
import { readBraces } from './braces.ts';
import { readErlang } from './erlang.ts';
import { isFlag } from './flags.ts';
import { isKubectlDescribe, readKubectlDescribe } from './kubectl-describe.ts';
import { readLines } from './lines.ts';
import { readXml } from './xml.ts';
import { type ReadText, readYaml, withoutTemplates } from './yaml.ts';

export function readSyntax(text: string): ReadText {
  if (isKubectlDescribe(text)) return { documents: [readKubectlDescribe(text)] };
  const kind = kindOf(text);
  if (kind === 'xml') return { documents: [readXml(text)] };
  if (kind === 'erlang') return { documents: [readErlang(text)] };
  if (kind === 'yaml' || kind === 'flow') {
    const parsed = readYaml(text);
    if (parsed && (kind === 'yaml' || parsed.fault === undefined)) return parsed;
  }
  if (kind === 'flow' || kind === 'braces') return { documents: [readBraces(text).entries] };
  // Spring separates the documents in a properties file with a `#---` comment.
  const starts = Array.from(text.matchAll(/^[#!]---\s*$/gm), ({ index }) => index);
  const parts = Map.groupBy(readLines(text), ({ from }) => starts.findLastIndex((start) => start < from));
  return { documents: [...parts.values()] };
}

/**
 * Guesses the syntax of a text. `flow` is text that starts with a bracket, and can be JSON, YAML or HOCON.
 */
export function kindOf(text: string): 'xml' | 'erlang' | 'flow' | 'yaml' | 'braces' | 'lines' {
  if (/^\s*</.test(text)) return 'xml';
  if (/^\s*(?:%[^\n]*\n\s*)*\[\s*(?:%[^\n]*\n\s*)*[{\]]/.test(text) && /\]\s{0,20}\.\s{0,20}$/.test(text))
    return 'erlang';
  const lines = withoutTemplates(text)
    .replaceAll(/\$\{[^}\n]{0,500}\}/g, '')
    .split('\n')
    .filter((line) => !/^\s*(?:$|#|\/\/|;|!)/.test(line));
  const first = lines[0]?.trim() ?? '';
  if (isFlag(first) || /^\[\[?[\w. "'-]+\]\]?$/.test(first)) return 'lines';
  if (/^\{\s*["\w.-]+\s*[={]/.test(lines.slice(0, 2).join(' ').trim())) return 'braces';
  if (/^[{[]/.test(first)) return 'flow';
  // The least indented lines decide the syntax, because deeper lines may be an embedded file.
  const indents = lines.map((line) => line.search(/\S/));
  const minIndent = indents.reduce((min, indent) => Math.min(min, indent), Number.POSITIVE_INFINITY);
  const top = lines.filter((_, i) => indents[i]! <= minIndent).map((line) => line.trim());
  const count = (pattern: RegExp): number => top.filter((line) => pattern.test(line)).length;
  if (count(/^[^=:#({]*[\w"'-]\s{0,9}=?\s{0,9}\{/) > 0) return 'braces';
  const keys = count(/^(?:-(?:\s|$)|---|%YAML|(?:"[^"]*"|'[^']*'|[^\s:=#"'][^:=#]*):(?:\s|$))/);
  if (keys === 0 || count(/^[^\s:]+\s*\+?=/) > keys) return 'lines';
  return count(/:\s*\{$/) > 0 ? 'flow' : 'yaml';
}

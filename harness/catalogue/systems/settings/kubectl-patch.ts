/**
 * Finds the patches that a shell script passes to `kubectl patch`, as an argument, in a variable or in a
 * here-document.
 */
import { replaceWithSpaces, type SettingOwner, type TextRange } from './entry.ts';

export interface KubectlPatch extends TextRange {
  /** The Kubernetes object that the patch changes, preceded by its namespace if the command names one. */
  readonly owner: readonly SettingOwner[];
}

const COMMAND = /^[^#\n]{0,200}?\b(?:kubectl|oc)\b((?:[^\n]|(?<=\\\r?)\n){0,300}?\s)patch(?=\s)/gm;
/** Matches one shell word. Quoted parts can span several lines. */
const WORD = /(?:[ \t]|[\\`]\r?\n)*((?:'[^']*'|"(?:[^"\\]|\\[\s\S])*"|\\[^\r\n]|[^\s'"\\;|&`])+)/y;
const PATCH_FLAG = /^(?:--patch(?:=|$)|-p=?)/;
const HEREDOC = /<<-?[ \t]*["']?(\w+)["']?[^\n]*\n/;
const FLAGS_WITH_VALUE = new Set([
  '-n',
  '--namespace',
  '--context',
  '--type',
  '-o',
  '-p',
  '--patch',
  '--patch-file',
]);
const MAX_WORDS = 40;
const MAX_PATCHES = 500;

interface Word extends TextRange {
  readonly text: string;
}

/** Finds the body of each `kubectl patch` command in a script, in file order. */
export function findKubectlPatches(text: string): KubectlPatch[] {
  if (!/\spatch\s/.test(text)) return [];
  const commands = Array.from(text.matchAll(COMMAND)).slice(0, MAX_PATCHES);
  return commands.flatMap(({ 0: start, 1: options, index }) => {
    const words = readShellWords(text, index + start.length);
    const range = findPatchBody(text, words, index);
    const written = [...options!.trim().split(/\s+/), ...words.map((word) => word.text)];
    return range ? [{ ...range, owner: parsePatchTarget(written) }] : [];
  });
}

/** Replaces the patch bodies with spaces, so that offsets stay valid. */
export function blankOutPatches(text: string, patches: readonly KubectlPatch[]): string {
  return patches.reduce(
    (rest, { from, to }) =>
      rest.slice(0, from) + rest.slice(from, to).replaceAll(/[^\r\n]+/g, replaceWithSpaces) + rest.slice(to),
    text,
  );
}

function readShellWords(text: string, from: number): Word[] {
  const words: Word[] = [];
  WORD.lastIndex = from;
  for (let match = WORD.exec(text); match && words.length < MAX_WORDS; match = WORD.exec(text)) {
    const word = match[1]!;
    words.push({ text: word, from: WORD.lastIndex - word.length, to: WORD.lastIndex });
  }
  return words;
}

function findPatchBody(text: string, words: readonly Word[], command: number): TextRange | undefined {
  const withHeredoc = words.find((word) => word.text.includes('<<'));
  if (withHeredoc) return findHeredocBody(text, withHeredoc.from);
  const at = words.findIndex((word) => PATCH_FLAG.test(word.text));
  const flag = words[at];
  if (!flag) return undefined;
  const { length } = PATCH_FLAG.exec(flag.text)![0];
  const argument = length < flag.text.length ? { from: flag.from + length, to: flag.to } : words[at + 1];
  if (!argument) return undefined;
  const [, variable] = /^"?\$\{?(\w+)\}?"?$/.exec(text.slice(argument.from, argument.to)) ?? [];
  return variable === undefined ? insideQuotes(text, argument) : findAssignedValue(text, variable, command);
}

/**
 * Returns the range of a shell variable's value, or undefined unless the script assigns the variable exactly
 * once, before the command.
 */
function findAssignedValue(text: string, variable: string, command: number): TextRange | undefined {
  const [only, ...others] = text.matchAll(new RegExp(String.raw`(?<![\w$-])${variable}\+?=`, 'g'));
  if (!only || others.length > 0 || only.index > command) return undefined;
  const from = only.index + only[0].length;
  if (/^"?\$\(cat\s*<</.test(text.slice(from, from + 20))) return findHeredocBody(text, from);
  const [word] = readShellWords(text, from);
  return word && insideQuotes(text, word);
}

function insideQuotes(text: string, { from, to }: TextRange): TextRange | undefined {
  const isQuoted = /["']/.test(text[from]!) && text[to - 1] === text[from];
  return isQuoted ? { from: from + 1, to: to - 1 } : undefined;
}

function findHeredocBody(text: string, at: number): TextRange | undefined {
  const start = HEREDOC.exec(text.slice(at, at + 500));
  if (!start) return undefined;
  const from = at + start.index + start[0].length;
  const length = text.slice(from).search(new RegExp(String.raw`^[ \t]*${start[1]}\b`, 'm'));
  return length < 0 ? undefined : { from, to: from + length };
}

/**
 * Returns the object that a command patches. `-n web deployment shop` and `deploy/shop --namespace=web` give
 * the same result.
 */
function parsePatchTarget(words: readonly string[]): SettingOwner[] {
  const plain = words.filter(
    (word, i) => /^["']?[\w${]/.test(word) && !FLAGS_WITH_VALUE.has(words[i - 1] ?? ''),
  );
  const [, name = 'patch'] = plain.flatMap((word) => word.replaceAll(/["']/g, '').split('/'));
  const [, namespace] = /(?:^| )(?:-n|--namespace)[ =]["']?([\w${}-]+)/.exec(words.join(' ')) ?? [];
  const outer: SettingOwner[] = namespace === undefined ? [] : [{ kind: 'service', name: namespace }];
  return [...outer, { kind: 'service', name }];
}

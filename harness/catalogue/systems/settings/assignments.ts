/** Where a program binds its variables, in Go, Java, JavaScript, TypeScript, Python and C#. */
import { escapePattern } from '../../../base/util/escape.ts';
import { blank, type TextRange } from './entry.ts';

export interface Binding {
  /** Where the name of the variable starts. */
  readonly at: number;
  /** Undefined for a parameter, `+=`, a pointer that a function can write to, and the like. */
  readonly value?: TextRange;
  /** A keyword, a type or `:=` introduces the variable. */
  readonly isDeclaration?: boolean;
}

const STRING_OR_COMMENT =
  /"""[\s\S]{0,5000}?"""|"(?:[^"\\\n]|\\.){0,2000}"|'(?:[^'\\\n]|\\.){0,2000}'|\/\/[^\n]*|\/\*[\s\S]{0,5000}?\*\/|(?<!\S)#[^\n]*/g;

/** Of the same length, without comments and without the content of strings. */
export function codeOf(text: string): string {
  return text.replaceAll(STRING_OR_COMMENT, (token) => {
    const spaces = token.replaceAll(/[^\r\n]+/g, blank);
    return /^["']/.test(token) ? `"${spaces.slice(2)}"` : spaces;
  });
}

const MAX_EXPRESSION_LENGTH = 300;

/** The expression that starts here: up to a comma, a semicolon, a closing bracket or the end of the statement. */
export function expressionAt(code: string, from: number): TextRange {
  const rest = code.slice(from, from + MAX_EXPRESSION_LENGTH);
  let depth = 0;
  let length = 0;
  for (; length < rest.length; length++) {
    const char = rest[length]!;
    if ('([{'.includes(char)) depth++;
    else if (')]}'.includes(char)) depth--;
    const endsLine = char === '\n' && !isContinued(rest.slice(0, length), rest.slice(length));
    if (depth < 0 || (depth === 0 && (char === ',' || char === ';' || endsLine))) break;
  }
  return { from, to: from + rest.slice(0, length).trimEnd().length };
}

function isContinued(before: string, after: string): boolean {
  return /[*+?|\\]$/.test(before.trimEnd()) || /^\s*[*+?|/]+ /.test(after);
}

/** What is looked at on each side of a name. */
const CONTEXT = 200;

/** `= 5`, `:= 5`, and with a type: `: number = 5`, ` time.Duration = 5`. */
const ASSIGNED = /^(?:[ \t]*:[ \t]*[\w.[\]]+|[ \t]+[\w.]+)?[ \t]*(:?=)(?![=>])\s*/;
const CHANGED = /^[ \t]*(?:(?:[-+*/%]|\|\||\?\?|<<|>>)=|\+\+|--)/;
const IN_TUPLE = /^(?:[ \t]*,[ \t]*\w+)+[ \t]*:?=(?![=>])/;
/** Modifiers and a type, or nothing, between the start of a statement and the name. */
const STATEMENT_START = /(?:^|[\n;])[ \t]*((?:[\w.<>?[\]]+[ \t]+)*)$/;
const CONDITION = /\b(?:if|else|for|while|case|return)\b/;

/** Every place that can give the variable a value, in the order of the file. */
export function bindingsOf(code: string, name: string): Binding[] {
  const occurrences = code.matchAll(occurrencesOf(name));
  return Array.from(occurrences, ({ 0: { length }, index: at }): Binding[] => {
    const end = at + length;
    const before = code.slice(Math.max(0, at - CONTEXT), at);
    const after = code.slice(end, end + CONTEXT);
    if (isParameter(before, after)) return [{ at }];
    const assigned = ASSIGNED.exec(after);
    if (!assigned) return isChanged(before, after) ? [{ at }] : [];
    const value = expressionAt(code, end + assigned[0].length);
    const [, modifiers] = STATEMENT_START.exec(before) ?? [];
    const isDeclaration = Boolean(modifiers) || assigned[1] === ':=' || isInGoGroup(code, at);
    // a named argument, or a property in an initializer of C#
    if (!isDeclaration && isArgument(before, after, code[value.to])) return [];
    const isStatement = modifiers !== undefined && !CONDITION.test(modifiers);
    return [isStatement ? { at, value, isDeclaration } : { at }];
  }).flat();
}

/** Not the member of another object. */
export function occurrencesOf(name: string): RegExp {
  return new RegExp(String.raw`(?<![\w$.])(?:this\.|self\.)?${escapePattern(name)}(?![\w$])`, 'g');
}

function isArgument(before: string, after: string, next: string | undefined): boolean {
  return (
    next === ',' ||
    /(?:\(|\bnew\b[^;{}]*\{)\s*$/.test(before) ||
    (/,\s*$/.test(before) && (/^=/.test(after) || /\n\s*$/.test(before)))
  );
}

function isChanged(before: string, after: string): boolean {
  // `flag.DurationVar(&lease, …)`, `int.TryParse(text, out lease)`
  const isWrittenTo = /[(,]\s*(?:&|(?:out|ref)\s+)$/.test(before);
  const isUnpacked = /\b(?:const|let|var|import)\s*[{[][^=;}\]]*$/.test(before);
  const isInTuple = /(?:^|\n)[ \t]*(?:(?:var|if|\w+,)[ \t]*)*$/.test(before) && IN_TUPLE.test(after);
  return isWrittenTo || isUnpacked || CHANGED.test(after) || isInTuple;
}

/** Of a function or a loop. */
function isParameter(before: string, after: string): boolean {
  const isInSignature =
    /\b(?:function|def|func|constructor)\b(?:[ \t]*\([^()]*\))?[^()\n]*\((?:[^()]*[,{])?\s*$/.test(before);
  const isOfArrow =
    /^\s*=>/.test(after) || (/[({,]\s*$/.test(before) && /^[^()]*\)(?::[^=\n]*)?\s*=>/.test(after));
  const hasTypeBefore =
    /[(,]\s*(?:final\s+)?(?!new\b|await\b)[\w.<>?]+[ \t]+$/.test(before) && /^\s*[,)=]/.test(after);
  const isOfMethod =
    /\n[ \t]*(?:\w+[ \t]+)*(?!if\b|while\b|switch\b)\w+\((?:[^()]*,)?\s*$/.test(before) &&
    /^[^()]*\)(?::[^=\n{]*)?[ \t]*\{/.test(after);
  const isOfLoop = /\bfor\b[ \t(]*(?:\w+[ \t,]+)*$/.test(before);
  return isInSignature || isOfArrow || hasTypeBefore || isOfMethod || isOfLoop;
}

/** `const ( … )` and `var ( … )`. */
function isInGoGroup(code: string, at: number): boolean {
  const before = code.slice(Math.max(0, at - 20 * CONTEXT), at);
  const opened = Math.max(before.lastIndexOf('const ('), before.lastIndexOf('var ('));
  return opened >= 0 && !/\n[ \t]*\)/.test(before.slice(opened));
}

/** In characters, from a local variable to its use. */
const MAX_DISTANCE = 20_000;

/** Whether the assignment has run whenever the program gets to the use: its block is still open there. */
export function reaches(code: string, { at, isDeclaration }: Binding, use: number): boolean {
  const lineStart = code.lastIndexOf('\n', at) + 1;
  const line = code.slice(lineStart, at);
  const indent = line.search(/\S|$/);
  // constants and fields can stand anywhere in their file or class
  const isField = /\b(?:static|private|public|protected|internal)\b/.test(line);
  const isGlobal = indent === 0 || isInGoGroup(code, at);
  if (isDeclaration && (isField || isGlobal)) return true;
  if (at > use || use - at > MAX_DISTANCE) return false;
  const lines = code
    .slice(at, use + 1)
    .split('\n')
    .slice(1);
  return lines.every((one) => one.trim() === '' || one.search(/\S/) >= indent);
}

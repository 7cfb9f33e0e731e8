/**
 * Resolves settings whose value is a variable in source code, as in `LeaseDuration: &leaseDuration`. A
 * variable is resolved only if it has a single, plain assignment.
 */

import { nounForCount } from '../../../base/util/text.ts';
import {
  blankCommentsAndStrings,
  buildVariableRegex,
  doesAssignmentReachUse,
  findExpressionRange,
  findVariableBindings,
  type VariableBinding,
} from './assignments.ts';
import type { LocatedEntry, ParsedSettingsFile } from './entries.ts';
import { type TextRange, trimQuotesFromRange } from './entry.ts';
import { parseEnvironmentReference } from './environment.ts';
import type { SettingMatch } from './match.ts';
import { parseSettingValue } from './value.ts';

/** Matches a variable: a name that is not a call, a member of another object or the name of an argument. */
const VARIABLE = /(?<![\w$.])(?:this\.|self\.)?([A-Za-z_]\w*)(?![\w$]|\s*[.(={:])/g;

/** Matches calls and casts that change only the type of a value, such as `int(x)`. */
const CONVERSION =
  /(?<![\w.])(?:time\.Duration|ptr\.To|pointer\.\w+|String\.valueOf|(?:Integer|Long)\.toString|strconv\.Itoa|int(?:32|64)?|str|String|Number)\(([^()]*)\)|\((?:int|long)\)\s*|\.[tT]oString\(\)|metav1\.Duration\{\s*Duration:\s*([^{}]*)\}/g;

/** Matches text that is not an expression: the words of a command line, or a HOCON or shell reference. */
const NO_EXPRESSION = /[\w"]\s+-{0,2}\w|\\|\$\{/;

/** Matches an operator after a number, which shows that the number is only the start of an expression. */
const OPERATOR = /^[ \t]*(?:[-+*/%]|<<|if)[ \t]+[\w(]/;

/**
 * The maximum number of steps that are followed when one variable is defined by another, as in `a = b; b =
 * 10`.
 */
const MAX_DEPTH = 4;
/** Limits how many variables are looked up, because each lookup scans the whole file. */
const MAX_VARIABLES = 200;

interface Evaluated {
  /** The expression with its variables replaced by their values. */
  readonly expression: string;
  /** The range of the literal that provides the value. Undefined if the value combines several variables. */
  readonly literal: TextRange | undefined;
  /** The variables that the expression depends on. */
  readonly variables: readonly string[];
  readonly doubt?: string | undefined;
}

/**
 * Replaces variables in the matches with their values. The assignments to those variables are dropped from
 * the matches, even if a variable is named like a setting.
 * @param mentioned Further places that name a setting. Each is kept only if its value is a variable.
 */
export function resolveVariablesInMatches(
  text: string,
  matches: readonly SettingMatch[],
  mentioned: readonly SettingMatch[],
  originOf: ParsedSettingsFile['originOf'],
): readonly SettingMatch[] {
  if (matches.length + mentioned.length === 0) return matches;
  const program = new Program(text, originOf);
  const matchedKeyEnds = new Set(matches.map(({ entry }) => entry.key.to));
  const allMatches = [...matches, ...mentioned.filter(({ entry }) => !matchedKeyEnds.has(entry.key.to))];
  const evaluated = allMatches.map((match) => program.evaluate(match));
  const variables = new Set(evaluated.flatMap((value) => value?.variables ?? []));
  return allMatches.flatMap((match, i): SettingMatch[] => {
    const value = evaluated[i];
    if (variables.has(program.variableAssignedBy(match) ?? '')) return [];
    if (value) return [program.resolved(match, value)];
    return i < matches.length && !program.isArgument(match) ? [program.checked(match)] : [];
  });
}

class Program {
  readonly #text: string;
  readonly #code: string;
  readonly #originOf: ParsedSettingsFile['originOf'];
  readonly #bindings = new Map<string, readonly VariableBinding[]>();
  readonly #occurrences = new Map<string, number>();

  constructor(text: string, originOf: ParsedSettingsFile['originOf']) {
    this.#text = text;
    this.#code = blankCommentsAndStrings(text);
    this.#originOf = originOf;
  }

  /**
   * Evaluates a match's value. Returns undefined unless the value uses a variable that this file binds or is
   * a shorthand property.
   */
  evaluate(match: SettingMatch): Evaluated | undefined {
    const { key, from } = match.entry;
    if (isShorthand(this.#code, key)) {
      const name = nameEndingAt(this.#code, key.to);
      const value = this.#evaluate({ from: key.to - name.length, to: key.to }, 0);
      return value.variables.length > 0
        ? value
        : { ...value, doubt: 'comes from a variable that this file does not assign' };
    }
    if (!this.#isInCode(match) || this.isArgument(match)) return undefined;
    const range = findExpressionRange(this.#code, from);
    if (NO_EXPRESSION.test(this.#code.slice(range.from, range.to))) return undefined;
    const value = this.#evaluate(range, 0);
    return value.variables.length > 0 ? value : undefined;
  }

  /**
   * Returns whether the key is a variable passed as an argument. In `log(sessionTimeout, other)`, the text
   * after the name is not its value.
   */
  isArgument({ entry: { key } }: SettingMatch): boolean {
    const name = nameEndingAt(this.#code, key.to);
    const isListed = /^\s*[,)]/.test(this.#code.slice(key.to, key.to + 100));
    return isListed && name !== '' && this.#getBindings(name).length > 0;
  }

  /**
   * Returns the name of the variable that the match assigns, or undefined if the match is not an assignment.
   */
  variableAssignedBy({ entry: { key } }: SettingMatch): string | undefined {
    const name = this.#code.slice(key.from, key.to).replace(/^(?:this|self)\./, '');
    if (!/^[A-Za-z_]\w*$/.test(name)) return undefined;
    return this.#getBindings(name).some(({ at }) => at === key.from) ? name : undefined;
  }

  resolved(match: SettingMatch, { expression, literal, variables, doubt }: Evaluated): SettingMatch {
    const { entry, bare } = match;
    const [name] = variables as [string];
    if (doubt !== undefined) return { ...match, entry: { ...entry, doubt } };
    if (parseEnvironmentReference(expression)) return { ...match, entry: { ...entry, value: expression } };
    if (parseSettingValue(expression, bare ?? 'ms') === undefined) {
      const why = `comes from ${name} (${this.#formatBindingLines(name)}), which is not a literal value`;
      return { ...match, entry: { ...entry, doubt: why } };
    }
    const shared = variables.find((variable) => this.#countUses(variable, entry.key) > 1);
    const isWhole = literal !== undefined && this.#text.slice(literal.from, literal.to) === expression;
    const computed = isWhole ? undefined : `it is computed from ${name}`;
    const readOnly = shared === undefined ? computed : `${shared} is also used elsewhere`;
    const place = literal ?? findExpressionRange(this.#code, entry.from);
    const resolvedEntry = {
      ...entry,
      ...place,
      ...this.#originOf(place.from),
      value: expression,
      loose: true as const,
    };
    return { ...match, entry: { ...resolvedEntry, ...(readOnly !== undefined && { readOnly }) } };
  }

  /**
   * Checks a value that uses no variable. Marks the value as uncertain if it is only the start of an
   * expression, as in `10 + x`, or if it is assigned to a variable that is later reassigned.
   */
  checked(match: SettingMatch): SettingMatch {
    const { entry } = match;
    if (!this.#isInCode(match)) return match;
    if (OPERATOR.test(this.#code.slice(entry.to, entry.to + 20)))
      return { ...match, entry: { ...entry, doubt: 'is computed, not a literal value' } };
    const written = this.#text.slice(entry.from, findExpressionRange(this.#code, entry.from).to);
    const converted = withoutConversions(written);
    const offset = converted === written ? -1 : written.indexOf(converted);
    if (
      parseSettingValue(entry.value, 'ms') === undefined &&
      parseSettingValue(converted, 'ms') !== undefined &&
      offset >= 0
    ) {
      const from = entry.from + offset;
      return {
        ...match,
        entry: { ...entry, value: converted, from, to: from + converted.length, loose: true },
      };
    }
    const name = this.variableAssignedBy(match);
    if (name === undefined) return match;
    const bindings = this.#getBindings(name);
    // Only a declared variable counts as reassigned. A settings file has no declarations, and there the last
    // assignment simply wins.
    const isDeclared = bindings.some(({ at, isDeclaration }) => isDeclaration && this.#isMutable(at));
    const isChanged = bindings.some(({ isDeclaration }) => !isDeclaration);
    return isDeclared && isChanged
      ? { ...match, entry: { ...entry, doubt: this.#describeReassignment(name) } }
      : match;
  }

  #isMutable(at: number): boolean {
    const isKeyword = /\b(?:let|var|int|long)[ \t]+$/.test(this.#code.slice(Math.max(0, at - 20), at));
    return isKeyword || /^\w+[ \t]*:=/.test(this.#code.slice(at, at + 100));
  }

  /** Returns whether the value is in source code, as opposed to a string, a command line or markup. */
  #isInCode({ entry: { from, syntax, around } }: SettingMatch): boolean {
    const isCode = around.length === 0 && syntax !== 'flags' && syntax !== 'xml' && syntax !== 'erlang';
    return isCode && this.#code[from] === this.#text[from];
  }

  #evaluate(range: TextRange, depth: number): Evaluated {
    const names = Array.from(this.#code.slice(range.from, range.to).matchAll(VARIABLE));
    const bound = names.filter(([, name]) => this.#getBindings(name!).length > 0);
    const span = trimQuotesFromRange(this.#text, range);
    let expression = this.#text.slice(span.from, span.to);
    if (bound.length === 0)
      return { expression: withoutConversions(expression), literal: span, variables: [] };
    const parts = bound.map(({ 1: name, index }) => this.#evaluateVariable(name!, range.from + index, depth));
    expression = this.#text.slice(range.from, range.to);
    // Replacing from the end keeps the earlier offsets valid.
    for (let i = bound.length - 1; i >= 0; i--) {
      const { 0: written, index } = bound[i]!;
      expression =
        expression.slice(0, index) + parts[i]!.expression + expression.slice(index + written.length);
    }
    return {
      expression: withoutConversions(expression).slice(0, 1000),
      literal: parts.length === 1 ? parts[0]!.literal : undefined,
      variables: parts.flatMap(({ variables }) => variables),
      doubt: parts.find(({ doubt }) => doubt !== undefined)?.doubt,
    };
  }

  #evaluateVariable(name: string, use: number, depth: number): Evaluated {
    const bindings = this.#getBindings(name);
    const [only] = bindings as [VariableBinding];
    const unknown = { expression: name, literal: undefined, variables: [name] };
    if (bindings.length > 1) return { ...unknown, doubt: this.#describeReassignment(name) };
    if (!only.value || depth >= MAX_DEPTH || !doesAssignmentReachUse(this.#code, only, use))
      return {
        ...unknown,
        doubt: `comes from ${name} (${this.#formatBindingLines(name)}), whose value is known only at run time`,
      };
    const value = this.#evaluate(only.value, depth + 1);
    return { ...value, variables: [name, ...value.variables] };
  }

  #describeReassignment(name: string): string {
    return `comes from ${name}, which is assigned more than once (${this.#formatBindingLines(name)})`;
  }

  #formatBindingLines(name: string): string {
    const first = this.#getBindings(name).slice(0, 5);
    const lines = [...new Set(first.map(({ at }) => this.#originOf(at).line))];
    return `${nounForCount(lines.length, 'line')} ${lines.join(', ')}`;
  }

  /** Counts the uses of a variable, excluding its assignment and a key with the same name. */
  #countUses(name: string, key: TextRange): number {
    const count = this.#occurrences.getOrInsertComputed(
      name,
      () => Array.from(this.#code.matchAll(buildVariableRegex(name))).length,
    );
    const isAlsoKey = this.#code.slice(key.from, key.to) === name && this.#code[key.from - 1] !== '.';
    return count - 1 - Number(isAlsoKey && !isShorthand(this.#code, key));
  }

  #getBindings(name: string): readonly VariableBinding[] {
    if (!this.#bindings.has(name) && this.#bindings.size < MAX_VARIABLES)
      this.#bindings.set(name, findVariableBindings(this.#code, name));
    return this.#bindings.get(name) ?? [];
  }
}

function withoutConversions(expression: string): string {
  return expression.replaceAll(CONVERSION, '$1$2').replace(/^[&*]/, '').trim();
}

function nameEndingAt(code: string, to: number): string {
  return /(?<![\w.])\w+$/.exec(code.slice(Math.max(0, to - 200), to))?.[0] ?? '';
}

/** Returns whether the key is a JavaScript shorthand property, as in `{ groupId, sessionTimeout }`. */
function isShorthand(code: string, { to }: TextRange): boolean {
  const name = nameEndingAt(code, to);
  const from = to - name.length;
  // Requiring camelCase excludes Erlang tuples such as `{heartbeat, 30}`.
  if (!/^[a-z]+[A-Z]/.test(name) || !/^\s*[,}]/.test(code.slice(to, to + 100))) return false;
  const before = code.slice(Math.max(0, from - 2000), from);
  const open = before.replaceAll(/\([^()]*\)|\[[^[\]]*\]/g, '');
  return (
    /[{,]$/.test(before.trimEnd()) &&
    open.lastIndexOf('{') > Math.max(open.lastIndexOf('('), open.lastIndexOf('['))
  );
}

/** Finds the shorthand properties with camelCase names, which could be settings. */
export function findShorthandProperties(
  text: string,
  originOf: ParsedSettingsFile['originOf'],
): LocatedEntry[] {
  const code = blankCommentsAndStrings(text);
  return Array.from(code.matchAll(/\b[a-z]+[A-Z]\w*(?=\s{0,99}[,}])/g)).flatMap(
    ({ 0: name, index }): LocatedEntry[] => {
      const key = { from: index, to: index + name.length };
      if (!isShorthand(code, key)) return [];
      const place = { ...key, key, whole: key, ...originOf(index) };
      return [{ path: [name], around: [], owner: [], syntax: 'lines', loose: true, value: name, ...place }];
    },
  );
}

/** Settings whose value is a variable of a program: `LeaseDuration: &leaseDuration`. Only a single, plain assignment is followed. */

import { nounForCount } from '../../../base/util/text.ts';
import { type Binding, bindingsOf, codeOf, expressionAt, occurrencesOf, reaches } from './assignments.ts';
import type { Entries, FoundEntry } from './entries.ts';
import { type TextRange, unquoted } from './entry.ts';
import { fromEnvironment } from './environment.ts';
import type { Match } from './match.ts';
import { parseValue } from './value.ts';

/** A name that is neither called, nor a member of another object, nor the name of an argument. */
const VARIABLE = /(?<![\w$.])(?:this\.|self\.)?([A-Za-z_]\w*)(?![\w$]|\s*[.(={:])/g;

/** Calls and casts that change only the type of a value. */
const CONVERSION =
  /(?<![\w.])(?:time\.Duration|ptr\.To|pointer\.\w+|String\.valueOf|(?:Integer|Long)\.toString|strconv\.Itoa|int(?:32|64)?|str|String|Number)\(([^()]*)\)|\((?:int|long)\)\s*|\.[tT]oString\(\)|metav1\.Duration\{\s*Duration:\s*([^{}]*)\}/g;

/** Words of a command line, or a reference of HOCON or a shell. */
const NO_EXPRESSION = /[\w"]\s+-{0,2}\w|\\|\$\{/;

/** What follows a number that is only the start of an expression. */
const OPERATOR = /^[ \t]*(?:[-+*/%]|<<|if)[ \t]+[\w(]/;

/** A variable can be defined by others. */
const MAX_DEPTH = 4;
/** Each one costs a pass over the file. */
const MAX_VARIABLES = 200;

interface Evaluated {
  /** With the values of its variables. */
  readonly expression: string;
  /** Where the number is written, if it is in one place. */
  readonly literal: TextRange | undefined;
  /** The variables that it depends on. */
  readonly variables: readonly string[];
  readonly doubt?: string | undefined;
}

/**
 * Replaces variables by their values. Assignments to these variables are no settings of their own, whatever their names are.
 * @param mentioned more places that name a setting: they count only if their value is a variable
 */
export function withVariables(
  text: string,
  matches: readonly Match[],
  mentioned: readonly Match[],
  originOf: Entries['originOf'],
): readonly Match[] {
  if (matches.length + mentioned.length === 0) return matches;
  const program = new Program(text, originOf);
  const known = new Set(matches.map(({ entry }) => entry.key.to));
  const all = [...matches, ...mentioned.filter(({ entry }) => !known.has(entry.key.to))];
  const evaluated = all.map((match) => program.evaluate(match));
  const variables = new Set(evaluated.flatMap((value) => value?.variables ?? []));
  return all.flatMap((match, i): Match[] => {
    const value = evaluated[i];
    if (variables.has(program.variableAssignedBy(match) ?? '')) return [];
    if (value) return [program.resolved(match, value)];
    return i < matches.length && !program.isArgument(match) ? [program.checked(match)] : [];
  });
}

class Program {
  readonly #text: string;
  readonly #code: string;
  readonly #originOf: Entries['originOf'];
  readonly #bindings = new Map<string, readonly Binding[]>();
  readonly #occurrences = new Map<string, number>();

  constructor(text: string, originOf: Entries['originOf']) {
    this.#text = text;
    this.#code = codeOf(text);
    this.#originOf = originOf;
  }

  /** Undefined unless the value has a variable that this file binds, or is a variable for certain. */
  evaluate(match: Match): Evaluated | undefined {
    const { key, from } = match.entry;
    if (isShorthand(this.#code, key)) {
      const name = nameEndingAt(this.#code, key.to);
      const value = this.#evaluate({ from: key.to - name.length, to: key.to }, 0);
      return value.variables.length > 0
        ? value
        : { ...value, doubt: 'comes from a variable that this file does not assign' };
    }
    if (!this.#isInCode(match) || this.isArgument(match)) return undefined;
    const range = expressionAt(this.#code, from);
    if (NO_EXPRESSION.test(this.#code.slice(range.from, range.to))) return undefined;
    const value = this.#evaluate(range, 0);
    return value.variables.length > 0 ? value : undefined;
  }

  /** In `log(sessionTimeout, other)`, a variable is passed on, and what follows it is not its value. */
  isArgument({ entry: { key } }: Match): boolean {
    const name = nameEndingAt(this.#code, key.to);
    const isListed = /^\s*[,)]/.test(this.#code.slice(key.to, key.to + 100));
    return isListed && name !== '' && this.#bindingsOf(name).length > 0;
  }

  /** The variable, if the match is an assignment to one. */
  variableAssignedBy({ entry: { key } }: Match): string | undefined {
    const name = this.#code.slice(key.from, key.to).replace(/^(?:this|self)\./, '');
    if (!/^[A-Za-z_]\w*$/.test(name)) return undefined;
    return this.#bindingsOf(name).some(({ at }) => at === key.from) ? name : undefined;
  }

  resolved(match: Match, { expression, literal, variables, doubt }: Evaluated): Match {
    const { entry, bare } = match;
    const [name] = variables as [string];
    if (doubt !== undefined) return { ...match, entry: { ...entry, doubt } };
    if (fromEnvironment(expression)) return { ...match, entry: { ...entry, value: expression } };
    if (parseValue(expression, bare ?? 'ms') === undefined) {
      const why = `comes from ${name} (${this.#linesOf(name)}), which is not a literal value`;
      return { ...match, entry: { ...entry, doubt: why } };
    }
    const shared = variables.find((one) => this.#countUses(one, entry.key) > 1);
    const isWhole = literal !== undefined && this.#text.slice(literal.from, literal.to) === expression;
    const computed = isWhole ? undefined : `it is computed from ${name}`;
    const readOnly = shared === undefined ? computed : `${shared} is also used elsewhere`;
    const place = literal ?? expressionAt(this.#code, entry.from);
    const own = {
      ...entry,
      ...place,
      ...this.#originOf(place.from),
      value: expression,
      loose: true as const,
    };
    return { ...match, entry: { ...own, ...(readOnly !== undefined && { readOnly }) } };
  }

  /** With a doubt if the value is only the start of an expression, or the first of several values of a variable. */
  checked(match: Match): Match {
    const { entry } = match;
    if (!this.#isInCode(match)) return match;
    if (OPERATOR.test(this.#code.slice(entry.to, entry.to + 20)))
      return { ...match, entry: { ...entry, doubt: 'is computed, not a literal value' } };
    const written = this.#text.slice(entry.from, expressionAt(this.#code, entry.from).to);
    const converted = withoutConversions(written);
    const offset = converted === written ? -1 : written.indexOf(converted);
    if (
      parseValue(entry.value, 'ms') === undefined &&
      parseValue(converted, 'ms') !== undefined &&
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
    const bindings = this.#bindingsOf(name);
    // in a settings file, the last line counts, and nothing is declared
    const isDeclared = bindings.some(({ at, isDeclaration }) => isDeclaration && this.#isMutable(at));
    const isChanged = bindings.some(({ isDeclaration }) => !isDeclaration);
    return isDeclared && isChanged ? { ...match, entry: { ...entry, doubt: this.#reassigned(name) } } : match;
  }

  #isMutable(at: number): boolean {
    const isKeyword = /\b(?:let|var|int|long)[ \t]+$/.test(this.#code.slice(Math.max(0, at - 20), at));
    return isKeyword || /^\w+[ \t]*:=/.test(this.#code.slice(at, at + 100));
  }

  /** Not in a string, a command line or markup. */
  #isInCode({ entry: { from, syntax, around } }: Match): boolean {
    const isCode = around.length === 0 && syntax !== 'flags' && syntax !== 'xml' && syntax !== 'erlang';
    return isCode && this.#code[from] === this.#text[from];
  }

  #evaluate(range: TextRange, depth: number): Evaluated {
    const names = Array.from(this.#code.slice(range.from, range.to).matchAll(VARIABLE));
    const bound = names.filter(([, name]) => this.#bindingsOf(name!).length > 0);
    const span = unquoted(this.#text, range);
    let expression = this.#text.slice(span.from, span.to);
    if (bound.length === 0)
      return { expression: withoutConversions(expression), literal: span, variables: [] };
    const parts = bound.map(({ 1: name, index }) => this.#valueOfVariable(name!, range.from + index, depth));
    expression = this.#text.slice(range.from, range.to);
    // from the end, so that the other places stay valid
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

  #valueOfVariable(name: string, use: number, depth: number): Evaluated {
    const bindings = this.#bindingsOf(name);
    const [only] = bindings as [Binding];
    const unknown = { expression: name, literal: undefined, variables: [name] };
    if (bindings.length > 1) return { ...unknown, doubt: this.#reassigned(name) };
    if (!only.value || depth >= MAX_DEPTH || !reaches(this.#code, only, use))
      return {
        ...unknown,
        doubt: `comes from ${name} (${this.#linesOf(name)}), whose value is known only at run time`,
      };
    const value = this.#evaluate(only.value, depth + 1);
    return { ...value, variables: [name, ...value.variables] };
  }

  #reassigned(name: string): string {
    return `comes from ${name}, which is assigned more than once (${this.#linesOf(name)})`;
  }

  #linesOf(name: string): string {
    const first = this.#bindingsOf(name).slice(0, 5);
    const lines = [...new Set(first.map(({ at }) => this.#originOf(at).line))];
    return `${nounForCount(lines.length, 'line')} ${lines.join(', ')}`;
  }

  /** Apart from its assignment, and from a key of the same name. */
  #countUses(name: string, key: TextRange): number {
    const count = this.#occurrences.get(name) ?? Array.from(this.#code.matchAll(occurrencesOf(name))).length;
    this.#occurrences.set(name, count);
    const isAlsoKey = this.#code.slice(key.from, key.to) === name && this.#code[key.from - 1] !== '.';
    return count - 1 - Number(isAlsoKey && !isShorthand(this.#code, key));
  }

  #bindingsOf(name: string): readonly Binding[] {
    if (!this.#bindings.has(name) && this.#bindings.size < MAX_VARIABLES)
      this.#bindings.set(name, bindingsOf(this.#code, name));
    return this.#bindings.get(name) ?? [];
  }
}

function withoutConversions(expression: string): string {
  return expression.replaceAll(CONVERSION, '$1$2').replace(/^[&*]/, '').trim();
}

function nameEndingAt(code: string, to: number): string {
  return /(?<![\w.])\w+$/.exec(code.slice(Math.max(0, to - 200), to))?.[0] ?? '';
}

/** `{ groupId, sessionTimeout }` in JavaScript: the name is also the value. */
function isShorthand(code: string, { to }: TextRange): boolean {
  const name = nameEndingAt(code, to);
  const from = to - name.length;
  // not a tuple of Erlang, such as `{heartbeat, 30}`
  if (!/^[a-z]+[A-Z]/.test(name) || !/^\s*[,}]/.test(code.slice(to, to + 100))) return false;
  const before = code.slice(Math.max(0, from - 2000), from);
  const open = before.replaceAll(/\([^()]*\)|\[[^[\]]*\]/g, '');
  return (
    /[{,]$/.test(before.trimEnd()) &&
    open.lastIndexOf('{') > Math.max(open.lastIndexOf('('), open.lastIndexOf('['))
  );
}

/** Shorthand properties whose names have several words, as those of settings do. */
export function shorthandsIn(text: string, originOf: Entries['originOf']): FoundEntry[] {
  const code = codeOf(text);
  return Array.from(code.matchAll(/\b[a-z]+[A-Z]\w*(?=\s{0,99}[,}])/g)).flatMap(
    ({ 0: name, index }): FoundEntry[] => {
      const key = { from: index, to: index + name.length };
      if (!isShorthand(code, key)) return [];
      const place = { ...key, key, whole: key, ...originOf(index) };
      return [{ path: [name], around: [], owner: [], syntax: 'lines', loose: true, value: name, ...place }];
    },
  );
}

/** Turns schema errors in scenarios, config files and detector parameters into readable messages. */
import type * as z from 'zod';
import type { ErrorDetails } from './errors.ts';
import { toInputJsonSchema } from './json-schema.ts';
import { didYouMean, findClosestName } from './suggest.ts';

export interface ValidationProblem {
  /** The path of the invalid value within the document, such as `['phases', 1, 'name']`. */
  readonly path: readonly (string | number)[];
  /**
   * The offending key of the object at `path`, such as an unknown key. Absent if the problem is the value at
   * `path` itself.
   */
  readonly key?: string;
  readonly message: string;
  /** What to do about the problem, if `message` does not say so. */
  readonly fix?: string;
  /**
   * The underlying error if a referenced file, such as a detector, failed to load. It is reported instead of
   * `message` if the reference came from the command line and not from a scenario file.
   */
  readonly error?: ErrorDetails;
  /**
   * Set if the scenario is well written, but cannot apply to the subject. If all its problems are of this
   * kind, a run of a real system skips the scenario, with `message` as the reason.
   */
  readonly inapplicable?: true;
}

/** Formats a path of keys and indexes, as in `phases[1].faults[0].node`. */
export function formatKeyPath(path: readonly PropertyKey[]): string {
  return path
    .map((key, i) => (typeof key === 'number' ? `[${key}]` : i > 0 ? `.${String(key)}` : String(key)))
    .join('');
}

/** Formats a problem with a detector from the command line as "argument: parameter: message". */
export function formatDetectorFlagProblem(
  { path: [, i, , param], key, message }: ValidationProblem,
  typed: readonly string[],
): string {
  const argument = typeof i === 'number' ? typed[i] : undefined;
  return [argument, key === undefined && param, message].filter(Boolean).join(': ');
}

export type KeyPath = (string | number)[];
type JsonSchema = {
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  items?: JsonSchema;
  oneOf?: JsonSchema[];
  anyOf?: JsonSchema[];
  allOf?: JsonSchema[];
  $ref?: string;
  $defs?: Record<string, JsonSchema>;
  const?: unknown;
};

/**
 * Turns schema errors into messages that suggest the nearest valid name. A misspelt key is reported only
 * once, and not again as a missing key.
 */
export function explainSchemaIssues(
  issues: readonly z.core.$ZodIssue[],
  schema: z.ZodType,
  input: unknown,
): ValidationProblem[] {
  const misspelt = new Set<string>();
  for (const issue of issues) {
    if (issue.code !== 'unrecognized_keys') continue;
    const known = listValidKeys(schema, issue.path as KeyPath, input);
    for (const key of issue.keys)
      misspelt.add(formatKeyPath([...issue.path, findClosestName(key, known) ?? key]));
  }
  return issues
    .filter(({ path }) => valueAt(input, path as KeyPath) !== undefined || !misspelt.has(formatKeyPath(path)))
    .flatMap((issue) => explainIssue(issue, schema, input));
}

function explainIssue(issue: z.core.$ZodIssue, schema: z.ZodType, input: unknown): ValidationProblem[] {
  const path = issue.path as KeyPath;
  if (path.length === 0 && issue.code === 'invalid_type') {
    const known = listValidKeys(schema, path, {});
    const example = known.includes('faults') ? '"duration: 1m" and "faults: …"' : `"${known[0] ?? 'key'}: …"`;
    return [{ path, message: `expected key-value pairs, such as ${example}` }];
  }
  if (issue.code === 'unrecognized_keys') {
    const known = listValidKeys(schema, path, input);
    const suggestNested = (key: string): string => {
      const parents = known.filter((parent) => listValidKeys(schema, [...path, parent], input).includes(key));
      return parents.length === 0
        ? ''
        : `; did you mean ${parents.map((parent) => `"${parent}.${key}"`).join(' or ')}?`;
    };
    return issue.keys.map((key) => ({
      path,
      key,
      message: `unknown key "${key}"${suggestNested(key) || didYouMean(key, known) || ` (known: ${known.join(', ')})`}`,
    }));
  }
  if (issue.code === 'invalid_value') {
    const given = valueAt(input, path);
    const values = issue.values.map(String);
    const hint = typeof given === 'string' ? didYouMean(given, values) : '';
    const actual = given === undefined ? 'missing' : `not ${JSON.stringify(given)}`;
    return [{ path, message: `expected ${values.map((v) => `"${v}"`).join(' or ')}, ${actual}${hint}` }];
  }
  if (issue.code === 'invalid_union') return [explainUnion(issue, path, schema, input)];
  if (issue.code === 'invalid_type' && valueAt(input, path) === undefined) {
    return [
      { path, message: /^Invalid input/.test(issue.message) ? 'missing' : `missing; ${issue.message}` },
    ];
  }
  const given = valueAt(input, path);
  if (issue.code === 'invalid_type' && given === null)
    return [{ path, message: 'empty: write a value, or remove the key' }];
  const isNumber = typeof given === 'number';
  if (
    issue.code === 'invalid_type' &&
    !isNumber &&
    /^Invalid input: expected (number|int),/.test(issue.message)
  )
    return [{ path, message: `expected a number, not ${JSON.stringify(given)}` }];
  const showGiven = isNumber && issue.code !== 'custom' && !/, not /.test(issue.message);
  const message = formatSchemaIssue(issue);
  return [{ path, message: showGiven ? `${message}, not ${given}` : message }];
}

function explainUnion(
  issue: z.core.$ZodIssueInvalidUnion,
  path: KeyPath,
  schema: z.ZodType,
  input: unknown,
): ValidationProblem {
  const { discriminator, options } = issue as { discriminator?: string; options?: unknown[] };
  if (discriminator) {
    const known = (options ?? []).map(String);
    const given = valueAt(input, path);
    const problem = given === undefined ? 'missing' : `unknown ${discriminator} "${String(given)}"`;
    const keys = Object.keys((valueAt(input, path.slice(0, -1)) as object | undefined) ?? {});
    const misspelt = given === undefined ? findClosestName(discriminator, keys) : undefined;
    const rename = misspelt ? `; is "${misspelt}" a typo?` : '';
    const hint = given === undefined ? rename : didYouMean(String(given), known);
    return { path, message: `${problem}${hint} (known: ${known.join(', ')})` };
  }
  // The value matches no alternative of the union. Report the alternative whose error is nested deepest,
  // because the user probably meant that alternative.
  const branches = issue.errors.filter((errors) => errors.length > 0);
  const depth = (errors: z.core.$ZodIssue[]): number =>
    Math.max(...errors.map((e) => e.path.length + (e.code === 'invalid_type' ? 0 : 0.5)));
  const meant = [...branches].sort((a, b) => depth(b) - depth(a))[0] ?? [];
  // Report an unknown key first, because a typo also makes the intended key appear to be missing.
  const typo = meant.find((error) => error.code === 'unrecognized_keys');
  if (typo) return explainIssue({ ...typo, path: [...path, ...typo.path] }, schema, input)[0]!;
  const best = meant[0];
  if (!best) return { path, message: issue.message };
  return {
    path: [...path, ...(best.path as KeyPath)],
    message:
      /^Invalid input$/.test(issue.message) || best.code === 'too_small'
        ? formatSchemaIssue(best)
        : issue.message,
  };
}

/** Returns the message of a schema error in plain English. */
export function formatSchemaIssue(issue: z.core.$ZodIssue): string {
  if (issue.code === 'too_small' && issue.origin === 'array') return 'empty: expected at least one';
  // Rewrite only zod's default messages, because a schema may define its own.
  if (/^Too (small|big): expected (number|int) /.test(issue.message)) {
    if (issue.code === 'too_small')
      return `must be ${issue.inclusive ? 'at least' : 'above'} ${issue.minimum}`;
    if (issue.code === 'too_big') return `must be ${issue.inclusive ? 'at most' : 'below'} ${issue.maximum}`;
  }
  return issue.message
    .replace(/^Invalid input: /, '')
    .replace('expected int, received number', 'must be a whole number');
}

function valueAt(input: unknown, path: KeyPath): unknown {
  return path.reduce<unknown>(
    (value, key) => (value as Record<string | number, unknown> | undefined)?.[key],
    input,
  );
}

/**
 * Returns the keys that the schema allows at a path. For a union, only the alternatives that match the input
 * count: `fault: 'crash'` selects the keys of the crash fault, for example.
 */
export function listValidKeys(schema: z.ZodType, path: KeyPath, input: unknown): string[] {
  const root = toInputJsonSchema(schema) as JsonSchema;
  const expand = (node: JsonSchema | undefined, value: unknown): JsonSchema[] => {
    if (!node || typeof node !== 'object') return [];
    if (node.$ref) return expand(root.$defs?.[node.$ref.split('/').at(-1)!], value);
    const parts = node.oneOf ?? node.anyOf ?? node.allOf;
    if (!parts) return [node];
    const alternatives = parts.flatMap((part) => expand(part, value));
    const meant = alternatives.filter((part) => constantsMatch(part, value));
    return meant.length > 0 ? meant : alternatives;
  };
  let nodes = expand(root, input);
  let value = input;
  for (const key of path) {
    value = (value as Record<string | number, unknown> | undefined)?.[key];
    nodes = nodes.flatMap((node) => {
      if (typeof key === 'number') return expand(node.items, value);
      const property = node.properties?.[key];
      return expand(
        property ?? (typeof node.additionalProperties === 'object' ? node.additionalProperties : undefined),
        value,
      );
    });
  }
  return [...new Set(nodes.flatMap((node) => Object.keys(node.properties ?? {})))];
}

function constantsMatch(node: JsonSchema, value: unknown): boolean {
  const constants = Object.entries(node.properties ?? {}).filter(([, property]) => 'const' in property);
  return (
    constants.length > 0 &&
    constants.every(
      ([key, property]) => (value as Record<string, unknown> | undefined)?.[key] === property.const,
    )
  );
}

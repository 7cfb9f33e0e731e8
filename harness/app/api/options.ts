/**
 * Validates the options of `run()`, `tune()` and `compare()` at run time, since JavaScript callers have no
 * type checks.
 */
import * as z from 'zod';
import { explainSchemaIssues } from '../../base/util/problems.ts';
import { combineProblemsIntoError, createModuleSource } from '../../base/util/source-file.ts';

/**
 * A schema that accepts any value. Used for callbacks, abort signals and objects that are validated
 * elsewhere.
 */
export const anyValueSchema = z.custom<never>(() => true);

/**
 * Parses the options of an API call. Throws on unknown options and invalid values.
 * @param call the function to name in errors, such as `run()`
 */
export function parseApiOptions<T extends z.ZodObject>(
  call: string,
  schema: T,
  options: object,
): z.output<T> {
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const parsed = schema.safeParse(given);
  if (parsed.success) return parsed.data;
  throw combineProblemsIntoError(
    createModuleSource(call, given, 'invalid-value'),
    explainSchemaIssues(parsed.error.issues, schema, given),
  );
}

/**
 * Validates the options of `run()`, `tune()` and `compare()` at run time, since JavaScript callers have no
 * type checks.
 */
import * as z from 'zod';
import { explain } from '../../base/util/problems.ts';
import { moduleSource, problemsError } from '../../base/util/source-file.ts';

/**
 * A schema that accepts any value. Used for callbacks, abort signals and objects that are validated
 * elsewhere.
 */
export const any = z.custom<never>(() => true);

/**
 * Parses the options of an API call. Throws on unknown options and invalid values.
 * @param call the function to name in errors, such as `run()`
 */
export function readOptions<T extends z.ZodObject>(call: string, schema: T, options: object): z.output<T> {
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const parsed = schema.safeParse(given);
  if (parsed.success) return parsed.data;
  throw problemsError(
    moduleSource(call, given, 'invalid-value'),
    explain(parsed.error.issues, schema, given),
  );
}

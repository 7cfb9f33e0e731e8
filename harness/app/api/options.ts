/** Checks the options of run(), tune() and compare(), which JavaScript does not. */
import * as z from 'zod';
import { explain } from '../../base/util/problems.ts';
import { moduleSource, problemsError } from '../../base/util/source-file.ts';

/** Functions, signals and objects that other code checks. */
export const any = z.custom<never>(() => true);

/**
 * Rejects unknown options and impossible values.
 * @param call such as `run()`, for the error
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

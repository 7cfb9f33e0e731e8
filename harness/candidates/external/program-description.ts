/** Reads the first response of an external detector, in which it describes itself. */

import * as z from 'zod';
import type { Ms } from '../../base/model/cluster.ts';
import { defineLikelyCount } from '../../base/util/params.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { duration } from '../../base/util/unit-schemas.ts';
import { parseDuration } from '../../base/util/units.ts';

const paramValue = z.union([z.number(), z.boolean(), z.string()]);
type ParamValue = z.output<typeof paramValue>;

const descriptionFields = z.object({
  name: z.string().regex(/^[a-z][a-z0-9-]*$/, 'must be lower-case words with hyphens'),
  title: z.string().optional(),
  rule: z.string().default(''),
  cite: z.string().default(''),
  /** The program's parameters, by name. Each default value determines the type of its parameter. */
  params: z.record(z.string(), z.object({ default: paramValue, effect: z.string() })).default({}),
  /** For a program that returns levels: the level at which it suspects, or the parameter that holds it. */
  threshold: z.union([z.number(), z.string()]).optional(),
  memory: z.int().min(0).max(1_000_000).optional(),
  grid: z.record(z.string(), z.array(paramValue).min(1)).optional(),
});

/** What an external detector says about itself in its first response. */
export type ProgramDescription = z.output<typeof descriptionFields>;

export const programDescriptionSchema = descriptionFields.superRefine(
  ({ params, threshold, grid = {} }, context) => {
    const report = (path: string[], message: string): void =>
      context.addIssue({ code: 'custom', path, message });
    if (typeof threshold === 'string' && typeof params[threshold]?.default !== 'number')
      report(['threshold'], 'must be a number, or the name of a parameter whose default is a number');
    for (const [param, values] of Object.entries(grid)) {
      if (!Object.hasOwn(params, param)) {
        report(['grid'], `unknown parameter "${param}"${didYouMean(param, Object.keys(params))}`);
        continue;
      }
      const defaultValue = params[param]!.default;
      const type = isDurationDefault(defaultValue) ? 'number' : typeof defaultValue;
      const wrong = values.find((value) => typeof toRequestValue(value, defaultValue) !== type);
      if (wrong !== undefined)
        report(['grid', param], `${JSON.stringify(wrong)} does not have the type of the default`);
    }
  },
);

/**
 * Whether a parameter's default is a duration that flatline converts to milliseconds. By the protocol, a
 * default such as "1 day" or "1w" reaches the program as text.
 */
function isDurationDefault(value: ParamValue): value is string {
  return typeof value === 'string' && parseDuration(value) !== undefined && !/[a-z]{3}|hr|w/.test(value);
}

function toRequestValue(value: ParamValue, defaultValue: ParamValue): ParamValue | Ms | undefined {
  return isDurationDefault(defaultValue) && typeof value === 'string' ? parseDuration(value) : value;
}

/** Returns the declared grid, with durations in milliseconds. */
export function readProgramGrid({ params, grid = {} }: ProgramDescription): Record<string, unknown[]> {
  return Object.fromEntries(
    Object.entries(grid).map(([param, values]) => [
      param,
      values.map((value) => toRequestValue(value, params[param]!.default)),
    ]),
  );
}

/**
 * Returns the schema of each parameter. A number whose default and grid are written without a fraction may be
 * a count, such as a window.
 * @param response the text of the description, in which 8.0 still differs from 8
 */
export function inferProgramParams(
  { params }: ProgramDescription,
  response: string,
): Record<string, z.ZodType> {
  const written = JSON.parse(response, replaceNumberWithSource) as Pick<
    ProgramDescription,
    'params' | 'grid'
  >;
  const isWhole = (param: string): boolean =>
    [written.params[param]!.default, ...(written.grid?.[param] ?? [])].every((text) =>
      /^-?\d+$/.test(`${text}`),
    );
  const inferSchema = (param: string, value: ParamValue): z.ZodType => {
    if (typeof value === 'boolean') return z.boolean().default(value);
    if (isDurationDefault(value)) return duration.prefault(value);
    if (typeof value !== 'number') return z.string().default(value);
    return isWhole(param) ? defineLikelyCount(value) : z.number().default(value);
  };
  return Object.fromEntries(
    Object.entries(params).map(([param, { default: value, effect }]) => [
      param,
      inferSchema(param, value).describe(effect),
    ]),
  );
}

function replaceNumberWithSource(_key: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === 'number' ? context?.source : value;
}

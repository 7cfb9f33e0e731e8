/**
 * Helpers that define the parameters of detectors and faults. Also converts parameter values from code, such
 * as 200, to the syntax of scenario files, such as `200ms`.
 */
import * as z from 'zod';
import { formatDurationExact } from './format-time.ts';
import { toInputJsonSchema } from './json-schema.ts';
import { duration, percent } from './unit-schemas.ts';

/**
 * A parameter definition: a zod schema, or just a default value such as a number, `true`, `'200ms'` or
 * `'5%'`.
 */
type ParamField = z.ZodType | number | boolean | string;

/** Parameter definitions, keyed by parameter name. */
export interface ParamFields {
  readonly [name: string]: ParamField;
}

/**
 * The parsed values of parameters. Durations are in milliseconds, and percentages are fractions from 0 to 1.
 */
export type ParamValues<S> = {
  readonly [K in keyof S]: S[K] extends z.ZodType ? z.output<S[K]> : S[K] extends boolean ? boolean : number;
};

/**
 * Parameter values as users write them. Omitted parameters get their defaults. A duration is either text such
 * as `'200ms'` or a number of milliseconds.
 */
export type ParamInputs<S> = {
  readonly [K in keyof S]?: S[K] extends z.ZodType
    ? z.input<S[K]> | z.output<S[K]>
    : S[K] extends boolean
      ? boolean
      : S[K] extends string
        ? string | number
        : number;
};

export type ParamSchema = z.ZodObject<z.ZodRawShape, z.core.$strict>;

export function buildParamSchema(fields: ParamFields): ParamSchema {
  const types = Object.entries(fields).map(([name, field]) => [name, toFieldSchema(field)]);
  return z.strictObject(Object.fromEntries(types) as z.ZodRawShape);
}

/** A number that may be a count. Its schema tells searches to try only whole numbers, but accepts any. */
export function defineLikelyCount(value: number): z.ZodType<number, number | undefined> {
  return z.number().meta({ type: 'integer' }).default(value);
}

/** Treats each parameter that is nothing but a whole default as a count. */
export function withWholeDefaultsAsCounts(fields: ParamFields): ParamFields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, field]) => [
      name,
      Number.isInteger(field) ? defineLikelyCount(field as number) : field,
    ]),
  );
}

/** Defines a parameter by its default value, and by a description of its effect for the reference docs. */
export function defineParam<const T extends number | boolean | string>(
  value: T,
  effect: string,
): z.ZodType<
  T extends boolean ? boolean : number,
  (T extends boolean ? boolean : number | string) | undefined
> {
  return toFieldSchema(value).describe(effect) as never;
}

/** Defines an integer parameter with a default value, a description of its effect, and a minimum. */
export function defineIntegerParam(
  value: number,
  effect: string,
  min = 1,
): z.ZodType<number, number | undefined> {
  return z.int().min(min).default(value).describe(effect);
}

/** Defines a parameter that must be greater than 0, with a default value and a description of its effect. */
export function definePositiveParam(value: number, effect: string): z.ZodType<number, number | undefined> {
  return z.number().positive().default(value).describe(effect);
}

function toFieldSchema(field: ParamField): z.ZodType {
  if (typeof field === 'number') return z.number().default(field);
  if (typeof field === 'boolean') return z.boolean().default(field);
  if (typeof field !== 'string') return field;
  const type = field.endsWith('%') ? percent : duration;
  if (type.safeParse(field).success) return type.prefault(field);
  throw new Error(`"${field}" is neither a duration such as "200ms" nor a percentage: use a zod type`);
}

/**
 * Converts parameter values to the syntax of a scenario file: 200 becomes `200ms` for a duration, and 0.05
 * becomes `5%` for a percentage.
 */
export function toScenarioParamSyntax(
  { shape }: ParamSchema,
  params: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(params)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, toAcceptedSyntax(shape[name], value)]),
  );
}

/** Returns the names of the parameters that are durations. */
export function listDurationParams(schema: z.ZodType): ReadonlySet<string> {
  const { properties = {} } = toInputJsonSchema(schema);
  return new Set(
    Object.keys(properties).filter((name) => (properties[name] as { unit?: string }).unit === 'ms'),
  );
}

/**
 * Returns the minimum and maximum that a parameter's schema declares, omitting those that it does not
 * declare.
 */
export function getParamBounds(schema: ParamSchema, name: string): number[] {
  const { properties = {} } = toInputJsonSchema(schema);
  const { minimum, maximum } = properties[name] as { minimum?: number; maximum?: number };
  return [minimum, maximum].filter((limit) => typeof limit === 'number');
}

export function isIntegerParam(schema: ParamSchema, name: string): boolean {
  const { properties = {} } = toInputJsonSchema(schema);
  return (properties[name] as { type?: string } | undefined)?.type === 'integer';
}

function toAcceptedSyntax(type: z.core.$ZodType | undefined, value: unknown): unknown {
  const accepts = (written: unknown): boolean => type !== undefined && z.safeParse(type, written).success;
  if (accepts(value)) return value;
  if (typeof value !== 'number') return encodeParamValue(type, value) ?? value;
  const texts = [formatDurationExact(value), `${Number((100 * value).toPrecision(12))}%`];
  return texts.find(accepts) ?? value;
}

/** Returns the input that parses to this value, or undefined if the schema has a transform without an inverse. */
export function encodeParamValue(type: z.core.$ZodType | undefined, value: unknown): unknown {
  try {
    return type && z.safeEncode(type, value).data;
  } catch {
    return undefined;
  }
}

/** Parameters of detectors and faults: how they are defined, and how code and scenarios set them. */
import * as z from 'zod';
import { formatDurationExact } from './format-time.ts';
import { duration, percent } from './units.ts';

/** A zod type, or only the default: a number, `true`, a duration such as `'200ms'`, or a percentage such as `'5%'`. */
type ParamField = z.ZodType | number | boolean | string;

/** Parameters by name. */
export interface ParamFields {
  readonly [name: string]: ParamField;
}

/** Durations are in milliseconds. Percentages are shares from 0 to 1. */
export type ParamValues<S> = {
  readonly [K in keyof S]: S[K] extends z.ZodType ? z.output<S[K]> : S[K] extends boolean ? boolean : number;
};

/** Parameters as users set them. Those left out have their defaults. Durations are texts such as `'200ms'`, or milliseconds. */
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

export function paramSchema(fields: ParamFields): ParamSchema {
  const types = Object.entries(fields).map(([name, field]) => [name, typeOf(field)]);
  return z.strictObject(Object.fromEntries(types) as z.ZodRawShape);
}

/** A parameter with its default and its effect, which the reference shows. */
export function param<const T extends number | boolean | string>(
  value: T,
  effect: string,
): z.ZodType<
  T extends boolean ? boolean : number,
  (T extends boolean ? boolean : number | string) | undefined
> {
  return typeOf(value).describe(effect) as never;
}

/** The same for a whole number, `least` or more. */
export function wholeParam(value: number, effect: string, least = 1): z.ZodType<number, number | undefined> {
  return z.int().min(least).default(value).describe(effect);
}

/** The same for a number above 0. */
export function positiveParam(value: number, effect: string): z.ZodType<number, number | undefined> {
  return z.number().positive().default(value).describe(effect);
}

function typeOf(field: ParamField): z.ZodType {
  if (typeof field === 'number') return z.number().default(field);
  if (typeof field === 'boolean') return z.boolean().default(field);
  if (typeof field !== 'string') return field;
  const type = field.endsWith('%') ? percent : duration;
  if (type.safeParse(field).success) return type.prefault(field);
  throw new Error(`"${field}" is neither a duration such as "200ms" nor a percentage: use a zod type`);
}

/** Parameters as in a scenario file: 200 becomes `200ms` where a duration is expected, and 0.05 becomes `5%`. */
export function asWritten(
  { shape }: ParamSchema,
  params: Readonly<Record<string, unknown>>,
): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(params)
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => [name, textOf(shape[name], value)]),
  );
}

/** The parameters that are durations. */
export function durationsOf(schema: z.ZodType): ReadonlySet<string> {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return new Set(
    Object.keys(properties).filter((name) => (properties[name] as { unit?: string }).unit === 'ms'),
  );
}

/** The limits that its type sets, as far as it has any. */
export function limitsOf(schema: ParamSchema, name: string): number[] {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  const { minimum, maximum } = properties[name] as { minimum?: number; maximum?: number };
  return [minimum, maximum].filter((limit) => typeof limit === 'number');
}

function textOf(type: z.core.$ZodType | undefined, value: unknown): unknown {
  const accepts = (written: unknown): boolean => type !== undefined && z.safeParse(type, written).success;
  if (typeof value !== 'number' || accepts(value)) return value;
  const texts = [formatDurationExact(value), `${Number((100 * value).toPrecision(12))}%`];
  return texts.find(accepts) ?? value;
}

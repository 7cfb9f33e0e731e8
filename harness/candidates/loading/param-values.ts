/** Reads, rounds and formats the values of a detector's parameters. */
import * as z from 'zod';
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { encodeParamValue, isIntegerParam } from '../../base/util/params.ts';
import { splitLabelIntoNameAndParams } from './label.ts';

/**
 * Rounds a number to three significant digits, which keeps configurations readable. Other values are
 * unchanged.
 */
export function roundToThreeDigits(value: unknown): unknown {
  return typeof value === 'number' ? Number(value.toPrecision(3)) : value;
}

/** Grid values are rounded to this many digits, which removes floating-point errors, as in `1.1 * 100`. */
const GRID_DIGITS = 15;

/** Returns a detector's grid with its values as written. */
export function readDetectorGrid(
  definition: DetectorDefinition,
  interval: Ms,
): Record<string, readonly unknown[]> {
  const dropFloatError = (value: unknown): unknown =>
    typeof value === 'number' ? Number(value.toPrecision(GRID_DIGITS)) : value;
  const axes = Object.entries(definition.grid({ interval }));
  return Object.fromEntries(
    axes.flatMap(([param, values]) => (values ? [[param, values.map(dropFloatError)]] : [])),
  );
}

// The functions below format parameters as text that `--detector` and scenario files accept.

type ParamText = string | number | boolean;

/** Leaves out a value that cannot be written, which is one that a user's schema has transformed into an object. */
export function formatDetectorParamValues(
  { params: schema }: Pick<DetectorDefinition, 'params'>,
  params: Readonly<Record<string, unknown>>,
): Record<string, ParamText> {
  const properties = getParamSchemas(schema);
  const texts = Object.entries(params).map(([name, value]) => [
    name,
    typeof value === 'object'
      ? encodeParamValue(schema.shape[name], value)
      : formatParamValue(value, properties.get(name)?.unit),
  ]);
  return Object.fromEntries(texts.filter(([, text]) => text !== undefined));
}

/** Lists the parameters of a detector that its label omits, as in `grace=17s`. */
export function listDefaultParams(candidate: Candidate, definition: DetectorDefinition): string[] {
  // The settings of a model and a protocol are not those of its detector.
  if (candidate.modelledSystem !== undefined || candidate.pattern) return [];
  const written = splitLabelIntoNameAndParams(candidate).params;
  return Object.entries(formatDetectorParamValues(definition, candidate.params))
    .filter(([name]) => !written.some((assignment) => assignment.startsWith(`${name}=`)))
    .map(([name, value]) => `${name}=${value}`);
}

export function isIntegerParameter(
  { params: schema }: Pick<DetectorDefinition, 'params'>,
  param: string,
): boolean {
  return isIntegerParam(schema, param);
}

interface Property {
  readonly unit?: unknown;
}

/**
 * Returns the JSON Schema of each parameter. Memoized, because one detector has thousands of configurations.
 */
const getParamSchemas = memoizeWeak((schema: DetectorDefinition['params']): Map<string, Property> => {
  const { properties = {} } = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' });
  return new Map(Object.entries(properties) as [string, Property][]);
});

function formatParamValue(value: unknown, unit: unknown): unknown {
  if (typeof value !== 'number') return value;
  if (unit === 'ms') return formatDurationExact(value);
  return unit === '%' ? `${Number((100 * value).toPrecision(12))}%` : value;
}

/** Lists a candidate's setting, and that setting with each value of the grid that the user has not replaced. */
export function listWrittenSettings(
  definition: DetectorDefinition,
  { params, writtenParams = {} }: Pick<Candidate, 'params' | 'writtenParams'>,
  interval: Ms,
): Candidate['params'][] {
  const changes = Object.entries(readDetectorGrid(definition, interval))
    .filter(([param]) => !(param in writtenParams))
    .flatMap(([param, values]) => values.map((value) => ({ ...params, [param]: value })));
  return [params, ...changes];
}

/** Whether a user's detector has the values that its module gives it. */
export function hasModuleDefaults({ file, params }: Candidate, definition: DetectorDefinition): boolean {
  const defaults = definition.params.safeParse({});
  return file !== undefined && defaults.success && JSON.stringify(defaults.data) === JSON.stringify(params);
}

/** Lists the keys of a JSON Schema, and names their types. */
import { inlineCode } from './markdown.ts';

export interface JsonSchema {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly unit?: string;
  readonly const?: string;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly required?: readonly string[];
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly $ref?: string;
}

export interface SchemaKey {
  /** The full path of the key, such as `phases[].name`. */
  readonly path: string;
  /** The top-level key that contains this key, or undefined if this key is at the top level. */
  readonly parent: string | undefined;
  readonly schema: JsonSchema;
  readonly isRequired: boolean;
}

/** Lists all keys of a schema, depth first. A key that occurs in several alternatives is listed once. */
export function listSchemaKeys(root: JsonSchema): SchemaKey[] {
  const byPath = Map.groupBy(collectKeys(root, '', undefined), ({ path }) => path);
  return [...byPath.values()].map((variants) => {
    const first = variants[0]!;
    return {
      ...first,
      schema: { ...first.schema, anyOf: variants.flatMap(({ schema }) => flattenAlternatives(schema)) },
    };
  });
}

function collectKeys(schema: JsonSchema, path: string, parent: string | undefined): SchemaKey[] {
  return flattenAlternatives(schema).flatMap(
    ({ items, additionalProperties, properties = {}, required = [] }) => {
      // An entry of a map (`<key>`) takes either one value or a list of values. Both forms have the same
      // nested keys, so the path gets no `[]`.
      if (items) return collectKeys(items, path.endsWith('<key>') ? path : `${path}[]`, parent);
      if (typeof additionalProperties === 'object')
        return collectKeys(additionalProperties, `${path}.<key>`, parent);
      return Object.entries(properties).flatMap(([name, child]) => {
        const childPath = path ? `${path}.${name}` : name;
        return [
          { path: childPath, parent, schema: child, isRequired: required.includes(name) },
          ...collectKeys(child, childPath, parent ?? name),
        ];
      });
    },
  );
}

function flattenAlternatives(schema: JsonSchema): readonly JsonSchema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(flattenAlternatives) ?? [schema];
}

export function describeSchemaType(schema: JsonSchema): string {
  const variants = flattenAlternatives(schema);
  const acceptsAnyString = variants.some((variant) => describeSingleType(variant) === 'string');
  // If any string is accepted, an enum only serves editor completion. Leave such an enum out of the type.
  const distinct = variants.filter((variant) => !(acceptsAnyString && variant.enum));
  return [...new Set(distinct.map(describeSingleType))].join(' or ');
}

const TYPE_BY_UNIT: Readonly<Record<string, string>> = {
  ms: 'duration',
  '%': 'percentage',
  law: 'distribution',
};

function describeSingleType(schema: JsonSchema): string {
  if (schema.$ref) return '[fault entries](#fault-entries)';
  if (schema.const) return inlineCode(schema.const);
  if (schema.enum) return schema.enum.map(inlineCode).join(' or ');
  if (schema.unit) return TYPE_BY_UNIT[schema.unit] ?? schema.unit;
  if (schema.items) return schema.items.$ref ? `list of ${describeSchemaType(schema.items)}` : 'list';
  if (schema.type === 'integer') return describeIntegerType(schema);
  return schema.type === 'object' ? 'map' : (schema.type ?? 'any');
}

function describeIntegerType({ minimum, maximum = Number.MAX_SAFE_INTEGER }: JsonSchema): string {
  return maximum < Number.MAX_SAFE_INTEGER ? `integer, ${minimum} to ${maximum}` : `integer ≥ ${minimum}`;
}

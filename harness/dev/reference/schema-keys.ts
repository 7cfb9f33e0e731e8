/** Lists the keys of a JSON Schema, and names their types. */
import { code } from './markdown.ts';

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
  /** For example `phases[].name`. */
  readonly path: string;
  /** The top-level key that contains this key. */
  readonly parent: string | undefined;
  readonly schema: JsonSchema;
  readonly isRequired: boolean;
}

/** All keys, depth first. A key that several alternatives share is listed once. */
export function nestedKeys(root: JsonSchema): SchemaKey[] {
  const byPath = Map.groupBy(keysBelow(root, '', undefined), ({ path }) => path);
  return [...byPath.values()].map((variants) => {
    const first = variants[0]!;
    return {
      ...first,
      schema: { ...first.schema, anyOf: variants.flatMap(({ schema }) => alternatives(schema)) },
    };
  });
}

function keysBelow(schema: JsonSchema, path: string, parent: string | undefined): SchemaKey[] {
  return alternatives(schema).flatMap(({ items, additionalProperties, properties = {}, required = [] }) => {
    // a map takes one value or a list of the same values, so both have the same keys
    if (items) return keysBelow(items, path.endsWith('<key>') ? path : `${path}[]`, parent);
    if (typeof additionalProperties === 'object')
      return keysBelow(additionalProperties, `${path}.<key>`, parent);
    return Object.entries(properties).flatMap(([name, child]) => {
      const childPath = path ? `${path}.${name}` : name;
      return [
        { path: childPath, parent, schema: child, isRequired: required.includes(name) },
        ...keysBelow(child, childPath, parent ?? name),
      ];
    });
  });
}

function alternatives(schema: JsonSchema): readonly JsonSchema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(alternatives) ?? [schema];
}

export function typeOf(schema: JsonSchema): string {
  const all = alternatives(schema);
  const acceptsAnyString = all.some((one) => singleType(one) === 'string');
  // a list of names beside `string` only helps editors to complete them
  const distinct = all.filter((one) => !(acceptsAnyString && one.enum));
  return [...new Set(distinct.map(singleType))].join(' or ');
}

const TYPE_BY_UNIT: Readonly<Record<string, string>> = {
  ms: 'duration',
  '%': 'percentage',
  law: 'distribution',
};

function singleType(schema: JsonSchema): string {
  if (schema.$ref) return '[fault entries](#fault-entries)';
  if (schema.const) return code(schema.const);
  if (schema.enum) return schema.enum.map(code).join(' or ');
  if (schema.unit) return TYPE_BY_UNIT[schema.unit] ?? schema.unit;
  if (schema.items) return schema.items.$ref ? `list of ${typeOf(schema.items)}` : 'list';
  if (schema.type === 'integer') return integerType(schema);
  return schema.type === 'object' ? 'map' : (schema.type ?? 'any');
}

function integerType({ minimum, maximum = Number.MAX_SAFE_INTEGER }: JsonSchema): string {
  return maximum < Number.MAX_SAFE_INTEGER ? `integer, ${minimum} to ${maximum}` : `integer ≥ ${minimum}`;
}

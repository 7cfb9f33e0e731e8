import * as z from 'zod';

const jsonSchemas = new WeakMap<z.ZodType, z.core.JSONSchema.BaseSchema>();

/** Returns the JSON Schema of what users may write. It is cached, because generating it takes milliseconds. */
export function toInputJsonSchema(schema: z.ZodType): z.core.JSONSchema.BaseSchema {
  if (!jsonSchemas.has(schema))
    jsonSchemas.set(schema, z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }));
  return jsonSchemas.get(schema)!;
}

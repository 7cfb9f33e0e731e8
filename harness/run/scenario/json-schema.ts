/** Generates the JSON Schema of scenario files. */
import * as z from 'zod';
import { faultTargetSchemas, faultTimingSchemas } from '../../catalogue/faults/entry.ts';
import { patterns } from '../../catalogue/patterns/index.ts';
import { FAULT_PATH_REGEX, patternNameSchema, scenarioSchema } from './schema.ts';

/** Returns the JSON Schema that editors use to complete and validate scenario files. */
export function scenarioJsonSchema(): Record<string, unknown> {
  const schema = z.toJSONSchema(scenarioSchema, {
    io: 'input',
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema }) => {
      if (zodSchema === patternNameSchema) jsonSchema.enum = Object.keys(patterns);
    },
  }) as {
    $defs: Record<string, object>;
  };
  const { $defs } = schema;
  return { ...schema, $defs: { ...$defs, Fault: withFaultFiles($defs['Fault']!) } };
}

/**
 * Extends the fault schema to accept a file, as in `fault: ./mine.ts`, with any parameters. The schema
 * branches on whether `fault` is a path, so completion and errors for built-in faults stay precise.
 */
function withFaultFiles(fault: object): object {
  const entry = z.looseObject({
    fault: z.string().describe('Path of a fault file, relative to the scenario.'),
    node: faultTargetSchemas.node.node.optional(),
    ...faultTargetSchemas.link,
    ...faultTimingSchemas,
  });
  const { $schema: _, ...file } = z.toJSONSchema(entry, { io: 'input', unrepresentable: 'any' });
  const isFile = {
    properties: { fault: { type: 'string', pattern: FAULT_PATH_REGEX.source } },
    required: ['fault'],
  };
  // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
  return { if: isFile, then: file, else: fault };
}

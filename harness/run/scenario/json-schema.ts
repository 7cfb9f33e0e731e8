/** The schema of scenario files as editors read it. */
import * as z from 'zod';
import { targets, times } from '../../catalogue/faults/entry.ts';
import { patterns } from '../../catalogue/patterns/index.ts';
import { FILE, patternName, scenarioSchema } from './schema.ts';

/** For completion and validation in editors. */
export function scenarioJsonSchema(): Record<string, unknown> {
  const schema = z.toJSONSchema(scenarioSchema, {
    io: 'input',
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema }) => {
      if (zodSchema === patternName) jsonSchema.enum = Object.keys(patterns);
    },
  }) as {
    $defs: Record<string, object>;
  };
  const { $defs } = schema;
  return { ...schema, $defs: { ...$defs, Fault: withFaultFiles($defs['Fault']!) } };
}

/** Accepts `fault: ./mine.ts` with any parameters. Completion and errors of built-in faults stay exact, because the path decides. */
function withFaultFiles(fault: object): object {
  const entry = z.looseObject({
    fault: z.string().describe('Path of a fault file, relative to the scenario.'),
    node: targets.node.node.optional(),
    ...targets.link,
    ...times,
  });
  const { $schema: _, ...file } = z.toJSONSchema(entry, { io: 'input', unrepresentable: 'any' });
  const isFile = { properties: { fault: { type: 'string', pattern: FILE.source } }, required: ['fault'] };
  // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
  return { if: isFile, then: file, else: fault };
}

/** Generates docs/reference/scenario-keys.md from the schema of scenario files. */

import * as z from 'zod';
import { SCENARIO_ADAPTATIONS, SCENARIO_NEEDS } from '../../base/scenario-traits.ts';
import { faultTargetSchemas, faultTimingSchemas } from '../../catalogue/faults/entry.ts';
import { scenarioJsonSchema } from '../../run/scenario/json-schema.ts';
import { splitDefaultFromDescription } from './defaults.ts';
import {
  escapeMarkdownProse,
  inlineCode,
  renderBulletList,
  renderMarkdownTable,
  renderReferencePage,
  toHeadingAnchor,
} from './markdown.ts';
import { describeSchemaType, type JsonSchema, listSchemaKeys, type SchemaKey } from './schema-keys.ts';

const ALLOWANCE_SECTION = [
  '## Allowance',
  'The allowance is the time that a detector, protocol or system has to trust a live peer again after the warm-up, a restart, a pause or a healed partition. A suspicion that lasts longer is a [persistent false positive](scoring.md#persistent-suspicions), even during `rewarm`, the period after a restart in which other false positives are not counted.',
  renderMarkdownTable(
    ['under test', 'the allowance starts', 'default length'],
    [
      [
        'detector',
        'At the first delivered heartbeat, so that TCP retransmission backoff does not use it up.',
        '5 intervals, and until 5 more heartbeats have arrived.',
      ],
      [
        'protocol',
        'When the peer is up and the link works in both directions.',
        '[Declared by the protocol](plugins.md#protocol-allowance).',
      ],
      [
        'real system',
        'When the node is ready. After a partition or a host failure, the start is delayed by the length of the fault (at most 120 s) to allow for retransmission backoff.',
        'Twice the slowest failover of its model, plus 5 intervals.',
      ],
    ],
  ),
  renderBulletList([
    'For protocols and real systems, the allowance is extended by 20 times the longest link delay.',
    'If a detector gets its heartbeats from a protocol such as gossip, each has its own allowance. The peer must be trusted again before the first of the two ends. The detector’s allowance alone is not enough: it starts at the first heartbeat, which a broken protocol may never deliver.',
    'The scenario key `truth.allowance` sets the length of the allowance for every configuration in the scenario.',
    'If a system does not log when it trusts a peer again, no allowance applies, because flatline cannot tell when its suspicions end.',
  ]),
];

export function renderScenarioKeysPage(): string {
  const keys = listSchemaKeys(scenarioJsonSchema() as JsonSchema);
  const topLevel = keys.filter(({ parent }) => parent === undefined);
  const sections = Map.groupBy(
    keys.filter(({ parent }) => parent !== undefined),
    ({ parent }) => parent!,
  );
  return renderReferencePage('Scenario keys', [
    'Every key of a scenario file, with its type and default.',
    'A scenario needs either `duration` or `phases`. All other top-level keys are optional. The [scenario guide](../scenarios.md) shows examples, and `flatline validate --schema` prints the JSON Schema.',
    'A *duration* has a unit, such as `500ms`, `2s` or `10m`. A *distribution* is a duration or a model such as `lognormal:median=80ms,sigma=0.4`. In the name of a key, `[]` stands for an entry of a list.',
    renderKeyTable(topLevel, new Set(sections.keys())),
    ...[...sections].flatMap(([parent, children]) => [`## ${parent}`, renderKeyTable(children)]),
    '## Needs and adaptations',
    renderValueList('needs', SCENARIO_NEEDS),
    renderValueList('adapt', SCENARIO_ADAPTATIONS),
    '## Fault entries',
    'An entry of `faults` or `background` has the keys below, plus the [parameters of its fault](faults.md). A fault targets either nodes (`node`) or links (`from`, `to` and `ways`).',
    renderKeyTable(listSchemaKeys(faultEntrySchema())),
    'The same seed injects the same faults at the same times, as long as the scenario and its phases keep their names.',
    ...ALLOWANCE_SECTION,
  ]);
}

function renderValueList(key: string, meanings: Readonly<Record<string, string>>): string {
  const items = Object.entries(meanings).map(([value, meaning]) => `- ${inlineCode(value)}: ${meaning}`);
  return [`The values of ${inlineCode(key)}:`, '', ...items].join('\n');
}

function faultEntrySchema(): JsonSchema {
  const entry = z.object({
    fault: z.string().describe('Name of a built-in fault, or path of a fault file relative to the scenario.'),
    node: faultTargetSchemas.node.node.optional(),
    ...faultTargetSchemas.link,
    ...faultTimingSchemas,
  });
  return z.toJSONSchema(entry, { io: 'input', unrepresentable: 'any' }) as JsonSchema;
}

/**
 * Renders a table of scenario keys.
 * @param withSection the keys whose nested keys have a section of their own, which the table links to
 */
function renderKeyTable(keys: readonly SchemaKey[], withSection: ReadonlySet<string> = new Set()): string {
  return renderMarkdownTable(
    ['key', 'type', 'default', 'description'],
    keys.map(({ path, schema, isRequired }) => {
      const { text, byDefault } = splitDefaultFromDescription(schema.description ?? '');
      return [
        withSection.has(path) ? `[${inlineCode(path)}](#${toHeadingAnchor(path)})` : inlineCode(path),
        describeSchemaType(schema),
        isRequired ? 'required' : escapeMarkdownProse(byDefault ?? formatDeclaredDefault(schema)),
        escapeMarkdownProse(text),
      ];
    }),
  );
}

function formatDeclaredDefault({ default: value }: JsonSchema): string {
  return value === undefined || typeof value === 'object' ? '' : inlineCode(String(value));
}

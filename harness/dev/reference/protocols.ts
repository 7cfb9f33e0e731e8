/** Generates docs/reference/protocols.md. */
import type { Item } from '../../app/cli/catalogue.ts';
import { itemsOf } from './items.ts';
import { bullets, contents, descriptionTable, page, parameterTable, sentence } from './markdown.ts';

export function protocolsPage(): string {
  const protocols = itemsOf('patterns');
  return page('Protocols', [
    'The built-in heartbeat protocols, with their parameters and sources.',
    'Select a protocol with `--pattern` on the command line, or with `pattern:` in a scenario. The [protocol guide](../patterns.md) shows how to compare protocols and how to add your own.',
    contents(protocols.map(({ name }) => name)),
    ...protocols.flatMap(protocolSection),
    '## Parameters of every protocol',
    descriptionTable('parameter', itemsOf('savings')),
  ]);
}

function protocolSection(protocol: Item): string[] {
  const { judged, nodes } = protocol.facts!;
  return [
    `## ${protocol.name}`,
    sentence(protocol.description),
    bullets([
      `Suspicions: ${judged === 'by itself' ? 'raised by the protocol' : 'raised by the detectors of the run'}`,
      `Nodes: ${nodes}`,
      ...(protocol.cite ? [`Source: ${protocol.cite}`] : []),
    ]),
    ...parameterTable(protocol),
  ];
}

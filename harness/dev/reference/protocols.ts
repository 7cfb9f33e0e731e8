/** Generates docs/reference/protocols.md. */
import type { CatalogueItem } from '../../app/cli/catalogue.ts';
import { getCatalogueItems } from './items.ts';
import {
  descriptionToSentence,
  renderBulletList,
  renderDescriptionTable,
  renderParameterTable,
  renderReferencePage,
  renderTableOfContents,
} from './markdown.ts';

export function renderProtocolsPage(): string {
  const protocols = getCatalogueItems('patterns');
  return renderReferencePage('Protocols', [
    'The built-in heartbeat protocols, with their parameters and sources.',
    'Select a protocol with `--pattern` on the command line, or with `heartbeat.pattern` in a scenario. The [protocol guide](../patterns.md) shows how to compare protocols and how to add your own.',
    renderBulletList([
      'A protocol needs a link between every pair of nodes, so a star topology becomes all-to-all. For example, 9 senders and their observer run as 10 nodes. The report notes the change.',
      'In a live run, each node is a process, and each pair of nodes is connected through Toxiproxy.',
      'A simulated cluster can have up to 100,000 nodes. Many protocols have a lower limit, which is listed below. If the cluster is too large for a protocol, flatline skips that protocol and reports why.',
    ]),
    renderTableOfContents(protocols.map(({ name }) => name)),
    ...protocols.flatMap(renderProtocolSection),
    '## Parameters of every protocol',
    renderDescriptionTable('parameter', getCatalogueItems('savings')),
    'If you give a protocol its own `interval`, reports and the `interval_ms` column of `metrics.csv` show that interval. The scenario’s interval still determines the length of the warm-up, and the durations of the default detector and of models such as `system:akka`. To change the scenario’s interval too, use `--interval` instead.',
  ]);
}

function renderProtocolSection(protocol: CatalogueItem): string[] {
  const { judged, nodes } = protocol.facts!;
  return [
    `## ${protocol.name}`,
    descriptionToSentence(protocol.description),
    renderBulletList([
      `Suspicions: ${judged === 'by itself' ? 'raised by the protocol' : 'raised by the detectors that you select, such as `-d phi`'}`,
      `Cluster size: ${nodes!.replace(': ', ' nodes, because ')}`,
      ...(protocol.cite ? [`Source: ${protocol.cite}`] : []),
    ]),
    ...renderParameterTable(protocol),
  ];
}

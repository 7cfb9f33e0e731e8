/** Generates docs/reference/detectors.md. */
import type { Item } from '../../app/cli/catalogue.ts';
import { itemsOf } from './items.ts';
import { bullets, code, contents, page, parameterTable, sentence, table } from './markdown.ts';

export function detectorsPage(): string {
  const detectors = itemsOf('detectors');
  return page('Detectors', [
    'The built-in failure detectors, with their formulas, parameters and sources.',
    'Select a detector with `-d phi`, and set its parameters with `-d phi:threshold=10,minStd=5ms`. To add your own, see the [detector guide](../detectors.md).',
    'In the formulas, τ is the time at which the peer is suspected, and T_last is the arrival time of the last heartbeat. η is the heartbeat interval, ℓ is the highest sequence number received, and EA(j) is the expected arrival time of heartbeat j. The *margin parameter* of a detector is the one that you tune to trade detection time against false positives.',
    contents(detectors.map(({ name }) => name)),
    ...detectors.flatMap(detectorSection),
    '## Parameters of every detector',
    table(
      ['parameter', 'description', 'source'],
      itemsOf('wrappers').map(({ name, description, cite }) => [code(name), description, cite!]),
    ),
  ]);
}

function detectorSection(detector: Item): string[] {
  const { title, formula, margin } = detector.facts!;
  return [
    `## ${detector.name}`,
    sentence(detector.description),
    bullets([
      `Name: ${title}`,
      ...(formula ? [`Formula: ${code(formula)}`] : []),
      ...(margin ? [`Margin parameter: ${code(margin)}`] : []),
      `Source: ${detector.cite}`,
    ]),
    ...parameterTable(detector),
  ];
}

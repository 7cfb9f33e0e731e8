/** Generates docs/reference/detectors.md. */
import type { CatalogueItem } from '../../app/cli/catalogue.ts';
import { getCatalogueItems } from './items.ts';
import {
  descriptionToSentence,
  inlineCode,
  renderBulletList,
  renderMarkdownTable,
  renderParameterTable,
  renderReferencePage,
  renderTableOfContents,
} from './markdown.ts';

/**
 * Explanations of the symbols in each detector's formula, except those that the page's introduction defines.
 */
const SYMBOLS: Readonly<Record<string, string>> = {
  missed:
    'Each `mode` has its formula. A slot is the time between two checks. kept is the number of earlier misses that `reset` has not cleared.',
  'nfd-u': 'The time of sending is that of heartbeat ℓ.',
  'nfd-s': 'The time of sending is that of heartbeat ℓ.',
  chen: 'A_i is the arrival time of heartbeat i, and s_i is its sequence number.',
  bertier:
    'A is the actual arrival time, and e is the prediction error. delay is the moving average of A − EA, and var is the moving average of |e|.',
  rto: 'x is the newest gap, SRTT is the moving average of the gaps, and RTTVAR is their mean deviation.',
  sfd: 'SM is the safety margin. It is corrected after every `slot` heartbeats.',
  phi: 'Z is a standard normal variable. mean and deviation are those of the last `window` gaps.',
  akka: 'y(threshold) is the number of standard deviations y at which φ(y) equals `threshold`.',
  hazelcast: 'y(threshold) is the number of standard deviations y at which φ(y) equals `threshold`.',
  exponential: 'E is the threshold as the paper writes it: 1 − 10^−threshold.',
  weibull: 'scale and shape describe the Weibull distribution that is fitted to the last `window` gaps.',
  kappa:
    'c is how much a heartbeat counts, from 0 to 1, given how late it is. x is how late the next heartbeat must be for the sum κ to reach `threshold`.',
  'pull-score': 'A read is one poll. score is the score after the first poll that sees the last heartbeat.',
};

export function renderDetectorsPage(): string {
  const detectors = getCatalogueItems('detectors');
  return renderReferencePage('Detectors', [
    'The built-in failure detectors, with their formulas, parameters and sources.',
    'Select a detector with `-d phi`, and set its parameters with `-d "phi:threshold=10,minStd=5ms"`. To add your own, see the [detector guide](../detectors.md).',
    'In the formulas, τ is the time at which the peer is suspected, and T_last is the arrival time of the last heartbeat. η is the heartbeat interval, ℓ is the highest sequence number received, and EA(j) is the expected arrival time of heartbeat j. The *margin parameter* of a detector is the one that you tune to trade detection time against false positives.',
    renderTableOfContents(detectors.map(({ name }) => name)),
    ...detectors.flatMap(renderDetectorSection),
    '## Parameters of every detector',
    renderMarkdownTable(
      ['parameter', 'description', 'source'],
      getCatalogueItems('wrappers').map(({ name, description, cite }) => [
        inlineCode(name),
        description,
        cite!,
      ]),
    ),
  ]);
}

function renderDetectorSection(detector: CatalogueItem): string[] {
  const { title, formula, margin } = detector.facts!;
  return [
    `## ${detector.name}`,
    descriptionToSentence(detector.description),
    renderBulletList([
      `Name: ${title}`,
      ...(formula ? [`Formula: ${inlineCode(formula)}`] : []),
      ...(SYMBOLS[detector.name] ? [`Symbols: ${SYMBOLS[detector.name]}`] : []),
      ...(margin ? [`Margin parameter: ${inlineCode(margin)}`] : []),
      `Source: ${detector.cite}`,
    ]),
    ...renderParameterTable(detector),
  ];
}

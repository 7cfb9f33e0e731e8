/**
 * Generates the table of claims in docs/evidence.md. Each claim is copied from the bold sentence of the page
 * that holds its measurements, so every number has a single source.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../base/util/host.ts';
import { replaceGeneratedSection } from './generated-part.ts';

/** The source page (and section) of each claim, in the order of the table. */
const CLAIMS: readonly (readonly [about: string, page: string, heading?: string])[] = [
  ['recommendations of `tune`', 'backtest.md'],
  ['detectors', 'validation.md'],
  ['confidence intervals', 'validation.md', 'Intervals'],
  ['confidence intervals over several scenarios', 'pooled-rates.md'],
  ['SWIM, gossip and Lifeguard', 'patterns.md'],
  ['Raft', 'raft.md'],
];

const readDocsPage = (path: string): string => readFileSync(join(packageRoot(), 'docs', path), 'utf8');

/** Returns the text of docs/evidence.md with an up-to-date table of claims. */
export function renderEvidencePage(): string {
  const rows = CLAIMS.map(([about, page, heading]) => {
    const text = readDocsPage(`evidence/${page}`);
    const [, claim] = /\*\*([^*]+)\*\*/.exec(heading ? text.slice(text.indexOf(`\n## ${heading}\n`)) : text)!;
    const anchor = heading ? `#${heading.toLowerCase()}` : '';
    return `| ${about} | ${claim!.replaceAll('\n', ' ')} | [tables](evidence/${page}${anchor}) |`;
  });
  return replaceGeneratedSection(
    readDocsPage('evidence.md'),
    'npm run docs',
    ['| subject | result | |', '|---|---|---|', ...rows].join('\n'),
  );
}

/** The claims of docs/evidence.md. Each is the bold sentence of the page that has its tables, so that a figure is measured in one place. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../base/util/host.ts';
import { withPart } from './generated-part.ts';

/** The page shows the claims in this order. */
const CLAIMS: readonly (readonly [about: string, page: string, heading?: string])[] = [
  ['recommendations of `tune`', 'backtest.md'],
  ['detectors', 'validation.md'],
  ['confidence intervals', 'validation.md', 'Intervals'],
  ['confidence intervals over several scenarios', 'pooled-rates.md'],
  ['SWIM, gossip and Lifeguard', 'patterns.md'],
  ['Raft', 'raft.md'],
];

const read = (path: string): string => readFileSync(join(packageRoot(), 'docs', path), 'utf8');

/** The page as it should be now. */
export function evidencePage(): string {
  const rows = CLAIMS.map(([about, page, heading]) => {
    const text = read(`evidence/${page}`);
    const [, claim] = /\*\*([^*]+)\*\*/.exec(heading ? text.slice(text.indexOf(`\n## ${heading}\n`)) : text)!;
    const anchor = heading ? `#${heading.toLowerCase()}` : '';
    return `| ${about} | ${claim!.replaceAll('\n', ' ')} | [tables](evidence/${page}${anchor}) |`;
  });
  return withPart(
    read('evidence.md'),
    'npm run docs',
    ['| subject | result | |', '|---|---|---|', ...rows].join('\n'),
  );
}

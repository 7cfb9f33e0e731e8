/** Generates BibTeX entries for flatline and for the papers that detectors cite as their source. */
import { detectors, listings } from '../../detectors/index.ts';
import type { Reference } from '../../detectors/shared/listing.ts';
import { escapeLatex } from './latex.ts';

/**
 * Returns the BibTeX entries for flatline and for the papers of the named detectors.
 * @param version The version of flatline that produced the results.
 */
export function renderBibtex(version: string, names: readonly string[]): string {
  const cites = names.flatMap((name) => (Object.hasOwn(detectors, name) ? [detectors[name]!.cite] : []));
  const used = Object.values(listings)
    .flatMap(({ papers = [] }) => papers)
    .filter(({ title }) => cites.some((cite) => cite.includes(title)))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const flatlineEntry = formatEntry('misc', 'flatline', {
    author: 'The Flatline authors',
    title: 'flatline: a benchmark and chaos-testing harness for heartbeat failure detectors',
    howpublished: `Computer software, version ${version}`,
  });
  return [flatlineEntry, ...used.map(formatReference)].join('\n');
}

function formatReference({ key, issue = '', ...fields }: Reference): string {
  const { journal, booktitle } = fields;
  const [, volume, number] = /^(\d+)\((\d+)\)$/.exec(issue) ?? [];
  const kind = journal ? 'article' : booktitle ? 'inproceedings' : 'techreport';
  return formatEntry(kind, key, { ...fields, ...(volume && { volume, number: number! }) });
}

/**
 * Formats a BibTeX entry. Double braces preserve the case of a title, and stop BibTeX from splitting a group
 * author into first and last names.
 */
function formatEntry(kind: string, key: string, fields: Readonly<Record<string, string | number>>): string {
  const lines = Object.entries(fields).map(([name, value]) => {
    const text = escapeLatex(String(value));
    const isWhole = name === 'title' || (name === 'author' && !text.includes(','));
    return `  ${name} = ${isWhole ? `{{${text}}}` : `{${text}}`},\n`;
  });
  return `@${kind}{${key},\n${lines.join('')}}\n`;
}

/** Generates docs/reference.md, the index of the generated and the hand-written reference pages. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';
import {
  GENERATED_PAGE_FOOTER,
  isForwardingPage,
  renderMarkdownTable,
  renderReferencePage,
} from './markdown.ts';

/**
 * Renders the index of all reference pages.
 * @param generated the text of each generated page, by file name
 */
export function renderReferenceIndexPage(generated: Readonly<Record<string, string>>): string {
  const handWritten = readHandWrittenPages();
  return renderReferencePage('Reference', [
    'Look up commands, keys, exports and everything that is built in.',
    renderPageTable(Object.entries(generated)),
    ...(handWritten.length > 0 ? ['## Rules and edge cases', renderPageTable(handWritten)] : []),
  ]);
}

function readHandWrittenPages(): [name: string, text: string][] {
  const directory = join(packageRoot(), 'docs', 'reference');
  return readdirSync(directory)
    .filter((name) => name.endsWith('.md'))
    .toSorted()
    .map((name): [string, string] => [name, readFileSync(join(directory, name), 'utf8')])
    .filter(([, text]) => !text.includes(GENERATED_PAGE_FOOTER) && !isForwardingPage(text));
}

function renderPageTable(pages: readonly (readonly [name: string, text: string])[]): string {
  return renderMarkdownTable(
    ['page', 'content'],
    pages.map(([name, text]) => {
      const [heading = '', lead = ''] = text.split(/\n{2,}/);
      return [`[${heading.replace(/^# /, '')}](reference/${name})`, firstSentence(lead)];
    }),
  );
}

/**
 * Returns the first sentence of a paragraph. Links become plain text, because they are relative to the
 * original page.
 */
function firstSentence(paragraph: string): string {
  const text = paragraph.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1').replace(/\s+/g, ' ');
  return /^.*?\.(?= |$)/.exec(text)?.[0] ?? text;
}

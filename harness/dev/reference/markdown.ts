/** Markdown helpers shared by all generated reference pages. */
import type { CatalogueItem } from '../../app/cli/catalogue.ts';

/**
 * The last line of every generated page. The index uses it to tell generated pages from hand-written ones.
 */
export const GENERATED_PAGE_FOOTER = '*`npm run docs` generates this page from the code. Do not edit it.*';

/**
 * Joins a title and Markdown blocks into a page. The reference index shows the title and the first sentence.
 */
export function renderReferencePage(title: string, blocks: readonly string[]): string {
  return `${[`# ${title}`, ...blocks, GENERATED_PAGE_FOOTER].join('\n\n')}\n`;
}

export function inlineCode(text: string): string {
  return text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``;
}

export function renderMarkdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

export function renderBulletList(lines: readonly string[]): string {
  return lines.map((line) => `- ${line}`).join('\n');
}

export function renderDescriptionTable(kind: string, items: readonly CatalogueItem[]): string {
  return renderMarkdownTable(
    [kind, 'description'],
    items.map(({ name, description }) => [inlineCode(name), description]),
  );
}

/** Returns the anchor that GitHub derives from a heading. */
export function toHeadingAnchor(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Renders a one-line table of contents that links to headings on the same page. */
export function renderTableOfContents(headings: readonly string[]): string {
  return headings.map((heading) => `[${inlineCode(heading)}](#${toHeadingAnchor(heading)})`).join(' · ');
}

/** Turns a catalogue description into a sentence. */
export function descriptionToSentence(description: string): string {
  return `${description[0]!.toUpperCase()}${description.slice(1).replace(/\.$/, '')}.`;
}

/** Renders an item's parameters as a list with one table, or an empty list if the item has no parameters. */
export function renderParameterTable({ params = [] }: CatalogueItem): string[] {
  const rows = params.map(({ name, default: value, effect }) => [
    inlineCode(name),
    value === 'required' || value === '' ? value : inlineCode(value),
    effect,
  ]);
  return rows.length > 0 ? [renderMarkdownTable(['parameter', 'default', 'description'], rows)] : [];
}

/** Escapes what Markdown would read as HTML or emphasis, except in code spans. */
export function escapeMarkdownProse(text: string): string {
  return text.replace(/`[^`]*`|[<*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
}

/** Markdown helpers shared by all generated reference pages. */
import type { CatalogueItem } from '../../app/cli/catalogue.ts';

/** The last line of every generated page. The index uses it to tell generated pages from hand-written ones. */
export const GENERATED_NOTE = '*`npm run docs` generates this page from the code. Do not edit it.*';

/**
 * Joins a title and Markdown blocks into a page. The reference index shows the title and the first sentence.
 */
export function page(title: string, blocks: readonly string[]): string {
  return `${[`# ${title}`, ...blocks, GENERATED_NOTE].join('\n\n')}\n`;
}

export function code(text: string): string {
  return text.includes('`') ? `\`\` ${text} \`\`` : `\`${text}\``;
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

export function bullets(lines: readonly string[]): string {
  return lines.map((line) => `- ${line}`).join('\n');
}

export function descriptionTable(kind: string, items: readonly CatalogueItem[]): string {
  return table(
    [kind, 'description'],
    items.map(({ name, description }) => [code(name), description]),
  );
}

/** Returns the anchor that GitHub derives from a heading. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

/** Renders a one-line table of contents that links to headings on the same page. */
export function contents(headings: readonly string[]): string {
  return headings.map((heading) => `[${code(heading)}](#${anchorOf(heading)})`).join(' · ');
}

/** Turns a catalogue description into a sentence. */
export function sentence(description: string): string {
  return `${description[0]!.toUpperCase()}${description.slice(1).replace(/\.$/, '')}.`;
}

/** Renders an item's parameters as a list with one table, or an empty list if the item has no parameters. */
export function parameterTable({ params = [] }: CatalogueItem): string[] {
  const rows = params.map(({ name, default: value, effect }) => [
    code(name),
    value === 'required' || value === '' ? value : code(value),
    effect,
  ]);
  return rows.length > 0 ? [table(['parameter', 'default', 'description'], rows)] : [];
}

/** Escapes what Markdown would read as HTML or emphasis, except in code spans. */
export function prose(text: string): string {
  return text.replace(/`[^`]*`|[<*]/g, (match) => (match.length === 1 ? `\\${match}` : match));
}

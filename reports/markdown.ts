import { findMax } from '../harness/base/stats/arrays.ts';
import { escapeControlCharacters, escapeMarkdown, escapeMarkdownHtml } from '../harness/base/util/escape.ts';
import { defineReporter } from './define.ts';
import { renderWebImage } from './figures/formats.ts';
import {
  type CodeLine,
  compactTable,
  type DisplayedVerdict,
  type LabelledValue,
  type Report,
  type ReportBlock,
  type ReportContent,
  type TableBlock,
  type TableCell,
  type TableRow,
} from './model.ts';
import { drawChartFiles } from './svg.ts';

/** Writes a report as Markdown, for a pull request or notes. The charts of a review are files beside it. */
export default defineReporter({
  description: 'summary.md: one page for a review, with its chart beside it',
  async render(report) {
    const review = report.buildReview?.();
    const images = review ? await drawChartFiles(review.sections, renderWebImage) : {};
    const text = renderContent(review ?? report, report.files.markdown, { images: Object.keys(images) });
    return { [report.files.markdown]: text, ...images };
  },
});

/**
 * Renders a report as Markdown without charts, for a place that has no files beside it.
 * @param maxBytes the size limit; the last sections are left out if the text would exceed it
 */
export function renderMarkdownReport(report: Report, maxBytes?: number): string {
  return renderContent(report.buildReview?.() ?? report, report.files.markdown, { maxBytes });
}

interface MarkdownOptions {
  readonly maxBytes?: number | undefined;
  /** The names of the charts' files that lie beside the text. */
  readonly images?: readonly string[];
}

function renderContent(
  { title, facts, sections }: ReportContent,
  file: string,
  { maxBytes = Number.POSITIVE_INFINITY, images = [] }: MarkdownOptions,
): string {
  let text = `# ${escapeMarkdown(title)}\n`;
  const footer = facts.length > 0 ? `\n${renderFacts(facts)}` : '';
  const truncatedEnd = `\nThe remaining sections exceed the size limit. See ${file}.\n${footer}`;
  for (const [i, { heading, blocks, more }] of sections.entries()) {
    const body = blocks
      .map((block) => (block.kind === 'chart' ? renderImageLink(block, images) : renderBlock(block)))
      .filter((part) => part !== '')
      .join('\n');
    if (more && body === '') continue;
    const section = more
      ? `\n${renderCollapsible(heading ?? '', body)}`
      : `\n${heading === undefined ? '' : `## ${escapeMarkdown(heading)}\n\n`}${body}`;
    // If the next section does not fit, there must still be room to say so.
    const end = i === sections.length - 1 ? footer : truncatedEnd;
    if (Buffer.byteLength(text) + Buffer.byteLength(section) + Buffer.byteLength(end) > maxBytes)
      return text + truncatedEnd;
    text += section;
  }
  return text + footer;
}

function renderImageLink(
  { title, file }: Extract<ReportBlock, { kind: 'chart' }>,
  images: readonly string[],
): string {
  return images.includes(`${file}.svg`) ? `![${escapeMarkdown(title)}](${file}.svg)\n` : '';
}

const VERDICT_ICONS: Readonly<Record<DisplayedVerdict, string>> = {
  pass: '✅',
  fail: '❌',
  warning: '⚠️',
  inconclusive: '❔',
  invalid: '⛔',
};

function renderBlock(block: ReportBlock): string {
  switch (block.kind) {
    case 'text':
      return `${withIcon(block.text, block.tone)}\n`;
    case 'list':
      return block.items.map(({ text, tone }) => `- ${withIcon(text, tone)}\n`).join('');
    case 'facts':
      return renderFacts(block.facts);
    case 'table':
      return renderTable(block);
    case 'code': {
      if (block.redraw) return renderDrawing(block.lines);
      const signs = { added: '+', removed: '-' } as const;
      const lines = block.lines.map(
        ({ text, change }) => (change ? signs[change] : ' ') + escapeControlCharacters(text),
      );
      return `\`\`\`diff\n${lines.join('\n').replaceAll('```', 'ˋˋˋ')}\n\`\`\`\n`;
    }
    case 'details': {
      const { summary, verdict, open, blocks } = block;
      const sign = verdict ? `${VERDICT_ICONS[verdict]} ${verdict.toUpperCase()} ` : '';
      return renderCollapsible(sign + summary, blocks.map(renderBlock).join('\n'), open);
    }
    case 'chart':
      return '';
  }
}

/** The fence is longer than any run of backticks in the drawing, so that a source line cannot end it. */
function renderDrawing(lines: readonly CodeLine[]): string {
  const text = lines.map((line) => escapeControlCharacters(line.text)).join('\n');
  const longestRun = findMax([2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)]);
  const fence = '`'.repeat(longestRun + 1);
  return `${fence}text\n${text}\n${fence}\n`;
}

function withIcon(text: string, tone?: DisplayedVerdict | 'aside'): string {
  return `${tone === undefined || tone === 'aside' ? '' : `${VERDICT_ICONS[tone]} `}${escapeMarkdown(text)}`;
}

function renderCollapsible(summary: string, text: string, open = false): string {
  return `<details${open ? ' open' : ''}><summary>${escapeMarkdownHtml(summary)}</summary>\n\n${text}\n</details>\n`;
}

function renderFacts(facts: readonly LabelledValue[]): string {
  const items: string[] = [];
  for (const [name, value] of facts) {
    const shown = typeof value === 'string' ? escapeMarkdown(value) : renderCell(value);
    // A value with an empty label continues the previous list item.
    if (name === '' && items.length > 0) items.push(`${items.pop()}; ${shown}`);
    else items.push(`${escapeMarkdown(name)}: ${shown}`);
  }
  return items.map((item) => `- ${item}\n`).join('');
}

function renderCell({ text, small, mark = '', verdict, best, bar, code, detail }: TableCell): string {
  // Replace backticks and line breaks, which could end the code span.
  if (code) return `\`${escapeControlCharacters(text).replaceAll('`', 'ˋ').replaceAll('\n', ' ')}\``;
  const shown = withIcon(`${text} ${mark}`.trim(), verdict) + (small ? ` (${escapeMarkdown(small)})` : '');
  // In a table, a vertical bar ends the cell even inside a code span.
  if (detail !== undefined)
    return `${shown} ${renderCell({ text: detail, code: true }).replaceAll('|', '\\|')}`;
  return best || bar !== undefined ? `**${shown}**` : shown;
}

const MAX_COLUMNS = 14;
/** Table rows beyond this number go into a collapsed section. */
const MAX_ROWS = 25;

function renderTable(fullTable: TableBlock): string {
  const table = compactTable(fullTable, ({ columns }) => columns.length <= MAX_COLUMNS);
  const { title, columns, rows, notes = [] } = table;
  if (rows.length === 0) return title === undefined ? '' : `${escapeMarkdown(title)}\n`;
  const head = [
    renderRow(columns.map((column) => escapeMarkdown(column.head))),
    renderRow(columns.map(({ words }) => (words ? '---' : '--:'))),
  ];
  const renderRows = (visibleRows: readonly TableRow[]): string =>
    [
      ...head,
      ...visibleRows.map(({ cells }) => renderRow(cells.map((cell) => renderCell({ ...cell, small: '' })))),
    ]
      .map((row) => `${row}\n`)
      .join('');
  const rest = rows.slice(MAX_ROWS);
  return [
    ...(title === undefined ? [] : [`**${escapeMarkdown(title)}**\n`]),
    renderRows(rows.slice(0, MAX_ROWS)),
    ...(rest.length > 0 ? [renderCollapsible(`${rest.length} more`, renderRows(rest))] : []),
    ...notes.map((note) => `${escapeMarkdown(note)}\n`),
  ].join('\n');
}

function renderRow(texts: readonly string[]): string {
  return `| ${texts.join(' | ')} |`;
}

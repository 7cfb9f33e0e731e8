import { escapeMarkdown, escapeMarkdownHtml, withoutControls } from '../harness/base/util/escape.ts';
import { defineReporter } from './define.ts';
import {
  type Block,
  type Cell,
  compact,
  type Fact,
  type Report,
  type Table,
  type TableRow,
  type Verdict,
} from './model.ts';

/** For a pull request, a job summary or notes. Without charts. */
export default defineReporter({
  description: 'summary.md: tables for a pull request or a job summary',
  render: (report) => ({ [report.files.markdown]: toMarkdown(report) }),
});

/** @param maxBytes leaves out the last sections if the text would be longer */
export function toMarkdown(
  { title, facts, sections, files }: Report,
  maxBytes = Number.POSITIVE_INFINITY,
): string {
  let text = `# ${escapeMarkdown(title)}\n`;
  const last = `\n${factList(facts)}`;
  for (const { heading, blocks, more } of sections) {
    const body = blocks
      .map(blockText)
      .filter((part) => part !== '')
      .join('\n');
    const section = more
      ? `\n${collapsed(heading ?? '', body)}`
      : `\n${heading === undefined ? '' : `## ${escapeMarkdown(heading)}\n\n`}${body}`;
    if (Buffer.byteLength(text) + Buffer.byteLength(section) + Buffer.byteLength(last) > maxBytes)
      return `${text}\nThe remaining sections exceed the size limit. See ${files.markdown}.\n${last}`;
    text += section;
  }
  return text + last;
}

const SIGN: Readonly<Record<Verdict, string>> = {
  pass: '✅',
  fail: '❌',
  warning: '⚠️',
  inconclusive: '❔',
  invalid: '⛔',
};

function blockText(block: Block): string {
  switch (block.kind) {
    case 'text':
      return `${signed(block.text, block.tone)}\n`;
    case 'list':
      return block.items.map(({ text, tone }) => `- ${signed(text, tone)}\n`).join('');
    case 'facts':
      return factList(block.facts);
    case 'table':
      return tableText(block);
    case 'code': {
      const signs = { added: '+', removed: '-' } as const;
      const lines = block.lines.map(
        ({ text, change }) => (change ? signs[change] : ' ') + withoutControls(text),
      );
      return `\`\`\`diff\n${lines.join('\n').replaceAll('```', 'ˋˋˋ')}\n\`\`\`\n`;
    }
    case 'details': {
      const { summary, verdict, open, blocks } = block;
      const sign = verdict ? `${SIGN[verdict]} ${verdict.toUpperCase()} ` : '';
      return collapsed(sign + summary, blocks.map(blockText).join('\n'), open);
    }
    case 'chart':
      return '';
  }
}

function signed(text: string, tone?: Verdict | 'aside'): string {
  return `${tone === undefined || tone === 'aside' ? '' : `${SIGN[tone]} `}${escapeMarkdown(text)}`;
}

function collapsed(summary: string, text: string, open = false): string {
  return `<details${open ? ' open' : ''}><summary>${escapeMarkdownHtml(summary)}</summary>\n\n${text}\n</details>\n`;
}

function factList(facts: readonly Fact[]): string {
  const items: string[] = [];
  for (const [name, value] of facts) {
    const shown = typeof value === 'string' ? escapeMarkdown(value) : cellText(value);
    // a fact without a name continues the previous one
    if (name === '' && items.length > 0) items.push(`${items.pop()}; ${shown}`);
    else items.push(`${name}: ${shown}`);
  }
  return items.map((item) => `- ${item}\n`).join('');
}

function cellText({ text, small, mark = '', verdict, best, code }: Cell): string {
  // a backtick or an empty line would end the code
  if (code) return `\`${withoutControls(text).replaceAll('`', 'ˋ').replaceAll('\n', ' ')}\``;
  const shown = signed(`${text} ${mark}`.trim(), verdict) + (small ? ` (${escapeMarkdown(small)})` : '');
  return best ? `**${shown}**` : shown;
}

const MAX_COLUMNS = 14;
/** Further rows are collapsed. */
const MAX_ROWS = 25;

function tableText(whole: Table): string {
  const table = compact(whole, ({ columns }) => columns.length <= MAX_COLUMNS);
  const { title, columns, rows, notes = [] } = table;
  if (rows.length === 0) return title === undefined ? '' : `${escapeMarkdown(title)}\n`;
  const head = [
    line(columns.map((column) => escapeMarkdown(column.head))),
    line(columns.map(({ words }) => (words ? '---' : '--:'))),
  ];
  const text = (some: readonly TableRow[]): string =>
    [...head, ...some.map(({ cells }) => line(cells.map((cell) => cellText({ ...cell, small: '' }))))]
      .map((one) => `${one}\n`)
      .join('');
  const rest = rows.slice(MAX_ROWS);
  return [
    ...(title === undefined ? [] : [`**${escapeMarkdown(title)}**\n`]),
    text(rows.slice(0, MAX_ROWS)),
    ...(rest.length > 0 ? [collapsed(`${rest.length} more`, text(rest))] : []),
    ...notes.map((note) => `${escapeMarkdown(note)}\n`),
  ].join('\n');
}

function line(texts: readonly string[]): string {
  return `| ${texts.join(' | ')} |`;
}

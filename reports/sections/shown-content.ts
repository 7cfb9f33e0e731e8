/** Removes from blocks what other blocks of the same page already show. */
import type { LabelledValue, ReportBlock, TableBlock } from '../model.ts';

/** Returns the sentences, values, lines and table columns of `blocks` that `shownBlocks` lack. */
export function omitShownContent(
  blocks: readonly ReportBlock[],
  shownBlocks: readonly ReportBlock[],
): ReportBlock[] {
  const shown = new Set(shownBlocks.flatMap(listContentKeys));
  return blocks.flatMap((block) => omitFromBlock(block, shown));
}

function listContentKeys(block: ReportBlock): string[] {
  switch (block.kind) {
    case 'text':
      return [block.text];
    case 'list':
      return block.items.map(({ text }) => text);
    case 'facts':
      return block.facts.map(getFactKey);
    case 'code':
      return [joinLines(block)];
    case 'table':
      return [...block.columns.map((_, i) => getColumnKey(block, i)), ...(block.notes ?? [])];
    case 'details':
      return block.blocks.flatMap(listContentKeys);
    case 'chart':
      return [];
  }
}

/** A command is the same under any label. */
function getFactKey([name, value]: LabelledValue): string {
  if (typeof value === 'string') return `${name}: ${value}`;
  return value.code ? value.text : `${name}: ${value.text}`;
}

function joinLines({ lines }: Extract<ReportBlock, { kind: 'code' }>): string {
  return lines.map(({ text }) => text).join('\n');
}

function getColumnKey({ columns, rows }: TableBlock, index: number): string {
  return JSON.stringify([
    columns[index]!.head,
    rows.map(({ cells }) => [cells[0]!.text, cells[index]!.text]),
  ]);
}

function omitFromBlock(block: ReportBlock, shown: ReadonlySet<string>): ReportBlock[] {
  switch (block.kind) {
    case 'text':
      return shown.has(block.text) ? [] : [block];
    case 'list': {
      const items = block.items.filter(({ text }) => !shown.has(text));
      return items.length > 0 ? [{ ...block, items }] : [];
    }
    case 'facts': {
      const facts = block.facts.filter((fact) => !shown.has(getFactKey(fact)));
      return facts.length > 0 ? [{ ...block, facts }] : [];
    }
    case 'code':
      return shown.has(joinLines(block)) ? [] : [block];
    case 'table':
      return omitShownColumns(block, shown);
    case 'details': {
      const blocks = block.blocks.flatMap((inner) => omitFromBlock(inner, shown));
      return blocks.length > 0 ? [{ ...block, blocks }] : [];
    }
    case 'chart':
      return [block];
  }
}

/** The first column names the rows, so it stays as long as another one does. */
function omitShownColumns(table: TableBlock, shown: ReadonlySet<string>): ReportBlock[] {
  const isKept = table.columns.map((_, i) => i === 0 || !shown.has(getColumnKey(table, i)));
  if (isKept.every(Boolean)) return [table];
  const notes = (table.notes ?? []).filter((note) => !shown.has(note));
  const rest = selectColumns({ ...table, notes }, isKept);
  return rest.columns.length > 1 ? [rest] : notes.map((text) => ({ kind: 'text', text }));
}

export function selectColumns(table: TableBlock, isKept: readonly boolean[]): TableBlock {
  return {
    ...table,
    columns: table.columns.filter((_, i) => isKept[i]),
    rows: table.rows.map((row) => ({ ...row, cells: row.cells.filter((_, i) => isKept[i]) })),
  };
}

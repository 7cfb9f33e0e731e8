/** Divides the columns of the ranked table between the first screen and a table further down. */

import type { ScenarioGroup } from '../../../harness/judge/scoring/totals/summary.ts';
import { chooseCurveLooks } from '../../charts/tradeoff/looks.ts';
import type { TradeoffData } from '../../charts/tradeoff/model.ts';
import type { TableBlock, TableCell, TableColumn } from '../../model.ts';
import { formatSettingFlag } from './setting-flag.ts';

/**
 * Builds the ranked table for the top of the page, without the secondary columns. Each name gets its symbol
 * from the chart, and the settings move to a column, to save height.
 */
export function buildFirstScreenTable(
  ranking: TableBlock,
  group: ScenarioGroup,
  chart: TradeoffData | undefined,
): TableBlock {
  const { columns, rows } = selectColumns(ranking, ({ secondary }) => !secondary);
  const settings = rows.map(({ cells, setting }) => {
    const configuration = group.configurations.find(({ label }) => label === setting);
    return cells[0]!.detail ?? (configuration && formatSettingFlag(configuration));
  });
  const hasSettings = settings.some((setting) => setting !== undefined);
  const looks = chooseCurveLooks(chart?.points ?? []);
  return {
    kind: 'table',
    columns: hasSettings ? [...columns, { head: 'setting', words: true }] : columns,
    rows: rows.map((row, index) => {
      const [{ detail: _, ...name }, ...values] = row.cells as [TableCell, ...TableCell[]];
      const point = chart?.points.find(({ id }) => id === row.setting);
      const look = point && looks.get(point.curve);
      const symbol = look && { glyph: look.symbol.glyph, colour: look.ink };
      const text = settings[index];
      const setting: TableCell = text === undefined ? { text: '' } : { text, code: true };
      return {
        ...row,
        cells: [{ ...name, ...(symbol && { symbol }) }, ...values, ...(hasSettings ? [setting] : [])],
      };
    }),
  };
}

/** Builds the table of the ranking's secondary columns. Returns undefined if there are none. */
export function buildSecondaryTable(ranking: TableBlock): TableBlock | undefined {
  const { columns, rows } = selectColumns(ranking, ({ secondary }, index) => secondary || index === 0);
  if (columns.length < 2) return undefined;
  return {
    kind: 'table',
    columns,
    rows: rows.map((row) => ({ ...row, cells: row.cells.with(0, { text: row.cells[0]!.text }) })),
  };
}

function selectColumns(
  { columns, rows }: TableBlock,
  isKept: (column: TableColumn, index: number) => boolean,
): Pick<TableBlock, 'columns' | 'rows'> {
  return {
    columns: columns.filter(isKept),
    rows: rows.map((row) => ({
      ...row,
      cells: row.cells.filter((_, index) => isKept(columns[index]!, index)),
    })),
  };
}

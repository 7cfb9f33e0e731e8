/**
 * The table of all metrics. The columns are derived from the result, so a new metric needs no change here.
 */

import type { Row } from '../../harness/base/result/row.ts';
import type { MetricInfo } from '../../harness/base/result.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { formatRateUnitName, type RateScale } from '../../harness/base/util/rate.ts';
import {
  buildTable,
  type ColumnDefinition,
  defineNumberColumn,
  defineTextColumn,
  type RowHighlight,
  type TableBlock,
  type TableCell,
} from '../model.ts';
import {
  buildEstimateCell,
  formatHeadingWithUnit,
  formatValueWithoutUnit,
  toDisplayUnit,
} from '../wording/text.ts';

/**
 * The metrics that come first in every output format. The other metrics follow in the order of the result.
 */
const PRIMARY_METRICS = [
  'detection_time_p50',
  'detection_time_p99',
  'false_positives',
  'false_positive_rate',
  'query_accuracy',
];

/**
 * Builds a table with a row per configuration and a column per metric. Metrics without any value are omitted.
 */
export function buildMetricTable(
  metrics: readonly MetricInfo[],
  rows: readonly Row[],
  rateUnit: RateScale,
  rowOptions: { idOf?: (row: Row) => string; markOf?: (row: Row) => RowHighlight | undefined } = {},
): TableBlock {
  const rank = ({ id }: MetricInfo): number =>
    PRIMARY_METRICS.includes(id) ? PRIMARY_METRICS.indexOf(id) : PRIMARY_METRICS.length;
  // The overhead has the price of the traffic, and the wire bytes of `oneshot` would be a second one.
  const shown = metrics
    .filter(({ id, scope }) => scope === 'detector' && id !== 'wire_bytes_sent')
    .sort((a, b) => rank(a) - rank(b));
  const notes: string[] = [];
  const columns = shown.map((metric): ColumnDefinition<Row> => {
    const { id, label, unit, definition } = metric;
    const column = buildAnnotatedCells(
      rows.map((row) => row.metrics[id]),
      metric,
      rateUnit,
    );
    notes.push(...column.notes);
    return {
      head: formatHeadingWithUnit(label, toDisplayUnit({ unit, rateUnit })),
      definition: unit === '1/h' ? `False positives per ${formatRateUnitName(rateUnit)}.` : definition,
      minor: !PRIMARY_METRICS.includes(id),
      // A rate may be based on only a few events, so its confidence interval is shown beside it.
      ...(unit === '1/h' && { small: '95% CI' }),
      cell: (_, i) => column.cells[i]!,
    };
  });
  const name = defineTextColumn<Row>('configuration', ({ label, params }) => ({
    text: label,
    tooltip: JSON.stringify(params),
  }));
  const slowest: ColumnDefinition<Row> = {
    ...defineNumberColumn(
      'detection time, max, ms',
      ({ figures: { slowest: time } }) => formatValueWithoutUnit(time, 'ms'),
      'Longest time from a crash to its detection.',
    ),
    minor: true,
  };
  const crashes: ColumnDefinition<Row> = {
    ...defineNumberColumn(
      'crashes',
      formatCrashCount,
      'Crashes measured / observations of them (one per observer).',
    ),
    minor: true,
  };
  return buildTable(rows, [name, ...columns.toSpliced(2, 0, slowest), crashes], {
    notes,
    ...rowOptions,
    settingOf: ({ label }) => label,
  });
}

function formatCrashCount({ crashes, views, metrics }: Row): string {
  // A replayed trace has detection times but no real crashes, so there is no count to show.
  if (crashes === 0 && typeof metrics['detection_time_p50']?.value === 'number') return '–';
  return views === crashes ? String(crashes) : `${crashes}/${views}`;
}

const FOOTNOTE_MARKS = ['*', '†', '‡', '§'];

/**
 * Builds the cells of one metric and their footnotes. A note that applies to only some cells gets a footnote
 * mark.
 */
function buildAnnotatedCells(
  estimates: readonly (Estimate | undefined)[],
  { label, unit }: MetricInfo,
  rateUnit: RateScale,
): { cells: TableCell[]; notes: string[] } {
  // Remove the text in parentheses from a note. It holds the values of a single cell, and would keep cells
  // from sharing one footnote.
  const getNote = (estimate: Estimate | undefined): string =>
    estimate?.value === null ? '' : (estimate?.note?.replace(/ \([^)]*\)/g, '') ?? '');
  const notes = [...new Set(estimates.map(getNote))].filter((note) => note !== '');
  const appliesToAll = notes.length === 1 && estimates.every((estimate) => getNote(estimate) !== '');
  const getMark = (note: string): string => FOOTNOTE_MARKS[notes.indexOf(note) % FOOTNOTE_MARKS.length]!;
  return {
    cells: estimates.map((estimate) => {
      const note = getNote(estimate);
      const { text, small = '' } = buildEstimateCell(estimate, toDisplayUnit({ unit, rateUnit }));
      return { text, small, ...(note !== '' && !appliesToAll && { mark: getMark(note) }) };
    }),
    notes: notes.map((note) => `${label}: ${appliesToAll ? '' : `${getMark(note)} `}${note}`),
  };
}

/** The table of metrics. Its columns come from the result, so a new metric needs no change here. */

import type { MetricInfo, Row } from '../../harness/base/result.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { type Cell, type ColumnOf, figures, type RowMark, type Table, tableOf, words } from '../model.ts';
import { estimateCell, headWithUnit, showValue } from '../text.ts';

/** These come first, in every format. All others follow in the order of the result. */
const FIRST = [
  'detection_time_p50',
  'detection_time_p99',
  'false_positives',
  'false_positive_rate',
  'query_accuracy',
];

/** One row per candidate. Metrics without any value are left out. */
export function metricTable(
  metrics: readonly MetricInfo[],
  rows: readonly Row[],
  about: { idOf?: (row: Row) => string; markOf?: (row: Row) => RowMark | undefined } = {},
): Table {
  const rank = ({ id }: MetricInfo): number => (FIRST.includes(id) ? FIRST.indexOf(id) : FIRST.length);
  const shown = metrics.filter(({ scope }) => scope === 'detector').sort((a, b) => rank(a) - rank(b));
  const notes: string[] = [];
  const columns = shown.map((metric): ColumnOf<Row> => {
    const { id, label, unit, definition } = metric;
    const found = annotated(
      rows.map((row) => row.metrics[id]),
      metric,
    );
    notes.push(...found.notes);
    return {
      head: headWithUnit(label, unit),
      definition,
      minor: !FIRST.includes(id),
      // a rate may come from a few events, so its interval says most
      ...(unit === '1/h' && { small: '95% CI' }),
      cell: (_, i) => found.cells[i]!,
    };
  });
  const name = words<Row>('configuration', ({ label, params }) => ({
    text: label,
    tooltip: JSON.stringify(params),
  }));
  const slowest: ColumnOf<Row> = {
    ...figures(
      'detection time, max, ms',
      ({ figures: { slowest: time } }) => showValue(time, 'ms'),
      'Longest time from a crash to its detection.',
    ),
    minor: true,
  };
  const crashes: ColumnOf<Row> = {
    ...figures('crashes', crashesOf, 'Crashes measured / observations of them (one per observer).'),
    minor: true,
  };
  return tableOf(rows, [name, ...columns.toSpliced(2, 0, slowest), crashes], {
    notes,
    ...about,
    settingOf: ({ label }) => label,
  });
}

function crashesOf({ crashes, views, metrics }: Row): string {
  // a replay tries a crash at every instant of a trace, so there is no count
  if (crashes === 0 && typeof metrics['detection_time_p50']?.value === 'number') return '–';
  return views === crashes ? String(crashes) : `${crashes}/${views}`;
}

const MARKS = ['*', '†', '‡', '§'];

/** The cells of a metric, and what a reader must know about them. A note that holds only for some cells has a mark. */
function annotated(
  estimates: readonly (Estimate | undefined)[],
  { label, unit }: MetricInfo,
): { cells: Cell[]; notes: string[] } {
  // parentheses have figures of a single cell
  const noteOf = (estimate: Estimate | undefined): string =>
    estimate?.value === null ? '' : (estimate?.note?.replace(/ \([^)]*\)/g, '') ?? '');
  const notes = [...new Set(estimates.map(noteOf))].filter((note) => note !== '');
  const general = notes.length === 1 && estimates.every((estimate) => noteOf(estimate) !== '');
  const markOf = (note: string): string => MARKS[notes.indexOf(note) % MARKS.length]!;
  return {
    cells: estimates.map((estimate) => {
      const note = noteOf(estimate);
      const { text, small = '' } = estimateCell(estimate, unit);
      return { text, small, ...(note !== '' && !general && { mark: markOf(note) }) };
    }),
    notes: notes.map((note) => `${label}: ${general ? '' : `${markOf(note)} `}${note}`),
  };
}

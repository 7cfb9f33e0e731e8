/** Places and labels the rows of a timeline, the same way in text and in HTML. */
import type { Ms, NodeId } from '../../../harness/base/model/cluster.ts';
import type { TimelineRow } from '../../../harness/base/result/failure.ts';
import { formatList } from '../../../harness/base/util/text.ts';

/** Formats a time in seconds without the unit, as in `11.306`. */
export function formatRowTime(at: Ms): string {
  return (at / 1000).toFixed(3).replace(/^-(?=0\.000)/, '');
}

/** Returns the column in which a row's text starts, or undefined if the row is about all columns. */
export function findRowColumn(row: TimelineRow, columns: readonly NodeId[]): number | undefined {
  if (row.kind === 'collapsed' || row.kind === 'silence') return undefined;
  const nodes = row.kind === 'event' ? [row.node] : row.nodes;
  return Math.max(
    0,
    columns.findIndex((node) => nodes.includes(node)),
  );
}

/** Marks a fault as such, because its text stands in the column of a node that did not cause it. */
export function formatRowText(row: TimelineRow, columns: readonly NodeId[]): string {
  if (row.kind !== 'fault') return row.text;
  const touched = columns.filter((node) => row.nodes.includes(node));
  const isAmbiguous = touched.length > 1 && touched.length < columns.length;
  return `[${isAmbiguous ? `${formatList(touched)}: ` : ''}${row.text}]`;
}

/** Also shows each row between two shown rows. It takes no more room than saying that it was skipped. */
export function fillSingleRowGaps(shown: readonly boolean[]): boolean[] {
  return shown.map((isShown, i) => isShown || (shown[i - 1] === true && shown[i + 1] === true));
}

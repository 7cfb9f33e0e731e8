/** Shortens a timeline: rows that repeat become one, and a long time without rows becomes a row. */
import type { Ms } from '../../../base/model/cluster.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import {
  type CollapsedDraft,
  isActiveFault,
  isClusterMilestone,
  isEvidence,
  type RowDraft,
} from './draft.ts';

/** Fewer rows are not worth collapsing. */
const MIN_COLLAPSED_ROWS = 4;
/** Between two landmarks, at most this many kinds of row are shown once before they count as repeats. */
const MAX_NOVEL_ROWS = 12;
/** Beyond this, whole periods far from the failure are collapsed. */
const MAX_ROWS = 400;
const MAX_NAMED_MESSAGES = 3;

function isLandmark(row: RowDraft): boolean {
  if (row.kind !== 'event') return row.kind === 'fault';
  return row.isEvidence || row.category === 'up' || row.category === 'down' || row.category === 'error';
}

/** Rows are alike if they differ only in their numbers. */
function getLikeness(row: RowDraft): string {
  if (row.kind !== 'event') return row.kind;
  return `${row.node} ${row.text.replace(/\d+/g, '0').replace(/ ".*/, '')} ${row.arrow?.arrival === 'lost'}`;
}

export function collapseRepeats(rows: readonly RowDraft[]): RowDraft[] {
  const result: RowDraft[] = [];
  let seen = new Set<string>();
  let repeats: RowDraft[] = [];
  const flush = (): void => {
    const isWorthIt =
      repeats.length >= MIN_COLLAPSED_ROWS || repeats.some(({ kind }) => kind === 'collapsed');
    result.push(...(isWorthIt ? [mergeRows(repeats)] : repeats));
    repeats = [];
  };
  for (const row of rows) {
    const isNovel = row.kind === 'event' && seen.size < MAX_NOVEL_ROWS && !seen.has(getLikeness(row));
    if (!isLandmark(row) && !isNovel) {
      repeats.push(row);
      continue;
    }
    flush();
    result.push(row);
    seen = isLandmark(row) ? new Set() : seen.add(getLikeness(row));
  }
  flush();
  return result;
}

/** Keeps the start of the trial, the evidence, and the rows and a cluster's milestones nearest to the failure. */
export function limitRows(rows: readonly RowDraft[], failureAt: Ms, isOfCluster: boolean): RowDraft[] {
  if (rows.length <= MAX_ROWS) return [...rows];
  const focus = Math.max(
    0,
    rows.findLastIndex(({ at }) => at <= failureAt),
  );
  const milestones = new Set(
    (isOfCluster ? rows.filter(isClusterMilestone) : [])
      .sort((a, b) => Math.abs(a.at - rows[focus]!.at) - Math.abs(b.at - rows[focus]!.at))
      .slice(0, MAX_ROWS / 4),
  );
  const isKept = (row: RowDraft, i: number): boolean =>
    milestones.has(row) ||
    isEvidence(row) ||
    isActiveFault(row, failureAt) ||
    i < MAX_ROWS / 4 ||
    (i > focus - MAX_ROWS / 2 && i < focus + MAX_ROWS / 4);
  const result: RowDraft[] = [];
  let hidden: RowDraft[] = [];
  for (const [i, row] of rows.entries()) {
    if (isKept(row, i)) result.push(...(hidden.length > 0 ? [mergeRows(hidden)] : []), row);
    if (isKept(row, i)) hidden = [];
    else hidden.push(row);
  }
  return hidden.length > 0 ? [...result, mergeRows(hidden)] : result;
}

/** Ends each collapsed row at the next row, because a log keeps some events amid those that it omits. */
export function cutCollapsedRows(rows: readonly RowDraft[]): RowDraft[] {
  return rows.map((row, i) => {
    const nextAt = rows[i + 1]?.at ?? Infinity;
    return row.kind === 'collapsed' && row.until > nextAt ? { ...row, until: nextAt, isCutShort: true } : row;
  });
}

export function markSilences(rows: readonly RowDraft[], minLength: Ms): RowDraft[] {
  let busyUntil = rows[0]?.at ?? 0;
  return rows.flatMap((row): RowDraft[] => {
    const silence = { kind: 'silence', at: busyUntil, until: row.at } as const;
    busyUntil = Math.max(busyUntil, 'until' in row ? row.until : row.at);
    return silence.until - silence.at >= minLength ? [silence, row] : [row];
  });
}

function mergeRows(rows: readonly RowDraft[]): CollapsedDraft {
  const messages = new Map<string, number>();
  const count = (name: string, added: number): unknown =>
    messages.set(name, (messages.get(name) ?? 0) + added);
  const merged = { at: rows[0]!.at, until: rows[0]!.at, lostMessages: 0, attempts: 0, events: 0 };
  for (const row of rows) {
    merged.until = Math.max(merged.until, 'until' in row ? row.until : row.at);
    merged.events += row.kind === 'collapsed' ? row.events : 1;
    if (row.kind === 'collapsed') {
      for (const [name, added] of row.messages) count(name, added);
      merged.lostMessages += row.lostMessages;
      merged.attempts += row.attempts;
    } else if (row.kind === 'event' && row.tally?.kind === 'message') {
      count(row.tally.name, 1);
      merged.lostMessages += Number(row.arrow?.arrival === 'lost');
    } else if (row.kind === 'event' && row.tally?.kind === 'attempt') merged.attempts++;
  }
  return { kind: 'collapsed', ...merged, messages };
}

/** As in `24 more messages in 12s (12 × ping, 12 × pong)`. */
export function describeCollapsed({
  at,
  until,
  messages,
  lostMessages,
  attempts,
  events,
  isCutShort,
}: CollapsedDraft): string {
  const length = until - at < 1 ? '' : ` in ${formatLength(until - at)}`;
  if (isCutShort) return `more events${length}`;
  const total = sum([...messages.values()]);
  const parts = [
    ...(attempts > 0 ? [`${pluralize(attempts, 'more attempt')} to connect`] : []),
    ...(total > 0 ? [pluralize(total, 'more message')] : []),
  ];
  const isNamed = total > 0 && messages.size <= MAX_NAMED_MESSAGES && !messages.has('message');
  const names = isNamed
    ? ` (${[...messages].map(([name, count]) => (messages.size > 1 ? `${count} × ${name}` : name)).join(', ')})`
    : '';
  const lost =
    lostMessages === 0 ? '' : `; ${lostMessages === total ? 'none arrives' : `${lostMessages} lost`}`;
  return `${parts.join(' and ') || pluralize(events, 'more event')}${length}${names}${lost}`;
}

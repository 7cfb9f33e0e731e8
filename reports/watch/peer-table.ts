/** One row per peer, with as many columns as fit. */
import type { Ms } from '../../harness/base/model.ts';
import { formatDuration } from '../../harness/base/util/format-time.ts';
import { left, name, right, widthOf } from './cells.ts';
import { hadCloseCall, keyOf } from './choices.ts';
import type { Line } from './line.ts';
import { peerName } from './peer-name.ts';
import type { PeerState } from './snapshot.ts';

const MARKS = { suspected: '!', late: '~', fine: ' ' } as const;

interface Column {
  readonly head: string;
  readonly width: number;
  /** Columns with a small number come first when there is little room. */
  readonly rank: number;
  cell(peer: PeerState, seconds: (ms: Ms) => string): string;
}

const COLUMNS: readonly Column[] = [
  { head: 'silent', width: 7, rank: 0, cell: ({ silence }, seconds) => seconds(silence) },
  {
    head: 'left',
    width: 7,
    rank: 1,
    cell: ({ state, left }, seconds) => (state === 'suspected' || left <= 0 ? 'none' : seconds(left)),
  },
  { head: 'gap', width: 6, rank: 5, cell: (peer, seconds) => seconds(peer.past().gaps[0]) },
  { head: 'p99', width: 6, rank: 6, cell: (peer, seconds) => seconds(peer.past().gaps[1]) },
  { head: 'longest', width: 8, rank: 8, cell: (peer, seconds) => seconds(peer.past().gaps[2]) },
  { head: 'lost', width: 6, rank: 9, cell: ({ lost }) => count(lost) },
  {
    head: 'closest',
    width: 8,
    rank: 2,
    cell: ({ closest }, seconds) => (closest ? seconds(closest.left) : '-'),
  },
  { head: 'near', width: 5, rank: 4, cell: ({ nearMisses }) => count(nearMisses) },
  { head: 'false', width: 6, rank: 3, cell: ({ falsePositives }) => count(falsePositives) },
];

/** Columns of this rank and above are shown only if that much history fits too. */
const OPTIONAL = 8;
const ENOUGH_HISTORY = 20;
const LEAST_HISTORY = 8;

/**
 * @param all in order
 * @param size of the table, with its head
 * @param total how many peers there are, also without the filter
 */
export function peerTable(
  all: readonly PeerState[],
  { columns, rows }: { readonly columns: number; readonly rows: number },
  interval: Ms,
  selected: string | undefined,
  total: number,
): Line[] {
  // as many as fit are a page, and the page with the selected peer is shown
  const fit = Math.max(1, all.length <= rows - 1 ? rows - 1 : rows - 2);
  const index = Math.max(
    0,
    all.findIndex((peer) => keyOf(peer) === selected),
  );
  const first = index - (index % fit);
  const shown = all.slice(first, first + fit);

  const width = Math.min(
    Math.max(4, ...all.map((peer) => widthOf(peerName(peer)))),
    Math.max(8, Math.floor(columns / 4)),
  );
  const { cells, minutes } = layout(columns - width - 3);
  const digits = interval < 1000 ? 2 : 1;
  const seconds = (ms: Ms): string => short(ms, digits);
  const history = (text: string): string => (minutes === 0 ? '' : `  ${right(text, minutes)}`);
  const head = cells.map((cell) => right(cell.head, cell.width)).join('');
  const title = `last ${minutes} minutes`;
  const lines: Line[] = [
    {
      text: `  ${left('peer', width)} ${head}${history(widthOf(title) > minutes ? 'minutes' : title)}`,
      tone: 'weak',
    },
    ...shown.map((peer): Line => {
      const isSelected = keyOf(peer) === selected;
      const own = cells.map(({ cell, width: room }) => right(cell(peer, seconds), room)).join('');
      return {
        text: `${MARKS[peer.state]}${isSelected ? '>' : ' '}${name(peerName(peer), width)} ${own}${history(minutes === 0 ? '' : strip(peer, minutes))}`,
        tone: peer.state === 'fine' ? (isSelected ? 'strong' : undefined) : peer.state,
      };
    }),
  ];
  if (total === 0) return lines.slice(0, 1);
  if (all.length === 0) return [lines[0]!, { text: '  no peer matches the filter' }];
  const more = moreLine(all, first, shown.length);
  return more === '' || rows < 3 ? lines : [...lines, { text: more, tone: 'weak' }];
}

function moreLine(all: readonly PeerState[], first: number, shown: number): string {
  const hidden = all.length - shown;
  if (hidden === 0) return '';
  if (first > 0) return `  ${first + 1} to ${first + shown} of ${all.length}`;
  const calm = !all.slice(shown).some((peer) => peer.state !== 'fine' || hadCloseCall(peer));
  return `  and ${hidden} more${calm ? ' without close calls' : ''}`;
}

/** The columns that fit, and how many minutes of history. */
function layout(room: number): { readonly cells: readonly Column[]; readonly minutes: number } {
  const taken = new Set<Column>();
  let rest = room;
  for (const column of COLUMNS.toSorted((a, b) => a.rank - b.rank)) {
    const reserve = column.rank >= OPTIONAL ? ENOUGH_HISTORY + 2 : 0;
    if (rest - column.width < reserve) break;
    rest -= column.width;
    taken.add(column);
  }
  const minutes = Math.min(60, rest - 2);
  return {
    cells: COLUMNS.filter((column) => taken.has(column)),
    minutes: minutes < LEAST_HISTORY ? 0 : minutes,
  };
}

/** One character per minute, the newest on the right. */
export function strip(peer: PeerState, length: number): string {
  return peer
    .past()
    .minutes.slice(-length)
    .map((used) =>
      used === undefined ? ' ' : used >= 1 ? 'X' : used < 0.5 ? '.' : String(Math.floor(10 * used)),
    )
    .join('');
}

/** Seconds; from 1000 on, with a unit. */
function short(ms: Ms, digits: number): string {
  if (!Number.isFinite(ms)) return '-';
  const size = Math.abs(ms / 1000);
  return size < 1000 ? (ms / 1000).toFixed(size < 100 ? digits : 0) : formatDuration(ms);
}

function count(value: number): string {
  return value < 10_000 ? String(value) : `${Math.floor(value / 1000)}k`;
}

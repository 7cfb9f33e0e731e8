/** The peer table of the watch screen: one row per peer, with as many columns as fit. */
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { alignLeft, alignRight, fitNameToWidth, measureTerminalWidth } from './cells.ts';
import { getPeerKey, hadCloseCall } from './choices.ts';
import type { ScreenLine } from './line.ts';
import { formatPeerName } from './peer-name.ts';
import type { PeerSnapshot } from './snapshot.ts';

const STATE_MARKS = { suspected: '!', late: '~', fine: ' ' } as const;

interface Column {
  readonly head: string;
  readonly width: number;
  /**
   * The column's priority on a narrow terminal. The column with the lowest number is the last to be dropped.
   */
  readonly rank: number;
  cell(peer: PeerSnapshot, seconds: (ms: Ms) => string): string;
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
  { head: 'lost', width: 6, rank: 9, cell: ({ lost }) => formatCompactCount(lost) },
  {
    head: 'closest',
    width: 8,
    rank: 2,
    cell: ({ closest }, seconds) => (closest ? seconds(closest.left) : '-'),
  },
  { head: 'near', width: 5, rank: 4, cell: ({ nearMisses }) => formatCompactCount(nearMisses) },
  { head: 'false', width: 6, rank: 3, cell: ({ falsePositives }) => formatCompactCount(falsePositives) },
];

/**
 * Columns with this `rank` or a higher one are shown only if there is also room for
 * `PREFERRED_HISTORY_MINUTES` of per-minute history.
 */
const MIN_OPTIONAL_RANK = 8;
const PREFERRED_HISTORY_MINUTES = 20;
const MIN_HISTORY_MINUTES = 8;

/**
 * Renders the page of the peer table that contains the selected peer. The height `rows` includes the heading.
 * @param peers the peers that match the filter, in display order
 * @param total the number of peers before filtering
 */
export function renderPeerTable(
  peers: readonly PeerSnapshot[],
  { columns, rows }: { readonly columns: number; readonly rows: number },
  interval: Ms,
  selected: string | undefined,
  total: number,
): ScreenLine[] {
  // A page holds as many peers as fit below the heading. If there are several pages, one row is reserved for
  // the line "and 5 more".
  const pageSize = Math.max(1, peers.length <= rows - 1 ? rows - 1 : rows - 2);
  const index = Math.max(
    0,
    peers.findIndex((peer) => getPeerKey(peer) === selected),
  );
  const first = index - (index % pageSize);
  const shown = peers.slice(first, first + pageSize);

  const width = Math.min(
    Math.max(4, ...peers.map((peer) => measureTerminalWidth(formatPeerName(peer)))),
    Math.max(8, Math.floor(columns / 4)),
  );
  const { cells, minutes } = chooseLayout(columns - width - 3);
  const digits = interval < 1000 ? 2 : 1;
  const seconds = (ms: Ms): string => formatCompactSeconds(ms, digits);
  const history = (text: string): string => (minutes === 0 ? '' : `  ${alignRight(text, minutes)}`);
  const head = cells.map((cell) => alignRight(cell.head, cell.width)).join('');
  const title = `last ${minutes} minutes`;
  const lines: ScreenLine[] = [
    {
      text: `  ${alignLeft('peer', width)} ${head}${history(measureTerminalWidth(title) > minutes ? 'minutes' : title)}`,
      tone: 'weak',
    },
    ...shown.map((peer): ScreenLine => {
      const isSelected = getPeerKey(peer) === selected;
      const values = cells.map(({ cell, width: room }) => alignRight(cell(peer, seconds), room)).join('');
      return {
        text: `${STATE_MARKS[peer.state]}${isSelected ? '>' : ' '}${fitNameToWidth(formatPeerName(peer), width)} ${values}${history(minutes === 0 ? '' : renderMinuteHistory(peer, minutes))}`,
        tone: peer.state === 'fine' ? (isSelected ? 'strong' : undefined) : peer.state,
      };
    }),
  ];
  if (total === 0) return lines.slice(0, 1);
  if (peers.length === 0) return [lines[0]!, { text: '  no peer matches the filter' }];
  const more = formatMoreLine(peers, first, shown.length);
  return more === '' || rows < 3 ? lines : [...lines, { text: more, tone: 'weak' }];
}

function formatMoreLine(peers: readonly PeerSnapshot[], first: number, shown: number): string {
  const hidden = peers.length - shown;
  if (hidden === 0) return '';
  if (first > 0) return `  ${first + 1} to ${first + shown} of ${peers.length}`;
  const calm = !peers.slice(shown).some((peer) => peer.state !== 'fine' || hadCloseCall(peer));
  return `  and ${hidden} more${calm ? ' without close calls' : ''}`;
}

/** Chooses the columns that fit, and the number of minutes of history to show. */
function chooseLayout(room: number): { readonly cells: readonly Column[]; readonly minutes: number } {
  const taken = new Set<Column>();
  let rest = room;
  for (const column of COLUMNS.toSorted((a, b) => a.rank - b.rank)) {
    const reserve = column.rank >= MIN_OPTIONAL_RANK ? PREFERRED_HISTORY_MINUTES + 2 : 0;
    if (rest - column.width < reserve) break;
    rest -= column.width;
    taken.add(column);
  }
  const minutes = Math.min(60, rest - 2);
  return {
    cells: COLUMNS.filter((column) => taken.has(column)),
    minutes: minutes < MIN_HISTORY_MINUTES ? 0 : minutes,
  };
}

/** Renders a peer's history with one character per minute, the newest on the right. */
export function renderMinuteHistory(peer: PeerSnapshot, length: number): string {
  return peer
    .past()
    .minutes.slice(-length)
    .map((used) =>
      used === undefined ? ' ' : used >= 1 ? 'X' : used < 0.5 ? '.' : String(Math.floor(10 * used)),
    )
    .join('');
}

/** Formats a time as seconds without a unit, or as a duration with a unit from 1000 s up. */
function formatCompactSeconds(ms: Ms, digits: number): string {
  if (!Number.isFinite(ms)) return '-';
  const size = Math.abs(ms / 1000);
  return size < 1000 ? (ms / 1000).toFixed(size < 100 ? digits : 0) : formatDuration(ms);
}

function formatCompactCount(value: number): string {
  return value < 10_000 ? String(value) : `${Math.floor(value / 1000)}k`;
}
